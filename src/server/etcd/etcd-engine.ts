/**
 * Serves Redis commands from an etcd cluster. This node keeps no data: every answer rests on what etcd has decided or read
 * after the command arrived.
 */

import { ErrorReply, type Reply } from '../../base/resp/reply.js';
import type { Consistency } from '../../contracts/report/engines.js';
import { type EtcdStatus, isServing } from '../../contracts/report/etcd-report.js';
import type { Configuration, NodeId } from '../../protocols/consensus/types.js';
import type {
  Answer,
  EnginePipeline,
  EtcdNodeEngine,
  KeyCopy,
  ReplicaCounter,
  RevisionAnswer,
} from '../replica/contract/engine.js';
import { asReadReply, stopping } from '../replica/contract/error-replies.js';
import { type Host, isLeftBehind } from '../replica/contract/host.js';
import { RequestBatcher, Turns } from '../replica/shared/batcher.js';
import { SharedScripts } from '../replica/shared/shared-scripts.js';
import { SlowScriptGate } from '../replica/shared/slow-script-gate.js';
import { scanByType } from '../replica/shared/typed-scan.js';
import type { ClientCommand, ReadCommand, WriteCommand } from '../store/command.js';
import { LocalScripts } from '../store/commands/scripts/local-scripts.js';
import { hasScripts, hasSlowScript } from '../store/commands/scripts/script-entries.js';
import { isAboutDatabases } from '../store/fetched-keys.js';
import { ChangeWatch } from './change-watch.js';
import { EtcdClient } from './client/etcd-client.js';
import type { Transport } from './client/transport.js';
import { withObstacle } from './error-replies.js';
import { type CopyParts, EtcdCopy } from './etcd-copy.js';
import { EtcdHistory } from './etcd-history.js';
import { ExpiryLeases, type NewLease } from './expiry/expiry-leases.js';
import { OpenLeases } from './expiry/open-leases.js';
import { type Look, OpenWrites } from './expiry/open-writes.js';
import { ClockGuard } from './gateways/clock-guard.js';
import { GatewayRegistry } from './gateways/gateway-registry.js';
import type { States } from './keys/held-key.js';
import { KeyCache } from './keys/key-cache.js';
import { KeyNames, type NameRange } from './keys/key-names.js';
import { EtcdLocks } from './locks/etcd-locks.js';
import { describeGateway } from './members/describe-gateway.js';
import { GrowthCompactor } from './members/growth-compactor.js';
import { LeaderWatchdog } from './members/leader-watchdog.js';
import { countMembers } from './members/member-counts.js';
import { ANSWER_MS_MAX } from './members/member-status.js';
import { Members } from './members/members.js';
import { moveLeader } from './members/move-leader.js';
import { Outages } from './members/outages.js';
import { LargeCollections } from './parts/large-collections.js';
import type { Neighbours } from './parts/prefix-mark.js';
import { TrialReader } from './parts/trial-reader.js';
import { ForeignLeases } from './reads/foreign-leases.js';
import { KeyListing } from './reads/key-listing.js';
import { KeyReader } from './reads/key-reader.js';
import { LeaseWitness } from './reads/lease-witness.js';
import { readPastValues } from './reads/past-values.js';
import { RangePages } from './reads/range-pages.js';
import { probeTransactions } from './reads/transaction-probe.js';
import { GuardedCalls } from './receipts/guarded-calls.js';
import type { EtcdSettings } from './settings.js';
import { Trial } from './trial.js';
import { type MessageParts, WatchedMessages } from './watched-messages.js';
import { deletedBy } from './writes/delete-ranges.js';
import { FieldClocks } from './writes/field-clocks.js';
import { FieldSweeper } from './writes/field-sweeper.js';
import { LeaseCollector } from './writes/lease-collector.js';
import { LeaseReaper } from './writes/lease-reaper.js';
import { Pipeline, type Place } from './writes/pipeline.js';
import type { Write } from './writes/write.js';
import { WriteQueue } from './writes/write-queue.js';
import { NO_TIME } from './writes/write-times.js';

const NO_KEYS: States = new Map();
const NO_NAMES: Write['contested'] = new Set();
const NO_DRAFTS: Write['drafts'] = new Map();
const NO_NEIGHBOURS: Neighbours = { isListed: true, refusal: null };
/** Just long enough to find out that a member nearby hangs. */
const PROBE_MS_MAX = ANSWER_MS_MAX + 50;

export class EtcdEngine implements EtcdNodeEngine {
  readonly kind = 'etcd';
  readonly hasTransactions = true;
  readonly hasOwnLog = false;
  readonly answeringIndex = null;
  /** Null for an attached etcd, whose members are no nodes. */
  readonly replicaCounts: ReplicaCounter | null;
  /** Writes of a key, and those of a `pipeline`, always keep their order. */
  readonly orderedTerm = 0;
  readonly shards = null;
  readonly memory = null;
  readonly changeMembers = null;
  readonly takeSnapshot = null;
  readonly changes: ChangeWatch;
  readonly history: EtcdHistory;
  readonly messages: WatchedMessages;
  readonly locks: EtcdLocks;
  readonly registry: GatewayRegistry | undefined;
  readonly client: EtcdClient;
  readonly guarded: GuardedCalls;
  private readonly guard: ClockGuard;
  private readonly open: OpenWrites;
  private readonly reaper: LeaseReaper;
  private readonly collector: LeaseCollector;
  private readonly sweeper: FieldSweeper;
  private readonly fieldClocks: FieldClocks;
  private readonly names: KeyNames;
  private readonly machine: LocalScripts;
  private readonly scripts: SharedScripts;
  private readonly readers: Readonly<Record<Consistency, KeyReader>>;
  private readonly trialReaders: Readonly<Record<Consistency, TrialReader>>;
  private readonly large: LargeCollections;
  private readonly copyParts: CopyParts;
  private readonly listing: KeyListing;
  private readonly writes: WriteQueue;
  private readonly members: Members;
  private readonly outages: Outages;
  private readonly batcher: RequestBatcher;
  /** Starts a request together with others. */
  private readonly gate: SlowScriptGate;
  private readonly turns: Turns;
  private unanswered = 0;
  private isStopping = false;

  constructor(
    private readonly settings: EtcdSettings,
    private readonly host: Host,
    transport?: Transport,
  ) {
    const { access, quotaBytes, requestTimeoutMs: timeoutMs } = settings;
    this.names = new KeyNames(access.prefix);
    this.machine = new LocalScripts(host);
    const run = (command: ClientCommand, answer: Answer): void => this.enqueue(command, null, answer);
    this.scripts = new SharedScripts(host, { share: (_key, command, answer) => run(command, answer), run });
    this.client = new EtcdClient(access, settings.pin, host, transport);
    this.changes = new ChangeWatch(this.client, this.names, host);
    this.guard = new ClockGuard(this.client, host, settings, () => leases.forget());
    const openLeases = new OpenLeases(this.client, access, timeoutMs);
    const leases = new ExpiryLeases(this.client, host, timeoutMs, (one) => this.noteLease(one), openLeases);
    this.turns = new Turns(host, () => this.startDue());
    const { wake } = this.turns;
    this.batcher = new RequestBatcher(host, wake);
    this.gate = new SlowScriptGate(host, (start) => this.startSoon(start));
    const { client, guard, machine, names } = this;
    const { clock } = guard;
    const pages = new RangePages(client, host, timeoutMs);
    const witness = new LeaseWitness(pages, clock);
    this.open = new OpenWrites(clock, names, (unproven) => witness.confirm(unproven, false));
    this.sweeper = new FieldSweeper(names, clock, (command, answer) => this.write(command, answer));
    const cache = new KeyCache(host);
    const foreign = new ForeignLeases(client, host);
    const keyReader = (mayBeStale: boolean): KeyReader =>
      new KeyReader(client, foreign, cache, host, { timeoutMs, wake, mayBeStale });
    this.readers = { linearizable: keyReader(false), stale: keyReader(true) };
    const reader = this.readers.linearizable;
    this.collector = new LeaseCollector(client, reader, host, (lease) => leases.retire(lease));
    const basics = { client, host, names, pages, timeoutMs, wake, changes: this.changes };
    const readPast: MessageParts['readPast'] = (after) =>
      readPastValues(client, names.messages, after, timeoutMs);
    this.guarded = new GuardedCalls(basics);
    const { hasEnded, hasOneClock, identity, prefixUser } = settings;
    this.registry =
      identity && new GatewayRegistry({ ...basics, guard, hasEnded, hasOneClock, prefixUser }, identity);
    this.messages = new WatchedMessages({ ...basics, reader, readPast, listeners: this.registry?.listeners });
    const { neighbours } = this;
    const common = { ...basics, cache, clock, guard, neighbours, witness, guarded: this.guarded };
    this.large = new LargeCollections(common, settings.parts);
    const { loader } = this.large;
    this.locks = new EtcdLocks(common, names, this.changes);
    const trialReader = (consistency: Consistency): TrialReader =>
      new TrialReader(this.readers[consistency], loader, cache, host, { consistency, timeoutMs });
    this.trialReaders = { linearizable: trialReader('linearizable'), stale: trialReader('stale') };
    this.copyParts = { pages, names, foreign, clock, loader };
    this.history = new EtcdHistory(client, this.copyParts, host, timeoutMs);
    this.listing = new KeyListing(pages, names, host);
    const compactor = quotaBytes === undefined ? null : new GrowthCompactor(client, quotaBytes);
    this.members = new Members(client, access, () => host.nowMs(), compactor);
    const followers = Math.floor(settings.configuration.voters.length / 2);
    this.replicaCounts =
      followers === 0 ? null : { known: () => followers, follow: (goal) => countMembers(client, goal) };
    this.reaper = new LeaseReaper({ ...common, openLeases, members: this.members });
    this.outages = new Outages(client, this.members, host, settings.electionTimeoutMs);
    this.fieldClocks = new FieldClocks(common);
    const { collector, fieldClocks, large, open, outages } = this;
    const leader = new LeaderWatchdog(this.members, client, host, wake);
    const writeParts = { collector, fieldClocks, large, leader, leases, machine, open, outages };
    this.writes = new WriteQueue({ ...common, ...writeParts, reader: this.trialReaders.linearizable });
  }

  get configuration(): Configuration {
    return this.settings.configuration;
  }

  get unansweredWrites(): number {
    return this.unanswered;
  }

  /** Whether neither a client nor another gateway waits for this one. */
  get isIdle(): boolean {
    return this.unanswered === 0 && !this.writes.turns.hasClaim;
  }

  private get neighbours(): Neighbours {
    return this.registry ?? NO_NEIGHBOURS;
  }

  write(command: WriteCommand, answer: Answer, isWanted?: () => boolean, place?: Place): void {
    if (this.isStopping) answer(stopping());
    else if (command.kind === 'clock') answer(null);
    else {
      const deletes = deletedBy(command, this.machine, this.names);
      if (deletes instanceof ErrorReply) answer(deletes);
      else if (!hasScripts(command)) this.enqueue(command, deletes, answer, isWanted, place);
      else
        this.scripts.write(command, answer, (script) => this.enqueue(script, null, answer, undefined, place));
    }
  }

  pipeline(): EnginePipeline {
    const pipeline = new Pipeline();
    const leaving =
      (place: Place, answer: Answer): Answer =>
      (reply) => {
        pipeline.leave(place, reply, this.host.nowMs());
        if (place.next !== null) this.turns.wake();
        answer(reply);
      };
    return {
      write: (command, answer) => {
        const place = pipeline.enter(hasScripts(command));
        this.write(command, leaving(place, answer), undefined, place);
      },
      readInOrder: (command, answer) => {
        const place = pipeline.enter(false);
        this.readInOrder(command, leaving(place, answer), place);
      },
    };
  }

  refusalOf(command: ClientCommand): ErrorReply | null {
    const deletes = deletedBy(command, this.machine, this.names);
    return deletes instanceof ErrorReply ? deletes : null;
  }

  readInOrder(command: ReadCommand, answer: Answer, place?: Place): void {
    const startedMs = this.host.nowMs();
    const done: Answer = (reply) => answer(asReadReply(reply, this.host.nowMs() - startedMs));
    this.enqueue(command, null, done, undefined, place);
  }

  read(command: ReadCommand, consistency: Consistency, answer: Answer): void {
    this.readWithRevision(command, consistency, (reply) => answer(reply));
  }

  readWithRevision(command: ReadCommand, consistency: Consistency, answer: RevisionAnswer): void {
    let last: Look | undefined;
    const end: Answer = (reply) => answer(reply, last?.revision ?? null);
    const isListing = isAboutDatabases(command);
    if (isListing && scanByType(command, (part, done) => this.read(part, consistency, done), end)) return;
    const attempt = (look: Look, done: Answer): void => {
      last = look;
      if (isListing) this.listing.read(command, consistency, look, done);
      else this.readKeys(command, consistency, look, done);
    };
    const reply = this.explained(end);
    this.admit(() => this.open.read(consistency, attempt, reply), reply);
  }

  get expiredKeys(): number {
    return this.guard.clock.expiredKeys;
  }

  status(): EtcdStatus {
    const status = describeGateway(
      this.settings,
      this.members,
      this.client,
      this.writes.statistics,
      this.guard,
    );
    // With an alarm, etcd refuses the entries of gateways that start.
    const gateways = status.alarms.length > 0 ? null : (this.registry?.gateways ?? null);
    const { refusal } = this.neighbours;
    const warnings =
      refusal === null
        ? (this.registry?.owner?.warnings ?? [])
        : [`The gateway refuses commands: ${refusal.message}.`];
    return { ...status, gateways, warnings: [...warnings, ...status.warnings] };
  }

  probeTransactions(): Promise<Reply> {
    return probeTransactions(this.copyParts.pages, this.names.rangeOf(0).key);
  }

  countKeys(): Promise<number | ErrorReply> {
    return this.listing.countAll();
  }

  /** The tools do not wait long, so members that are far away are reported by their last answers. */
  probe(answer: (status: EtcdStatus) => void, isRoutine = false): void {
    void new Promise<void>((resolve) => {
      this.host.after(PROBE_MS_MAX, resolve);
      const checked = this.members.checkHealth(isRoutine);
      void this.members.ask(isRoutine).then(() => {
        const listed = isServing(this.status()) && !isRoutine && this.registry?.refresh();
        void Promise.all([checked, listed, this.members.askStorage(isRoutine)]).then(() => resolve());
      });
    }).then(() => {
      const status = this.status();
      // A tool would take the quorum of a later term as a confirmation of the former leader.
      const isMisleading = !isRoutine && status.quorum !== 'lost' && this.members.isOutdated;
      answer(isMisleading ? { ...status, leader: null, quorum: 'unknown' } : status);
    });
  }

  transferLeadership(target: NodeId, answer: Answer): void {
    void moveLeader(this.members, this.client, target, this.settings.requestTimeoutMs).then(answer);
  }

  copyKeys(answer: (copy: KeyCopy | ErrorReply) => void): void {
    const reply = this.explained(answer);
    this.admit(() => void EtcdCopy.open(this.copyParts, this.open).then(reply), reply);
  }

  stopTakingWork(): void {
    this.isStopping = true;
  }

  /** Call it regularly: it ends writes that have waited too long. */
  tick(): void {
    // etcd may come back from a snapshot, with other keys at the same revisions.
    if (this.client.endpoint === null) {
      this.listing.scan.forget();
      this.large.mark.checkSoon();
    }
    this.outages.tick();
    this.client.stuck.tick();
    this.guarded.tick();
    this.large.tick();
    this.registry?.tick();
    this.guard.tick();
    this.reaper.tick();
    this.open.tick();
    this.messages.tick();
    this.changes.tick();
    this.history.tick();
    this.collector.tick();
    this.fieldClocks.tick(this.sweeper.nextMs);
    this.sweeper.tick();
    this.listing.tick();
    this.turns.wake();
  }

  close(): void {
    this.turns.stop();
    this.client.close();
  }

  /** The clock is judged by the entries of the other gateways, so a read that has waited for that knows whether one is too old. */
  private admit(start: () => void, refuse: (reply: ErrorReply) => void): void {
    const { neighbours } = this;
    this.guard.admit(() => (neighbours.refusal === null ? start() : refuse(neighbours.refusal)), refuse);
  }

  private noteLease({ deadlineMs, id, isProlonged, isRevocable }: NewLease): void {
    this.guard.clock.deadlines.noteGrant(id, deadlineMs);
    if (isRevocable) this.collector.add(id, this.settings.requestTimeoutMs);
    if (isProlonged) this.reaper.plan(id, deadlineMs);
  }

  private startSoon(start: () => void): void {
    this.batcher.add(start);
    this.turns.wake();
  }

  private startDue(): void {
    this.batcher.startDue();
    this.writes.startDue();
    this.readers.linearizable.startDue();
    this.readers.stale.startDue();
  }

  private readKeys(command: ReadCommand, consistency: Consistency, look: Look, answer: Answer): void {
    const { host, machine, names } = this;
    const [{ clock }, { nowMs }] = [this.guard, look];
    const reply = this.counted(answer);
    const run = (known: States): Trial =>
      new Trial(command, nowMs, machine, names, (name) => clock.view(name, known.get(name), nowMs), host.log);
    const done = (trial: Trial, _: States, revision: number): void => {
      look.revision = revision;
      this.sweeper.note(trial);
      look.note(trial.looked);
      reply(trial.reply);
    };
    const start = (): void => {
      const first = run(NO_KEYS);
      if (first.missing.size === 0) reply(first.reply);
      else this.trialReaders[consistency].read(first.used, { run, done, failed: reply });
    };
    this.gate.enter(start, false);
  }

  /** Writes that start together run at the same time, so keys with the same time to live share a lease. */
  private enqueue(
    command: ClientCommand,
    deletes: readonly NameRange[] | null,
    answer: Answer,
    isWanted?: () => boolean,
    place?: Place,
  ): void {
    const close = this.open.add(command, this.guard.clock.nowMs());
    const generation = command.requester?.generation;
    const write: Write = {
      command,
      deletes,
      isWanted: () => !isLeftBehind(this.host, this.settings.id, generation) && isWanted?.() !== false,
      place,
      answer: this.counted((reply) => {
        close(write.trial);
        if (deletes !== null) this.listing.figures.forget();
        if (write.trial !== null) this.sweeper.note(write.trial);
        this.explained(answer)(reply);
      }),
      startedMs: this.host.nowMs(),
      names: [],
      known: NO_KEYS,
      conflicts: 0,
      contested: NO_NAMES,
      turn: 0,
      isAlone: false,
      keepsTails: false,
      trial: null,
      drafts: NO_DRAFTS,
      draftings: 0,
      attemptMs: 0,
      time: NO_TIME,
      leaseWaits: 0,
    };
    this.gate.enter(() => this.writes.add(write), hasSlowScript(command, this.host.interpreter));
  }

  private counted(answer: Answer): Answer {
    this.unanswered += 1;
    return (reply) => {
      this.unanswered -= 1;
      this.batcher.answered();
      this.gate.leave();
      answer(reply);
    };
  }

  private explained<Result>(answer: (result: Result | ErrorReply) => void): typeof answer {
    return (result) =>
      answer(result instanceof ErrorReply ? withObstacle(result, this.client.obstacle) : result);
  }
}
