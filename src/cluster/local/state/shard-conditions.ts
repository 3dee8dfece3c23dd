/** What the conditions of `wait` ask of the nodes of shards, beyond their status. */
import { ErrorReply } from '../../../base/resp/reply.js';
import { keyInShard } from '../../../contracts/shards/slots.js';
import { ClientError } from '../../api/client-error.js';
import { nameShards } from '../../api/sharding.js';
import { connectToNode } from '../../client/connect-to-node.js';
import type { ClusterRecord } from '../registry/cluster-record.js';
import { clientPassword } from '../registry/password.js';
import { queryNode } from './node-probe.js';
import type { ObservedNode } from './observed-node.js';
import type { ShardGroup } from './shard-groups.js';

/** Null if each of `nodes` can read a key of each of `shards`, which takes a majority of that shard. Else what is missing. */
export async function missingReads(
  record: ClusterRecord,
  nodes: readonly ObservedNode[],
  shards: readonly ShardGroup[],
  timeoutMs: number,
): Promise<string | null> {
  const problems = await Promise.all(
    nodes.map(async (node) => {
      const unread = await unreadShards(record, node, shards, timeoutMs);
      return unread.length === 0
        ? null
        : `${node.member.id} does not reach a majority of ${nameShards(unread)}`;
    }),
  );
  return problems.find((problem) => problem !== null) ?? null;
}

async function unreadShards(
  record: ClusterRecord,
  { member }: ObservedNode,
  shards: readonly ShardGroup[],
  timeoutMs: number,
): Promise<readonly ShardGroup[]> {
  const { sharding } = record;
  const options = { password: clientPassword(record), cluster: record, sharding, timeoutMs };
  const connection = await connectToNode(member, options).catch(orNull);
  if (connection === null) return shards;
  try {
    const replies = await Promise.all(
      shards.map(({ id }) =>
        connection.call(['EXISTS', keyInShard(id, sharding?.shards ?? 1)], timeoutMs).catch(orNull),
      ),
    );
    return shards.filter((_, place) => replies[place] === null || replies[place] instanceof ErrorReply);
  } finally {
    connection.close();
  }
}

function orNull(error: unknown): null {
  if (error instanceof ClientError) return null;
  throw error;
}

/** The replicas of the shard with new reports, which have the digests of their keys. */
export function withDigests(
  record: ClusterRecord,
  { id, nodes }: ShardGroup,
  timeoutMs: number,
): Promise<readonly ObservedNode[]> {
  return Promise.all(
    nodes.map(async (node) => {
      const report = await queryNode(record, node.member, { timeoutMs, detail: 'with digest', shard: id });
      return { ...node, report: report === 'wrong password' ? null : report };
    }),
  );
}
