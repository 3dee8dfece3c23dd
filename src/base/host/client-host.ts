/** All that conclave's own client and the endpoint use of their process, so that the simulator can run many of them in one thread. */

import { delaysOf, type Excuses, type Timeout } from '../progress/timeouts.js';
import type { Connect, Link } from './link.js';
import type { Scheduler } from './scheduler.js';

export interface ClientHost extends Scheduler {
  readonly connect: Connect;
  /** The delays that do not count while a reply is awaited: all, unless the user has named a timeout. */
  readonly awaitingReply: Excuses;
  readonly pid: number;
  hostname(): string;
  randomBytes(count: number): Buffer;
  /** The word that spares a new link the lookup of its user; see `system/connection-proof.ts`. A simulated machine has no users. */
  proofFor?(link: Link, secret: string): string;
  /** See `system/sleep-clocks.ts`. A simulated machine never sleeps. */
  sleepClocksMs?(): readonly number[];
  /** Node.js would warn of more than ten listeners. */
  allowManyListeners(signal: AbortSignal): void;
}

/** For a reply that a node gives by itself. */
export function awaitingNode(host: ClientHost, node: string): Excuses {
  const isOwn = delaysOf(node);
  return (cause, name) => host.awaitingReply(cause, name) && isOwn(cause, name);
}

/** Runs `expired` if a tool gets no reply in time. */
export function replyTimeout(host: ClientHost, timeoutMs: number, expired: () => void): Timeout {
  return host.timeouts.start(timeoutMs, expired, { excuses: host.awaitingReply });
}

/** What remains of a tool's time for a command, in whole milliseconds and at least 1, as the timeout of its next step. */
export function remainingMsOf(host: ClientHost, sinceMs: number, timeoutMs: number): number {
  return Math.max(1, Math.round(host.timeouts.leftMs(sinceMs, timeoutMs, host.awaitingReply)));
}
