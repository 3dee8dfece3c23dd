/** What the parts of a gateway need from their host when they run in the process of a test. */
import type { Host } from '../../../src/server/replica/host.js';

export const REAL_TIME = {
  after: (delayMs: number, action: () => void) => {
    const timer = setTimeout(action, delayMs).unref();
    return () => clearTimeout(timer);
  },
  defer: setImmediate,
  flush: () => undefined,
  log: { warn: () => undefined },
  nowMs: () => performance.now(),
  random: Math.random,
  wallMs: Date.now,
} as unknown as Host;
