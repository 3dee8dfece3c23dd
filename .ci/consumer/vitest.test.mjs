/** Vitest, in any of its pools. */

import * as conclave from 'conclave';
import * as raft from 'conclave/raft';
import * as ring from 'conclave/ring';
import { test, vi } from 'vitest';
import { NOW, scenario, TIMEOUT_MS, TITLE } from './scenario.js';

test(TITLE, { timeout: TIMEOUT_MS }, async () => {
  vi.useFakeTimers({ now: NOW });
  await scenario(conclave, raft, ring);
});
