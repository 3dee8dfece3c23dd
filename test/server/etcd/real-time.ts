/** What the parts of a gateway need from their host when they run in the process of a test. */

import { randomBytes } from 'node:crypto';
import { Random } from '../../../src/base/random/random.js';
import type { Host } from '../../../src/server/replica/contract/host.js';
import { TEST_SEED } from '../../seed.js';

export const REAL_TIME = {
  after: (delayMs: number, action: () => void) => {
    const timer = setTimeout(action, delayMs).unref();
    return () => clearTimeout(timer);
  },
  defer: setImmediate,
  flush: () => undefined,
  log: { warn: () => undefined },
  nowMs: () => performance.now(),
  random: new Random(TEST_SEED, 'gateway').next,
  randomBytes,
  wallMs: Date.now,
} as unknown as Host;
