/**
 * Many rounds of killing nodes. `TEST_SEED=7 npx vitest run test/process/kill-rounds.long.test.ts` kills the
 * same nodes again, but the timing of the processes still varies.
 */
import { test } from 'vitest';
import { killRaftNodes, ROUNDS, ROUNDS_MS_MAX } from './kill-in-rounds.js';

test(
  `${ROUNDS} rounds of killing one or two of five Raft nodes lose no acknowledged write`,
  () => killRaftNodes(ROUNDS),
  ROUNDS_MS_MAX,
);
