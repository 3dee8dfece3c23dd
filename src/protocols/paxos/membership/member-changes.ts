/**
 * Changes the members of a running cluster.
 *
 * 1. *Ask.* A majority of the new voters has to answer, and every node that becomes one. Otherwise nothing is changed.
 * 2. *Enter.* The register of the configurations gets the next one: joint if the voters change. From then on, both phases
 *    of each round need a majority of the old and of the new voters.
 * 3. *Scan.* `RegisterScan` makes sure that a majority of the new voters has every value.
 * 4. *Leave.* The register of the configurations gets the one without the old voters. A majority of the new voters is enough
 *    for that.
 *
 * If the node that does this fails in the middle, another one completes it.
 *
 * Why no chosen value is lost: two rounds whose quorums share a node are as safe as ever (Paxos Made Simple, section 2.2),
 * whatever their configurations. Only a majority of the old voters and one of the new voters may share none. Let o be a
 * round of the old voters, or of those before them, and n one of the new voters alone.
 * - *If o is chosen, n builds on it.* Each page of the scan was answered by a majority of the old voters, which had saved
 *   the joint configuration and accept nothing of an older version since. One of them had accepted o before. So the
 *   register was listed, and a majority of the new voters has the value of o, or one that builds on it.
 * - *If n is chosen, o does not hide it.* A node that missed the change may accept o much later. But then one of the nodes
 *   that answered the scan had promised the ballot of o, so the ballot is below the *floor* of the new configuration: one
 *   more than the highest counter that any of them had seen. All rounds of the new configuration are above that.
 *
 * Why the last step needs no old voters: in a joint configuration, every quorum includes a majority of the new ones. So once
 * such a majority has accepted that the old voters leave, each later round finds that, and nothing else can follow. If the
 * old voters had to take part, they could be switched off before the others know, and the new ones would wait forever.
 *
 * This covers rounds with a prepared ballot, too: their first phase belongs to an earlier configuration than their second.
 */
import { enterChange, isJoint, leaveJoint, type MemberChange } from '../../consensus/member-change.js';
import type { NodeId } from '../../consensus/types.js';
import { ballotText } from '../ballot.js';
import type { ChangeOutcome, MembersAnswer } from '../effects.js';
import type { Scanned } from '../messages.js';
import type { Proposer } from '../proposer.js';
import type { PaxosState } from '../state.js';
import { Voters } from '../voters.js';
import { refusalOf, underWay } from './change-refusal.js';
import type { ConfigurationExchange } from './configuration-exchange.js';
import { ConfigurationRegister } from './configuration-register.js';
import { type Membership, membershipIn } from './membership.js';
import { RegisterScan } from './register-scan.js';

/** A node completes the change of another one that has been silent for this many resend times. */
const PATIENCE = 10;
/** It waits twice as long after each attempt, up to this many times, because nodes that try at once block each other. */
const DOUBLINGS_MAX = 4;

/** A change that was requested here. */
interface Requested {
  readonly request: number;
  readonly next: Membership;
  step: 'asking' | 'entering' | 'completing';
  /** The number of the question to the new voters, and those that have answered. */
  readonly question: number;
  readonly answered: Set<NodeId>;
  readonly deadlineTick: number;
  sentTick: number;
}

export class MemberChanges<Reply> {
  answers: MembersAnswer[] = [];
  private requested: Requested | null = null;
  private scan: RegisterScan<Reply> | null = null;
  private isLeaving = false;
  private reportedTick = 0;
  private takeOverTick = 0;
  /** Attempts to take over since the configuration changed. */
  private attempts = 0;
  private isReading = false;
  private readonly register: ConfigurationRegister<Reply>;

  constructor(
    private readonly state: PaxosState,
    private readonly proposer: Proposer<Reply>,
    private readonly exchange: ConfigurationExchange,
  ) {
    this.register = new ConfigurationRegister(state, proposer, exchange);
  }

  /** Answered exactly once, under the driver's name `request`. */
  request(request: number, change: MemberChange): void {
    // Other nodes may have changed the members, and this one may not know yet.
    this.register.read((result) => {
      const outcome = result.type === 'chosen' ? this.refusalOf(change) : NO_QUORUM;
      if (outcome === null) this.begin(request, change);
      else this.answers.push({ request, outcome });
    });
  }

  /** Whether there is no change to continue or to take over. */
  get isIdle(): boolean {
    return (
      this.requested === null &&
      this.scan === null &&
      !isJoint(this.state.configuration) &&
      !this.hasAcceptedNext
    );
  }

  /** See `PaxosCore.tick`. */
  tick(ticksLeft: (request: number) => number): void {
    const { nowTick, options } = this.state;
    const { requested, scan } = this;
    if (requested?.step === 'asking') {
      if (nowTick >= requested.deadlineTick && ticksLeft(requested.request) <= 0)
        this.end({ type: 'refused', reason: this.silenceOf(requested) });
      else if (nowTick - requested.sentTick >= options.resendTicks) this.ask(requested);
    }
    if (scan === null) this.takeOver();
    else {
      scan.tick();
      if (scan.isDone) this.leave(scan);
      if (nowTick - this.reportedTick < options.resendTicks) return;
      this.reportedTick = nowTick;
      this.exchange.report(scan.progress);
      if (!this.isLeaving && this.hasAcceptedNext) this.readNext();
    }
  }

  handleScanned(message: Scanned): void {
    const { requested } = this;
    if (requested?.step !== 'asking' || message.scan !== requested.question) {
      this.scan?.handleScanned(message);
      return;
    }
    requested.answered.add(message.from);
    const { voters, votersOutgoing } = requested.next.configuration;
    const isAnswered = (id: NodeId): boolean => requested.answered.has(id);
    const isMissing = voters.some((id) => !votersOutgoing.includes(id) && !isAnswered(id));
    const incoming = new Voters({ ...requested.next.configuration, votersOutgoing: [] });
    if (!isMissing && incoming.isQuorum(incoming.bitsOf(requested.answered))) this.enter(requested);
  }

  /** Another configuration is in force, whichever node has changed it. */
  changed(): void {
    const { change, configuration } = this.state.membership;
    const { requested } = this;
    this.attempts = 0;
    this.scan?.stop();
    this.scan = null;
    if (requested === null) return;
    if (requested.next.change !== change) {
      if (requested.step === 'completing') this.end({ type: 'done' });
      else if (requested.step === 'asking') this.end({ type: 'refused', reason: OTHER_CHANGE });
    } else if (isJoint(configuration) && this.state.isRemoved) {
      // A member without a vote that removes itself is out at once. The voters complete the change.
      this.end({ type: 'unknown' });
    } else if (isJoint(configuration)) {
      requested.step = 'completing';
      this.startScan();
    } else this.end({ type: 'done' });
  }

  // ---- Requests ----

  private begin(request: number, change: MemberChange): void {
    const { nowTick, options } = this.state;
    const { configuration, floor, version } = this.state.membership;
    const name = this.state.nextBallot();
    const next = enterChange(configuration, change);
    this.requested = {
      request,
      next: { version: version + 1, floor, change: ballotText(name), configuration: next },
      step: 'asking',
      question: name.counter,
      answered: new Set(),
      deadlineTick: nowTick + options.requestTicks,
      sentTick: nowTick,
    };
    if (isJoint(next)) this.ask(this.requested);
    else this.enter(this.requested);
  }

  private refusalOf(change: MemberChange): ChangeOutcome | null {
    const { requested, state } = this;
    return requested === null
      ? refusalOf(state.configuration, change)
      : underWay(requested.next.configuration);
  }

  /** Any answer to a scan shows that a node is up, has the current configuration, and has lost nothing. */
  private ask(requested: Requested): void {
    const { state } = this;
    requested.sentTick = state.nowTick;
    for (const node of requested.next.configuration.voters) {
      if (requested.answered.has(node)) continue;
      state.send({ ...state.addressed(node), type: 'scan', scan: requested.question, page: 0, countMax: 1 });
    }
  }

  private silenceOf({ answered, next }: Requested): string {
    const silent = next.configuration.voters.filter((id) => !answered.has(id));
    return `no answer from ${silent.join(', ')}; a majority of the new voters has to be up, and every node that becomes one`;
  }

  private enter(requested: Requested): void {
    requested.step = 'entering';
    this.register.replace(requested.next, (result) => {
      if (this.requested !== requested || requested.step !== 'entering') return;
      if (result.type !== 'chosen') this.end(result.type === 'refused' ? NO_QUORUM : { type: 'unknown' });
      else if (this.state.membership.version > requested.next.version) this.end({ type: 'unknown' });
      else this.end({ type: 'refused', reason: OTHER_CHANGE });
    });
  }

  private end(outcome: ChangeOutcome): void {
    if (this.requested !== null) this.answers.push({ request: this.requested.request, outcome });
    this.requested = null;
  }

  // ---- Completing a change ----

  private startScan(): void {
    this.scan = new RegisterScan(this.state, this.proposer);
  }

  /** Retried at the next tick if it fails. */
  private leave(scan: RegisterScan<Reply>): void {
    if (this.isLeaving) return;
    this.isLeaving = true;
    const { change, configuration, floor, version } = this.state.membership;
    const next: Membership = {
      version: version + 1,
      floor: Math.max(floor, scan.floor),
      change,
      configuration: leaveJoint(configuration),
    };
    this.register.replace(next, () => {
      this.isLeaving = false;
    });
  }

  /** Completes what another node has begun, if that node seems to have failed. */
  private takeOver(): void {
    const { configuration, id, isRecovering, nowTick, options } = this.state;
    const rank = configuration.voters.indexOf(id);
    const patienceTicks = PATIENCE * (rank + 1) * options.resendTicks * 2 ** this.attempts;
    const sinceTick = Math.max(this.exchange.progressTick, this.takeOverTick);
    if (rank < 0 || isRecovering || nowTick - sinceTick < patienceTicks) return;
    this.takeOverTick = nowTick;
    if (this.hasAcceptedNext) {
      this.attempts = Math.min(this.attempts + 1, DOUBLINGS_MAX);
      this.readNext();
    } else if (isJoint(configuration)) this.startScan();
  }

  private readNext(): void {
    if (this.isReading) return;
    this.isReading = true;
    this.register.read(() => {
      this.isReading = false;
    });
  }

  /** Whether this node's acceptor knows a newer configuration than the one in force, which may be chosen. */
  private get hasAcceptedNext(): boolean {
    const { durable, membership } = this.state;
    const accepted = durable.registers.members?.accepted?.value.state ?? null;
    return accepted !== null && membershipIn(accepted).version > membership.version;
  }
}

const NO_QUORUM: ChangeOutcome = { type: 'noQuorum' };
const OTHER_CHANGE = 'the members were changed by another request at the same time';
