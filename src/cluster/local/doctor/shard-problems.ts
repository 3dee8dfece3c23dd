/** Finds shards that cannot serve, replicas that do not count, and moves that cannot continue. */

import { clusterOption, type FindingKind } from '../../api/clusters.js';
import { nameShards, shardsLack } from '../../api/sharding.js';
import { awaitedBy } from '../nodes/stuck-shards.js';
import type { ClusterRecord } from '../registry/cluster-record.js';
import type { ObservedNode } from '../state/observed-node.js';
import { type ShardGroup, shardGroups } from '../state/shard-status.js';
import {
  describeTroubles,
  groupTroubles,
  remediesFor,
  shardTroubles,
  type TroubledNodes,
} from '../state/trouble.js';
import type { Problem } from './findings.js';

/** `failed`: the nodes that cannot start. Their own findings have the remedies. */
export function shardProblems(
  record: ClusterRecord,
  nodes: readonly ObservedNode[],
  failed: readonly string[],
): readonly Problem[] {
  // Without any answer, nothing is known of the shards, and the cluster is down or has no quorum at all.
  if (nodes.every(({ report }) => report === null)) return [];
  const shards = shardGroups(record, nodes);
  const problem = (kind: FindingKind, text: string, groups: readonly TroubledNodes[]): Problem => {
    const fallback = `conclave status${clusterOption(record)}`;
    const command =
      remediesFor(record, groups, failed).join(' ; ') || (failed.length === 0 ? fallback : undefined);
    const message = `In "${record.name}", ${text}${groups.length === 0 ? '' : `: ${describeTroubles(groups)}`}.`;
    return { finding: { kind, cluster: record.name, message, remedy: null, command }, repair: null };
  };
  const stopped = shards.filter(({ quorum }) => !quorum);
  const troublesOf = (some: readonly ShardGroup[]): readonly TroubledNodes[] =>
    groupTroubles(
      nodes,
      nodes.filter(({ member }) => some.some((shard) => awaitedBy(shard).includes(member.id))),
    );
  const stuck = shards.filter((shard) => shard.quorum && troublesOf([shard]).length > 0);
  return [
    ...(stopped.length === 0
      ? []
      : [problem('no quorum', shardsLack(stopped, 'quorum'), shardTroubles(stopped))]),
    ...(stuck.length === 0
      ? []
      : [problem('stuck move', `${nameShards(stuck)} cannot finish moving`, troublesOf(stuck))]),
    ...nodes.flatMap((node) => {
      const recovering = shards.filter((shard) => isRecovering(node, shard));
      return recovering.length === 0
        ? []
        : problem('recovering node', `${node.member.id} is recovering ${nameShards(recovering)}`, []);
    }),
  ];
}

/** A new replica also starts as recovering, but has no vote then. A node that recovers as a whole has a finding of its own. */
function isRecovering({ member: { id }, report }: ObservedNode, { replicas, reports }: ShardGroup): boolean {
  return report?.recovering === null && replicas.includes(id) && reports.get(id)?.isRecovering === true;
}
