/** What seeds draw. People keep them in scripts and reports, so that must not change. */
import { expect, it } from 'vitest';
import {
  CHAOS_KINDS,
  DRAWABLE_KINDS,
  drawSchedule,
  parseChaosKinds,
  parseDrawnKinds,
  type ScheduleChoices,
} from '../../../src/cluster/schedule/draw-schedule.js';
import { KINDS_LIKE_REDIS } from '../../../src/cluster/schedule/redis-draws.js';
import { formatSchedule, readSchedule } from '../../../src/cluster/schedule/schedule.js';
import { CALM_MS } from '../../../src/contracts/faults/single-fault.js';

const NODES = ['n1', 'n2', 'n3'];

function draw(
  choices: Pick<ScheduleChoices, 'seed' | 'durationMs' | 'kinds'> & Partial<ScheduleChoices>,
): string {
  return formatSchedule(drawSchedule({ intervalMs: 2000, nodes: NODES, engine: 'raft', ...choices }));
}

it('seeds draw what "fault chaos --plan" of release 0.2.0 printed', () => {
  expect(draw({ seed: 7, durationMs: 20_000, kinds: parseChaosKinds('all') })).toBe(`\
 1.4s  failing-disk leader --for 2.5s
 2.8s  partition leader --for 0.7s
 4.4s  partition n1,n2 --one-way --for 2.4s
 6.4s  clock n1 --drift 2 --for 1.9s
 7.7s  pause leader --for 1.4s
 8.9s  throttle 20KB/s --for 2.3s
10.7s  drop --probability 0.3 --for 1s
12.9s  isolate leader --for 0.5s
15.4s  client n3 cut --for 3s
17.9s  delay 50ms --jitter 100ms --for 2.1s
`);
  expect(
    draw({ seed: 3, durationMs: 16_000, kinds: parseChaosKinds('kill,members,lost-disk,client') }),
  ).toBe(`\
 0.3s  kill n2 --for 1.3s
 3.1s  lost-disk n3 --for 1.6s
   6s  kill n2 --for 1.4s
 7.7s  members add --for 2s
 9.9s  lost-disk n2 --for 0.4s
11.9s  lost-disk leader --for 1s
13.2s  lost-disk leader --for 2.3s
`);
});

it('torture draws no failure of Redis', () => {
  expect(DRAWABLE_KINDS.join()).toBe(
    'kill,pause,lost-disk,members,damaged-tail,partition,isolate,delay,drop,duplicate,reorder,throttle,slow-disk,full-disk,failing-disk,clock,client',
  );
  expect(() => parseDrawnKinds('failover')).toThrow('cannot be used here');
});

it('a planned stop is drawn only for torture, and begins after the earlier faults', async () => {
  expect(() => parseChaosKinds('stop')).toThrow('cannot be used here');
  const text = draw({ seed: 1, durationMs: 100_000, kinds: parseDrawnKinds('restart,pause,stop') });
  expect(text).toMatch(/restart all --rolling\n/);
  expect(text).toMatch(/stop leader --for /);
  const cluster = { members: NODES, resolve: async (selector: string) => selector.split(',') };
  let endMs = Number.NEGATIVE_INFINITY;
  for (const { atMs, plan } of await readSchedule(text, cluster, true)) {
    if (plan.kind.name !== 'pause') expect(atMs).toBeGreaterThan(endMs + CALM_MS);
    expect('isRolling' in plan).toBe(plan.kind.name === 'restart');
    endMs = Math.max(endMs, atMs + (plan.forMs ?? 0));
  }
});

it('like Redis, it loses no data, and a failover lasts to the end', () => {
  const choices = { seed: 1, durationMs: 100_000, kinds: KINDS_LIKE_REDIS, like: 'redis' };
  const [first, ...steps] = drawSchedule({ ...choices, intervalMs: 2000, nodes: NODES, engine: 'paxos' });
  expect(first).toEqual({ atMs: 0, words: ['like', 'redis', '--for', '100s'] });
  const kinds = steps.map(({ words }) => words[words[0] === 'command' ? 2 : 0]);
  expect(new Set(kinds)).toEqual(new Set(['kill', 'failover', 'loading', 'lose-reply']));
  for (const { atMs, words } of steps.filter(({ words }) => words[0] === 'failover'))
    expect(words).toEqual(['failover', '--for', `${(100_000 - atMs) / 1000}s`]);
  expect(draw({ ...choices, isOpenEnded: true })).not.toMatch(/(failover|redis) --for/);
});

it('every kind that can be named draws steps that a schedule accepts', async () => {
  const text = draw({
    seed: 1,
    durationMs: 400_000,
    kinds: parseChaosKinds(CHAOS_KINDS.join()),
    like: 'redis',
  });
  for (const kind of CHAOS_KINDS) expect(text).toContain(kind);
  const cluster = { members: NODES, resolve: async (selector: string) => selector.split(',') };
  expect(formatSchedule(await readSchedule(text, cluster, true))).toBe(text);
});

it('with zones, kills, pauses and partitions also strike each zone that has nodes', () => {
  const choices = { seed: 1, durationMs: 1_000_000, kinds: parseChaosKinds('all') };
  const zones = new Map([
    ['a', ['n1', 'n3']],
    ['b', ['n2']],
    ['c', []],
  ]);
  expect(new Set(draw({ ...choices, zones }).match(/\S+ zone:\w/g))).toEqual(
    new Set(['kill', 'pause', 'partition'].flatMap((kind) => [`${kind} zone:a`, `${kind} zone:b`])),
  );
  expect(draw({ ...choices, zones: new Map([['a', NODES]]) })).toBe(draw(choices));
});
