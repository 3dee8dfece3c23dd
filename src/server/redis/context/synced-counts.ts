/** Counts the followers that have synced the writes, in a cluster that acknowledges writes before it syncs them. */
import type { Scheduler } from '../../../base/host/scheduler.js';
import { ErrorReply } from '../../../base/resp/reply.js';
import type { CountGoal, Engine, ReplicaCount, ReplicaCounter } from '../../replica/contract/engine.js';
import { BARRIER } from '../../store/locks/handlers.js';

/** This is the count for as long as no majority is known to have synced. */
export const NOT_SYNCED = -1;
const RETRY_MS = 50;

/** A follower that has acknowledged a barrier has synced all before it. So the count begins once a new barrier is committed. */
export function syncedCounts(engine: Engine, written: ReplicaCounter, scheduler: Scheduler): ReplicaCounter {
  const follow = (goal: CountGoal): ReplicaCount => {
    let count: ReplicaCount | null = null;
    let isEnded = false;
    const attempt = (): void => {
      if (isEnded) return;
      engine.write(BARRIER, (reply) => {
        if (reply instanceof ErrorReply) scheduler.after(RETRY_MS, attempt, false);
        else if (!isEnded) count = written.follow(goal);
      });
    };
    attempt();
    return {
      now: () => count?.now() ?? NOT_SYNCED,
      isConfirmed: () => count?.isConfirmed() === true,
      end: () => {
        isEnded = true;
        count?.end();
      },
    };
  };
  return { known: () => NOT_SYNCED, follow };
}
