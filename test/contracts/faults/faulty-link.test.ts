import { expect, it } from 'vitest';
import { Random } from '../../../src/base/random/random.js';
import { FaultyLink } from '../../../src/contracts/faults/faulty-link.js';
import type { LinkRule } from '../../../src/contracts/faults/link-rule.js';

const MESSAGE = { bytes: 100, mayRepeat: true };
const COUNT = 2_000;

/** The arrival times of messages that are sent one millisecond apart, starting at 0. */
function arrivals(rules: readonly LinkRule[], message = MESSAGE): readonly (readonly number[])[] {
  const link = new FaultyLink(rules, new Random(1).next);
  return Array.from({ length: COUNT }, (_, sentMs) => link.arrivalsOf(message, sentMs));
}

const noChance = (): number => {
  throw new Error('no random number expected');
};

it('delivers every message at once if it has no rules, or only rules without effect', () => {
  const idle: readonly LinkRule[] = [
    { type: 'drop', probability: 0 },
    { type: 'duplicate', probability: 0 },
    { type: 'delay', delayMs: 0, jitterMs: 0 },
    { type: 'reorder', withinMs: 0 },
  ];
  for (const rules of [[], idle]) {
    const link = new FaultyLink(rules, noChance);
    expect([link.rules, link.arrivalsOf(MESSAGE, 7)]).toEqual([[], [7]]);
  }
});

it('delivers nothing if it is cut', () => {
  const link = new FaultyLink([{ type: 'cut' }], noChance);
  expect([link.isCut, link.arrivalsOf(MESSAGE, 0)]).toEqual([true, []]);
});

it('loses and duplicates messages with the given probability', () => {
  const lost = arrivals([{ type: 'drop', probability: 0.3 }]).filter(({ length }) => length === 0);
  expect(Math.abs(lost.length - 0.3 * COUNT)).toBeLessThan(0.05 * COUNT);
  const doubled = arrivals([{ type: 'duplicate', probability: 0.3 }]).filter(({ length }) => length === 2);
  expect(Math.abs(doubled.length - 0.3 * COUNT)).toBeLessThan(0.05 * COUNT);
  expect(arrivals([{ type: 'drop', probability: 1 }]).flat()).toEqual([]);
});

it('never duplicates a message that the receiver cannot recognize as a duplicate', () => {
  const once = arrivals([{ type: 'duplicate', probability: 1 }], { ...MESSAGE, mayRepeat: false });
  expect(once.every(({ length }) => length === 1)).toBe(true);
});

it('delays messages by the delay plus up to the jitter, in order', () => {
  const times = arrivals([{ type: 'delay', delayMs: 50, jitterMs: 20 }]).flat();
  const delays = times.map((arrivalMs, sentMs) => arrivalMs - sentMs);
  expect(Math.min(...delays)).toBeGreaterThanOrEqual(50);
  expect(Math.max(...delays)).toBeLessThan(70);
  expect(Math.max(...delays) - Math.min(...delays)).toBeGreaterThan(15);
  expect(times).toEqual(times.toSorted((one, other) => one - other));
});

it('lets messages overtake each other if they are reordered', () => {
  const times = arrivals([{ type: 'reorder', withinMs: 20 }]).flat();
  expect(times.every((arrivalMs, sentMs) => arrivalMs >= sentMs && arrivalMs < sentMs + 20)).toBe(true);
  expect(times).not.toEqual(times.toSorted((one, other) => one - other));
});

it('carries the given number of bytes per second, and loses messages that would wait too long', () => {
  const link = new FaultyLink([{ type: 'throttle', bytesPerSecond: 1000 }], noChance);
  const send = (nowMs: number, bytes = 100): readonly number[] =>
    link.arrivalsOf({ bytes, mayRepeat: true }, nowMs);
  expect([send(0), send(0), send(150)]).toEqual([[100], [200], [300]]);
  expect(send(1000), 'the link was idle').toEqual([1100]);
  expect(send(1100, 5000), 'an idle link takes a message of any size').toEqual([6100]);
  expect(send(5000), 'more than a second of data is queued').toEqual([]);
  expect(send(5200)).toEqual([6200]);
});

it('combines rules: a delayed message may also be lost', () => {
  const all = arrivals([
    { type: 'delay', delayMs: 50, jitterMs: 0 },
    { type: 'drop', probability: 0.5 },
  ]);
  for (const [sentMs, times] of all.entries()) expect([[], [sentMs + 50]]).toContainEqual(times);
  expect(new Set(all.map(({ length }) => length))).toEqual(new Set([0, 1]));
});
