/**
 * What the replies to the running reads and writes of a connection will take, judged by its earlier replies to the same commands. The rest
 * of a pipeline waits while all connections expect too much, since those that are running may all be answered in one turn.
 */
import type { Route } from '../../replica/services/dispatch.js';
import { type ClientMemory, OWN_BYTES } from './client-memory.js';

/** Before the first reply. A wrong guess costs a read only a second run, but may cost a write its connection. */
const READ_GUESS_BYTES = 64 * 1024;
const WRITE_GUESS_BYTES = 2 * 1024 * 1024;
/** A few short replies between long ones must not let everything start. */
const DECAY = 0.9;

/** The size of the replies to one command. */
export class ReplySize {
  private isGuess = true;

  constructor(public bytes: number) {}

  note(bytes: number): void {
    if (this.isGuess || bytes >= this.bytes) this.bytes = bytes;
    else this.bytes = Math.max(bytes, Math.floor(DECAY * this.bytes));
    this.isGuess = false;
  }
}

export class ReplyForecast {
  /** How many requests it counts. */
  running = 0;
  /** What it expects of them. */
  bytes = 0;
  private readonly sizes = new Map<Route, ReplySize>();

  constructor(private readonly memory: ClientMemory) {}

  /** Never while nothing runs, so a connection waits only for its own replies. */
  get isFull(): boolean {
    return this.bytes >= OWN_BYTES && (this.memory.isScarce || !this.memory.mayExpectMore);
  }

  sizeOf(route: Route): ReplySize {
    let size = this.sizes.get(route);
    if (size === undefined) {
      size = new ReplySize(guessFor(route));
      this.sizes.set(route, size);
    }
    return size;
  }

  /** Returns `bytes`, which go to `end`. */
  start(bytes: number): number {
    this.running += 1;
    this.bytes += bytes;
    this.memory.expectedBytes += bytes;
    return bytes;
  }

  end(bytes: number): void {
    this.running -= 1;
    this.bytes -= bytes;
    this.memory.expectedBytes -= bytes;
  }
}

export function hasShortReply(route: Route): boolean {
  return guessFor(route) === 0;
}

/** Most writes answer with a number or a status, and a bulk load should not wait to learn that. */
function guessFor({ isScript, specification: { description } }: Route): number {
  if (isScript) return WRITE_GUESS_BYTES;
  if (description.kind !== 'write') return READ_GUESS_BYTES;
  const { effect, lookup } = description;
  return effect === 'takes' || effect === 'reserves' || lookup !== undefined ? WRITE_GUESS_BYTES : 0;
}
