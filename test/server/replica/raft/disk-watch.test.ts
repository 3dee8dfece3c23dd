import { expect, it } from 'vitest';
import { DiskWatch } from '../../../../src/server/replica/raft/disk-watch.js';

const GRACE_MS = 300;
const MEBIBYTE = 1024 * 1024;

it('a disk hangs if a small write takes long', () => {
  const watch = new DiskWatch(GRACE_MS);
  expect(watch.hangs(1_000_000)).toBe(false);
  watch.began(100, 1000);
  expect(watch.hangs(1000 + GRACE_MS)).toBe(false);
  expect(watch.hangs(1001 + GRACE_MS)).toBe(true);
  watch.ended(2000);
  expect(watch.hangs(1_000_000)).toBe(false);
});

it('a large write may take as long as on a slow disk', () => {
  const watch = new DiskWatch(GRACE_MS);
  watch.began(16 * MEBIBYTE, 0);
  expect(watch.hangs(8000)).toBe(false);
  expect(watch.hangs(9000)).toBe(true);
});

it('later writes do not extend the time limit of a disk that makes no progress', () => {
  const watch = new DiskWatch(GRACE_MS);
  watch.began(100, 0);
  watch.began(16 * MEBIBYTE, 10);
  expect(watch.hangs(400)).toBe(true);
});

it('the time limit of a queued write starts when the previous write is done', () => {
  const watch = new DiskWatch(GRACE_MS);
  watch.began(16 * MEBIBYTE, 0);
  watch.began(100, 10);
  watch.ended(7000);
  expect(watch.hangs(7200)).toBe(false);
  expect(watch.hangs(7400)).toBe(true);
});
