/** What operators learn from a gateway, and what that costs etcd. */

import { expect, onTestFinished, test, vi } from 'vitest';
import { ErrorReply } from '../../../src/base/resp/reply.js';
import { processScheduler } from '../../../src/base/system/process-timeouts.js';
import { REDIS_ERRORS } from '../../../src/contracts/faults/command-rule.js';
import { FULL } from '../../../src/server/etcd/client/call-failure.js';
import { noMajority } from '../../../src/server/etcd/error-replies.js';
import { Outages } from '../../../src/server/etcd/members/outages.js';
import { KeyspaceFigures } from '../../../src/server/etcd/reads/keyspace-figures.js';
import { commandCatalog } from '../../../src/server/redis/catalog/command-catalog.js';
import { FailureLog } from '../../../src/server/redis/monitoring/failure-log.js';
import { singleCommand } from '../../../src/server/store/command.js';
import { KEYSPACE_READ } from '../../../src/server/store/commands/internal-reads.js';
import type { SimulatedGateway } from './sim/simulated-gateway.js';
import { simulate, type World } from './sim/world.js';

test('INFO lists the names of a large database once a minute, or when their number has changed much', () =>
  simulate(async (world) => {
    const gateway = world.gateway();
    const each = (count: number, command: (at: number) => string) =>
      Promise.all(Array.from({ length: count }, (_, at) => gateway.ask(command(at))));
    const figures = () =>
      new Promise<unknown[]>((done) =>
        gateway.engine.read(singleCommand([KEYSPACE_READ]), 'stale', (reply) =>
          done(Array.isArray(reply) ? reply.slice(0, 2) : [reply]),
        ),
      );
    const listings = () => gateway.calls.filter(({ text }) => /"p\/0\/".*"limit":10000\b/.test(text)).length;
    await each(100, (at) => `SET a${at} 1`);
    await gateway.ask('EXPIRE a1 9000');
    expect([await figures(), listings()]).toEqual([[100, 1], 0]);
    await gateway.ask('PERSIST a1');
    await each(100, (at) => `SET b${at} 1 EX 9000`);
    expect(await Promise.all([figures(), figures()])).toEqual(Array(2).fill([200, 100]));
    await each(10, (at) => `SET c${at} 1`);
    await world.sleep(1000);
    expect([await figures(), listings()]).toEqual([[210, 105], 1]);
    await world.sleep(60_000);
    expect([await figures(), listings()]).toEqual([[210, 100], 2]);
    await each(30, (at) => `DEL b${at}`);
    await world.sleep(1000);
    expect([await figures(), listings()]).toEqual([[180, 70], 3]);
    await gateway.ask('FLUSHDB');
    expect(await figures()).toEqual([0, 0]);
  }));

test.each([
  [101, 1000],
  [20_000, 5000],
  [10_000_000, 60_000],
])('INFO has etcd count %i keys once in %i ms, however many clients ask', async (stored, keptMs) => {
  let [nowMs, counts] = [0, 0];
  const figures = new KeyspaceFigures({ nowMs: () => nowMs });
  const ask = () =>
    figures.of(0, async (limit) => {
      if (limit !== undefined) counts += 1;
      return { stored, isWhole: false, keys: 100, expires: 0, averageMs: 0 };
    });
  expect(await Promise.all([ask(), ask(), ask()])).toEqual(Array(3).fill([stored, 0, 0]));
  nowMs = keptMs - 1;
  await ask();
  expect(counts).toBe(1);
  nowMs = keptMs;
  await ask();
  expect(counts).toBe(2);
});

test('INFO shares neither the count of a small database nor an earlier failure', async () => {
  const figures = new KeyspaceFigures({ nowMs: () => 0 });
  const ask = (keys: number) =>
    figures.of(0, async () => ({ stored: keys, isWhole: true, keys, expires: 0, averageMs: 0 }));
  await expect(figures.of(0, () => Promise.reject(FULL))).rejects.toBe(FULL);
  expect((await Promise.all([ask(1), ask(2)])).map(([keys]) => keys)).toEqual([1, 2]);
});

test('a lost quorum is logged once a minute, and a short one not at all', () =>
  simulate(async (world) => {
    const gateway = world.gateway();
    const [warn, info] = [vi.spyOn(gateway.log, 'warn'), vi.spyOn(gateway.log, 'info')];
    onTestFinished(() => void vi.restoreAllMocks());
    const lines = () =>
      [...warn.mock.calls, ...info.mock.calls].map(([, text]) => text).filter((text) => /quorum/.test(text));
    const stopFor = async (durationMs: number) => {
      await gateway.ask('SET a 1');
      const starts = world.members.map((member) => member.stop());
      await world.sleep(durationMs);
      for (const start of starts) start();
      await world.sleep(2000);
    };
    await stopFor(500);
    expect(lines()).toEqual([]);
    await stopFor(70_000);
    const lost = expect.stringContaining('no quorum');
    expect(lines()).toEqual([lost, lost, 'etcd has a quorum again']);
  }));

/** The reply to a write that waits behind another of its key, which etcd keeps from ending while it serves reads. */
async function overdueReply(world: World, meanwhile: (gateway: SimulatedGateway) => unknown) {
  const gateway = world.gateway({ requestTimeoutMs: 3000 });
  await world.sleep(1000);
  gateway.intercept = (call) =>
    call.method === 'transaction' && call.text.includes('p/0/a')
      ? call.fail('etcdserver: requested lease not found')
      : call.send();
  const reply = gateway.ask('INCR a');
  await world.sleep(500);
  await gateway.ask('GET b');
  await meanwhile(gateway);
  return reply;
}

test('a write that times out blames the load only if etcd has served all the time', async () => {
  const stopAll = ({ members }: World) => members.map((member) => member.stop());
  expect(await simulate((world) => overdueReply(world, () => undefined))).toMatch(/TRYAGAIN .* too much/);
  expect(await simulate((world) => overdueReply(world, () => stopAll(world)))).toMatch(
    /CLUSTERDOWN no member/,
  );
  const interrupt = async (world: World) => {
    const starts = stopAll(world);
    await world.sleep(1000);
    for (const start of starts) start();
  };
  expect(await simulate((world) => overdueReply(world, () => interrupt(world)))).toMatch(
    /CLUSTERDOWN etcd lost its leader/,
  );
});

test('the load is not blamed while the members hang and their checks have not timed out yet', () =>
  simulate(async (world) => {
    const gateway = world.gateway();
    const { client } = gateway.engine;
    const outages = new Outages(
      client,
      { areHidden: false, reports: [] },
      { log: gateway.log, nowMs: gateway.clock.nowMs },
    );
    await gateway.ask('GET a');
    const startedMs = client.decidedMs - 1;
    expect(outages.explainWait(startedMs).code).toBe('TRYAGAIN');
    for (const member of world.members) member.pause();
    await world.sleep(1800);
    expect([client.health.quorum, outages.explainWait(startedMs).code]).toEqual(['unknown', 'CLUSTERDOWN']);
    await world.until(() => client.health.quorum === 'lost');
    expect(outages.refusal).toBeNull();
    outages.tick();
    expect(outages.refusal?.code).toBe('CLUSTERDOWN');
  }));

test('failed requests are logged at once and then counted, unless they are injected or made up by a script', () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const warn = vi.fn();
  const log = new FailureLog({ warn }, processScheduler);
  const fail = (command: string, error: ErrorReply) =>
    log.requestFailed({ specification: commandCatalog.find(command) ?? null }, error);
  for (const text of [...Object.values(REDIS_ERRORS), 'WRONGTYPE no'])
    fail('SET', new ErrorReply(text, 'received'));
  fail('EVAL', new ErrorReply('NOPERM the password is 1234'));
  expect(warn).not.toHaveBeenCalled();
  for (let count = 0; count < 100; count += 1) fail('SET', noMajority(5));
  fail('EVAL', FULL);
  expect(warn).toHaveBeenCalledTimes(1);
  vi.advanceTimersByTime(60_000);
  fail('GET', noMajority(5));
  expect(warn.mock.calls.map(([fields]) => fields)).toMatchObject([
    { failed: { CLUSTERDOWN: 1 } },
    { failed: { CLUSTERDOWN: 99, MISCONF: 1 }, command: 'EVAL', error: FULL.message },
    { failed: { CLUSTERDOWN: 1 }, command: 'GET' },
  ]);
});
