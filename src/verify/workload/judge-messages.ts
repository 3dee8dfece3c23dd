/**
 * Checks what subscribers received: each message at most once, in the order of its publisher, and only if it was committed. A
 * message may be lost. Every message of the workload begins with a name of its own.
 */
import type { Operation } from '../check/history.js';
import { scriptNameOf } from '../check/model/scripts.js';

/** What one subscription received, in order. */
export interface Subscription {
  readonly node: string;
  readonly messages: string[];
}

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
  /** False with shards, where the messages of a script are published after its reply. */
  ordersScripts = true,
): string | null {
  const judge = new MessageJudge(history.flatMap(publicationOf), ordersScripts);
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
    private readonly ordersScripts: boolean,
  ) {
    this.byName = new Map(publications.map((each) => [each.name, each]));
    for (const each of publications) {
      const { completed, response } = each.operation;
      if (each.counter !== null && completed !== null)
        this.owners.set(`${each.counter} ${String(response)}`, each);
    }
  }

  problemOf({ messages }: Subscription): string | null {
    const received = new Set<Publication>();
    const latestByClient = new Map<string, Publication>();
    for (const message of messages) {
      const [name = '', count = ''] = message.split(' ');
      const publication = this.byName.get(name);
      if (publication === undefined) return `${name}, which was refused or never sent`;
      if (received.has(publication)) return `${name} twice`;
      received.add(publication);
      if (!this.isCommitted(publication, count)) return `"${message}" from a script that was not committed`;
      if (publication.counter !== null && !this.ordersScripts) continue;
      const { client, completed, invoked } = publication.operation;
      const latest = latestByClient.get(client);
      if (latest === undefined || latest.operation.invoked <= invoked)
        latestByClient.set(client, publication);
      else if (completed !== null) return `${name} after ${latest.name}, which ${client} published later`;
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
