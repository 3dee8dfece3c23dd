/** Chooses the lesson and the story of a tour, and the number of nodes that it needs. */

import { ENGINES, type EngineName } from '../../../../contracts/report/engines.js';
import type { Tempo } from '../../../../contracts/settings/cluster-settings.js';
import type { Sharding } from '../../../../contracts/shards/slots.js';
import { type Lesson, legendPage } from '../lesson.js';
import type { Story } from '../story.js';
import { PAXOS_STORY } from './paxos.js';
import { RAFT_STORY } from './raft.js';
import { RING_LESSON } from './ring.js';
import { scenarioPages } from './scenario-lesson.js';
import { shardLesson } from './shard-lesson.js';
import { SHARD_STORY } from './shards.js';

export interface DemoPlan {
  readonly engine: EngineName;
  readonly tempo: Tempo;
  readonly sharding?: Sharding | undefined;
}

const ETCD_PAGE = legendPage(
  'These processes run etcd',
  'The _engine_ of this cluster is etcd, a store with its own Raft. Each node is a server of etcd, a _member_, and a _gateway_ that passes your commands on to it. The gateways also commit entries of their own. etcd does not show its log or its timers, but these:',
  [
    ['applied', "The newest entry that this member's keys show. INDEX is the same as COMMIT."],
    ['quota', 'How much of its allowed space the data takes. A full member raises an alarm.'],
  ],
);

/** The tour of the ring has no plan, since it needs no cluster. */
export async function lessonOf(plan: DemoPlan | null): Promise<Lesson> {
  if (plan === null) return RING_LESSON;
  if (plan.sharding) return shardLesson(plan.sharding);
  const idea = ENGINES[plan.engine].hasLeader ? 'raft' : 'paxos';
  const pages = [...(await scenarioPages(idea)), ...(plan.engine === 'etcd' ? [ETCD_PAGE] : [])];
  return { name: idea.toUpperCase(), next: 'real processes', pages };
}

export function storyOf({ engine, sharding }: DemoPlan): Story {
  if (sharding !== undefined) return SHARD_STORY;
  return ENGINES[engine].hasLeader ? RAFT_STORY : PAXOS_STORY;
}

/** With shards, there are more nodes than a shard has replicas, so that each node has only some of the keys. */
export function nodesFor({ sharding }: DemoPlan): 3 | 5 {
  return sharding === undefined ? 3 : 5;
}
