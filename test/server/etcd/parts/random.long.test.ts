/** Random work on collections in parts: compared with Redis, and while gateways are killed. */
import { setTimeout as sleep } from 'node:timers/promises';
import { describe, expect, onTestFinished, test } from 'vitest';
import { Random } from '../../../../src/base/random/random.js';
import type { Reply } from '../../../../src/base/resp/reply.js';
import type { EtcdEngine } from '../../../../src/server/etcd/etcd-engine.js';
import { freePort } from '../../../cluster/local/free-ports.js';
import { hasProgram } from '../../../process/cluster.js';
import { differencesBetween, startRedis } from '../../../process/redis-comparison/comparison.js';
import { playAtOnce } from '../../../process/redis-comparison/conversation.js';
import { TRANSACTIONS } from '../../../process/redis-comparison/random/any-type.js';
import { FAMILIES } from '../../../process/redis-comparison/random/families.js';
import { randomScript } from '../../../process/redis-comparison/random/random-script.js';
import { IS_CAMPAIGN, TEST_SEED } from '../../../seed.js';
import { startHost } from '../../node/clients/harness.js';
import { Etcd } from '../attached-etcd.js';
import { hasEtcd } from '../etcd-cluster.js';
import { items, SmallGateway, storedParts } from './small-parts.js';

const host = '127.0.0.1';

/** One engine that gives a few requests to each of two in turn. */
function inTurns(engines: readonly EtcdEngine[], random: Random): EtcdEngine {
  let [turn, start, answers] = [0, Promise.resolve() as Promise<unknown>, [] as Promise<unknown>[]];
  const pass = (method: 'read', values: unknown[]): void => {
    if (random.chance(0.4)) [turn, start, answers] = [1 - turn, Promise.all(answers), []];
    const [engine, at] = [engines[turn]!, values.findIndex((value) => typeof value === 'function')];
    const reply = start.then(
      () => new Promise<Reply>((done) => Reflect.apply(engine[method], engine, values.with(at, done))),
    );
    answers.push(reply.then(values[at] as (reply: Reply) => void));
  };
  return new Proxy(engines[0]!, {
    get: (engine, name: 'read') =>
      ['read', 'readInOrder', 'write'].includes(name)
        ? (...values: unknown[]) => pass(name, values)
        : engine[name],
  });
}

describe.skipIf(!hasEtcd)(`collections in small parts (needs etcd; TEST_SEED=${TEST_SEED})`, () => {
  test.skipIf(!hasProgram('redis-server'))(
    'two gateways answer like redis-server (needs redis-server)',
    async () => {
      const random = new Random(TEST_SEED, 'two gateways');
      const [etcd, port] = [await Etcd.start(), await freePort()];
      onTestFinished(await startRedis(port));
      const gateways = [0, 1].map(() => new SmallGateway(etcd, { chunkBytes: 1000 }));
      let fetches = 0;
      for (const gateway of gateways)
        gateway.intercept = (request, send) =>
          send(void (request.startsWith('{"key":"p/~parts') && fetches++));
      const node = await startHost({
        realEngine: inTurns(
          gateways.map(({ engine }) => engine),
          new Random(TEST_SEED, 'turns'),
        ),
      });
      for (const family of [...FAMILIES, TRANSACTIONS]) {
        for (let round = 0; round < (IS_CAMPAIGN ? 8 : 1); round += 1) {
          const script = randomScript(family, random, 150);
          const answers = await playAtOnce(script, { host, port: node.port }, 3);
          const isDone = (_: unknown, at: number) => !answers[at]?.startsWith('-NOTSUPPORTED');
          const done = { ...script, lines: script.lines.filter(isDone) };
          const expected = await playAtOnce(done, { host, port }, 3);
          expect(
            differencesBetween(done, expected, answers.filter(isDone), new Set(), family.differences ?? []),
          ).toEqual([]);
        }
      }
      expect(fetches).toBeGreaterThan(50);
    },
  );

  test('gateways are killed between any two calls, while others read, write, collect and compact', async () => {
    const etcd = await Etcd.start();
    const acknowledged: string[] = [];
    const refused: string[] = [];
    let kills = 0;
    const isOver = () => kills >= (IS_CAMPAIGN ? 300 : 25) && acknowledged.length > 100;

    /** Each write adds its elements to a list and a set, and counts them in a string. */
    const read = async (gateway: SmallGateway): Promise<boolean> => {
      const earlier = [...acknowledged];
      const reply = await gateway.ask('LRANGE list 0 -1', 'SMEMBERS set', 'GET count');
      if (!Array.isArray(reply)) return expectFailure(reply);
      const [list, set, count] = reply as [string[], string[], string | null];
      const found = new Set(list);
      expect([list.length, set.toSorted().join()]).toEqual([Number(count), list.toSorted().join()]);
      expect([earlier.filter((one) => !found.has(one)), refused.filter((one) => found.has(one))]).toEqual([
        [],
        [],
      ]);
      return true;
    };
    const write = async (gateway: SmallGateway, added: string[], further: string[]): Promise<void> => {
      const reply = await gateway.ask(
        ['RPUSH', 'list', ...added],
        ['SADD', 'set', ...added],
        `INCRBY count ${added.length}`,
        ...further,
      );
      if (Array.isArray(reply)) acknowledged.push(...added);
      else if (!expectFailure(reply) && !String(reply).startsWith('UNKNOWNOUTCOME')) refused.push(...added);
    };
    const work = async (name: string): Promise<void> => {
      const random = new Random(TEST_SEED, name);
      for (let life = 0; !isOver(); life += 1, kills += 1) {
        const gateway = new SmallGateway(etcd, { chunkBytes: 200 + 2 * acknowledged.length, sweepMs: 200 });
        const fate = new Random(TEST_SEED, `${name} ${life}`);
        let callsLeft = fate.integer(5, 120);
        gateway.intercept = (_, send) => (--callsLeft > 0 ? send(fate.chance(0.02)) : gateway.kill());
        for (let step = 0; !gateway.isKilled; step += 1) {
          const further = random.pick([
            [],
            [],
            ['COPY set spare REPLACE'],
            ['RENAME list spare', 'COPY spare list'],
            ['RENAME spare old', 'SUNIONSTORE set set'],
          ]);
          const writes = [0, 1].map((at) =>
            write(
              gateway,
              items(random.pick([1, 1, 2, 12]), `${name}${life}.${step}.${at}.`),
              at === 0 ? further : [],
            ),
          );
          await Promise.all([...writes, read(gateway)]);
        }
      }
    };
    let isWorking = true;
    const compact = async (): Promise<void> => {
      for (; isWorking; await sleep(300)) await etcd.compact();
    };
    await Promise.all([Promise.all(['a', 'b', 'c'].map(work)).finally(() => (isWorking = false)), compact()]);

    const last = new SmallGateway(etcd, { sweepMs: 50 });
    await expect.poll(async () => (await storedParts(etcd)).join()).not.toContain('drafts');
    expect(await read(last)).toBe(true);
    await last.ask('DEL list set spare old');
    await expect.poll(() => storedParts(etcd)).toEqual([]);
  });
});

function expectFailure(reply: unknown): false {
  expect(reply).toMatch(/^(UNKNOWNOUTCOME|TRYAGAIN) /);
  return false;
}
