/** Stops node processes: with SIGTERM first, then with SIGKILL, and always within a time limit. */

import { hasCode, UserError } from '../../../base/errors/user-error.js';
import { notPermitted, type ProcessIdentity } from '../../../base/process/process-identity.js';
import { SLOW_MACHINE } from '../../../base/progress/timeouts.js';
import { Deadline } from '../../../base/system/poll.js';
import { DRAIN_TIMES } from '../../../contracts/draining/draining.js';
import { IncidentFile } from '../../../contracts/journal/incident-file.js';
import { endLongScript, SCRIPT_CHECK_MS } from '../../../contracts/liveness/script-files.js';
import type { StopOutcome } from '../../api/control.js';
import type { ClusterRecord } from '../registry/cluster-record.js';
import { ENDPOINT } from '../registry/endpoint-file.js';
import type { Home } from '../registry/home.js';
import { leaveNotice } from '../registry/notices.js';
import { forgetNodeProcess, type RecordedProcess, readIfAllowed, writeNodeProcess } from './node-files.js';
import { processesOf } from './process-table.js';

/** A killed process disappears at once, unless the kernel is waiting for a disk. */
const KILLED_MS_MAX = 5000;

/** Time to close connections and files after a drain that has reached its bound. */
const CLOSE_MS_MAX = 1000;

/** Time for an orderly stop once a long script has ended. */
const AFTER_SCRIPT_MS = 1500;

/** Nodes that are rolled back have nothing to lose, so they get little time to exit. */
export const ROLLBACK_GRACE_MS = 1000;

/**
 * How long an orderly stop may take (`server/redis/stop-serving.ts`). Between the drain and the closing, a node finishes the writes of
 * other nodes and hands over leadership, for up to one election timeout each.
 */
export function stopGraceMs({ electionTimeoutMs }: ClusterRecord): number {
  return DRAIN_TIMES.totalMs + 2 * electionTimeoutMs + CLOSE_MS_MAX;
}

/**
 * A node that leaves takes longer on a slow machine, whatever timeout the user has named. To give up on it sooner would lose the replies
 * of its clients, so this time is extended even under `--timeout`.
 */
function graceOf(home: Home, graceMs: number): Deadline {
  return new Deadline(graceMs, home.machine.timeouts, SLOW_MACHINE);
}

/**
 * Stops every process of the given nodes, even unrecorded ones. Resumes paused processes, since they cannot
 * handle SIGTERM. Throws `NOT_PERMITTED` if one of them belongs to another user, before it stops any, and
 * `PROCESS_STUCK` if a process survives SIGKILL.
 *
 * A node cannot handle SIGTERM during a script, so one that is long after `scriptGraceMs` is ended. By default, it gets nearly all the time.
 */
export async function stopNodes(
  home: Home,
  cluster: string,
  nodes: readonly string[],
  graceMs: number,
  scriptGraceMs: number = graceMs - AFTER_SCRIPT_MS,
): Promise<ReadonlyMap<string, StopOutcome>> {
  const processes = processesOf(home, cluster, nodes);
  requirePermission(home, processes, nodes);
  const scriptGrace = graceOf(home, scriptGraceMs);
  const stopEndingScripts = home.machine.every(SCRIPT_CHECK_MS, () => {
    if (scriptGraceMs > 0 && !scriptGrace.isOver) return;
    for (const node of nodes) endLongScript(home.nodeFolder(cluster, node), 'stop');
  });
  // All before the first signal: the nodes see from their files which others stop with them, and wait until those have drained.
  const onFile = new Map(nodes.map((node) => [node, recordStop(home, cluster, node)]));
  const endings = await Promise.allSettled(
    nodes.map(async (node) => {
      const outcome = await stopRecorded(home, cluster, node, onFile.get(node) ?? null, () =>
        endAll(home, processes.get(node) ?? [], graceMs),
      );
      if (outcome === 'killed' && graceMs > ROLLBACK_GRACE_MS) noteKill(home, cluster, node);
      return [node, outcome] as const;
    }),
  );
  stopEndingScripts();
  // Throw only after every process has settled: the caller may start or delete something next.
  const outcomes = endings.map((ending) => {
    if (ending.status === 'rejected') throw ending.reason;
    return ending.value;
  });
  return new Map(outcomes);
}

/** Tells the user that a stop was not orderly. */
export function noteKill(home: Home, cluster: string, node: string): void {
  const who = node === ENDPOINT ? 'the endpoint' : node;
  leaveNotice(
    home,
    `Warning: ${who} of "${cluster}" did not stop in time, and was killed.\nIts clients may have lost the replies to commands that took effect.\n`,
  );
}

/** Records the stop before it happens, so that other commands do not take it for a crash. Returns what was on file. */
function recordStop(home: Home, cluster: string, node: string): RecordedProcess | null {
  const onFile = readIfAllowed(home, cluster, node);
  new IncidentFile(home.clusterFolder(cluster), Date.now).mark('begin', `process ${node}`);
  if (onFile !== null) tryToWrite(home, cluster, node, { ...onFile, isStopping: true });
  return onFile;
}

async function stopRecorded(
  home: Home,
  cluster: string,
  node: string,
  onFile: RecordedProcess | null,
  end: () => Promise<StopOutcome>,
): Promise<StopOutcome> {
  try {
    const outcome = await end();
    forgetIfWritable(home, cluster, node);
    return outcome;
  } catch (error) {
    if (onFile !== null) tryToWrite(home, cluster, node, onFile);
    throw error;
  }
}

function forgetIfWritable(home: Home, cluster: string, node: string): void {
  try {
    forgetNodeProcess(home, cluster, node);
  } catch (error) {
    if (!hasCode(error, 'DISK_READ_ONLY')) throw error;
  }
}

/**
 * Never fails: a node can be stopped even on a full disk or without its folder. The file only decides whether
 * the end looks like a crash.
 */
function tryToWrite(home: Home, cluster: string, node: string, recorded: RecordedProcess): void {
  try {
    writeNodeProcess(home, cluster, node, recorded);
  } catch {
    // See above.
  }
}

/**
 * Like `processesOf`, but waits for processes that are exiting: a node can be started again only when its
 * previous process has released its ports and its data.
 */
export async function settledProcessesOf(
  home: Home,
  cluster: string,
  nodes: readonly string[],
): Promise<ReadonlyMap<string, readonly ProcessIdentity[]>> {
  const found = processesOf(home, cluster, nodes);
  // Some may have ended since they were found.
  const ending = [...found.values()]
    .flat()
    .filter((identity) => home.machine.isEnding(identity) || home.machine.stateOf(identity) === 'ended');
  if (ending.length === 0) return found;
  await Promise.all(ending.map((identity) => hasEnded(home, identity, KILLED_MS_MAX)));
  return processesOf(home, cluster, nodes);
}

/**
 * Like `settledProcessesOf`, but also waits for nodes that are stopping in an orderly way. They still exist for a while, but
 * serve no one and cannot start again before their end.
 */
export async function processesBeforeStart(
  home: Home,
  record: ClusterRecord,
  nodes: readonly string[],
): Promise<ReadonlyMap<string, readonly ProcessIdentity[]>> {
  const stopping = nodes.flatMap((node) => {
    const onFile = readIfAllowed(home, record.name, node);
    return onFile?.isStopping === true ? onFile : [];
  });
  await Promise.all(stopping.map((identity) => hasEnded(home, identity, stopGraceMs(record))));
  return settledProcessesOf(home, record.name, nodes);
}

async function endAll(
  home: Home,
  processes: readonly ProcessIdentity[],
  graceMs: number,
): Promise<StopOutcome> {
  const outcomes = await Promise.all(processes.map((identity) => endProcess(home, identity, graceMs)));
  if (outcomes.includes('killed')) return 'killed';
  return outcomes.includes('stopped') ? 'stopped' : 'was not running';
}

/** Throws `PROCESS_STUCK` if the process survives SIGKILL. */
export async function endProcess(
  home: Home,
  identity: ProcessIdentity,
  graceMs: number,
): Promise<StopOutcome> {
  if (!home.machine.signalProcess(identity, 'SIGTERM')) return 'was not running';
  // SIGTERM is already pending, so a paused process handles it first when it resumes.
  home.machine.signalProcess(identity, 'SIGCONT');
  if (await hasEnded(home, identity, graceMs)) return 'stopped';
  home.machine.signalProcess(identity, 'SIGKILL');
  if (await hasEnded(home, identity, KILLED_MS_MAX)) return 'killed';
  throw new UserError(
    'PROCESS_STUCK',
    `Process ${identity.pid} did not exit, not even after SIGKILL.`,
    'It is probably waiting for a disk that does not respond. Check the machine.',
  );
}

/** Waits for the process to end, at most `timeoutMs`. Returns whether it has. */
function hasEnded(home: Home, identity: ProcessIdentity, timeoutMs: number): Promise<boolean> {
  return home.machine.pollUntil(
    { deadline: graceOf(home, timeoutMs) },
    () => home.machine.stateOf(identity) === 'ended',
  );
}

/** Throws `NOT_PERMITTED` if processes of `nodes` belong to another user, and names them. */
export function requirePermission(
  home: Home,
  processes: ReadonlyMap<string, readonly ProcessIdentity[]>,
  nodes: readonly string[],
): void {
  const others = nodes.flatMap((node) => {
    const foreign = (processes.get(node) ?? []).filter((identity) => !home.machine.maySignal(identity));
    return foreign.map(({ pid }) => `process ${pid} (${node})`);
  });
  if (others.length > 0) throw notPermitted(`Nothing was done: ${others.join(', ')}`);
}
