/** The state that the parts of a Paxos core share: durable data, and effects for the driver. */

import { withAddresses } from '../consensus/configuration.js';
import type { PaxosEvent } from '../consensus/events.js';
import { HeldMessages } from '../consensus/held-messages.js';
import { membersOf } from '../consensus/quorum.js';
import type { Configuration, NodeId } from '../consensus/types.js';
import { type Ballot, isBefore } from './ballot.js';
import { BallotCounter } from './ballot-counter.js';
import type { Membership } from './membership/membership.js';
import type { PaxosMessage } from './messages.js';
import type { PaxosOptions } from './options.js';
import type { DurableState, PaxosRecord } from './records.js';
import type { RegisterBallot } from './register.js';
import { newStatistics } from './statistics.js';
import { Voters } from './voters.js';

/** What waits for the disk: a message, a reservation of counters up to this one, or the end of copying. */
export type Held =
  PaxosMessage | { readonly type: 'reserved'; readonly counter: number } | { readonly type: 'copied' };

/**
 * - `recalling`, `raising`: neither the acceptor nor the proposer may send anything.
 * - `copying`: the proposer works with the acceptors of the other nodes.
 * - `copied`: everything that was copied is durable.
 * - `whole`: nothing was lost, or all of it is recovered.
 */
export type RecoveryStep = 'recalling' | 'raising' | 'copying' | 'copied' | 'whole';

export type Tap = (message: PaxosMessage, isSent: boolean) => void;

export class PaxosState {
  membership: Membership;
  /** The nodes that promise and accept. */
  voters: Voters;
  /** All members, including those without a vote. Each of them may propose. */
  members: readonly NodeId[];
  readonly counter: BallotCounter;
  readonly held = new HeldMessages<Held>();
  readonly statistics = newStatistics();
  nowTick = 0;
  recoveryStep: RecoveryStep;
  /** Records that are not yet handed to the disk. */
  records: PaxosRecord[] = [];
  messages: PaxosMessage[] = [];
  /** Messages from this node to itself, which are handled as part of the same input. */
  own: PaxosMessage[] = [];
  chosen: RegisterBallot[] = [];
  events: PaxosEvent[] = [];
  /** See `PaxosCore.tap`. */
  tap: Tap | null = null;
  /** The register of the last prepare or accept that the acceptor got. */
  lastKey: string | null = null;

  constructor(
    readonly options: PaxosOptions,
    readonly durable: DurableState,
  ) {
    this.membership = this.membershipAtStart();
    this.voters = new Voters(this.configuration);
    this.members = membersOf(this.configuration);
    this.counter = new BallotCounter(options.id, durable.reservedCounter, options.countersReserved);
    this.keepPromises();
    this.recoveryStep = options.isRecovering ? 'recalling' : 'whole';
  }

  /** Rejects all ballots that an earlier run may have promised to reject: see `acceptor.ts`. */
  private keepPromises(): void {
    const { durable, options } = this;
    if (durable.reservedCounter === 0) return;
    const floor = { counter: durable.reservedCounter + 1, nodeId: options.id };
    if (durable.floor === null || isBefore(durable.floor, floor)) durable.floor = floor;
  }

  get id(): NodeId {
    return this.options.id;
  }

  get configuration(): Configuration {
    return this.membership.configuration;
  }

  /** All acceptors. */
  get nodes(): readonly NodeId[] {
    return this.voters.nodes;
  }

  /** Whether this node is an acceptor. */
  get hasVote(): boolean {
    return this.voters.nodes.includes(this.id);
  }

  /** Whether this node is a former member. */
  get isRemoved(): boolean {
    return this.configuration.removed.includes(this.id);
  }

  /** Puts a newer configuration into force, which must be chosen. */
  configure(membership: Membership): void {
    const { counter, events } = this;
    this.membership = this.withKnownAddresses(membership);
    this.voters = new Voters(this.configuration);
    this.members = membersOf(this.configuration);
    this.write({ type: 'configured', membership: this.membership });
    counter.see({ counter: membership.floor, nodeId: this.id });
    const { configuration } = this;
    events.push({ type: 'configurationChanged', term: null, index: membership.version, configuration });
  }

  /**
   * The newest configuration on disk wins over the one of the options. Nodes that only the options know may have joined
   * while this one was down, so it connects to them, too.
   */
  private membershipAtStart(): Membership {
    const { configuration } = this.options;
    const { membership } = this.durable;
    if (membership === null) return { version: 0, floor: 0, change: '', configuration };
    const known = this.withKnownAddresses(membership);
    const { addresses, removed } = known.configuration;
    const isKnown = (id: NodeId): boolean => removed.includes(id) || addresses.some((one) => one.id === id);
    const others = configuration.addresses.filter(({ id }) => !isKnown(id));
    return { ...known, configuration: { ...known.configuration, addresses: [...addresses, ...others] } };
  }

  /** Addresses from the options replace those that were saved, since a stopped cluster may move to other ports. */
  private withKnownAddresses(membership: Membership): Membership {
    const { addresses } = this.options.configuration;
    return { ...membership, configuration: withAddresses(membership.configuration, addresses) };
  }

  /** Whether the acceptor must not answer. */
  get isRecovering(): boolean {
    return this.recoveryStep !== 'whole';
  }

  /** False while the proposer might reuse one of its earlier ballots. */
  get mayPropose(): boolean {
    return this.recoveryStep !== 'recalling' && this.recoveryStep !== 'raising';
  }

  /** The fields that every message carries. */
  addressed(to: NodeId): { groupId: number; from: NodeId; to: NodeId; version: number } {
    return { groupId: this.options.groupId, from: this.options.id, to, version: this.membership.version };
  }

  /** Changes the durable state. Messages that depend on the change have to wait for the disk. */
  write(record: PaxosRecord): void {
    this.durable.apply(record);
    this.records.push(record);
  }

  /** For messages that promise nothing, or only what is already durable. */
  send(message: PaxosMessage): void {
    this.tap?.(message, true);
    if (message.to === this.options.id) this.own.push(message);
    else this.messages.push(message);
  }

  /** For messages that promise something this node must not forget. */
  sendWhenDurable(message: PaxosMessage): void {
    this.held.hold(message);
  }

  /** For messages that use or promise a ballot: its counter must be reserved before they are sent. */
  sendWithBallot(message: PaxosMessage, ballot: Ballot): void {
    this.reserveFor(ballot);
    if (message.to === this.options.id || this.counter.isDurable(ballot)) this.send(message);
    else this.sendWhenDurable(message);
  }

  /** Reserves the counter of a ballot that this node has used or seen, unless it is reserved already. */
  reserveFor(ballot: Ballot): void {
    this.counter.see(ballot);
    if (this.counter.isReservationDue) this.reserveCounters();
  }

  /** Returns a ballot that was never used before. */
  nextBallot(): Ballot {
    const ballot = this.counter.next();
    if (this.counter.isReservationDue) this.reserveCounters();
    return ballot;
  }

  reserveCounters(): void {
    this.writeProposer(this.durable.age);
  }

  /** Saves the proposer's age, and reserves more counters in the same record. */
  writeProposer(age: number): void {
    const counter = this.counter.reserve();
    this.write({ type: 'proposer', reservedCounter: counter, age });
    this.held.hold({ type: 'reserved', counter });
  }
}
