/** Queries the status of one node, and checks that it is the right node. */

import type { NodeReport } from '../../../contracts/report/node-report.js';
import type { ShardId } from '../../../contracts/shards/slots.js';
import { ClientError } from '../../api/client-error.js';
import { connectToNode } from '../../client/connect-to-node.js';
import { nodeReport, type ReportDetail } from '../../client/node-report.js';
import type { ClusterRecord, MemberAddress } from '../registry/cluster-record.js';
import { clientPassword } from '../registry/password.js';

/** Null if nothing answers within `deadlineMs`, or if another node or program answers. */
export async function probeNode(
  record: ClusterRecord,
  member: MemberAddress,
  deadlineMs: number,
): Promise<NodeReport | null> {
  const answer = await queryNode(record, member, deadlineMs);
  return answer === 'wrong password' ? null : answer;
}

/**
 * Like `probeNode`, but reports if the node needs a different password than the one in the record. With `shard`, the report is that of
 * its replica.
 */
export async function queryNode(
  record: ClusterRecord,
  member: MemberAddress,
  deadlineMs: number,
  detail: ReportDetail = 'without digest',
  shard?: ShardId,
): Promise<NodeReport | 'wrong password' | null> {
  const started = performance.now();
  try {
    const connection = await connectToNode(member, {
      password: clientPassword(record),
      timeoutMs: deadlineMs,
      shard,
    });
    try {
      const remainingMs = Math.max(1, deadlineMs - (performance.now() - started));
      const report = await nodeReport(connection, record.engine, remainingMs, detail);
      return report.clusterId === record.clusterId && report.id === member.id ? report : null;
    } finally {
      connection.close();
    }
  } catch (error) {
    if (error instanceof ClientError && error.code === 'WRONG_PASSWORD') return 'wrong password';
    // The error does not matter here: the node's process and its log say more.
    return null;
  }
}
