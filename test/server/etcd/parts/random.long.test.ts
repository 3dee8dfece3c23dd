/** Random work on collections in parts, compared with Redis. */

import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { Random } from '../../../../src/base/random/random.js';
import type { Reply } from '../../../../src/base/resp/reply.js';
import { EtcdClient } from '../../../../src/server/etcd/client/etcd-client.js';
import type { EtcdEngine } from '../../../../src/server/etcd/etcd-engine.js';
import { playAtOnce } from '../../../process/redis-comparison/conversation.js';
import type { IntendedDifference } from '../../../process/redis-comparison/meant-differences.js';
import { TRANSACTIONS } from '../../../process/redis-comparison/random/any-type.js';
import { FAMILIES } from '../../../process/redis-comparison/random/families.js';
import { randomScript } from '../../../process/redis-comparison/random/random-script.js';
import { hasRivals, NEEDS_RIVALS, Rivals } from '../../../process/redis-comparison/rivals.js';
import { IS_CAMPAIGN, TEST_SEED } from '../../../seed.js';
import { startHost } from '../../redis/harness.js';
import { Etcd } from '../attached-etcd.js';
import { hasEtcd } from '../etcd-cluster.js';
import { RealGateway } from './real-gateway.js';

const host = '127.0.0.1';

const OF_ANOTHER_GATEWAY: IntendedDifference = {
  line: /^OBJECT ENCODING /,
  why: 'etcd does not keep whether a short string was changed in place',
  redis: /\nraw\r/,
  conclave: /\nembstr\r/,
};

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
  test.skipIf(!hasRivals)(`two gateways answer like Redis and Valkey (${NEEDS_RIVALS})`, async () => {
    const random = new Random(TEST_SEED, 'two gateways');
    const [etcd, rivals] = [await Etcd.start(), await Rivals.start()];
    onTestFinished(() => rivals.stop());
    const gateways = [0, 1].map(() => new RealGateway(etcd, { chunkBytes: 1000 }));
    const calls = vi.spyOn(EtcdClient.prototype, 'call');
    onTestFinished(() => calls.mockRestore());
    const node = await startHost({
      realEngine: inTurns(
        gateways.map(({ engine }) => engine),
        new Random(TEST_SEED, 'turns'),
      ),
    });
    for (const family of [...FAMILIES, TRANSACTIONS]) {
      for (let round = 0; round < (IS_CAMPAIGN ? 8 : 1); round += 1) {
        const script = randomScript(family, random, 150);
        const found = await rivals.differencesInRandom(
          script,
          (agreed) => playAtOnce(agreed, { host, port: node.port }, 3),
          {
            protocol: 3,
            refusal: /^-NOTSUPPORTED/,
            differences: [OF_ANOTHER_GATEWAY, ...(family.differences ?? [])],
          },
        );
        expect(found).toEqual([]);
      }
    }
    const fetches = calls.mock.calls.filter(([, request]) =>
      (request as { key?: string }).key?.startsWith('p/~parts'),
    );
    expect(fetches.length).toBeGreaterThan(50);
  });
});
