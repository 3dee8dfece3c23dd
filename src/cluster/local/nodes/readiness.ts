/** Whether a group can rely on a node while another node is away. */

import type { Deadline } from '../../../base/system/poll.js';
import { canExchange } from '../../../contracts/report/links.js';
import type { NodeReport } from '../../../contracts/report/node-report.js';
import type { ClusterRecord } from '../registry/cluster-record.js';
import { CatchUpGoals } from '../state/catch-up-goal.js';
import { NodeProgress } from '../state/node-progress.js';
import { type ShardGroup, shardGroups } from '../state/shard-status.js';
import { type ObservedNode, settledAmong } from '../state/status.js';
import { describeTroubles, groupTroubles, troubleOf } from '../state/trouble.js';
import { noteProgress } from './stuck-shards.js';

/** Nodes that decide by a majority of their own. */
export interface Group {
  /** Null for the group of all nodes. */
  readonly shard: ShardGroup | null;
  /** Each with its report on this group. */
  readonly nodes: readonly ObservedNode[];
}

/** The group of all nodes comes first. */
function groupsOf(record: ClusterRecord, nodes: readonly ObservedNode[]): readonly Group[] {
  const shards = shardGroups(record, nodes).map((shard) => ({ shard, nodes: shard.nodes }));
  return [{ shard: null, nodes: settledAmong(nodes) }, ...shards];
}

export function nodeIn({ nodes }: Group, id: string): ObservedNode | undefined {
  return nodes.find(({ member }) => member.id === id);
}

/** Follows the groups during one wait. */
export class Readiness {
  private readonly progress = new NodeProgress();
  private readonly goals = new CatchUpGoals();

  /** Returns the groups, and extends the deadline if nodes have made progress. */
  update(record: ClusterRecord, nodes: readonly ObservedNode[], deadline: Deadline): readonly Group[] {
    const groups = groupsOf(record, nodes);
    this.progress.extend(deadline, nodes);
    for (const group of groups) {
      this.goals.of(group.shard?.id).update(group.nodes);
      const behind = group.nodes.filter((node) => this.lackOf(group, node) !== null);
      const ids = behind.map(({ member }) => member.id);
      if (group.shard !== null && ids.length > 0) noteProgress(deadline, group.shard, ids);
    }
    return groups;
  }

  /** Null if the node is sound, is connected to the others, and has caught up. */
  lackOf(group: Group, node: ObservedNode): string | null {
    const { report } = node;
    const lack =
      report === null || troubleOf(node, group.nodes) !== null
        ? describeTroubles(groupTroubles(group.nodes, [node]))
        : (missingLink(group, report) ?? this.goals.of(group.shard?.id).lackOf(report));
    return lack === null || group.shard === null ? lack : `in shard ${group.shard.id}, ${lack}`;
  }
}

/** Any of the others may lead next, or be needed for a majority. */
function missingLink({ nodes }: Group, report: NodeReport): string | null {
  const cannotSend = (from: NodeReport, to: NodeReport): boolean =>
    from.peers.some(({ connected, id }) => id === to.id && !connected);
  const apart = nodes.find(
    ({ report: other }) =>
      other !== null &&
      canExchange(report, other) &&
      (cannotSend(report, other) || cannotSend(other, report)),
  );
  return apart === undefined ? null : `${report.id} is not connected to ${apart.member.id}`;
}
