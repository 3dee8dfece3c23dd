import { beforeEach, describe, expect, it } from 'vitest';
import { Batcher, IN_ORDER } from '../../../../src/server/replica/shared/batcher.js';

let timer: { delayMs: number; action: () => void } | null = null;
let wakes = 0;
let arrivals = 0;
let nowMs = 0;
let batcher: Batcher<number>;
let proposedIndex = 0;

beforeEach(() => {
  timer = null;
  wakes = 0;
  arrivals = 0;
  nowMs = 0;
  proposedIndex = 0;
  batcher = new Batcher(
    {
      nowMs: () => nowMs,
      after: (delayMs, action) => {
        const started = { delayMs, action };
        timer = started;
        return () => {
          if (timer === started) timer = null;
        };
      },
    },
    () => {
      wakes += 1;
    },
    IN_ORDER,
  );
});

function add(count: number, payloadBytes = 1): void {
  for (let each = 0; each < count; each += 1) {
    arrivals += 1;
    batcher.add(arrivals, payloadBytes);
  }
}

function timeIsUp(): void {
  const started = timer;
  timer = null;
  started?.action();
}

/** Proposes the due writes as one batch that ends at `lastIndex`; returns their number. */
function propose(lastIndex: number, commitIndex: number): number {
  const writes = batcher.takeDue(proposedIndex - commitIndex);
  if (writes.length === 0) return 0;
  proposedIndex = lastIndex;
  batcher.started(writes.length);
  return writes.length;
}

/** After each batch, its ten clients are `late` or `back` in time. Returns a `w` for each batch that waited for them. */
function waitsFor(...rounds: readonly ('late' | 'back')[]): string {
  const waits = rounds.map((clients) => {
    batcher.started(10);
    batcher.takeDue(0);
    const { isWaiting } = batcher;
    add(clients === 'late' ? 1 : 10);
    if (isWaiting && clients === 'late') {
      expect(batcher.takeDue(0)).toEqual([]);
      timeIsUp();
    }
    expect(batcher.takeDue(0)).not.toEqual([]);
    return isWaiting ? 'w' : '.';
  });
  return waits.join('');
}

describe('collecting writes', () => {
  it('sends the first writes at once, in order', () => {
    add(3);
    expect(batcher.takeDue(0)).toEqual([1, 2, 3]);
    expect(batcher.takeAll()).toEqual([]);
    expect(batcher.takeDue(0)).toEqual([]);
  });

  it('holds back writes that arrive while a batch is being committed', () => {
    add(2);
    expect(propose(2, 0)).toBe(2);
    add(3);
    expect(propose(5, 1)).toBe(0);
    expect(propose(5, 2)).toBe(3);
  });

  it('waits until most of the answered clients have written again', () => {
    add(20);
    propose(20, 0);
    expect(propose(20, 20)).toBe(0);
    add(17);
    expect(propose(37, 20)).toBe(0);
    expect(batcher.isWaiting).toBe(true);
    add(1);
    expect(propose(38, 20)).toBe(18);
    expect(batcher.isWaiting).toBe(false);
  });

  it('includes clients that are already waiting', () => {
    add(10);
    propose(10, 0);
    add(10);
    expect(propose(20, 10)).toBe(0);
    add(7);
    expect(propose(27, 10)).toBe(0);
    add(1);
    expect(propose(28, 10)).toBe(18);
  });

  it('never makes a few clients wait for each other', () => {
    add(7);
    propose(7, 0);
    expect(propose(7, 7)).toBe(0);
    expect(timer).toBeNull();
    add(1);
    expect(propose(8, 7)).toBe(1);
  });

  it('does not wait long for clients that do not write again', () => {
    add(20);
    propose(20, 0);
    propose(20, 20);
    add(1);
    expect(propose(21, 20)).toBe(0);
    const before = wakes;
    timeIsUp();
    expect(wakes).toBe(before + 1);
    expect(batcher.isWaiting).toBe(false);
    expect(propose(21, 20)).toBe(1);
  });

  it.each([
    [20, 0],
    [21, 20],
  ])('waits only under load: with 40 writes in %d ms, proposes %d at once', (passedMs, proposed) => {
    add(20);
    propose(20, 0);
    add(20);
    nowMs += passedMs;
    expect(propose(40, 20)).toBe(proposed);
  });

  it('waits less often after each futile wait', () => {
    expect(waitsFor(...new Array(16).fill('late'))).toBe('w..w....w.......');
  });

  it('waits as before once clients write again in time', () => {
    // The first futile wait no longer counts: two batches are sent without waiting, not four.
    expect(waitsFor('late', 'late', 'late', 'back', 'late', 'late', 'late', 'late')).toBe('w..ww..w');
  });

  it('does not wait for clients without a timer if a batch was taken but could not start', () => {
    batcher.started(1);
    add(20);
    expect(batcher.takeDue(0)).toHaveLength(20);
    add(1);
    expect(batcher.takeDue(0)).toHaveLength(1);
  });

  it('is not delayed long by a batch that takes long to commit', () => {
    add(1);
    propose(1, 0);
    add(1);
    expect(propose(2, 0)).toBe(0);
    timeIsUp();
    expect(propose(2, 0)).toBe(1);
  });

  it('sends a large batch at once, even during a commit', () => {
    add(1);
    propose(1, 0);
    add(1, 64 * 1024);
    expect(propose(2, 0)).toBe(0);
    add(1);
    expect(propose(3, 0)).toBe(2);
    add(1);
    expect(propose(4, 1)).toBe(0);
    expect(propose(4, 3)).toBe(1);
  });

  it('returns all writes on request', () => {
    add(1);
    propose(1, 0);
    add(2);
    expect(batcher.takeAll()).toEqual([2, 3]);
    expect(batcher.takeAll()).toEqual([]);
  });
});
