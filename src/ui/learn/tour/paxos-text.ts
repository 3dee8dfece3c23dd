/** What a guided tour of a Paxos cluster says at each step. */

import type { ClusterState } from '../../dashboard/model/cluster-state.js';
import type { Instructions } from './instructions.js';
import { majorityMissing } from './instructions.js';
import { PAXOS_STEPS, type PaxosProgress } from './paxos-progress.js';

type Lines = readonly [string, ...string[]];

/** Lines of at most 60 columns: what happened, and what to do next. `duel`: its lines; null if the tour has none. */
export function paxosTourText(
  progress: PaxosProgress,
  state: ClusterState,
  instructions: Instructions,
  duel: Lines | null = null,
): readonly string[] {
  const [happened, ...next] = textOf(progress, instructions, duel);
  const missing = majorityMissing(state, instructions);
  const steps = PAXOS_STEPS.filter((step) => step !== 'duel' || duel !== null);
  const place = steps.indexOf(progress.step) + 1;
  return [`${place} of ${steps.length}: ${happened}`, ...(missing === null ? next : [missing])];
}

function textOf({ step, proposer }: PaxosProgress, instructions: Instructions, duel: Lines | null): Lines {
  const node = proposer ?? '';
  switch (step) {
    case 'write':
      return ['Three nodes, no leader. Any node can propose.', instructions.write];
    case 'duel':
      return duel ?? [''];
    case 'kill':
      return [`${node} proposed the value, a majority accepted.`, instructions.kill(node)];
    case 'write without it':
      return [`${node} is down. The other two still form a majority.`, instructions.write];
    case 'start':
      return [`Chosen without ${node}, and without an election.`, instructions.start(node)];
    case 'write again':
      return [`${node} is back. It learns a key at its next write.`, instructions.write];
    case 'done':
      return [
        'All nodes are up. No acknowledged write was lost.',
        ...instructions.partition(node),
        ...(duel === null ? ['A duel of two proposers: conclave demo --engine paxos --text'] : []),
        'Or press q, then: conclave demo --engine raft',
        'By hand, one message at a time: conclave play',
      ];
  }
}
