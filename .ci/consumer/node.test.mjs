/** Node's own runner, whose fake timers also replace those of `node:timers`. */
import { test } from 'node:test';
import * as conclave from 'conclave';
import * as raft from 'conclave/raft';
import * as ring from 'conclave/ring';
import { NOW, scenario, TIMEOUT_MS, TITLE } from './scenario.js';

test(TITLE, { timeout: TIMEOUT_MS }, async ({ mock }) => {
  mock.timers.enable({ now: NOW });
  await scenario(conclave, raft, ring);
});
