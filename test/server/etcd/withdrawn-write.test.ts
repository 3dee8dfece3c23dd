/** A gateway drops a waiting write that its client no longer wants. */
import { expect, it } from 'vitest';
import { WITHDRAWN } from '../../../src/server/replica/contract/error-replies.js';
import { single } from '../replica/virtual-cluster.js';
import { simulate } from './sim/world.js';

// A timer of Node.js can fire up to a millisecond before the clock shows its time. With a slow clock, every timer does.
it.each([
  ['timers agree with the clock', 1],
  ['timers fire early', 0.001],
])('a write that waits for etcd is dropped once it is no longer wanted, if %s', (_, rate) =>
  simulate(async (world) => {
    for (const member of world.members) member.pause();
    const { clock, engine } = world.gateway();
    clock.setRate(rate);
    let tries = 0;
    const isWanted = (): boolean => ++tries < 3;
    expect(await new Promise((answer) => engine.write(single('SET a 1'), answer, isWanted))).toBe(WITHDRAWN);
    // The gateway pauses for 20 ms after each try.
    expect(Math.round(world.nowMs)).toBe(40);
  }),
);
