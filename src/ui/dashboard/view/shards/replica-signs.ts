/** The sign of each replica in the grid and beside the ring. No two conditions differ only in colour. */
import type { Span } from '../../../../base/text/span.js';
import { isCutOff } from '../../../../contracts/report/links.js';
import type { Glyphs } from '../../../terminal/glyphs.js';
import { type ClusterState, isPresent, type NodeState } from '../../model/cluster-state.js';
import { type ReplicaCondition, replicaCondition, type ShardRow } from '../../model/shards/shard-rows.js';
import { ROLE_COLOURS } from '../theme.js';

export function signOf(condition: ReplicaCondition, glyphs: Glyphs): Span {
  switch (condition) {
    case 'none':
      return { text: glyphs.absent, dim: true };
    case 'leader':
      return { text: glyphs.leader, bold: true, colour: ROLE_COLOURS.leader };
    case 'follower':
      return { text: glyphs.running };
    case 'pre-candidate':
      return { text: glyphs.preCandidate, colour: ROLE_COLOURS.candidate };
    case 'candidate':
      return { text: glyphs.pointer, bold: true, colour: ROLE_COLOURS.candidate };
    case 'arriving':
    case 'leaving':
      return { text: glyphs[condition], bold: true, colour: 'cyan' };
    case 'down':
      return { text: glyphs.crashed, bold: true, colour: 'red' };
    case 'recovering':
    case 'paused':
      return { text: glyphs[condition], bold: true, colour: 'yellow' };
    case 'silent':
      return { text: glyphs.unknown, bold: true, colour: 'yellow' };
    case 'cut off':
      return { text: glyphs.cut, bold: true, colour: 'yellow' };
  }
}

export function conditionIn(state: ClusterState, row: ShardRow, node: NodeState): ReplicaCondition {
  const answering = state.nodes.filter(isPresent).map(({ report }) => report);
  const hasFaults = answering.some(({ faults }) => faults.length > 0);
  return replicaCondition(
    row,
    node,
    hasFaults && isPresent(node) && isCutOff(node.report, answering, row.electorates),
  );
}

/** As in `★ leader  ● follower`. */
export function signsText(conditions: readonly ReplicaCondition[], glyphs: Glyphs): string {
  return conditions.map((condition) => `${signOf(condition, glyphs).text} ${condition}`).join('  ');
}
