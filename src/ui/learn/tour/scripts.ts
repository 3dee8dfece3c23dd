/** The guided tour for each engine, and that of shards. */

import { ENGINES, type EngineName } from '../../../contracts/report/engines.js';
import type { Caption } from '../../dashboard/source.js';
import type { DashboardStore } from '../../dashboard/store.js';
import { GuidedDuel, type PlayMove } from './guided-duel.js';
import type { Instructions, ShardInstructions } from './instructions.js';
import { PAXOS_TOUR_START, paxosProgressAfter } from './paxos-progress.js';
import { paxosTourText } from './paxos-text.js';
import { RAFT_TOUR_START, type RaftProgress, raftProgressAfter } from './raft-progress.js';
import { electionMoment, raftTourText } from './raft-text.js';
import { SHARD_TOUR_START, type ShardProgress, shardProgressAfter } from './shard-progress.js';
import { shardTourText } from './shard-text.js';
import { Tour } from './tour.js';

/** What the steps wait for that need nothing from the viewer. */
const AWAITED: Readonly<Partial<Record<(RaftProgress | ShardProgress)['step'], string>>> = {
  elect: 'leader',
  'fail over': 'new leader',
  'catch up': 'sign that it has caught up',
  move: 'end of the move',
};

/** `play`: null if the dashboard may not change the cluster. The tour of Paxos then has no duel. */
export function tourOf(
  engine: EngineName,
  store: DashboardStore,
  instructions: Instructions,
  play: PlayMove | null = null,
): Caption {
  if (ENGINES[engine].hasLeader)
    return new Tour(store, {
      start: RAFT_TOUR_START,
      after: raftProgressAfter,
      moment: electionMoment,
      awaits: ({ step }) => AWAITED[step] ?? null,
      remedies: instructions,
      say: (progress, state) => raftTourText(progress, state, instructions),
    });
  const duel = play === null ? null : new GuidedDuel(store, play);
  return new Tour(store, {
    start: PAXOS_TOUR_START,
    after: (progress, state) => paxosProgressAfter(progress, state, duel?.isOver === false),
    remedies: instructions,
    press: (key, { step }) => {
      if (step === 'duel') duel?.press(key);
    },
    say: (progress, state) => paxosTourText(progress, state, instructions, duel?.lines() ?? null),
  });
}

export function shardTourOf(store: DashboardStore, instructions: ShardInstructions): Caption {
  return new Tour(store, {
    start: SHARD_TOUR_START,
    after: shardProgressAfter,
    awaits: ({ step }) => AWAITED[step] ?? null,
    remedies: instructions,
    say: (progress, state) => shardTourText(progress, state, instructions),
  });
}
