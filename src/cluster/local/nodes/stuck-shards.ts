/** Why a shard does not serve or does not reach its planned nodes, and what helps. */

import type { Deadline } from '../../../base/system/poll.js';
import type { ShardState } from '../../../contracts/report/shard-state.js';
import { clusterOption } from '../../api/clusters.js';
import { recoverCommand } from '../../api/operation-commands.js';
import type { ClusterRecord } from '../registry/cluster-record.js';
import type { Home } from '../registry/home.js';
import { canStart } from '../registry/intact-data.js';
import type { ObservedNode } from '../state/observed-node.js';
import { shardGroups } from '../state/shard-status.js';
import {
  type Diagnosis,
  describeProblem,
  describeTroubles,
  groupTroubles,
  remediesFor,
  stalledHint,
} from '../state/trouble.js';

export interface ShardContext {
  readonly home: Home;
  readonly record: ClusterRecord;
  readonly nodes: readonly ObservedNode[];
}

export function hasEnded({ process }: ObservedNode): boolean {
  return process === 'crashed' || process === 'stopped';
}

/** Waiting for such a node is of no use: no command can start or resume it until this one ends. */
function isDown(node: ObservedNode): boolean {
  return hasEnded(node) || node.process === 'paused';
}

/** Whether too many of its replicas are down. */
export function isStopped(
  { electorates, quorum, reports }: ShardState,
  nodes: readonly ObservedNode[],
): boolean {
  const down = nodes.filter(isDown).map(({ member }) => member.id);
  if (quorum || down.length === 0) return false;
  if (reports.size === 0) return nodes.every((node) => node.report !== null || isDown(node));
  return electorates.some((voters) => 2 * voters.filter((id) => down.includes(id)).length >= voters.length);
}

/** Whether it is stopped, or has to move to a node that is down. */
export function isBlocked(shard: ShardState, nodes: readonly ObservedNode[]): boolean {
  const awaited = awaitedBy(shard);
  return isStopped(shard, nodes) || nodes.some((node) => isDown(node) && awaited.includes(node.member.id));
}

/** A large shard takes long, so what its replicas on the nodes `behind` receive counts as progress. */
export function noteProgress(
  deadline: Deadline,
  { commitIndex, id, reports }: ShardState,
  behind: readonly string[],
): void {
  for (const [node, { lastLogIndex, snapshotBytesSent }] of reports) {
    if (behind.includes(node)) deadline.approach(`${id} ${node} entries`, lastLogIndex, commitIndex ?? 0);
    deadline.advance(`${id} ${node} bytes`, snapshotBytesSent ?? 0);
  }
}

/** Describes the first of `shards`, which must not be empty, and counts the others. */
export function describeStuck(context: ShardContext, shards: readonly ShardState[]): Diagnosis {
  const [shard, ...others] = [...shards].sort((one, other) => Number(one.quorum) - Number(other.quorum));
  if (shard === undefined) throw new Error('No shard is stuck.');
  const { hint, problem } = shard.quorum ? describeMove(context, shard) : describeNoMajority(context, shard);
  const rest = others.length === 1 ? '1 other shard waits' : `${others.length} other shards wait`;
  return { hint, problem: others.length === 0 ? problem : `${problem} (${rest}, too)` };
}

/** The nodes that the shard has yet to move to. */
export function awaitedBy({ planned, replicas }: ShardState): readonly string[] {
  return planned.filter((id) => !replicas.includes(id));
}

function describeNoMajority(context: ShardContext, { id, reports }: ShardState): Diagnosis {
  const { home, nodes, record } = context;
  // If no replica answers, any silent node may have one.
  const suspects = reports.size === 0 ? nodes : (shardGroups(record, nodes)[id]?.nodes ?? []);
  const groups = groupTroubles(suspects, suspects);
  if (groups.length === 0)
    return { problem: `shard ${id} has no majority`, hint: stalledHint(context, nodes) };
  const lost = suspects.filter((node) => hasEnded(node) && !canStart(home, record, node.member.id));
  const curable = groupTroubles(
    suspects,
    suspects.filter((node) => !lost.includes(node)),
  );
  const names = lost.map(({ member }) => member.id).join(', ');
  return {
    problem: `shard ${id} has no majority: ${describeTroubles(groups)}`,
    hint:
      curable.length > 0
        ? describeProblem(home, record, curable).hint
        : `Restore the data of ${names} as it was left. If it is lost for good, continue with what the others have: ${recoverCommand(record, null)}`,
  };
}

function describeMove(context: ShardContext, shard: ShardState): Diagnosis {
  const { home, nodes, record } = context;
  const awaited = nodes.filter(({ member }) => awaitedBy(shard).includes(member.id));
  const groups = groupTroubles(nodes, awaited);
  if (groups.length === 0) return { problem: describeDelay(shard), hint: stalledHint(context, nodes) };
  const [first = ''] = groups.flatMap(({ ids }) => ids);
  const removal = `conclave node remove ${first}${clusterOption(record)}`;
  const remedies = canStart(home, record, first) ? remediesFor(record, groups) : [];
  return {
    problem: `shard ${shard.id} cannot move to ${awaitedBy(shard).join(', ')}: ${describeTroubles(groups)}`,
    hint:
      remedies.length === 0
        ? `To see what ${first} needs: conclave doctor ; to continue without it: ${removal}`
        : `Run: ${remedies.join(' ; ')} ; or, to continue without ${first}: ${removal}`,
  };
}

function describeDelay(shard: ShardState): string {
  const { id, leader, planned, reports } = shard;
  if (leader === null) return `shard ${id} has no leader`;
  const awaited = awaitedBy(shard);
  if (awaited.length > 0) return `shard ${id} has not been copied to ${awaited.join(', ')} yet`;
  const leaving = [...reports.keys()].filter((node) => !planned.includes(node));
  return leaving.length > 0
    ? `shard ${id} has not left ${leaving.join(', ')} yet`
    : `shard ${id} has not committed its new members yet`;
}
