/** Reads from the steps of the nodes what a Paxos proposer went through: which ballot was refused, and what it adopted. */
import type { PlacedStep, TracedMessage } from './steps.js';

interface Refusal {
  readonly ballot: string;
  /** What the proposer asked to accept with that ballot; null if it was refused in the first phase. */
  readonly value: string | null;
  readonly by: string;
  /** The higher ballot that this acceptor had promised. */
  readonly promised: string;
}

interface Adoption {
  readonly value: string;
  /** The ballot with which the value was accepted. */
  readonly ballot: string;
  /** The acceptor whose promise carried it. */
  readonly from: string;
}

export interface Proposal {
  /** The first refusal; null if there was none. */
  readonly refused: Refusal | null;
  /** The value with the highest ballot in the promises of other nodes; null if they carried none. */
  readonly adopted: Adoption | null;
  /** The ballot and the value that were chosen. */
  readonly ballot: string;
  readonly value: string | null;
  /** The ballot that its accept has prepared for the next request; null if none. */
  readonly next: string | null;
}

/** The first proposal of the node for the register that was chosen; null if the steps show none. */
export function proposalIn(
  steps: readonly PlacedStep[],
  proposer: string,
  register: string,
): Proposal | null {
  const proposed = new Map<string, string | null>();
  const prepared = new Map<string, string | null>();
  const adoptions = new Map<string, Adoption>();
  let refused: Refusal | null = null;
  for (const step of steps.filter(({ node }) => node === proposer)) {
    if (step.type === 'chosen') {
      const ballot = step.registers.find(({ key }) => key === register)?.ballot;
      if (ballot === undefined) continue;
      const [value = null, next = null] = [proposed.get(ballot), prepared.get(ballot)];
      return { refused, adopted: adoptions.get(ballot) ?? null, ballot, value, next };
    }
    if (!('message' in step) || !('key' in step.message) || step.message.key !== register) continue;
    const { message } = step;
    if (step.type === 'messageSent') {
      if (message.type !== 'accept') continue;
      proposed.set(message.ballot, message.value);
      prepared.set(message.ballot, message.next);
    } else if (message.type === 'rejected' && message.promised !== null) {
      const { ballot, promised } = message;
      refused ??= { ballot, value: proposed.get(ballot) ?? null, by: step.from, promised };
    } else if (!proposed.has(message.ballot)) {
      // A promise that arrives after the accept has left has no say in the value.
      notePromise(adoptions, message, step.from);
    }
  }
  return null;
}

function notePromise(adoptions: Map<string, Adoption>, message: TracedMessage, from: string): void {
  if (message.type !== 'promise' || message.accepted?.value == null) return;
  const { ballot, value } = message.accepted;
  const known = adoptions.get(message.ballot);
  if (known === undefined || isLaterBallot(ballot, known.ballot)) {
    adoptions.set(message.ballot, { value, ballot, from });
  }
}

/** Compares ballots such as `17.n2` by counter, then by node. */
export function isLaterBallot(one: string, other: string): boolean {
  const [counter, otherCounter] = [Number.parseInt(one, 10), Number.parseInt(other, 10)];
  return counter === otherCounter ? one > other : counter > otherCounter;
}
