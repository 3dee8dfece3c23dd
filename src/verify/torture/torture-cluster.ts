/**
 * One run on a running cluster: load, faults, recovery, and a last read of every key. Records everything and judges
 * nothing, so that the cluster can be gone before the long checks begin.
 */

import { isAbort } from '../../base/errors/interrupted.js';
import { longSleep } from '../../base/system/long-sleep.js';
import { pause, pollUntil } from '../../base/system/poll.js';
import { type Backend, controlOf, countedNodesOf } from '../../cluster/api/backend.js';
import { type ClusterStatus, nodesAndProxyOf } from '../../cluster/api/status.js';
import type { ScheduledStep } from '../../cluster/schedule/schedule.js';
import { type ClusterEvent, isSample } from '../../contracts/trace/events.js';
import type { ZoneSettings } from '../../contracts/zones/zone-delay.js';
import { Load } from '../workload/clients/load.js';
import { pipeliningLoad } from '../workload/clients/pipelining-load.js';
import { Subscribers } from '../workload/clients/subscribers.js';
import { judgeMessages } from '../workload/judge-messages.js';
import type { KeyGroup } from '../workload/key-group.js';
import { historyOf, OperationLog } from '../workload/operation-log.js';
import { DrainClients } from './availability/drain-clients.js';
import { type FailedRequest, judgeDrains, judgeRequests } from './availability/judge-availability.js';
import { channelOf, clientsOf, keyGroupsOf } from './clients.js';
import { FaultLog } from './cluster/fault-log.js';
import { readFinally } from './cluster/final-reads.js';
import { leadersOf } from './cluster/leader-periods.js';
import { LostNodes } from './cluster/lost-nodes.js';
import { MoveKills } from './cluster/move-kills.js';
import { endFaults, type MissingNode, recover } from './cluster/recover.js';
import { runFaults } from './cluster/strikes.js';
import { CoordinationLoad } from './coordination/coordination-load.js';
import type { CoordinationRecord } from './coordination/records.js';
import { endLine, invocationLine } from './folder/history-lines.js';
import {
  COORDINATION_FILE,
  EVENTS_FILE,
  FAULTS_FILE,
  HISTORY_FILE,
  type RunFolder,
} from './folder/run-folder.js';
import type { TorturePlan } from './plan.js';
import { type Finding, type RecordedRun, zonesIn } from './run.js';

const OBSERVE_MS = 250;
const FIRST_REQUEST_MS_MAX = 20_000;
const RECOVERY_MS_MAX = 60_000;
const FINAL_READS_MS_MAX = 60_000;
/** A cluster that has not recovered may not answer at all. */
const READS_OF_THE_BROKEN_MS_MAX = 10_000;

export interface TortureProgress {
  readonly elapsedMs: number;
  /** What is being done. */
  readonly phase: 'load' | 'recovery' | 'final reads';
  readonly tally: OperationLog['tally'];
  /** The faults in force. */
  readonly faults: readonly string[];
}

export interface TortureRequest {
  readonly backend: Backend;
  readonly plan: TorturePlan;
  /** The faults, in order of time. */
  readonly schedule: readonly ScheduledStep[];
  /** Begins the name of every key. */
  readonly prefix: string;
  /** Other clients use the cluster as well. */
  readonly isShared: boolean;
  readonly folder: RunFolder;
  /** Ends the run early; what was recorded until then is returned. */
  readonly signal: AbortSignal;
  readonly onProgress: (progress: TortureProgress) => void;
}

/** Rejects if the run cannot be recorded. All faults have ended in any case. */
export function tortureCluster(request: TortureRequest): Promise<RecordedRun> {
  return new Torture(request).run();
}

function zoneSettingsOf({ zoneDelay, zones }: ClusterStatus): ZoneSettings {
  return zonesIn({ zoneDelay, zones: zones?.map(({ name }) => name).join() });
}

class Torture {
  private readonly startedAt = Date.now();
  private readonly originMs = performance.now();
  private readonly log: OperationLog;
  private readonly groups: readonly KeyGroup[];
  private readonly load: Load;
  private readonly pipelining: Load;
  private wrongOrder: Finding | null = null;
  private readonly failed: FailedRequest[] = [];
  private sent = 0;
  private open = 0;
  private readonly drains: DrainClients;
  /** Set if the schedule has faults, but none was possible. */
  private untested: string | null = null;
  private readonly subscribers: Subscribers;
  private readonly coordination: CoordinationLoad;
  private readonly coordinated: CoordinationRecord[] = [];
  private readonly lost = new LostNodes();
  private readonly firstMembers: readonly string[];
  private readonly events: ClusterEvent[] = [];
  private readonly faults: FaultLog;
  private readonly moveKills: MoveKills | null;
  private readonly observed: Finding[] = [];
  private readonly ending = new AbortController();
  private readonly signal: AbortSignal;
  private phase: TortureProgress['phase'] = 'load';
  private healedMs: number | null = null;
  private incomplete: string | null = null;
  /** The first error, which ended everything else. */
  private failure: unknown = null;

  constructor(private readonly request: TortureRequest) {
    const { backend, folder, plan, prefix, signal } = request;
    this.firstMembers = countedNodesOf(backend).map(({ id }) => id);
    this.signal = AbortSignal.any([signal, this.ending.signal]);
    this.log = new OperationLog(() => this.nowMs(), {
      invoked: (operation) => {
        this.sent += 1;
        this.open += 1;
        folder.add(HISTORY_FILE, invocationLine(operation));
      },
      ended: (operation, result) => {
        this.open -= 1;
        folder.add(HISTORY_FILE, endLine(operation, result));
      },
    });
    this.faults = new FaultLog(
      () => ({
        fromMs: this.nowMs(),
        members: backend.nodes.map(({ id }) => id),
        zones: backend.zones,
        sent: this.sent,
        open: this.open,
      }),
      (period) => folder.add(FAULTS_FILE, period),
    );
    this.moveKills = this.moveKillsIfDrawn();
    this.groups = keyGroupsOf(backend, plan, prefix);
    // An attempt to connect counts as a request, because a fault of all nodes can meet nothing else.
    const unreachable = (): number => ++this.sent;
    const clients = clientsOf(backend, plan, this.groups).map((client) => ({ ...client, unreachable }));
    this.load = new Load(backend, clients, this.log);
    this.pipelining = pipeliningLoad(backend, prefix, (problem) => {
      this.wrongOrder ??= { type: 'wrong order', message: `A pipeline lost its order: ${problem}.` };
    });
    this.load.failed = (failure, tookMs) =>
      this.failed.push({ ...failure, fromMs: Math.floor(this.nowMs() - tookMs), untilMs: this.nowMs() });
    this.pipelining.failed = this.load.failed;
    this.drains = new DrainClients(backend, prefix, () => this.nowMs(), this.load.failed);
    this.subscribers = new Subscribers(backend, channelOf(prefix));
    this.coordination = new CoordinationLoad({
      backend,
      prefix,
      seed: plan.seed,
      nowMs: () => this.nowMs(),
      record: (record) => {
        this.coordinated.push(record);
        folder.add(COORDINATION_FILE, record);
      },
    });
  }

  /** A schedule from a file is carried out as it is written. */
  private moveKillsIfDrawn(): MoveKills | null {
    const { backend, plan } = this.request;
    if (backend.sharding === null || plan.schedule !== null || !plan.faults.includes('kill')) return null;
    return new MoveKills({
      control: controlOf(backend),
      faults: this.faults,
      seed: plan.seed,
      shards: backend.sharding.shards,
      signal: this.signal,
      notStarted: (node) => this.lost.awaitRecovery({ nodes: [node], fromMs: this.nowMs() }),
    });
  }

  async run(): Promise<RecordedRun> {
    const stream = await this.request.backend.observer.followEvents({
      nodes: null,
      recentCount: 0,
      onEvent: (event) => this.record(event),
    });
    try {
      return await this.recordAll();
    } finally {
      stream.close();
    }
  }

  private async recordAll(): Promise<RecordedRun> {
    const { backend, folder, isShared, plan, signal } = this.request;
    const first = await backend.describe();
    await this.saveBeginning(first);
    const background = [
      this.guard(this.load.start()),
      this.guard(this.pipelining.start()),
      this.guard(this.observe()),
    ];
    if (plan.workload === 'all') background.push(this.guard(this.coordination.run(this.ending.signal)));
    if (plan.workload === 'all' && backend.traits.hasSharedLog)
      background.push(this.guard(this.subscribers.run(this.ending.signal)));
    await this.guard(this.work());
    this.ending.abort();
    this.load.close();
    this.pipelining.close();
    await Promise.all(background);
    if (this.failure !== null && !(signal.aborted && isAbort(this.failure))) throw this.failure;
    if (this.failure !== null) this.incomplete = 'The run was interrupted.';
    await folder.flush();
    // A temporary cluster has no older lines than those about its start.
    const since = isShared ? { sinceMs: this.startedAt } : {};
    await folder.writeLogs(await backend.observer.readLogs(null, since));
    return this.recorded(first);
  }

  /** What remains if this process is killed. */
  private async saveBeginning(first: ClusterStatus): Promise<void> {
    const { backend, folder, plan } = this.request;
    const reason = 'The run was killed before its end.';
    await folder.writeResult({
      verdict: 'Unknown',
      reason,
      incomplete: reason,
      findings: [],
      engine: backend.engine,
      nodes: this.firstMembers,
      sharding: backend.sharding ?? undefined,
      ...backend.mode,
      ...zoneSettingsOf(first),
      seed: plan.seed,
      startedAt: this.startedAt,
      healedMs: null,
      endedMs: null,
      leaders: leadersOf(first).map((leader) => ({ ...leader, fromMs: 0, untilMs: 0 })),
    });
  }

  /** Ends everything if `work` fails. */
  private async guard(work: Promise<unknown>): Promise<void> {
    try {
      await work;
    } catch (error) {
      this.failure ??= error;
      this.ending.abort();
    }
  }

  private async work(): Promise<void> {
    const { backend, isShared } = this.request;
    const { signal } = this;
    await this.strike();
    this.coordination.stop();
    await Promise.all([this.load.stop(), this.pipelining.stop()]);
    // Without all of its nodes, the cluster cannot be healthy.
    if (this.observed.length === 0 && this.incomplete === null) {
      this.phase = 'recovery';
      const { failure, finding } = await recover(backend, isShared, { timeoutMs: RECOVERY_MS_MAX, signal });
      this.incomplete = failure;
      if (finding !== null) this.observed.push(finding);
    }
    this.phase = 'final reads';
    this.healedMs = this.nowMs();
    const timeoutMs =
      this.observed.length > 0 || this.incomplete !== null ? READS_OF_THE_BROKEN_MS_MAX : FINAL_READS_MS_MAX;
    const reads = this.groups.flatMap((group) => group.reads);
    const unread =
      (await readFinally(backend, reads, this.log, { timeoutMs, signal })) +
      (await this.drains.readCounters({ timeoutMs, signal }));
    if (unread > 0) this.incomplete ??= `${unread} keys could not be read at the end.`;
    if (this.observed.length === 0 && this.incomplete === null) await this.coordination.catchUp(signal);
  }

  /** All faults have ended when it returns, unless an interruption ends the cluster anyway. */
  private async strike(): Promise<void> {
    const { backend, isShared, plan, schedule } = this.request;
    const { drains, faults, lost, moveKills, signal } = this;
    const earlier = await controlOf(backend).faults.list();
    for (const { text } of earlier) faults.doubt(text, 0);
    await pollUntil({ timeoutMs: FIRST_REQUEST_MS_MAX, signal }, () => this.log.operations.length > 0);
    try {
      const striking = runFaults(schedule, { backend, drains, faults, lost, moveKills, signal });
      [this.untested] = await Promise.all([striking, longSleep(plan.durationMs, signal)]);
    } finally {
      if (isShared || !signal.aborted) this.miss(await endFaults(backend, earlier));
      this.faults.endAll();
    }
  }

  private miss(nodes: readonly MissingNode[]): void {
    for (const { isLost, message, node } of nodes) {
      // That it was down says nothing more.
      this.lost.awaitRecovery({ nodes: [node], fromMs: 0 });
      if (isLost) this.observed.push({ type: 'node lost', node, message });
      else this.incomplete ??= message;
    }
  }

  /** Until the end of the run. */
  private async observe(): Promise<void> {
    const { backend, folder, onProgress } = this.request;
    while (!this.ending.signal.aborted) {
      const atMs = this.nowMs();
      const members = backend.nodes.map(({ id }) => id);
      const status = await backend.describe();
      // A node that is joining may not have started yet.
      const nodes = nodesAndProxyOf(status).filter(({ id }) => members.includes(id));
      this.lost.see({ nodes }, atMs, this.nowMs());
      await folder.flush();
      onProgress({
        elapsedMs: this.nowMs(),
        phase: this.phase,
        tally: this.log.tally,
        faults: this.faults.now,
      });
      await pause(OBSERVE_MS, this.ending.signal);
    }
  }

  private record(event: ClusterEvent): void {
    if (isSample(event)) return;
    this.moveKills?.observe(event);
    this.events.push(event);
    this.request.folder.add(EVENTS_FILE, event);
  }

  private recorded(first: ClusterStatus): RecordedRun {
    const { backend, plan } = this.request;
    const endedMs = this.nowMs();
    const faults = this.faults.periods.toSorted((one, other) => one.fromMs - other.fromMs);
    return {
      engine: backend.engine,
      nodes: this.firstMembers,
      sharding: backend.sharding ?? undefined,
      ...backend.mode,
      ...zoneSettingsOf(first),
      seed: plan.seed,
      startedAt: this.startedAt,
      healedMs: this.healedMs ?? endedMs,
      endedMs,
      operations: this.log.operations,
      coordination: this.coordinated,
      faults,
      firstLeaders: leadersOf(first),
      events: this.events,
      observed: [
        ...this.observed,
        ...this.lost.judge(faults),
        ...this.wrongMessages(),
        ...this.unavailability(first),
      ].concat(this.wrongOrder ?? []),
      incomplete: this.incomplete ?? this.untested,
    };
  }

  private unavailability(first: ClusterStatus): readonly Finding[] {
    const nodes = nodesAndProxyOf(first);
    const { disturbances } = this.faults;
    const learners = nodes.filter(
      ({ id, role }) => role === 'learner' || id === first.endpoint?.proxy?.id,
    ).length;
    const replicas = this.request.backend.sharding?.replicas ?? null;
    return [
      ...judgeRequests(this.failed, disturbances, { learners, replicas }),
      ...judgeDrains(this.drains.drained, disturbances),
    ];
  }

  private wrongMessages(): readonly Finding[] {
    // With shards, the messages of scripts keep their order only on one node, and clients move between nodes.
    const hasShards = this.request.backend.sharding !== null;
    const problem = judgeMessages(
      historyOf(this.log.operations),
      this.subscribers.subscriptions,
      ({ client }, isScript) => (isScript && hasShards ? null : client),
    );
    return problem === null
      ? []
      : [{ type: 'wrong message', message: `Publish/subscribe failed: ${problem}.` }];
  }

  /** In whole microseconds, which the files of the run contain as well. */
  private nowMs(): number {
    return Math.round(1000 * (performance.now() - this.originMs)) / 1000;
  }
}
