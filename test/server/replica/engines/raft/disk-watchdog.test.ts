import { expect, it } from 'vitest';
import { DiskWatchdog } from '../../../../../src/server/replica/engines/raft/disk-watchdog.js';

const GRACE_MS = 300;
const USUAL_MS_MAX = 3000;
const MEBIBYTE = 1024 * 1024;

it('a disk hangs if a small write takes long', () => {
  const watch = new DiskWatchdog(GRACE_MS, USUAL_MS_MAX);
  expect(watch.hangs(1_000_000)).toBe(false);
  watch.began(100, 1000);
  expect(watch.hangs(1000 + GRACE_MS)).toBe(false);
  expect(watch.hangs(1001 + GRACE_MS)).toBe(true);
  watch.ended(2000);
  expect(watch.hangs(1_000_000)).toBe(false);
});

it('a large write may take as long as on a slow disk', () => {
  const watch = new DiskWatchdog(GRACE_MS, USUAL_MS_MAX);
  watch.began(16 * MEBIBYTE, 0);
  expect(watch.hangs(8000)).toBe(false);
  expect(watch.hangs(9000)).toBe(true);
});

it('later writes do not extend the time limit of a disk that makes no progress', () => {
  const watch = new DiskWatchdog(GRACE_MS, USUAL_MS_MAX);
  watch.began(100, 0);
  watch.began(16 * MEBIBYTE, 10);
  expect(watch.hangs(400)).toBe(true);
});

it('the time limit of a queued write starts when the previous write is done', () => {
  const watch = new DiskWatchdog(GRACE_MS, USUAL_MS_MAX);
  watch.began(16 * MEBIBYTE, 0);
  watch.began(100, 10);
  watch.ended(7000);
  expect(watch.hangs(7200)).toBe(false);
  expect(watch.hangs(7400)).toBe(true);
});

it('a disk that is always slow does not hang, but one that was slow long ago does', () => {
  const watch = new DiskWatchdog(GRACE_MS, USUAL_MS_MAX);
  watch.began(100, 0);
  watch.ended(800);
  watch.began(100, 1000);
  expect(watch.hangs(1900)).toBe(false);
  watch.ended(1900);
  for (let nowMs = 2000; nowMs < 2010; nowMs += 1) {
    watch.began(100, nowMs);
    watch.ended(nowMs + 1);
  }
  watch.began(100, 3000);
  expect(watch.hangs(3001 + GRACE_MS)).toBe(true);
});

it('a disk that has hung once is not excused for as long the next time', () => {
  const watch = new DiskWatchdog(GRACE_MS, USUAL_MS_MAX);
  watch.began(100, 0);
  watch.ended(60_000);
  watch.began(100, 60_000);
  expect(watch.hangs(60_001 + USUAL_MS_MAX)).toBe(true);
});
