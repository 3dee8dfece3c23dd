/** Stops node processes: with SIGTERM first, then with SIGKILL, and always within a time limit. */

import { attempt, UserError } from '../../../base/errors/user-error.js';
import {
  isEnding,
  maySignal,
  notPermitted,
  type ProcessIdentity,
  sameProcess,
  signalProcess,
  stateOf,
} from '../../../base/process/process-identity.js';
import { pollUntil } from '../../../base/system/poll.js';
import { IncidentFile } from '../../../contracts/journal/incident-file.js';
import { DRAIN_TIMES } from '../../../contracts/liveness/draining.js';
import { endLongScript, SCRIPT_CHECK_MS } from '../../../contracts/liveness/script-files.js';
import type { StopOutcome } from '../../api/control.js';
import type { ClusterRecord } from '../registry/cluster-record.js';
import type { Home } from '../registry/home.js';
import { forgetNodeProcess, type RecordedProcess, readNodeProcess, writeNodeProcess } from './node-files.js';
import { findNodeProcesses } from './process-table.js';

/** A killed process disappears at once, unless the kernel is waiting for a disk. */
const KILLED_MS_MAX = 5000;

/** Time to close connections and files after a drain that has reached its bound. */
const CLOSE_MS_MAX = 1000;

/** Time for an orderly stop once a long script has ended. */
const AFTER_SCRIPT_MS = 1500;

/**
 * How long an orderly stop may take (`server/node/stop-serving.ts`). Between the drain and the closing, a node finishes the writes of
 * other nodes and hands over leadership, for up to one election timeout each.
 */
export function stopGraceMs({ electionTimeoutMs }: ClusterRecord): number {
  return DRAIN_TIMES.totalMs + 2 * electionTimeoutMs + CLOSE_MS_MAX;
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
  requirePermission(processes, nodes);
  const beganMs = performance.now();
  const scriptTimer = setInterval(() => {
    if (performance.now() - beganMs < scriptGraceMs) return;
    for (const node of nodes) endLongScript(home.nodeFolder(cluster, node), 'stop');
  }, SCRIPT_CHECK_MS);
  // All before the first signal: the nodes see from their files which others stop with them, and wait until those have drained.
  const onFile = new Map(nodes.map((node) => [node, recordStop(home, cluster, node)]));
  const endings = await Promise.allSettled(
    nodes.map(async (node) => {
      const outcome = await stopRecorded(home, cluster, node, onFile.get(node) ?? null, () =>
        endAll(processes.get(node) ?? [], graceMs),
      );
      return [node, outcome] as const;
    }),
  );
  clearInterval(scriptTimer);
  // Throw only after every process has settled: the caller may start or delete something next.
  const outcomes = endings.map((ending) => {
    if (ending.status === 'rejected') throw ending.reason;
    return ending.value;
  });
  return new Map(outcomes);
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
    if (!(error instanceof UserError) || error.code !== 'DISK_READ_ONLY') throw error;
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
 * The running processes of each node, with the recorded one first. Throws `HOME_NOT_READABLE` if neither the
 * process table nor the file shows them.
 */
export function processesOf(
  home: Home,
  cluster: string,
  nodes: readonly string[],
): ReadonlyMap<string, readonly ProcessIdentity[]> {
  const running = findNodeProcesses(home).filter((found) => found.cluster === cluster);
  return new Map(
    nodes.map((node) => {
      const found = running.filter((one) => one.node === node).map((one) => one.identity);
      const onFile =
        found.length === 0 ? readNodeProcess(home, cluster, node) : readIfAllowed(home, cluster, node);
      const missing =
        onFile !== null && stateOf(onFile) !== 'ended' && !found.some((one) => sameProcess(one, onFile));
      return [node, missing ? [onFile, ...found] : onFileFirst(found, onFile)];
    }),
  );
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
    .filter((identity) => isEnding(identity) || stateOf(identity) === 'ended');
  if (ending.length === 0) return found;
  await Promise.all(ending.map((identity) => hasEnded(identity, KILLED_MS_MAX)));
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
  await Promise.all(stopping.map((identity) => hasEnded(identity, stopGraceMs(record))));
  return settledProcessesOf(home, record.name, nodes);
}

/**
 * Like `readNodeProcess`, but null if this user may not read the file. Used where the process table is
 * enough.
 */
export function readIfAllowed(home: Home, cluster: string, node: string): RecordedProcess | null {
  return attempt(() => readNodeProcess(home, cluster, node)) ?? null;
}

function onFileFirst(
  found: readonly ProcessIdentity[],
  onFile: ProcessIdentity | null,
): readonly ProcessIdentity[] {
  const isOnFile = (one: ProcessIdentity): boolean => onFile !== null && sameProcess(one, onFile);
  return [...found.filter(isOnFile), ...found.filter((one) => !isOnFile(one))];
}

async function endAll(processes: readonly ProcessIdentity[], graceMs: number): Promise<StopOutcome> {
  const outcomes = await Promise.all(processes.map((identity) => endProcess(identity, graceMs)));
  if (outcomes.includes('killed')) return 'killed';
  return outcomes.includes('stopped') ? 'stopped' : 'was not running';
}

/** Throws `PROCESS_STUCK` if the process survives SIGKILL. */
export async function endProcess(identity: ProcessIdentity, graceMs: number): Promise<StopOutcome> {
  if (!signalProcess(identity, 'SIGTERM')) return 'was not running';
  // SIGTERM is already pending, so a paused process handles it first when it resumes.
  signalProcess(identity, 'SIGCONT');
  if (await hasEnded(identity, graceMs)) return 'stopped';
  signalProcess(identity, 'SIGKILL');
  if (await hasEnded(identity, KILLED_MS_MAX)) return 'killed';
  throw new UserError(
    'PROCESS_STUCK',
    `Process ${identity.pid} did not exit, not even after SIGKILL.`,
    'It is probably waiting for a disk that does not respond. Check the machine.',
  );
}

/** Waits for the process to end, at most `timeoutMs`. Returns whether it has. */
function hasEnded(identity: ProcessIdentity, timeoutMs: number): Promise<boolean> {
  return pollUntil({ timeoutMs }, () => stateOf(identity) === 'ended');
}

/** Throws `NOT_PERMITTED` if processes of `nodes` belong to another user, and names them. */
export function requirePermission(
  processes: ReadonlyMap<string, readonly ProcessIdentity[]>,
  nodes: readonly string[],
): void {
  const others = nodes.flatMap((node) => {
    const foreign = (processes.get(node) ?? []).filter((identity) => !maySignal(identity));
    return foreign.map(({ pid }) => `process ${pid} (${node})`);
  });
  if (others.length > 0) throw notPermitted(`Nothing was done: ${others.join(', ')}`);
}
