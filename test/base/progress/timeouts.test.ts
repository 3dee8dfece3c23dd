/** The rule for timeouts: slowness does not count, and everything else does. */
import { expect, it } from 'vitest';
import {
  delaysOf,
  EXTENSION_MS_MAX,
  type Excuses,
  SELF,
  SLOW_MACHINE,
  Timeouts,
} from '../../../src/base/progress/timeouts.js';
import { virtualTimeouts } from './virtual-timeouts.js';

type World = ReturnType<typeof virtualTimeouts>;

/** When a timeout of three seconds ends. */
function endOf(arrange: (world: World) => unknown, excuses?: Excuses): number {
  const world = virtualTimeouts();
  let endMs = Number.NaN;
  const expired = () => {
    endMs = world.queue.nowMs;
  };
  world.timeouts.start(3000, expired, excuses && { excuses });
  arrange(world);
  while (Number.isNaN(endMs)) world.queue.runNext();
  return endMs;
}

const shows =
  (found: World['evidence'], untilMs = Number.POSITIVE_INFINITY) =>
  ({ evidence, queue }: World) => {
    Object.assign(evidence, found);
    queue.at(untilMs, () => Object.assign(evidence, { [SELF]: null, n1: null, n2: null }));
  };

it('without evidence, a timeout ends on time', () => {
  expect(endOf(() => {})).toBe(3000);
});

it.each([0, 700, 1500, 2999])('a stall of an hour after %i ms leaves the rest of the time', (atMs) => {
  const hourMs = 3_600_000;
  const leftMs = endOf(({ queue }) => queue.at(atMs, () => queue.standStill(hourMs))) - atMs - hourMs;
  expect(leftMs).toBeGreaterThanOrEqual(Math.max(3000 - atMs, 100));
  expect(leftMs).toBeLessThanOrEqual(3000);
});

it('a stall is known before the late timer has fired', () => {
  const { queue, timeouts } = virtualTimeouts();
  timeouts.expectTimer(10);
  queue.standStill(5000);
  expect(timeouts.leftMs(0, 3000)).toBe(3000);
});

it('a sleep without a timer that was due is no stall', () => {
  const { queue, timeouts } = virtualTimeouts();
  timeouts.expectTimer(10)();
  timeouts.expectTimer(4980);
  queue.standStill(5000);
  expect(timeouts.leftMs(0, 3000)).toBe(-2000);
});

it('delays at the same time count once', () => {
  const endMs = endOf(shows({ n1: 'starvation' }, 10_000));
  expect(endMs).toBeGreaterThan(12_000);
  expect(endMs).toBeLessThanOrEqual(13_000);
  expect(endOf(shows({ [SELF]: 'starvation', n1: 'starvation', n2: 'work' }, 10_000))).toBe(endMs);
});

it('a delay before a wait does not extend it', () => {
  const { queue, timeouts } = virtualTimeouts();
  const fired = timeouts.expectTimer(10);
  queue.standStill(5000);
  fired();
  queue.standStill(3000);
  expect([timeouts.leftMs(4000, 3000), timeouts.leftMs(5000, 3000)]).toEqual([0, 0]);
});

it('the delays of one node do not hide that another one hangs, and work does not excuse every wait', () => {
  expect(endOf(shows({ n1: 'starvation' }), delaysOf('n2'))).toBe(3000);
  expect(endOf(shows({ n1: 'work' }), SLOW_MACHINE)).toBe(3000);
});

it('a timeout ends although the delays never do', () => {
  expect(endOf(shows({ n1: 'work' }))).toBe(3000 + EXTENSION_MS_MAX);
  const stallAgain = (world: World): void =>
    world.queue.after(1, () => {
      world.queue.standStill(2000);
      stallAgain(world);
    });
  expect(endOf(stallAgain)).toBeLessThan(10_000 + EXTENSION_MS_MAX);
});

it('a wait that is restarted in time never looks at a process', () => {
  const { looks, queue, timeouts } = virtualTimeouts();
  const timeout = timeouts.start(3000, () => looks.push('expired'));
  for (let atMs = 500; atMs < 10_000; atMs += 500) queue.at(atMs, timeout.restart);
  queue.at(10_000, timeout.cancel);
  while (!queue.isEmpty) queue.runNext();
  expect(looks).toEqual([]);
});

it('a timer that is lost does not pass for an endless stall', () => {
  expect(endOf(({ timeouts }) => timeouts.expectTimer(10))).toBeLessThan(4000);
});

it('a stall on a faked clock that ran ahead excuses nothing afterwards', () => {
  let nowMs = 0;
  const timeouts = new Timeouts({
    nowMs: () => nowMs,
    after: () => () => {},
    names: () => [],
    look: () => null,
  });
  const fired = timeouts.expectTimer(10);
  nowMs = 3_600_000;
  fired();
  nowMs = 5000;
  expect(timeouts.leftMs(1000, 3000)).toBe(-1000);
});
