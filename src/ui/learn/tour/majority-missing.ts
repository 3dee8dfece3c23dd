/** What a guided tour says once the cluster has lost quorum. */
import { type ClusterState, isDown, isPresent, votesMissing } from '../../dashboard/model/cluster-state.js';
import type { Instructions } from './instructions.js';

/** Null while there is a quorum, and before the first report. */
export function majorityMissing(state: ClusterState, instructions: Instructions): string | null {
  const missing = state.nodes.filter((node) => !isPresent(node));
  const [first] = missing.filter(isDown);
  return votesMissing(state) === 0 || first === undefined
    ? null
    : `No quorum. ${instructions.start(first.id)}`;
}
