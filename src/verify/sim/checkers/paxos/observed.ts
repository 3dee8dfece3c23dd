/** Records the messages of a Paxos run for the invariants. */
import type { NodeId } from '../../../../protocols/consensus/types.js';
import { type Ballot, ballotText, compareBallots, isSameBallot } from '../../../../protocols/paxos/ballot.js';
import type { PaxosMessage } from '../../../../protocols/paxos/messages.js';
import type { RegisterBallot } from '../../../../protocols/paxos/register.js';
import type { Core, Knowledge, Proposal } from './invariant.js';

/**
 * A collection of tombstones: its registers, the members and acceptors at that time, and the nodes that now reject older
 * messages, including the collector.
 */
interface Collection {
  readonly registers: readonly RegisterBallot[];
  readonly members: readonly NodeId[];
  readonly acceptors: readonly NodeId[];
  readonly raised: Set<NodeId>;
}

export class Observed implements Knowledge {
  private readonly byKey = new Map<string, Map<string, Proposal>>();
  /** The acceptors of each register and ballot. */
  private readonly acceptors = new Map<string, Set<NodeId>>();
  /** Collections by collector and number. */
  private readonly collections = new Map<string, Collection>();
  private readonly collectedBallots = new Map<string, Ballot>();

  sent(message: PaxosMessage, core: Core): void {
    if (message.type === 'accept') this.noteProposal(message, core);
    else if (message.type === 'accepted') this.noteAcceptor(message.key, message.ballot, message.from);
    else if (message.type === 'invalidate') this.noteCollection(message, core);
    else if (message.type === 'agesRaised') this.noteAgesRaised(message);
  }

  /** The only member needs no messages to remove a tombstone. */
  stepped(node: NodeId, { durable, members }: Core): void {
    if (members.length > 1 || members[0] !== node) return;
    for (const key of durable.tombstones) {
      const ballot = durable.registers.ballots(key)?.accepted ?? null;
      if (ballot !== null) this.noteCollected(key, ballot);
    }
  }

  proposal(key: string, ballot: Ballot): Proposal | null {
    return this.byKey.get(key)?.get(ballotText(ballot)) ?? null;
  }

  proposals(key: string): readonly Proposal[] {
    return [...(this.byKey.get(key)?.values() ?? [])];
  }

  hasAccepted(node: NodeId, key: string, ballot: Ballot): boolean {
    return this.acceptors.get(nameOf(key, ballot))?.has(node) ?? false;
  }

  collected(key: string): Ballot | null {
    return this.collectedBallots.get(key) ?? null;
  }

  private noteProposal({ key, ballot, value }: Extract<PaxosMessage, { type: 'accept' }>, core: Core): void {
    const byBallot = this.byKey.get(key) ?? new Map<string, Proposal>();
    this.byKey.set(key, byBallot);
    if (byBallot.has(ballotText(ballot))) return;
    const round = core.round(key);
    const isUnderWay = round !== null && isSameBallot(round.ballot, ballot);
    const basis = isUnderWay ? (round.newest?.ballot ?? null) : undefined;
    byBallot.set(ballotText(ballot), { ballot, value, basis });
  }

  private noteAcceptor(key: string, ballot: Ballot, node: NodeId): void {
    const name = nameOf(key, ballot);
    const acceptors = this.acceptors.get(name) ?? new Set<NodeId>();
    this.acceptors.set(name, acceptors);
    acceptors.add(node);
  }

  /** A collection ends when the members change. */
  private noteCollection(
    { from, collection, registers }: Extract<PaxosMessage, { type: 'invalidate' }>,
    { members, nodes: acceptors }: Core,
  ): void {
    const name = `${from} ${collection}`;
    if (this.collections.has(name)) return;
    this.collections.set(name, { registers, members, acceptors, raised: new Set([from]) });
  }

  /** A tombstone may be removed once every acceptor has it and rejects all older messages. */
  private noteAgesRaised({ from, to, collection }: Extract<PaxosMessage, { type: 'agesRaised' }>): void {
    const begun = this.collections.get(`${to} ${collection}`);
    begun?.raised.add(from);
    if (begun === undefined || !begun.members.every((node) => begun.raised.has(node))) return;
    for (const { key, ballot } of begun.registers) {
      const isEverywhere = begun.acceptors.every(
        (node) => node === to || this.hasAccepted(node, key, ballot),
      );
      if (isEverywhere) this.noteCollected(key, ballot);
    }
  }

  private noteCollected(key: string, ballot: Ballot): void {
    const before = this.collected(key);
    if (before === null || compareBallots(before, ballot) < 0) this.collectedBallots.set(key, ballot);
  }
}

function nameOf(key: string, ballot: Ballot): string {
  return `${ballotText(ballot)} ${key}`;
}
