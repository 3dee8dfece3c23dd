/** The ticks of a real node show its stalls, and its timeouts follow a clock that a fault has changed. */
import { expect, it, onTestFinished } from 'vitest';
import { ClockFaults } from '../../../../src/server/node/faults/clock-faults.js';
import { replicaTime } from '../../../../src/server/node/faults/replica-time.js';
import { LifeSigns } from '../../../../src/server/node/loop/life-signs.js';
import { LoopPauses } from '../../../../src/server/node/loop/loop-pauses.js';
import { hasTimedOut } from '../../../../src/server/replica/contract/timeouts.js';
import { stall } from '../../../steady-clock.js';

function timeOn(clock = new ClockFaults()) {
  const { nowMs } = clock;
  return replicaTime(clock, new LoopPauses(nowMs), new LifeSigns(50, { nowMs, mark() {} }));
}

const STALLS = (cause: string): boolean => cause === 'stall';

it.each(['alarm', 'every'] as const)(
  'a stall while %s is set does not count, but a lease sees it',
  (timer) => {
    const time = timeOn();
    onTestFinished(time[timer]?.(10, () => {}) ?? (() => {}));
    const [sinceMs, leasedMs = 0] = [time.nowMs(), time.machineMs?.()];
    stall(150);
    expect(hasTimedOut(time, sinceMs, 100, STALLS)).toBe(false);
    expect(time.machineMs?.()).toBeGreaterThan(leasedMs + 100);
  },
);

it('a fast clock ends timeouts early, and cancelled ticks excuse nothing', () => {
  const clock = new ClockFaults();
  clock.set([{ type: 'drift', rate: 10 }]);
  const time = timeOn(clock);
  time.every(10, () => {})();
  time.alarm?.(10, () => {})();
  const sinceMs = time.nowMs();
  stall(110);
  expect(hasTimedOut(time, sinceMs, 1000, STALLS)).toBe(true);
});
