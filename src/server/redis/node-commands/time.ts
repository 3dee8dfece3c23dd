/** TIME: seconds and microseconds of this node's own clock. Log entries carry the leader's time instead. */
import { immediately, type NodeBehaviour } from '../context/node-command.js';
import type { UsesServer } from '../context/server-context.js';

type Caller = UsesServer<'information' | 'scheduler' | 'system'>;

export const time: NodeBehaviour<Caller> = {
  inTransaction: true,
  run: immediately(({ server }) => {
    const microseconds = wallMicroseconds(server);
    return [String(Math.floor(microseconds / 1_000_000)), String(microseconds % 1_000_000)];
  }),
};

/** Only the monotonic clock has microseconds, but it misses sleep and steps of the wall clock. */
export function wallMicroseconds({ information, scheduler, system }: Caller['server']): number {
  const wholeMs = scheduler.wallMs();
  const fractionMs = Math.min(Math.max(system.timeOriginMs + scheduler.nowMs() - wholeMs, 0), 0.999);
  return Math.floor((wholeMs + fractionMs + information.clockAheadMs()) * 1000);
}
