/** Requests the status of a node, whichever engine its cluster runs. */

import { ENGINES, type EngineName, hasOwnLog } from '../../contracts/report/engines.js';
import { type NodeReport, parseReport } from '../../contracts/report/node-report.js';
import { ClientError } from '../api/client-error.js';
import { describeAddress } from './node-address.js';
import type { NodeConnection } from './node-connection.js';
import { clusterError } from './translate-errors.js';

/** For the digest, the node reads all its keys: request it only if needed. */
export type ReportDetail = 'with digest' | 'without digest';

export function statusRequest(
  engine: EngineName,
  detail: ReportDetail = 'without digest',
): readonly string[] {
  const options = hasOwnLog(ENGINES[engine]) && detail === 'without digest' ? ['NODIGEST'] : [];
  return [engine.toUpperCase(), 'STATUS', ...options];
}

/**
 * Rejects with ClientError, as `NodeConnection.call` does, or with PROTOCOL if the answer is invalid, such as
 * that of a node with the other engine. Only nodes with data of their own and a shared log have a digest.
 */
export async function nodeReport<Engine extends EngineName>(
  connection: Pick<NodeConnection, 'address' | 'call'>,
  engine: Engine,
  timeoutMs: number,
  detail: ReportDetail = 'without digest',
): Promise<NodeReport<Engine>> {
  const reply = await connection.call(statusRequest(engine, detail), timeoutMs);
  const refusal = clusterError(reply, connection.address);
  if (refusal !== null) throw refusal;
  try {
    return parseReport(engine, reply);
  } catch (error) {
    if (!(error instanceof TypeError)) throw error;
    throw new ClientError(
      'PROTOCOL',
      `${describeAddress(connection.address)} returned an invalid status: ${error.message}`,
      'the node may be running another version: restart the cluster with this one',
    );
  }
}

/**
 * The report of the node at the other end; null if that is another node, or a node of another cluster that has taken
 * the port. Rejects like `nodeReport`.
 */
export async function memberReport<Engine extends EngineName>(
  connection: NodeConnection,
  cluster: { readonly clusterId: string; readonly engine: Engine },
  timeoutMs: number,
): Promise<NodeReport<Engine> | null> {
  const report = await nodeReport(connection, cluster.engine, timeoutMs);
  return report.clusterId === cluster.clusterId && report.id === connection.address.id ? report : null;
}
