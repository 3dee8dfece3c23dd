import { beforeEach, expect, it, vi } from 'vitest';
import { ClockFaults } from '../../../../src/server/node/faults/clock-faults.js';

beforeEach(() => {
  vi.useFakeTimers({
    toFake: ['setTimeout', 'clearTimeout', 'setInterval', 'clearInterval', 'performance', 'Date'],
  });
  return () => void vi.useRealTimers();
});

it('is exactly the clock of the machine without faults', () => {
  const clock = new ClockFaults();
  vi.advanceTimersByTime(1234);
  expect([clock.nowMs(), clock.wallMs(), clock.aheadMs()]).toEqual([performance.now(), Date.now(), 0]);
});

it('a shift moves the wall clock until it ends, and nothing else', () => {
  const clock = new ClockFaults();
  clock.set([
    { type: 'shift', byMs: -60_000 },
    { type: 'shift', byMs: 1000 },
  ]);
  expect([clock.wallMs() - Date.now(), clock.nowMs()]).toEqual([-59_000, performance.now()]);
  clock.set([]);
  expect(clock.wallMs()).toBe(Date.now());
});

it('a drift changes the speed of both clocks, and its end sets the wall clock right', () => {
  const clock = new ClockFaults();
  const [startMs, startWallMs] = [clock.nowMs(), clock.wallMs()];
  const passed = (): readonly number[] => [clock.nowMs() - startMs, clock.wallMs() - startWallMs];
  vi.advanceTimersByTime(1000);
  clock.set([{ type: 'drift', rate: 1.5 }]);
  expect(passed()).toEqual([1000, 1000]);
  vi.advanceTimersByTime(1000);
  expect(passed()).toEqual([2500, 2500]);
  clock.set([]);
  expect(passed()).toEqual([2500, 2000]);
  vi.advanceTimersByTime(1000);
  expect(passed()).toEqual([3500, 3000]);
});

it('an alarm rings once, and a slow clock that is healed no longer delays it', () => {
  const clock = new ClockFaults();
  const ring = vi.fn();
  clock.set([{ type: 'drift', rate: 0.01 }]);
  clock.alarm(50, ring);
  vi.advanceTimersByTime(1000);
  expect(ring).not.toHaveBeenCalled();
  clock.set([]);
  vi.advanceTimersByTime(200);
  expect(ring).toHaveBeenCalledOnce();
});

it('a drift changes the speed of timers, also of those that repeat already', () => {
  const clock = new ClockFaults();
  let ticks = 0;
  const stop = clock.every(10, () => {
    ticks += 1;
  });
  const ticksIn = (durationMs: number): number => {
    const before = ticks;
    vi.advanceTimersByTime(durationMs);
    return ticks - before;
  };
  expect(ticksIn(1000)).toBe(100);
  clock.set([{ type: 'drift', rate: 1.05 }]);
  // Whole milliseconds would give 111 ticks.
  expect(ticksIn(1000)).toBe(105);
  clock.set([{ type: 'drift', rate: 0.5 }]);
  expect(ticksIn(1000)).toBe(50);
  clock.set([]);
  expect(ticksIn(1000)).toBe(100);
  stop();
  expect(ticksIn(1000)).toBe(0);

  clock.set([{ type: 'drift', rate: 2 }]);
  const rung: string[] = [];
  clock.after(1000, () => rung.push('once'));
  clock.after(1000, () => rung.push('cancelled'))();
  vi.advanceTimersByTime(499);
  expect(rung).toEqual([]);
  vi.advanceTimersByTime(1);
  expect(rung).toEqual(['once']);
});
