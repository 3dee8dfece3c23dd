/** Chooses the lesson with which a tour begins. */
import type { TourPlan } from '../after-tour.js';
import type { Lesson } from '../lesson.js';
import { PAXOS_HANDOVER } from './paxos.js';
import { raftHandover } from './raft.js';
import { RING_LESSON } from './ring.js';
import { scenarioPages } from './scenario-lesson.js';
import { shardLesson } from './shard-lesson.js';

export async function lessonOf(plan: TourPlan): Promise<Lesson> {
  if (plan === null) return RING_LESSON;
  if (plan.sharding) return shardLesson(plan.sharding);
  const isPaxos = plan.engine === 'paxos';
  const pages = [
    ...(await scenarioPages(isPaxos ? 'paxos' : 'raft')),
    isPaxos ? PAXOS_HANDOVER : raftHandover(plan.engine),
  ];
  return { name: isPaxos ? 'PAXOS' : 'RAFT', next: 'real processes', printedRows: 13, pages };
}
