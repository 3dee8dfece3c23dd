/** How a replica judges its timeouts: by the rule of `base/progress/timeouts.ts`, or by the clock alone if its host has no evidence. */
import { ANY_DELAY, type Excuses, SLOW_MACHINE } from '../../../base/progress/timeouts.js';
import type { NodeId } from '../../../protocols/consensus/types.js';
import type { Host } from './host.js';

export type TimeoutHost = Pick<Host, 'nowMs' | 'timeouts'>;

/** `sinceMs` is a time of `Host.nowMs`. */
export function timeLeftMs(host: TimeoutHost, sinceMs: number, timeoutMs: number, excuses?: Excuses): number {
  return host.timeouts?.leftMs(sinceMs, timeoutMs, excuses) ?? timeoutMs - (host.nowMs() - sinceMs);
}

export function hasTimedOut(
  host: TimeoutHost,
  sinceMs: number,
  timeoutMs: number,
  excuses?: Excuses,
): boolean {
  return timeLeftMs(host, sinceMs, timeoutMs, excuses) <= 0;
}

/** Like `Host.after`, for an action that gives up. */
export function afterTimeout(
  host: Pick<Host, 'after' | 'timeouts'>,
  timeoutMs: number,
  action: () => void,
): () => void {
  return host.timeouts?.start(timeoutMs, action).cancel ?? host.after(timeoutMs, action);
}

/** Without a leader, it is not long work that a request waits for. */
export function excusesUnder(leader: NodeId | null): Excuses {
  return leader === null ? SLOW_MACHINE : ANY_DELAY;
}
