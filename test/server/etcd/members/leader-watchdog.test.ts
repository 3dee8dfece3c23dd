import { expect, it } from 'vitest';
import { LeaderWatchdog } from '../../../../src/server/etcd/members/leader-watchdog.js';
import type { Members } from '../../../../src/server/etcd/members/members.js';

function start(givesStatus = true): {
  readonly watch: LeaderWatchdog;
  readonly world: { nowMs: number; leader: string | null; isConnected: boolean; woken: number };
  readonly runTimers: () => Promise<unknown>;
} {
  const world = { nowMs: 0, leader: 'n2' as string | null, isConnected: true, woken: 0 };
  const timers: (() => void)[] = [];
  const report = (name: string): object => ({
    name,
    endpoint: name,
    term: 1,
    reachable: givesStatus || name !== 'n2',
    leader: world.leader,
  });
  const members = {
    get reports() {
      return ['n1', 'n2', 'n3'].map(report);
    },
    ask: async () => undefined,
  } as unknown as Members;
  const client = { isConnectedTo: (endpoint: string) => endpoint !== 'n2' || world.isConnected };
  const host = {
    nowMs: () => world.nowMs,
    after: (_delayMs: number, action: () => void) => {
      timers.push(action);
      return () => undefined;
    },
  };
  const watch = new LeaderWatchdog(members, client, host, () => {
    world.woken += 1;
  });
  return { watch, world, runTimers: () => Promise.all(timers.splice(0).map((action) => action())) };
}

it('writes wait from the end of a leader until the next one is known', async () => {
  const { runTimers, watch, world } = start();
  expect(watch.isLost).toBe(false);
  world.isConnected = false;
  expect(watch.isLost).toBe(true);
  world.leader = 'n3';
  await runTimers();
  expect(world.woken).toBe(1);
  expect(watch.isLost).toBe(false);
});

it('writes do not wait for long for a leader that only this gateway cannot reach', () => {
  const { watch, world } = start();
  world.isConnected = false;
  expect(watch.isLost).toBe(true);
  world.nowMs = 5000;
  expect(watch.isLost).toBe(false);
  world.isConnected = true;
  expect(watch.isLost).toBe(false);
  world.isConnected = false;
  expect(watch.isLost).toBe(true);
});

it('writes do not wait for a leader that was never known', () => {
  const { watch, world } = start();
  world.leader = null;
  world.isConnected = false;
  expect(watch.isLost).toBe(false);
});

it('writes do not wait for a leader that is connected but gives no status', () => {
  expect(start(false).watch.isLost).toBe(false);
});
