/** The guided tour for each engine, and that of shards. */

import { ENGINES, type EngineName, type OwnEngineName } from '../../../contracts/report/engines.js';
import type { Caption } from '../source.js';
import type { DashboardStore } from '../store.js';
import type { Instructions, ShardInstructions } from './instructions.js';
import { PAXOS_TOUR_START, paxosProgressAfter } from './paxos-progress.js';
import { paxosTourText } from './paxos-text.js';
import { RAFT_TOUR_START, raftProgressAfter } from './raft-progress.js';
import { electionMoment, raftTourText } from './raft-text.js';
import { SHARD_TOUR_START, shardProgressAfter } from './shard-progress.js';
import { shardTourText } from './shard-text.js';
import { Tour } from './tour.js';

type MakeTour = (store: DashboardStore, instructions: Instructions) => Caption;

const TOURS: Readonly<Record<OwnEngineName, MakeTour>> = {
  raft: (store, instructions) =>
    new Tour(store, {
      start: RAFT_TOUR_START,
      after: raftProgressAfter,
      moment: electionMoment,
      say: (progress, state) => raftTourText(progress, state, instructions),
    }),
  paxos: (store, instructions) =>
    new Tour(store, {
      start: PAXOS_TOUR_START,
      after: paxosProgressAfter,
      moment: () => null,
      say: (progress, state) => paxosTourText(progress, state, instructions),
    }),
};

export function tourOf(engine: EngineName, store: DashboardStore, instructions: Instructions): Caption {
  return TOURS[ENGINES[engine].hasLeader ? 'raft' : 'paxos'](store, instructions);
}

export function shardTourOf(store: DashboardStore, instructions: ShardInstructions): Caption {
  return new Tour(store, {
    start: SHARD_TOUR_START,
    after: shardProgressAfter,
    moment: () => null,
    say: (progress, state) => shardTourText(progress, state, instructions),
  });
}
