/** Jest with ES modules. */
import { jest, test } from '@jest/globals';
import * as conclave from 'conclave';
import * as raft from 'conclave/raft';
import * as ring from 'conclave/ring';
import { NOW, scenario, TIMEOUT_MS, TITLE } from './scenario.js';

test(
  TITLE,
  async () => {
    jest.useFakeTimers({ now: NOW });
    await scenario(conclave, raft, ring);
  },
  TIMEOUT_MS,
);
