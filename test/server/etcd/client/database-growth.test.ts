/** The estimate of how much etcd has stored since a revision. */
import { expect, it } from 'vitest';
import { DatabaseGrowth } from '../../../../src/server/etcd/client/database-growth.js';

/** Each sample is `revision:bytes`. */
it.each([
  ['is zero without samples', '', 5, 0],
  ['leaves out what was stored before', '10:9000 20:9100', 10, 100],
  ['divides what it has not seen among the revisions', '101:1000', 76, 250],
  ['is not lowered by a compaction', '10:9000 20:100 30:600', 10, 500],
  ['does not add up fluctuations', '10:50 20:60 30:50 40:60', 10, 10],
  ['forgets what a restore has undone', '10:50 90:9000 20:60', 10, 10],
])('the estimate %s', (_claim, samples, after, expected) => {
  const growth = new DatabaseGrowth();
  for (const [, revision, bytes] of samples.matchAll(/(\d+):(\d+)/g))
    growth.note(Number(revision), Number(bytes));
  expect(growth.bytesAfter(after)).toBe(expected);
});
