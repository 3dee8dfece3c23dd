/** Starts node processes that outlive the command that started them, unless it keeps them in the foreground. */

import { type ChildProcess, spawn } from 'node:child_process';
import { appendFileSync, closeSync, fstatSync, openSync, statSync } from 'node:fs';
import type { Readable } from 'node:stream';
import { errorMessage, UserError, withFileErrors } from '../../../base/errors/user-error.js';
import { withoutInherited } from '../../../base/process/inherited-descriptors.js';
import { ownEnvironment } from '../../../base/process/own-environment.js';
import { identityOfChild, type ProcessIdentity } from '../../../base/process/process-identity.js';
import { builtFile } from '../../../base/system/built-file.js';
import { IncidentFile } from '../../../contracts/journal/incident-file.js';
import { type ClusterRecord, gatewayDownError, isSupervised } from '../registry/cluster-record.js';
import type { Home } from '../registry/home.js';
import { keepPorts } from './kept-ports.js';
import { type FailedNode, failedNode } from './node-failure.js';
import { writeNodeConfiguration, writeNodeProcess } from './node-files.js';

/**
 * In MiB. Most of what a node allocates for a request is garbage a moment later, so a larger young generation saves
 * collections. The keys are not on the JavaScript heap, so the old generation has little but garbage: collecting it
 * early saves memory and costs next to nothing.
 */
const MEMORY_FLAGS = ['--min-semi-space-size=8', '--max-semi-space-size=8', '--initial-old-space-size=32'];
/** Warnings about the libraries of a node are of no interest to those who read its log. */
const NODE_FLAGS = [...MEMORY_FLAGS, '--no-deprecation'];
/** Lets a node free the memory of a replica that has moved away. */
const SHARD_FLAGS = ['--expose-gc'];
/**
 * Only glibc reads these settings. Keys, logs and messages are outside the JavaScript heap. With huge pages they cause
 * fewer page faults, which are slow on virtual machines. Large buffers go back to the system when they are freed, while
 * up to 32 MiB of small ones are kept for the next.
 */
const ALLOCATOR_SETTINGS = [
  'glibc.malloc.hugetlb=1',
  `glibc.malloc.mmap_threshold=${256 * 1024}`,
  `glibc.malloc.trim_threshold=${32 * 1024 * 1024}`,
].join(':');

/** What every operation on a cluster needs. */
export interface ClusterContext {
  readonly home: Home;
  /** The script that a node process runs. */
  readonly entryFile: string;
}

export interface LaunchContext extends ClusterContext {
  /** Keeps the node in the foreground: this gets a copy of its log, and the node stops when this process ends. */
  readonly onLog?: (text: string) => void;
}

export const nodeEntryFile = (): string => builtFile('node', 'main.js');

export interface LaunchedNode {
  readonly id: string;
  /** Null if the process ended before it could be identified. */
  readonly identity: ProcessIdentity | null;
  /** Size of the log file before this run, in bytes. */
  readonly logOffset: number;
  /** Null while the process runs, then its exit code or signal. */
  ended(): string | null;
  /** Whether this run has written to the log. */
  hasLogged(): boolean;
}

/** Returns before the nodes have opened their ports. */
export function launchNodes(
  context: LaunchContext,
  record: ClusterRecord,
  ids: readonly string[],
): { readonly launched: readonly LaunchedNode[]; readonly failed: readonly FailedNode[] } {
  keepPorts(context.home, record);
  const launched: LaunchedNode[] = [];
  const failed: FailedNode[] = [];
  for (const id of ids) {
    try {
      launched.push(launchNode(context, record, id));
    } catch (error) {
      failed.push(failedNode(id, error));
    }
  }
  return { launched, failed };
}

/** Writes the node's configuration and starts its process. */
function launchNode(context: LaunchContext, record: ClusterRecord, id: string): LaunchedNode {
  const { home, onLog } = context;
  if (isSupervised(record) && onLog === undefined) throw gatewayDownError(record);
  writeNodeConfiguration(home, record, id);
  const logFile = home.nodeLogFile(record.name, id);
  // The child inherits it, so that its output does not pass through this process.
  const log = withFileErrors(logFile, () => openSync(logFile, 'a', 0o600));
  try {
    const logOffset = fstatSync(log).size;
    const hasLogged = (): boolean => statSync(logFile, { throwIfNoEntry: false })?.size !== logOffset;
    let child: ChildProcess;
    try {
      child = spawnNode(context, record, id, log);
    } catch (error) {
      // Node.js throws some failures at once, such as a lack of memory, and reports the others as an event.
      return { id, identity: null, logOffset, ended: () => errorMessage(error), hasLogged };
    }
    if (onLog === undefined) child.unref();
    else for (const output of [child.stdout, child.stderr]) copyLog(output, logFile, onLog);
    let end: string | null = null;
    child.on('error', (error) => {
      end ??= error.message;
    });
    child.on('close', (exitCode, signal) => {
      end ??= signal ?? `exit code ${exitCode}`;
    });
    const identity = identityOfChild(child);
    if (identity !== null) recordProcess(home, record.name, id, identity);
    return { id, identity, logOffset, ended: () => end, hasLogged };
  } finally {
    closeSync(log);
  }
}

function spawnNode(
  { entryFile, home, onLog }: LaunchContext,
  record: ClusterRecord,
  id: string,
  log: number,
): ChildProcess {
  const flags = [...NODE_FLAGS, ...(record.sharding === undefined ? [] : SHARD_FLAGS)];
  return spawn(process.execPath, [...flags, entryFile, home.nodeConfigurationFile(record.name, id)], {
    detached: true,
    // A node in the foreground sees the IPC channel close, even if this process is killed.
    stdio: withoutInherited(onLog ? ['ignore', 'pipe', 'pipe', 'ipc'] : ['ignore', log, log]),
    // Not the user's working directory, which must stay removable.
    cwd: home.nodeFolder(record.name, id),
    env: {
      ...ownEnvironment(),
      GLIBC_TUNABLES: process.env.GLIBC_TUNABLES ?? ALLOCATOR_SETTINGS,
      // Only gateways to etcd elsewhere use TLS. Reading certificates takes longer than all else at the start of a node.
      ...(record.attached === undefined ? { NODE_EXTRA_CA_CERTS: undefined } : {}),
    },
  });
}

function copyLog(output: Readable | null, file: string, onLog: (text: string) => void): void {
  output?.setEncoding('utf8').on('data', (text: string) => {
    onLog(text);
    try {
      appendFileSync(file, text, { mode: 0o600 });
    } catch {
      // A full disk is no reason to stop serving.
    }
  });
}

/**
 * Records the process of a node. On a full disk the node runs without a record, and is found in the process
 * table.
 */
export function recordProcess(home: Home, cluster: string, id: string, identity: ProcessIdentity): void {
  try {
    writeNodeProcess(home, cluster, id, identity);
    new IncidentFile(home.clusterFolder(cluster), Date.now).mark('end', `process ${id}`);
  } catch (error) {
    if (!(error instanceof UserError) || error.code !== 'DISK_FULL') throw error;
  }
}
