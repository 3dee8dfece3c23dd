/**
 * Everything that a replica needs from its environment. All sources of nondeterminism are injected here, so
 * the simulator runs the same replica as a real node, and the same seed gives the same run.
 */

import type { Log } from '../../../base/host/log.js';
import type { Timeouts } from '../../../base/progress/timeouts.js';
import type { ReplicaEvent } from '../../../contracts/trace/events.js';
import type { NodeId } from '../../../protocols/consensus/types.js';
import type { Interpreter } from '../../store/commands/scripts/interpreter.js';
import type { FileSystem } from '../../wal/files/file-system.js';
import type { ReplicaMessage } from './replica-message.js';
import type { StepFeed } from './step-feed.js';

export interface Host {
  readonly fileSystem: FileSystem;
  readonly log: Log;
  /** Without one, scripts are refused. */
  readonly interpreter?: Interpreter;
  /** Monotonic milliseconds. A fault may change their speed. */
  nowMs(): number;
  /** The monotonic clock of the machine, which all nodes share and no fault affects. Left out: the replica takes no part in read leases. */
  readonly machineMs?: (() => number) | undefined;
  /** Milliseconds since the epoch; may jump. */
  wallMs(): number;
  /** Uniform in [0, 1). The simulator has a stream for each purpose, so that one more draw does not shift the others. */
  random(purpose?: string): number;
  randomBytes(count: number): Uint8Array;
  /** Runs `action` once, soon, after processing what has already arrived. */
  defer(action: () => void): void;
  /** Like `defer`, but an idle node runs `action` as soon as it has handled the present input. Left out: the same as `defer`. */
  readonly soon?: ((action: () => void) => void) | undefined;
  /** Runs `action` repeatedly until the returned function is called. Does not catch up after a stall. */
  every(intervalMs: number, action: () => void): () => void;
  /** Runs `action` once after the delay. The returned function cancels it. */
  after(delayMs: number, action: () => void): () => void;
  /** Like `after`, for the next tick that has work; the delay is negative if that is overdue. Left out: the replica wakes for every tick. */
  readonly alarm?: ((delayMs: number, action: () => void) => () => void) | undefined;
  /** False if the message was not sent and never will be. True does not guarantee delivery. */
  send(to: NodeId, message: ReplicaMessage): boolean;
  /** The messages that were sent since the last call may go out. */
  flush(): void;
  record(event: ReplicaEvent): void;
  /** Records the steps of commands while there are subscribers. */
  readonly steps: StepFeed;
  /** Work that runs in slices has used up one, and continues in the next turn. */
  workContinues?(): void;
  /** Knows which time must not count against a timeout. Use it through `timeouts.ts`. Left out: all time counts. */
  readonly timeouts?: Pick<Timeouts, 'isStarved' | 'leftMs' | 'noteWork' | 'start' | 'usableMs'> | undefined;
  /** Whether the endpoint has given up its connections of this generation to `node`. Left out: there is no endpoint. */
  readonly isFenced?: ((node: NodeId, generation: number) => boolean) | undefined;
  /** Many keys were given up, so their memory can go back to the system. */
  freeMemory?(): void;
  /** The replica cannot continue; its process must end. */
  failed(error: unknown): void;
}

/** Whether the client of a write has left it behind at `node`, so that it must not take effect any more. */
export function isLeftBehind(
  host: Pick<Host, 'isFenced'>,
  node: NodeId,
  generation: number | undefined,
): boolean {
  return generation !== undefined && host.isFenced?.(node, generation) === true;
}

/** Leaves room to count up within the range of exact integers in a double. */
const FIRST_NUMBER_MAX = 2 ** 52;

/** Numbers for requests to peers. They start at a random value, so that an answer from before a restart fits no later request. */
export function randomFirstNumber(host: Pick<Host, 'random'>): number {
  return Math.floor(host.random('request numbers') * FIRST_NUMBER_MAX);
}
