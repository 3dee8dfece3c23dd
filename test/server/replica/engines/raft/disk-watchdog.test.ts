import { expect, it } from 'vitest';
import { DiskWatchdog } from '../../../../../src/server/replica/engines/raft/disk-watchdog.js';
import { virtualTimeouts } from '../../../../base/progress/virtual-timeouts.js';

const GRACE_MS = 300;
const USUAL_MS_MAX = 3000;
const MEBIBYTE = 1024 * 1024;

/** Returns a function that sets the clock, and gives the watchdog. */
function watchdog() {
  let nowMs = 0;
  const watch = new DiskWatchdog({ nowMs: () => nowMs }, GRACE_MS, USUAL_MS_MAX);
  return (atMs: number) => {
    nowMs = atMs;
    return watch;
  };
}

it('a disk hangs if a small write takes long', () => {
  const at = watchdog();
  expect(at(1_000_000).hangs()).toBe(false);
  at(1000).began(100);
  expect(at(1000 + GRACE_MS).hangs()).toBe(false);
  expect(at(1001 + GRACE_MS).hangs()).toBe(true);
  at(2000).ended();
  expect(at(1_000_000).hangs()).toBe(false);
});

it('a large write may take as long as on a slow disk', () => {
  const at = watchdog();
  at(0).began(16 * MEBIBYTE);
  expect(at(8000).hangs()).toBe(false);
  expect(at(9000).hangs()).toBe(true);
});

it('later writes do not extend the time limit of a disk that makes no progress', () => {
  const at = watchdog();
  at(0).began(100);
  at(10).began(16 * MEBIBYTE);
  expect(at(400).hangs()).toBe(true);
});

it('the time limit of a queued write starts when the previous write is done', () => {
  const at = watchdog();
  at(0).began(16 * MEBIBYTE);
  at(10).began(100);
  at(7000).ended();
  expect(at(7200).hangs()).toBe(false);
  expect(at(7400).hangs()).toBe(true);
});

it('a disk that is always slow does not hang, but one that was slow long ago does', () => {
  const at = watchdog();
  at(0).began(100);
  at(800).ended();
  at(1000).began(100);
  expect(at(1900).hangs()).toBe(false);
  at(1900).ended();
  for (let nowMs = 2000; nowMs < 2010; nowMs += 1) {
    at(nowMs).began(100);
    at(nowMs + 1).ended();
  }
  at(3000).began(100);
  expect(at(3001 + GRACE_MS).hangs()).toBe(true);
});

it('a disk that has hung once is not excused for as long the next time', () => {
  const at = watchdog();
  at(0).began(100);
  at(60_000).ended();
  at(60_000).began(100);
  expect(at(60_001 + USUAL_MS_MAX).hangs()).toBe(true);
});

it('a stall of the node is not held against its disk', () => {
  const { queue, timeouts } = virtualTimeouts();
  const watch = new DiskWatchdog({ nowMs: () => queue.nowMs, timeouts }, GRACE_MS, USUAL_MS_MAX);
  watch.began(100);
  const ticked = timeouts.expectTimer(10);
  queue.standStill(5000);
  ticked();
  expect(watch.hangs()).toBe(false);
  queue.standStill(GRACE_MS + 1);
  expect(watch.hangs()).toBe(true);
});
