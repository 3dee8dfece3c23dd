/**
 * Checks what subscribers received: each message at most once, in the order of its publisher, only if it was committed, and
 * without a gap. Every message of the workload begins with a name of its own.
 */
import type { Operation } from '../check/history.js';
import { scriptNameOf } from '../check/model/scripts.js';

/** What one subscription received, in order. */
export interface Subscription {
  readonly node: string;
  readonly messages: string[];
  /** When it was confirmed, on the clock of the history. Left out: it may miss any message. */
  readonly since?: number;
  /** Whether it has not ended, so that it must have the last messages too. */
  readonly isOpen?: boolean;
}

/** Operations with the same publisher keep their order, unless they overlap. Null if a message has no place in any order. */
type PublisherOf = (operation: Operation, isScript: boolean) => unknown;

interface Publication {
  readonly name: string;
  readonly operation: Operation;
  /** The key that the publishing script increments; its new value follows the name. Null for a plain PUBLISH. */
  readonly counter: string | null;
}

/** The first problem, as a clause; null if there is none. `history` has no operations that were refused. */
export function judgeMessages(
  history: readonly Operation[],
  subscriptions: readonly Subscription[],
  publisherOf: PublisherOf = ({ client }) => client,
): string | null {
  const judge = new MessageJudge(history.flatMap(publicationOf), publisherOf);
  for (const subscription of subscriptions) {
    const problem = judge.problemOf(subscription);
    if (problem !== null) return `a subscriber of ${subscription.node} received ${problem}`;
  }
  return null;
}

function publicationOf(operation: Operation): readonly Publication[] {
  const words = operation.command.kind === 'single' ? operation.command.words : [];
  const name = words.at(-1) ?? '';
  if (words[0] === 'PUBLISH') return [{ name, operation, counter: null }];
  return scriptNameOf(words) === 'announce' ? [{ name, operation, counter: words[3] ?? '' }] : [];
}

class MessageJudge {
  private readonly byName: ReadonlyMap<string, Publication>;
  /** By counter and value: the publication whose increment gave that value. */
  private readonly owners = new Map<string, Publication>();

  constructor(
    publications: readonly Publication[],
    private readonly publisherOf: PublisherOf,
  ) {
    this.byName = new Map(publications.map((each) => [each.name, each]));
    for (const each of publications) {
      const { completed, response } = each.operation;
      if (each.counter !== null && completed !== null)
        this.owners.set(`${each.counter} ${String(response)}`, each);
    }
  }

  problemOf({ isOpen, messages, since }: Subscription): string | null {
    const received = new Set<Publication>();
    const latestByPublisher = new Map<unknown, Publication>();
    const overtakerOf = ({ counter, operation }: Publication): Publication | undefined => {
      const latest = latestByPublisher.get(this.publisherOf(operation, counter !== null));
      return (operation.completed ?? Infinity) <= (latest?.operation.invoked ?? -Infinity)
        ? latest
        : undefined;
    };
    for (const message of messages) {
      const [name = '', count = ''] = message.split(' ');
      const publication = this.byName.get(name);
      if (publication === undefined) return `${name}, which was refused or never sent`;
      if (received.has(publication)) return `${name} twice`;
      received.add(publication);
      if (!this.isCommitted(publication, count)) return `"${message}" from a script that was not committed`;
      const { counter, operation } = publication;
      const publisher = this.publisherOf(operation, counter !== null);
      if (publisher === null || operation.invoked < (since ?? 0)) continue;
      const later = overtakerOf(publication);
      if (later !== undefined)
        return `${name} after ${later.name}, which ${later.operation.client} published later`;
      if ((latestByPublisher.get(publisher)?.operation.invoked ?? 0) <= operation.invoked)
        latestByPublisher.set(publisher, publication);
    }
    for (const publication of this.byName.values()) {
      const { completed, invoked, response } = publication.operation;
      const isDue = completed !== null && typeof response === 'number' && invoked > (since ?? Infinity);
      if (!isDue || received.has(publication)) continue;
      const later = overtakerOf(publication);
      if (later !== undefined)
        return `${later.name} without ${publication.name}, which was acknowledged before`;
      if (isOpen) return `no message ${publication.name}, which was acknowledged, and stayed connected`;
    }
    return null;
  }

  /** An increment that was not committed gives its value to another one. */
  private isCommitted(publication: Publication, count: string): boolean {
    const { counter, operation } = publication;
    if (counter === null) return true;
    if (operation.completed !== null) return String(operation.response) === count;
    const place = `${counter} ${count}`;
    if (!this.owners.has(place)) this.owners.set(place, publication);
    return this.owners.get(place) === publication;
  }
}
