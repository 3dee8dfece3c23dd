/** Elections and reads when messages take longer than the election timeout of 10 to 20 ticks. */
import { describe, expect, it } from 'vitest';
import type { RaftMessage } from '../../../src/protocols/raft/messages.js';
import { Network } from './network.js';

const TIMEOUT_TICKS_MAX = 20;
const SEEDS = [1, 2, 3, 4, 5];

/** Returns a function that lets one tick pass. Every message that is not lost arrives `delayTicks` later. */
function slowDown(network: Network, delayTicks: number, isLost = (_: RaftMessage) => false): () => void {
  const arriving = new Map<number, RaftMessage[]>();
  let now = 0;
  network.loses = (message) => {
    if (!isLost(message))
      arriving.set(now + delayTicks, [...(arriving.get(now + delayTicks) ?? []), message]);
    return true;
  };
  return () => {
    now += 1;
    network.queue.push(...(arriving.get(now) ?? []));
    network.settle();
    network.tick();
  };
}

function runUntil(tick: () => void, ticksMax: number, isDone: () => boolean): boolean {
  for (let ticks = 0; ticks < ticksMax && !isDone(); ticks += 1) tick();
  return isDone();
}

const hasCommitted = (network: Network) => (): boolean => (network.leader?.core.commitIndex ?? 0) > 0;

describe.for([3, 5])('%i nodes', (size) => {
  it.for([12, 25, 60])(
    'elect a leader in a few round trips if messages take %i ticks, and keep it',
    (delay) => {
      for (const seed of SEEDS) {
        const network = new Network({ size, seed, random: 'seeded' });
        const tick = slowDown(network, delay);
        const ticksMax = 2 * TIMEOUT_TICKS_MAX + 4 * 2 * delay;
        expect(runUntil(tick, ticksMax, hasCommitted(network)), `seed ${seed}`).toBe(true);
        runUntil(tick, 4 * delay, () => false);
        expect(network.leader?.core.term, `seed ${seed}`).toBe(1);
      }
    },
  );

  it('do not wait for ever for a rival that cannot receive', () => {
    for (const seed of SEEDS) {
      const network = new Network({ size, seed, random: 'seeded' });
      const tick = slowDown(network, 12, ({ to }) => to === 'n1');
      expect(runUntil(tick, 20 * TIMEOUT_TICKS_MAX, hasCommitted(network)), `seed ${seed}`).toBe(true);
    }
  });

  it('do not wait at all for a leader that has stepped down because it receives nothing', () => {
    const delay = 12;
    for (const seed of SEEDS) {
      const network = new Network({ size, seed, random: 'seeded' });
      network.elect('n1');
      const tick = slowDown(network, delay, ({ to }) => to === 'n1');
      const deaf = network.leader;
      expect(runUntil(tick, 10 * TIMEOUT_TICKS_MAX, () => deaf?.core.role !== 'leader')).toBe(true);
      const ticksMax = 2 * TIMEOUT_TICKS_MAX + 4 * 2 * delay;
      expect(
        runUntil(tick, ticksMax, () => network.leader !== null),
        `seed ${seed}`,
      ).toBe(true);
    }
  });
});

it('a new leader that no one answers steps down, however slow its election was', () => {
  const network = new Network({ seed: 1, random: 'seeded' });
  const tick = slowDown(network, 25, ({ type }) => type === 'appendEntriesResponse');
  expect(runUntil(tick, 300, () => network.leader !== null)).toBe(true);
  const { leader } = network;
  expect(runUntil(tick, 300, () => leader?.core.role !== 'leader')).toBe(true);
});
