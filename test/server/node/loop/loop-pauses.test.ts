import { expect, test } from 'vitest';
import { LoopPauses } from '../../../../src/server/node/loop/loop-pauses.js';

const TICK_MS = 10;

/** Ticks after each of the given times. */
function loop() {
  let nowMs = 5000;
  const pauses = new LoopPauses(() => nowMs);
  const pass = (ms: number): void => {
    nowMs += ms;
  };
  const tickAfter = (...delaysMs: readonly number[]): void => {
    for (const delayMs of delaysMs) {
      pass(delayMs);
      pauses.ticked(TICK_MS);
    }
  };
  const idle = (forMs: number): void => {
    tickAfter(...Array.from({ length: forMs / TICK_MS }, () => TICK_MS));
  };
  return { pauses, pass, tickAfter, idle };
}

test('reports 0 before the first tick, and while every tick comes in time', () => {
  const { pauses, pass, tickAfter } = loop();
  pass(800);
  expect(pauses.longestMs()).toBe(0);
  tickAfter(800, TICK_MS, TICK_MS + 4.9, TICK_MS - 0.5);
  expect(pauses.longestMs()).toBe(0);
});

test('reports a pause before the next tick', () => {
  const { pauses, pass, tickAfter } = loop();
  tickAfter(0);
  pass(TICK_MS + 400);
  expect(pauses.longestMs()).toBe(400);
});

test('reports the longest pause until a minute after its end, then the longest one since', () => {
  const { pauses, tickAfter, idle } = loop();
  tickAfter(0, TICK_MS + 90_000);
  idle(20_000);
  tickAfter(TICK_MS + 70);
  idle(1000);
  tickAfter(TICK_MS + 300, TICK_MS + 200);
  idle(38_000);
  expect(pauses.longestMs()).toBe(90_000);
  idle(2000);
  expect(pauses.longestMs()).toBe(300);
  idle(60_000);
  expect(pauses.longestMs()).toBe(0);
});

test.each([0, 55, 110])('estimates a pause that began %i ms into a sleep', (beganMs) => {
  let nowMs = 0;
  const pauses = new LoopPauses(() => nowMs);
  pauses.ticked(110);
  nowMs = beganMs + 300;
  expect(pauses.longestMs()).toBeGreaterThan(250);
  expect(pauses.longestMs()).toBeLessThan(370);
});
