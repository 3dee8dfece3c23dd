import { expect, test } from 'vitest';
import { ETCD_QUOTA_BYTES } from '../../../src/base/resp/limits.js';
import { GrowthCompactor } from '../../../src/server/etcd/members/growth-compactor.js';

const MEBIBYTE = 1024 ** 2;

/** Ten minutes of an etcd that has one revision a second, and frees its history only twice as fast as it is written. */
function run(liveBytes: number, bytesPerSecond: number) {
  let [compacted, freed, peakBytes, keptBytesMin] = [0, 0, 0, Infinity];
  const ask = async (_method: unknown, request: unknown): Promise<never> => {
    compacted = (request as { revision: number }).revision;
    return {} as never;
  };
  const compactor = new GrowthCompactor({ ask }, ETCD_QUOTA_BYTES);
  for (let revision = 1; revision <= 600; revision += 1) {
    freed = Math.min(compacted, freed + 2);
    const usedBytes = liveBytes + (revision - freed) * bytesPerSecond;
    peakBytes = Math.max(peakBytes, usedBytes);
    compactor.note(revision, usedBytes);
    if (compacted > 0) keptBytesMin = Math.min(keptBytesMin, (revision - compacted) * bytesPerSecond);
  }
  return { compacted, peakBytes, keptBytesMin };
}

test.each([
  [0, 20],
  [0, 500],
  [7500, 100],
])('an etcd with %i MiB of keys stays within its quota at %i MiB a second', (live, rate) => {
  expect(run(live * MEBIBYTE, rate * MEBIBYTE).peakBytes).toBeLessThan(ETCD_QUOTA_BYTES);
});

test('a busy etcd keeps its recent history', () => {
  expect(run(0, 20 * MEBIBYTE).keptBytesMin).toBeGreaterThan(400 * MEBIBYTE);
});

test('a quiet etcd keeps all its history, even if it is large', () => {
  expect(run(4000 * MEBIBYTE, 100_000).compacted).toBe(0);
});
