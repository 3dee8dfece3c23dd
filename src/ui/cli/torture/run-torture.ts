/** Runs `conclave torture`: a cluster for each run, the checks, and the report. */

import { InterruptedError, isAbort } from '../../../base/errors/interrupted.js';
import { usageError } from '../../../base/errors/user-error.js';
import type { Progress } from '../../../base/system/progress.js';
import { type Backend, countedNodesOf } from '../../../cluster/api/backend.js';
import type { Clusters } from '../../../cluster/api/clusters.js';
import { parseCondition } from '../../../cluster/api/condition.js';
import { zoneFlagsOf } from '../../../cluster/api/zones.js';
import { drawSchedule } from '../../../cluster/schedule/draw-schedule.js';
import { parseSchedule, requireFault, type ScheduledStep } from '../../../cluster/schedule/schedule.js';
import { isForApplicationsOnly, type StepPlan } from '../../../contracts/faults/plan-fault.js';
import { withKeysOf } from '../../../verify/torture/cluster/own-keys.js';
import { RunFolder } from '../../../verify/torture/folder/run-folder.js';
import type { TorturePlan } from '../../../verify/torture/plan.js';
import type { RecordedRun } from '../../../verify/torture/run.js';
import { tortureCluster } from '../../../verify/torture/torture-cluster.js';
import type { CommandContext } from '../command-context.js';
import { type FinishedRun, judgeRun, type RunReport, reportOf } from './judge-run.js';
import { progressText } from './run-text.js';
import { runsFolderOf } from './saved-runs.js';

const HEALTHY_MS_MAX = 20_000;
/** Average time from the start of a fault to the next one. */
const FAULT_INTERVAL_MS = 4000;

export interface TortureRequest {
  readonly clusters: Clusters;
  /** Of the first run; each further one has the next seed. */
  readonly plan: TorturePlan;
  readonly runs: number;
  /** Null: a temporary cluster for each run. */
  readonly existing: Backend | null;
  /** Null: in conclave's own folder. */
  readonly output: string | null;
  readonly progress: Progress;
  readonly interruptible: CommandContext['interruptible'];
  readonly onFinished: (finished: FinishedRun) => void;
}

/**
 * Stops at the first violation. Of successful runs, only the last one's report is kept. An interrupted run is judged by what
 * was recorded; throws `InterruptedError` if that is nothing.
 */
export async function runTorture(request: TortureRequest): Promise<readonly RunReport[]> {
  const { interruptible, onFinished, plan, progress, runs } = request;
  const reports: RunReport[] = [];
  try {
    await interruptible(async (signal) => {
      for (let seed = plan.seed; seed < plan.seed + runs && !signal.aborted; seed += 1) {
        const { folder, recorded } = await record({ ...request, plan: { ...plan, seed } }, signal);
        const finished = await judgeRun(folder, recorded, progress);
        progress.clear();
        reports.push(reportOf(finished));
        onFinished(finished);
        const { verdict } = finished.run;
        if (verdict === 'Illegal') return;
        if (verdict === 'Ok' && seed + 1 < plan.seed + runs) await folder.remove();
      }
    });
  } catch (error) {
    if (!isAbort(error)) throw error;
    if (reports.length === 0)
      throw new InterruptedError('Interrupted before the load began; nothing was left behind.');
  } finally {
    progress.clear();
  }
  return reports;
}

interface Recording {
  readonly folder: RunFolder;
  readonly recorded: RecordedRun;
}

function record(request: TortureRequest, signal: AbortSignal): Promise<Recording> {
  const { clusters, existing, plan, progress } = request;
  if (existing !== null) return withKeysOf(existing, (prefix) => recordOn(existing, prefix, request, signal));
  return clusters.withTemporary('torture', async (start) => {
    progress.update('Starting the cluster …');
    const { adaptiveHeartbeat, backgroundSync, engine, keepConnections, leaseReads, nodes, sharding } = plan;
    const backend = await start(
      {
        engine,
        nodes,
        ...sharding,
        ...zoneFlagsOf(plan),
        sync: true,
        backgroundSync,
        'lease-reads': leaseReads === true,
        'adaptive-heartbeat': adaptiveHeartbeat === true,
        endpoint: keepConnections === true,
        'keep-connections': keepConnections === true,
        wait: true,
      },
      signal,
    );
    return recordOn(backend, '', request, signal);
  });
}

async function recordOn(
  backend: Backend,
  prefix: string,
  { clusters, existing, output, plan, progress }: TortureRequest,
  signal: AbortSignal,
): Promise<Recording> {
  progress.update('Waiting until all nodes are healthy …');
  await backend.waitFor(parseCondition('healthy'), { timeoutMs: HEALTHY_MS_MAX, signal });
  // Before anything is saved: the schedule may be wrong.
  const schedule = await scheduleOf(plan, backend, existing === null);
  const folder = await RunFolder.create(output ?? runsFolderOf(clusters), new Date());
  const recorded = await tortureCluster({
    backend,
    plan,
    schedule,
    prefix,
    isShared: existing !== null,
    folder,
    signal,
    onProgress: (now) => progress.update(progressText(now, plan.durationMs)),
  });
  return { folder, recorded };
}

/** `strikesProxy` is not for an existing cluster, whose applications count on their connections. */
export async function scheduleOf(
  { durationMs, faults, schedule, seed }: Pick<TorturePlan, 'durationMs' | 'faults' | 'schedule' | 'seed'>,
  backend: Backend,
  strikesProxy = false,
): Promise<readonly ScheduledStep[]> {
  if (schedule !== null) {
    const steps = await parseSchedule(schedule, backend, requireOfCluster);
    requireFault(steps);
    return steps;
  }
  const nodes = countedNodesOf(backend).map(({ id }) => id);
  const { engine, sharding } = backend;
  return drawSchedule({
    seed,
    durationMs,
    intervalMs: FAULT_INTERVAL_MS,
    kinds: faults,
    nodes,
    engine,
    shards: sharding?.shards,
    zones: backend.zones,
    strikesProxy: strikesProxy && backend.proxy !== undefined,
  });
}

function requireOfCluster(plan: StepPlan): void {
  if (!isForApplicationsOnly(plan)) return;
  const reason =
    'eviction' in plan
      ? 'deletes acknowledged data on purpose, so the checks of torture would fail'
      : 'is shown only to applications, so the checks of torture would learn nothing from it';
  throw usageError(
    'UNKNOWN_FAULT',
    `The fault "${plan.kind.name}" ${reason}.`,
    'Remove the line, or test an application: conclave run --schedule FILE -- COMMAND',
  );
}
