/** What two gateways see of each other's writes, on virtual time. */
import { describe, expect, it } from 'vitest';
import { simulate } from './sim/world.js';

describe('gateways of one etcd', () => {
  it('do not answer from what they have seen earlier', () =>
    simulate(async (world) => {
      const [first, second] = [world.gateway(), world.gateway()];
      await first.ask('SET lock first');
      expect(await first.ask('SETNX lock first')).toBe(0);
      expect(await second.ask('DEL lock')).toBe(1);
      expect(await first.ask('SETNX lock first')).toBe(1);
      expect(await second.ask('SET lock second')).toBe('OK');
      expect(await first.ask('GETSET lock first')).toBe('second');
      expect(await second.ask('GET lock')).toBe('first');
    }));

  it('read the keys of one command at one moment', () =>
    simulate(async (world) => {
      const [first, second] = [world.gateway(), world.gateway()];
      let isDone = false;
      const write = async (): Promise<void> => {
        for (let value = 0; value < 100; value += 1) await first.ask(`MSET x ${value} y ${value}`);
        isDone = true;
      };
      const read = async (): Promise<void> => {
        while (!isDone) {
          const [x, y] = (await second.ask('MGET x y')) as string[];
          expect(x).toBe(y);
        }
      };
      await Promise.all([write(), read()]);
    }));

  it('agree on when a key expires, to the millisecond', () =>
    simulate(async (world) => {
      const [first, second] = [world.gateway(), world.gateway()];
      const timeMs = first.clock.wallMs() + 100_000;
      await first.ask('SET soon value');
      expect(await first.ask(`PEXPIREAT soon ${timeMs}`)).toBe(1);
      expect(await second.ask('PEXPIRETIME soon')).toBe(timeMs);
      await second.ask('APPEND soon s');
      expect(await first.ask('PEXPIRETIME soon')).toBe(timeMs);
      await second.ask('SET soon again');
      expect(await first.ask('TTL soon')).toBe(-1);
      await first.ask('SET soon value PX 20');
      const endMs = Number(await second.ask('PEXPIRETIME soon'));
      const readAt = async (wallMs: number) => {
        await world.sleep(wallMs - second.clock.wallMs());
        return second.ask('GET soon');
      };
      expect(await Promise.all([readAt(endMs - 1), readAt(endMs)])).toEqual(['value', null]);
      expect([await second.ask('DBSIZE'), await first.ask('KEYS *')]).toEqual([0, []]);
      expect(await first.ask('SETNX soon new')).toBe(1);
    }));
});
