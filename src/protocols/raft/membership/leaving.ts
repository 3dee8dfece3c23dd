/** How a leader that is no longer a voter leaves (dissertation, section 4.2.2). */
import { isVoter } from '../../consensus/quorum.js';
import type { Progress } from '../replication/progress.js';
import { becomeFollower } from '../roles.js';
import type { RaftState } from '../state.js';

/**
 * "A leader that is removed steps down once the new configuration is committed", and until then does not count itself.
 * The voter with the longest log takes over at once, so the cluster does not wait for an election timeout (section 3.10).
 */
export function stepDownIfRemoved(state: RaftState): void {
  const { configuration, configurations, commitIndex, currentTerm, id } = state;
  if (configurations.currentIndex > commitIndex || isVoter(configuration, id)) return;
  const successor = mostUpToDate(state);
  if (successor !== null) state.send({ ...state.addressed(successor.id), type: 'timeoutNow' });
  becomeFollower(state, currentTerm, null, 'is no longer a voter');
}

function mostUpToDate({ configuration, progress }: RaftState): Progress | null {
  let best: Progress | null = null;
  for (const voter of configuration.voters) {
    const each = progress.get(voter);
    if (each?.countsInQuorum === true && each.matchIndex > (best?.matchIndex ?? 0)) best = each;
  }
  return best;
}
