/** Timers and random bytes for this module; the simulator replaces them with its own. */
import { randomBytes } from 'node:crypto';

export interface Clock {
  /** Runs `action` once after the delay. The returned function cancels it. */
  after(delayMs: number, action: () => void): () => void;
  randomBytes(count: number): Uint8Array;
}

/** Uses this process's timers, which do not keep the process alive. */
export const nodeClock: Clock = {
  after: (delayMs, action) => {
    const timer = setTimeout(action, delayMs).unref();
    return () => clearTimeout(timer);
  },
  randomBytes,
};
