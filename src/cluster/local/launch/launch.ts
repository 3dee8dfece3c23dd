/** Starts node processes that outlive the command that started them, unless it keeps them in the foreground. */

import { hasCode } from '../../../base/errors/user-error.js';
import type { ProcessIdentity } from '../../../base/process/process-identity.js';
import { packageVersion } from '../../../base/system/package-version.js';
import { IncidentFile } from '../../../contracts/journal/incident-file.js';
import type { NodeOrder, StartedProcess } from '../machine.js';
import { formerPortsOf } from '../processes/migrations/former-ports.js';
import { writeNodeConfiguration, writeNodeProcess } from '../processes/node-files.js';
import { gatewayDownError, isSupervised, kindOf } from '../registry/cluster-kind.js';
import type { ClusterRecord } from '../registry/cluster-record.js';
import type { Home } from '../registry/home.js';

export interface LaunchedNode extends StartedProcess {
  readonly id: string;
  /** Size of the log file before this run, in bytes. */
  readonly logOffset: number;
  /** Whether this run has written to the log. */
  hasLogged(): boolean;
}

/** Writes the node's configuration and starts its process. */
export async function launchNode(
  home: Home,
  record: ClusterRecord,
  id: string,
  onLog: NodeOrder['onLog'],
): Promise<LaunchedNode> {
  if (isSupervised(record) && onLog === undefined) throw gatewayDownError(record);
  writeNodeConfiguration(home, record, id, formerPortsOf(home, record));
  const [file, logFile] = [home.nodeConfigurationFile(record.name, id), home.nodeLogFile(record.name, id)];
  const logBytes = (): number => home.machine.factsOf(logFile)?.size ?? 0;
  const logOffset = logBytes();
  const started = await home.machine.startNode({ file, logFile, onLog, ...kindOf(record).process });
  if (started.identity !== null) recordProcess(home, record.name, id, started.identity, packageVersion());
  return { ...started, id, logOffset, hasLogged: () => logBytes() !== logOffset };
}

/**
 * Records the process of a node. On a full disk the node runs without a record, and is found in the process
 * table.
 */
export function recordProcess(
  home: Home,
  cluster: string,
  id: string,
  identity: ProcessIdentity,
  release: string | null,
): void {
  try {
    writeNodeProcess(home, cluster, id, { ...identity, release });
    new IncidentFile(home.clusterFolder(cluster), Date.now).mark('end', `process ${id}`);
  } catch (error) {
    if (!hasCode(error, 'DISK_FULL')) throw error;
  }
}
