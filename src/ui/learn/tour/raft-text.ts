/** What a guided tour of a Raft cluster says at each step. */

import { type ClusterState, isDown, leaderOf } from '../../dashboard/model/cluster-state.js';
import type { Instructions } from './instructions.js';
import { majorityMissing } from './instructions.js';
import { RAFT_STEPS, type RaftProgress } from './raft-progress.js';

const WAIT = 'Wait: a follower will time out and start an election.';

/** Lines of at most 60 columns: what happened, and what to do next. */
export function raftTourText(
  progress: RaftProgress,
  state: ClusterState,
  instructions: Instructions,
): readonly string[] {
  const [happened, ...next] = textOf(progress, state, instructions);
  const place = RAFT_STEPS.indexOf(progress.step) + 1;
  return [`${place} of ${RAFT_STEPS.length}: ${happened}`, ...next];
}

/** A new leader is worth a closer look: the screen stops there. */
export function electionMoment(
  before: RaftProgress,
  after: RaftProgress,
  state: ClusterState,
): readonly string[] | null {
  const leader = leaderOf(state);
  // If two things happen at the same moment, the tour passes both steps at once.
  const wasElection = hasPassed('elect', before, after) || hasPassed('fail over', before, after);
  if (!wasElection || leader === null) return null;
  return [
    `${leader.id} won the election. The screen is frozen here.`,
    'Look back: [ and ] by event, < and > by message.',
    'i explains the rule. Space continues the tour.',
  ];
}

function hasPassed(step: RaftProgress['step'], before: RaftProgress, after: RaftProgress): boolean {
  const place = RAFT_STEPS.indexOf(step);
  return RAFT_STEPS.indexOf(before.step) <= place && place < RAFT_STEPS.indexOf(after.step);
}

function textOf(
  { step, leader }: RaftProgress,
  state: ClusterState,
  instructions: Instructions,
): readonly [string, ...string[]] {
  const node = leader ?? '';
  switch (step) {
    case 'elect':
      return ['Three nodes, and no leader yet.', 'The first whose election timer runs out asks for votes.'];
    case 'write':
      return [`${node} is the leader: a majority voted for it.`, instructions.write];
    case 'kill':
      return ['Committed: a majority has the entry on disk.', instructions.kill(node)];
    case 'fail over':
      return [`${node} is down. The cluster has no leader.`, majorityMissing(state, instructions) ?? WAIT];
    case 'write again':
      return [
        `${leaderOf(state)?.id ?? 'Another node'} took over. Two of three are a majority.`,
        instructions.write,
      ];
    case 'start':
      return [`Committed without ${node}, which now lags behind.`, instructions.start(node)];
    case 'catch up':
      if (state.nodes.some((one) => one.id === node && isDown(one))) {
        return [`${node} went down again before it had caught up.`, instructions.start(node)];
      }
      return [`${node} is back as a follower.`, 'Wait: the leader is sending it the missing entries.'];
    case 'done':
      return [
        `${node} caught up. No acknowledged write was lost.`,
        ...instructions.partition(leaderOf(state)?.id ?? node),
        'Or press q, then: conclave demo --engine paxos',
        'By hand, one message at a time: conclave play',
      ];
  }
}
