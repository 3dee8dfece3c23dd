/** What the parts of a gateway need from their host when they run in the process of a test. */

import { randomBytes } from 'node:crypto';
import { Random } from '../../../src/base/random/random.js';
import type { Host } from '../../../src/server/replica/contract/host.js';
import { TEST_SEED } from '../../seed.js';

const ignore = () => undefined;

/** A gateway has no files and no peers, and the test drives its ticks. The compiler demands all the rest, which a slow run may need. */
type GatewayHost = Omit<Host, 'every' | 'failed' | 'fileSystem' | 'record' | 'send' | 'steps'>;

const HOST: GatewayHost = {
  after: (delayMs: number, action: () => void) => {
    const timer = setTimeout(action, delayMs).unref();
    return () => clearTimeout(timer);
  },
  defer: setImmediate,
  flush: ignore,
  log: { info: ignore, warn: ignore, error: ignore },
  nowMs: () => performance.now(),
  random: new Random(TEST_SEED, 'gateway').next,
  randomBytes,
  wallMs: Date.now,
};

export const REAL_TIME = HOST as Host;
