/** Moving and zooming, without a browser. */
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import {
  between,
  lengthOf,
  moved,
  type Range,
  zoomed,
} from '../../../../../src/verify/torture/timeline/page/range.js';
import { Scale, ticksOf } from '../../../../../src/verify/torture/timeline/page/scale.js';

const WHOLE = { fromMs: 0, untilMs: 60_000 };
const range = fc
  .tuple(fc.integer({ min: 0, max: 59_000 }), fc.integer({ min: 1, max: 1000 }))
  .map(([fromMs, lengthMs]): Range => ({ fromMs, untilMs: fromMs + lengthMs }));

describe('zooming', () => {
  it('keeps the moment under the pointer in its place', () => {
    const next = zoomed({ fromMs: 10_000, untilMs: 20_000 }, 0.5, 12_000, WHOLE);
    expect(next).toEqual({ fromMs: 11_000, untilMs: 16_000 });
  });

  it('ends at the whole run, and before bars become wider than the screen', () => {
    expect(zoomed({ fromMs: 0, untilMs: 50_000 }, 4, 10, WHOLE)).toEqual(WHOLE);
    expect(lengthOf(zoomed({ fromMs: 5, untilMs: 6 }, 0.001, 5.5, WHOLE))).toBe(0.5);
  });

  it('never leaves the run', async () => {
    await fc.assert(
      fc.property(
        range,
        fc.double({ min: 0.01, max: 100, noNaN: true }),
        fc.nat(60_000),
        (from, factor, at) => {
          const next = zoomed(from, factor, at, WHOLE);
          expect(next.fromMs).toBeGreaterThanOrEqual(0);
          expect(next.untilMs).toBeLessThanOrEqual(WHOLE.untilMs + 1e-6);
        },
      ),
    );
  });
});

it('moving stops at both ends of the run', () => {
  const from = { fromMs: 100, untilMs: 300 };
  expect(moved(from, -500, WHOLE)).toEqual({ fromMs: 0, untilMs: 200 });
  expect(moved(from, 1e9, WHOLE)).toEqual({ fromMs: 59_800, untilMs: 60_000 });
});

it('a motion begins and ends exactly where it should', async () => {
  await fc.assert(
    fc.property(range, range, (from, to) => {
      for (const [progress, expected] of [[0, from] as const, [1, to] as const]) {
        const at = between(from, to, progress);
        expect(at.fromMs).toBeCloseTo(expected.fromMs, 5);
        expect(at.untilMs).toBeCloseTo(expected.untilMs, 5);
      }
    }),
  );
});

describe('the time axis', () => {
  it('has labels at round times', () => {
    const labels = ticksOf(new Scale({ fromMs: 0, untilMs: 20_000 }, 50, 550), 90).map(({ label }) => label);
    expect(labels).toEqual(['0 s', '5 s', '10 s', '15 s', '20 s']);
  });

  it('has as many decimals as its labels need', () => {
    const ticks = ticksOf(new Scale({ fromMs: 12_345, untilMs: 12_347 }, 0, 1000), 200);
    expect(ticks.map(({ label }) => label)).toEqual([
      '12.3450 s',
      '12.3455 s',
      '12.3460 s',
      '12.3465 s',
      '12.3470 s',
    ]);
  });
});
