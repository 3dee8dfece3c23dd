import { describe, expect, test } from 'vitest';
import { scheduleOf } from '../../../../src/verify/bench/load/schedule.js';

const CLOSED = { durationMs: null, requests: null, ratePerSecond: null };

describe('at a fixed rate', () => {
  test('requests are due at regular times, whether or not earlier ones were answered', () => {
    const schedule = scheduleOf({ ...CLOSED, ratePerSecond: 100 }, 5000);
    expect(schedule.take(5000)).toBe(5000);
    expect(schedule.take(5009)).toBeNull();
    expect(schedule.take(5010)).toBe(5010);
    expect(schedule.take(5010)).toBeNull();
  });

  test('a request that has to wait has been due since its time, not since it is sent', () => {
    const schedule = scheduleOf({ ...CLOSED, ratePerSecond: 100 }, 0);
    // The system stalls for a second. Only the lateness of timers is not counted.
    const due = Array.from({ length: 101 }, () => schedule.take(1000));
    expect(due.slice(0, 3)).toEqual([1, 11, 21]);
    expect(due.at(-1)).toBe(1000);
    expect(schedule.take(1000)).toBeNull();
  });
});

test('without a rate, a request is due as soon as a client is free', () => {
  const schedule = scheduleOf(CLOSED, 0);
  expect([schedule.take(1), schedule.take(1), schedule.take(2)]).toEqual([1, 1, 2]);
});

test('it ends after the time, or after the number of requests', () => {
  const timed = scheduleOf({ ...CLOSED, durationMs: 100 }, 50);
  expect([timed.take(149), timed.take(150), timed.isOver(149), timed.isOver(150)]).toEqual([
    149,
    null,
    false,
    true,
  ]);
  const counted = scheduleOf({ ...CLOSED, requests: 2 }, 0);
  expect([counted.take(1), counted.isOver(1), counted.take(1), counted.isOver(1), counted.take(1)]).toEqual([
    1,
    false,
    1,
    true,
    null,
  ]);
});

test('a load that is held up for its whole duration still sends one request', () => {
  const schedule = scheduleOf({ ...CLOSED, durationMs: 20 }, 0);
  expect([schedule.take(30), schedule.take(30), schedule.isOver(30)]).toEqual([30, null, true]);
});
