/** Starts node processes that outlive the command that started them, unless it keeps them in the foreground. */

import { hasCode } from '../../../base/errors/user-error.js';
import type { ProcessIdentity } from '../../../base/process/process-identity.js';
import { packageVersion } from '../../../base/system/package-version.js';
import { IncidentFile } from '../../../contracts/journal/incident-file.js';
import type { Partner } from '../../../door/partners/ask-partner.js';
import type { NodeOrder, StartedProcess } from '../machine.js';
import { formerPortsOf } from '../processes/migrations/former-ports.js';
import { readIfAllowed, writeNodeConfiguration, writeNodeProcess } from '../processes/node-files.js';
import { gatewayDownError, isSupervised, kindOf, nodeProgramOf } from '../registry/cluster-kind.js';
import { type ClusterRecord, roleIn } from '../registry/cluster-record.js';
import { ENDPOINT } from '../registry/endpoint-file.js';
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
  writeNodeConfiguration(home, record, id, formerPortsOf(record));
  const program = nodeProgramOf(home, record, id);
  const logBytes = (): number => home.machine.factsOf(program.logFile)?.size ?? 0;
  const logOffset = logBytes();
  const partner = getsSockets(record, id) ? partnerIn(home, record.name, ENDPOINT) : undefined;
  const started = await home.machine.startNode({ ...program, onLog, partner });
  if (started.identity !== null) recordProcess(home, record.name, id, started.identity, packageVersion());
  return { ...started, id, logOffset, hasLogged: () => logBytes() !== logOffset };
}

/**
 * Whether the endpoint should start the node, to hand it the sockets of its clients. The node then has the environment and the limits of the
 * endpoint. That suits the proxy, which is a part of it, and the nodes of a new cluster, whose endpoint the same command has started.
 */
function getsSockets(record: ClusterRecord, id: string): boolean {
  return (
    roleIn(record, id) === 'proxy' || (kindOf(record).ownsNodes && !record.formed && !record.keepsConnections)
  );
}

/** The process of `id`, if it can start another one: see `door/partners/partner.ts`. */
export function partnerIn(home: Home, cluster: string, id: string): Partner | undefined {
  const identity = readIfAllowed(home, cluster, id);
  if (identity?.release !== packageVersion() || identity.isStopping) return undefined;
  // Without a process table, this process can follow only its own children.
  return home.machine.isTableRefused() ? undefined : { folder: home.nodeFolder(cluster, id), identity };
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
