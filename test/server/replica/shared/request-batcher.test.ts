import { beforeEach, describe, expect, it } from 'vitest';
import { RequestBatcher } from '../../../../src/server/replica/shared/batcher.js';

let timer: (() => void) | null;
let wakes: number;
let started: number;
let nowMs: number;
let batcher: RequestBatcher;

beforeEach(() => {
  timer = null;
  wakes = 0;
  started = 0;
  nowMs = 0;
  batcher = new RequestBatcher(
    {
      nowMs: () => nowMs,
      after: (_delayMs, action) => {
        timer = action;
        return () => {
          if (timer === action) timer = null;
        };
      },
    },
    () => {
      wakes += 1;
    },
  );
});

function add(count: number): void {
  for (let each = 0; each < count; each += 1) {
    batcher.add(() => {
      started += 1;
    });
  }
}

function answer(count: number): void {
  for (let each = 0; each < count; each += 1) batcher.answered();
}

/** Starts the due requests; returns their number. */
function start(): number {
  const before = started;
  batcher.startDue();
  return started - before;
}

function timeIsUp(): void {
  const action = timer;
  timer = null;
  action?.();
}

describe('requests', () => {
  it('of a few clients start at once, even if others are unanswered', () => {
    add(1);
    expect(start()).toBe(1);
    add(3);
    expect(start()).toBe(3);
  });

  it('of many clients wait for most of the previous batch, then for most clients', () => {
    add(20);
    expect(start()).toBe(20);
    add(5);
    answer(17);
    expect(start()).toBe(0);
    answer(1);
    expect(start()).toBe(0);
    add(17);
    expect(start()).toBe(0);
    add(1);
    expect(start()).toBe(23);
  });

  it('start without the clients that do not return in time', () => {
    add(20);
    start();
    answer(20);
    add(5);
    expect(start()).toBe(0);
    timeIsUp();
    expect(wakes).toBe(1);
    expect(start()).toBe(5);
  });

  it('that arrived while the process was busy count as returned in time', () => {
    add(20);
    start();
    answer(20);
    start();
    timeIsUp();
    add(20);
    expect(start()).toBe(20);
    answer(20);
    add(5);
    // It still pays to wait.
    expect(start()).toBe(0);
  });

  it('of a lone client start no timer', () => {
    for (let round = 0; round < 3; round += 1) {
      add(1);
      expect([start(), timer]).toEqual([1, null]);
      answer(1);
      start();
    }
  });

  it('wait less often if earlier ones waited without success', () => {
    add(20);
    start();
    add(10);
    timeIsUp();
    expect(start()).toBe(10);
    add(1);
    expect(start()).toBe(1);
    add(1);
    expect(start()).toBe(1);
    add(1);
    expect(start()).toBe(0);
  });

  it('are started in several batches if there are very many', () => {
    add(1000);
    const first = start();
    expect(first).toBeLessThan(1000);
    expect(start()).toBe(0);
    answer(first);
    expect(start()).toBe(first);
  });
});
