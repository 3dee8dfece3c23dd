/**
 * Replicates each key separately by Paxos. There is no leader: any node accepts any command and completes it.
 * A command changes the register of its key, at the time on this node's wall clock.
 *
 * Multi-key commands and transactions are deliberately not supported, because registers are independent.
 */

import { scriptTraits } from '../../../../base/resp/catalog/scripts.js';
import type { ErrorReply, Reply } from '../../../../base/resp/reply.js';
import type { Consistency } from '../../../../contracts/report/engines.js';
import type { PaxosStatus } from '../../../../contracts/report/paxos-report.js';
import type { SnapshotReport } from '../../../../contracts/report/snapshot-report.js';
import { UnknownEntryError } from '../../../../contracts/versions/unknown-entry.js';
import type { MemberChange } from '../../../../protocols/consensus/member-change.js';
import type { Configuration, NodeId } from '../../../../protocols/consensus/types.js';
import { isSameBallot } from '../../../../protocols/paxos/ballot.js';
import type { PaxosCore } from '../../../../protocols/paxos/core.js';
import type { Answer as CoreAnswer, MembersAnswer, Outcome } from '../../../../protocols/paxos/effects.js';
import type { ReadCommand, SingleCommand, WriteCommand } from '../../../store/command.js';
import { KEYSPACE_READ } from '../../../store/commands/internal-reads.js';
import { LocalScripts } from '../../../store/commands/scripts/local-scripts.js';
import { FIND_SCRIPT, shareKeyOf } from '../../../store/commands/scripts/script-cache.js';
import { hasScripts, hasSlowScript } from '../../../store/commands/scripts/script-entries.js';
import { DATABASE_OUT_OF_RANGE, OUT_OF_MEMORY } from '../../../store/errors.js';
import { mayGrow } from '../../../store/growth.js';
import { DATABASE_COUNT, INTERNAL_DATABASE } from '../../../store/keyspace/keyspace.js';
import { requestFailed } from '../../../store/request-bugs.js';
import {
  expiryOf,
  isWithoutKeys,
  SingleKeyMachine,
  type SingleKeyResult,
  singleKeyOf,
} from '../../../store/single-key.js';
import type {
  Answer,
  DataMemory,
  InspectedAcceptor,
  KeyCopy,
  PaxosNodeEngine,
  WriteHold,
} from '../../contract/engine.js';
import {
  diskIsFull,
  notSupported,
  refusalOf,
  replyToChange,
  stopping,
  unknownOf,
  WITHDRAWN,
} from '../../contract/error-replies.js';
import { isLeftBehind } from '../../contract/host.js';
import type { Locks } from '../../contract/lock-request.js';
import type { Notice } from '../../contract/notice.js';
import { RequestBatcher } from '../../shared/batcher.js';
import { OpenWrites } from '../../shared/open-writes.js';
import { SharedScripts } from '../../shared/shared-scripts.js';
import { SlowScriptGate } from '../../shared/slow-script-gate.js';
import { scanByType } from '../../shared/typed-scan.js';
import { WriteOrder } from '../../shared/write-order.js';
import type { AcceptorFigures } from './acceptor-figures.js';
import { AcceptorHolds } from './acceptor-holds.js';
import { BallotFeed } from './ballot-feed.js';
import { ExpirySweep } from './expiry-sweep.js';
import { KeySurvey } from './key-survey.js';
import { PaxosLocks } from './paxos-locks.js';
import type { PaxosParts } from './paxos-parts.js';
import { RegisterCopy } from './register-copy.js';
import type { RegisterLog } from './register-log.js';
import type { RegisterSurveys } from './register-surveys.js';
import { partsOfRegister, registerOf } from './register-table.js';
import { RemoteSweep } from './remote-sweep.js';

/** What the engine needs in addition to the shared parts. */
export interface PaxosEngineParts extends PaxosParts {
  /** Infinity if the data may take any amount of memory. */
  readonly dataBytesMax: number;
  readonly surveys: RegisterSurveys;
  readonly log: Pick<RegisterLog, 'lastIndex' | 'requestSnapshot'>;
  readonly figures: AcceptorFigures;
  /** What this node may have forgotten from before it started; null if nothing. */
  readonly lossReason: string | null;
}

interface PendingChange {
  readonly answer: Answer;
  readonly startedMs: number;
}

interface PendingRequest extends PendingChange {
  /** Whether a client waits for the answer. */
  readonly isBatched: boolean;
  /** Missing for locks and expiry. */
  readonly command?: SingleCommand | undefined;
}

type Change = (state: string | null) => SingleKeyResult;

export class PaxosEngine implements PaxosNodeEngine {
  readonly kind = 'paxos';
  readonly hasTransactions = false;
  readonly hasOwnLog = false;
  readonly answeringIndex = null;
  readonly replicaCounts = null;
  readonly transferLeadership = null;
  readonly orderedTerm = null;
  readonly readInOrder = null;
  readonly shards = null;
  readonly changes = null;
  readonly history = null;
  readonly messages = null;
  readonly locks: Locks;
  readonly ballots: BallotFeed;
  readonly holds: AcceptorHolds;
  private readonly lockRegisters: PaxosLocks;
  private readonly core: PaxosCore<Reply>;
  private readonly machine: SingleKeyMachine;
  private readonly scripts: SharedScripts;
  private readonly sweep: ExpirySweep;
  private readonly remoteSweep: RemoteSweep;
  private readonly batcher: RequestBatcher;
  private readonly gate: SlowScriptGate;
  private readonly order: WriteOrder;
  private readonly openWrites: OpenWrites;
  private readonly pending = new Map<number, PendingRequest>();
  private readonly memberChanges = new Map<number, PendingChange>();
  private requests = 0;
  private isStopping = false;

  constructor(private readonly parts: PaxosEngineParts) {
    this.core = parts.core;
    this.holds = new AcceptorHolds(parts);
    this.order = new WriteOrder(parts.host.steps);
    this.openWrites = new OpenWrites(parts.host.steps);
    this.ballots = new BallotFeed(parts.core, (request) => this.pending.get(request)?.command);
    parts.registers.wallMs = () => parts.host.wallMs();
    this.machine = new SingleKeyMachine(
      parts.host.random,
      new LocalScripts(parts.host, () => this.isOutOfMemory),
    );
    this.scripts = new SharedScripts(parts.host, {
      share: (key, command, answer) => this.decide(registerOf(INTERNAL_DATABASE, key), command, answer),
      run: (command, answer) =>
        command.kind === 'single' ? this.request(command, answer) : answer(notSupported('MULTI')),
    });
    this.sweep = new ExpirySweep(parts.registers, parts.core, parts.host.random);
    this.remoteSweep = new RemoteSweep(parts, parts.figures, (register, ended) =>
      this.expire(register, ended),
    );
    this.batcher = new RequestBatcher(parts.host, parts.turns.wake);
    this.gate = new SlowScriptGate(parts.host, (start) => {
      this.batcher.add(start);
      parts.turns.wake();
    });
    this.lockRegisters = new PaxosLocks(parts, {
      read: (register, change, answer) => this.propose(register, change, answer),
      probe: (register, change, answer) => this.probe(register, change, answer),
      write: (register, change, answer) => {
        const refusal = this.refusalOfWrites();
        if (refusal === null) this.propose(register, change, answer);
        else answer(refusal);
      },
    });
    this.locks = this.lockRegisters.locks;
  }

  /** Executes a command and answers with its reply, or `TRYAGAIN`, `CLUSTERDOWN` or `UNKNOWNOUTCOME`. */
  write(command: WriteCommand, answer: Answer): void {
    if (this.order.isHolding) this.order.postpone(() => this.beginWrite(command, answer));
    else this.beginWrite(command, answer);
  }

  private beginWrite(command: WriteCommand, done: Answer): void {
    const write = this.openWrites.begin(this.order.next());
    const answer: Answer = (reply) => {
      this.openWrites.end(write);
      done(reply);
    };
    const refusal = this.refusalOfWrites();
    if (refusal !== null) answer(refusal);
    else if (this.lacksMemoryFor(command)) answer(OUT_OF_MEMORY);
    else if (command.kind !== 'single') answer(notSupported('MULTI'));
    else if (hasScripts(command)) this.scripts.write(command, answer);
    else this.request(command, answer);
  }

  refusalOf(command: WriteCommand): ErrorReply | null {
    if (command.kind !== 'single') return notSupported('MULTI');
    const words = command.arguments;
    if (isWithoutKeys(words) || singleKeyOf(words) !== null) return null;
    const [name = ''] = words;
    // A script reaches its register as EVAL.
    return notSupported(scriptTraits(name)?.textForm ?? name);
  }

  /**
   * A stale read is answered by this node alone, if it has lost nothing and knows that its value is chosen.
   */
  read(command: ReadCommand, consistency: Consistency, answer: Answer): void {
    const [name = '', script = ''] = command.arguments;
    if (name === FIND_SCRIPT) this.decide(registerOf(INTERNAL_DATABASE, shareKeyOf(script)), command, answer);
    else if (name === KEYSPACE_READ) answer(this.parts.figures.ofDatabase(command.database));
    else if (!KeySurvey.answers(name) || consistency === 'stale' || command.isProbe)
      this.readNow(command, consistency, answer);
    else {
      // A survey is no round, so it does not stand in line behind the writes of its keys.
      const survey = (done: Answer): void =>
        this.openWrites.after(this.order.newest, () => this.readNow(command, consistency, done));
      this.order.readAtOneMoment(survey, () => true, answer);
    }
  }

  private readNow(command: ReadCommand, consistency: Consistency, answer: Answer): void {
    const [name = ''] = command.arguments;
    if (KeySurvey.answers(name)) {
      this.sweepAfterSurvey(command);
      if (!scanByType(command, (part, done) => this.readNow(part, consistency, done), answer))
        this.parts.surveys.keys.read(command, consistency, answer);
    } else if (consistency === 'linearizable' || !this.answerStale(command, answer))
      this.request(command, answer);
  }

  /** The endpoint probes every node with a survey. If each voter then took the proxy's expired keys, they would all fight over them. */
  private sweepAfterSurvey({ isProbe }: ReadCommand): void {
    const { configuration, hasVote } = this.core;
    if (!hasVote) this.remoteSweep.takeAll();
    else if (!isProbe || configuration.learners.length === 0) this.sweep.takeAll();
  }

  /** Starts the requests that are due in this turn. */
  startDue(): void {
    this.lockRegisters.lookAtAccepted();
    this.batcher.startDue();
  }

  /** Called with the outcome of a request. */
  answered({ request, outcome }: CoreAnswer<Reply>): void {
    const pending = this.pending.get(request);
    if (pending === undefined) return;
    this.pending.delete(request);
    if (pending.isBatched) {
      this.batcher.answered();
      this.gate.leave();
    }
    pending.answer(this.replyOf(outcome, this.parts.host.nowMs() - pending.startedMs));
  }

  status(): PaxosStatus {
    const { core, figures, log, lossReason, registers } = this.parts;
    return {
      engine: 'paxos',
      id: core.id,
      leader: null,
      nodes: core.members,
      voters: core.configuration.voters,
      votersOutgoing: core.configuration.votersOutgoing,
      configurationVersion: core.configurationVersion,
      scanned: core.scanProgress?.scanned ?? 0,
      toScan: core.scanProgress?.total ?? 0,
      recovering: core.isRecovering ? lossReason : null,
      ballotCounter: core.counter,
      age: core.age,
      registers: registers.size,
      keys: figures.keyCount,
      tombstones: core.tombstoneCount,
      requests: core.requestCount,
      prepared: core.preparedCount,
      lastLogIndex: log.lastIndex,
      ...core.statistics(),
    };
  }

  get expiredKeys(): number {
    return this.parts.figures.expiredKeys;
  }

  get memory(): DataMemory {
    return { dataBytes: this.parts.figures.dataBytes, dataBytesMax: this.parts.dataBytesMax };
  }

  get configuration(): Configuration {
    return this.parts.core.configuration;
  }

  changeMembers(change: MemberChange, answer: Answer): void {
    if (this.isStopping) {
      answer(stopping());
      return;
    }
    this.requests += 1;
    this.memberChanges.set(this.requests, { answer, startedMs: this.parts.host.nowMs() });
    this.parts.catchUp();
    this.core.changeMembers(this.requests, change);
    this.parts.turns.wake();
  }

  /** Called with the outcome of a change of the members. */
  membersChanged({ request, outcome }: MembersAnswer): void {
    const change = this.memberChanges.get(request);
    this.memberChanges.delete(request);
    change?.answer(replyToChange(outcome, this.parts.host.nowMs() - change.startedMs));
  }

  copyKeys(answer: (copy: KeyCopy) => void): void {
    answer(new RegisterCopy(this, this.core, this.parts.surveys.keys, this.parts.figures));
  }

  holdWrites(drained: () => void): WriteHold {
    const hold = this.holds.holdOf(this.order.holdNow());
    this.openWrites.after(this.order.newest, drained);
    return hold;
  }

  takeSnapshot(answer: (taken: SnapshotReport | ErrorReply) => void): void {
    this.parts.log.requestSnapshot(answer);
    this.parts.turns.wake();
  }

  inspect(database: number, key: string, answer: (acceptors: readonly InspectedAcceptor[]) => void): void {
    this.parts.surveys.inspect(registerOf(database, key), answer);
  }

  /** When an open request began; without one, the oldest. */
  startedMsOf(request?: number): number | undefined {
    const { memberChanges, pending } = this;
    const number = request ?? memberChanges.keys().next().value ?? pending.keys().next().value ?? 0;
    return (pending.get(number) ?? memberChanges.get(number))?.startedMs;
  }

  /** For how long `tick` has nothing to do, unless an input arrives. */
  get quietMs(): number {
    const { figures, host, registers, surveys } = this.parts;
    if (!surveys.isIdle || !this.sweep.isIdle) return 0;
    // The clock counts whole milliseconds, so up to one more has passed.
    const expiryMs = registers.nextExpiryMs - host.wallMs() - 1;
    return Math.min(this.lockRegisters.quietMs, expiryMs, figures.quietMs, this.remoteSweep.quietMs);
  }

  tick(): void {
    this.parts.surveys.tick();
    this.lockRegisters.tick();
    this.parts.figures.tick();
    if (this.isStopping) return;
    for (const register of this.sweep.due(this.parts.host.wallMs()))
      this.expire(register, () => this.sweep.ended(register));
    this.remoteSweep.tick();
  }

  /** Receives a message from an authenticated peer. */
  noticed(from: NodeId, notice: Notice): void {
    this.parts.catchUp();
    if (notice.type === 'figures') this.parts.figures.receive(from, notice);
    else if (notice.type === 'lockChanged') this.lockRegisters.noticed(notice);
    else if (notice.type === 'listExpired') this.remoteSweep.list(from, notice);
    else if (!this.isStopping) this.remoteSweep.listed(from, notice);
    this.parts.turns.wake();
  }

  /** Accepts no new work; requests in progress are still answered. */
  stopTakingWork(): void {
    this.isStopping = true;
  }

  /** Number of unanswered commands. */
  get unansweredWrites(): number {
    return this.pending.size;
  }

  private refusalOfWrites(): ErrorReply | null {
    if (this.isStopping) return stopping();
    const { fullNode } = this.parts.figures;
    return fullNode === null ? null : diskIsFull(fullNode);
  }

  private request(command: SingleCommand, answer: Answer): void {
    const key = singleKeyOf(command.arguments);
    if (isWithoutKeys(command.arguments)) answer(this.change(null, command).reply);
    else if (key === null) answer(notSupported(command.arguments[0] ?? ''));
    else if (command.database >= DATABASE_COUNT) answer(DATABASE_OUT_OF_RANGE);
    else this.decide(registerOf(command.database, key), command, answer);
  }

  private decide(register: string, command: SingleCommand, answer: Answer): void {
    const change = (state: string | null): SingleKeyResult => this.change(state, command);
    if (command.isProbe) this.probe(register, change, answer, command);
    else this.propose(register, change, answer, command);
  }

  /** Reads without a round if a majority has accepted what this node has, or nothing. A round would raise the figures that the reader shows. */
  private probe(register: string, change: Change, answer: Answer, command?: SingleCommand): void {
    this.parts.surveys.keys.agreement(partsOfRegister(register), answer, (agreed) => {
      const own = this.core.register(register)?.accepted ?? null;
      const isChosen =
        own === null ? agreed === 'absent' : typeof agreed === 'object' && isSameBallot(own.ballot, agreed);
      const state = own?.value.state ?? null;
      const result = isChosen ? change(state) : null;
      // A read that finds its key expired deletes it, which needs a round.
      if (result !== null && result.state === state) answer(result.reply);
      else this.propose(register, change, answer, command);
    });
    this.parts.turns.wake();
  }

  private propose(register: string, change: Change, answer: Answer, command?: SingleCommand): void {
    this.requests += 1;
    const { interpreter, steps } = this.parts.host;
    this.pending.set(this.requests, { answer, startedMs: this.parts.host.nowMs(), isBatched: true, command });
    const isSlow = command !== undefined && hasSlowScript(command, interpreter);
    steps.requestStarted(steps.origin, register, this.requests);
    const request = this.requests;
    this.gate.enter(() => this.core.request(request, register, change), isSlow);
  }

  /**
   * Memory and time are those of this moment: both may have changed while the request waited. So may the fence of its connection. A majority has
   * promised the ballot by now, so whatever a client writes after a later fence has a higher one, and cannot be overwritten by this result.
   */
  private change(state: string | null, command: SingleCommand): SingleKeyResult {
    const { host } = this.parts;
    if (isLeftBehind(host, this.core.id, command.requester?.generation)) return { state, reply: WITHDRAWN };
    if (this.lacksMemoryFor(command)) return { state, reply: OUT_OF_MEMORY };
    try {
      return this.machine.run(state, command, host.wallMs());
    } catch (error) {
      if (error instanceof UnknownEntryError) throw error;
      // Only its result is replicated, so a command that throws has done nothing.
      return { state, reply: requestFailed(host.log, command.arguments[0] ?? '', error) };
    }
  }

  private lacksMemoryFor(command: WriteCommand): boolean {
    return this.isOutOfMemory && mayGrow(command);
  }

  private get isOutOfMemory(): boolean {
    return this.parts.figures.dataBytes > this.parts.dataBytesMax;
  }

  private answerStale(command: ReadCommand, answer: Answer): boolean {
    const key = singleKeyOf(command.arguments);
    if (key === null || !this.core.isEstablished) return false;
    if (command.database >= DATABASE_COUNT) return false;
    const register = this.core.register(registerOf(command.database, key));
    if (register !== null && !register.isChosen) return false;
    const state = register?.accepted?.value.state ?? null;
    const result = this.change(state, command);
    if (result.state !== state) this.sweep.takeAll();
    answer(result.reply);
    return true;
  }

  /**
   * Deletes an expired key by a regular change, so later reads do not find it, even on nodes with slower
   * clocks.
   */
  private expire(register: string, answer: () => void): void {
    this.requests += 1;
    this.pending.set(this.requests, { answer, startedMs: this.parts.host.nowMs(), isBatched: false });
    this.core.request(this.requests, register, (state) => ({
      state: state !== null && expiryOf(state) <= this.parts.host.wallMs() ? null : state,
      reply: null,
    }));
    this.parts.turns.wake();
  }

  private replyOf(outcome: Outcome<Reply>, waitedMs: number): Reply {
    if (outcome.type === 'chosen') return outcome.reply;
    return outcome.type === 'unknown'
      ? unknownOf(outcome.reason, waitedMs)
      : refusalOf(outcome.reason, waitedMs);
  }
}
