/** Hash fields that expire, through gateways to the model of etcd. */
import { describe, expect, test } from 'vitest';
import { type DoubleReply, NULL_ARRAY } from '../../../src/base/resp/reply.js';
import { singleCommand } from '../../../src/server/store/command.js';
import { STORED_PART, smallGateway } from './parts/small-parts.js';
import { simulate, type World } from './sim/world.js';

const revisionOfHash = ({ etcd }: World) =>
  [...etcd.store.keys.values()].find(({ key }) => key.endsWith('/h'))?.modRevision;
const FILL = ['HSET h kept 1', 'HSETEX h PX 1000 FIELDS 1 a 1', 'HSETEX h PX 2000 FIELDS 1 b 1'];

describe.each([
  ['whole', (world: World) => world.gateway()],
  ['in parts', (world: World) => smallGateway(world, { sweepMs: 200 })],
])('a hash that is stored %s', (_, gatewayIn) => {
  test.each(['writer', 'reader'])('is swept on time by its %s alone', (survivor) =>
    simulate(async (world) => {
      const writer = gatewayIn(world);
      await writer.ask(...FILL);
      if (survivor === 'reader') {
        writer.kill();
        expect(await gatewayIn(world).ask('HLEN h')).toBe(3);
      }
      for (const dueMs of [1000, 2000]) {
        const revision = revisionOfHash(world);
        await world.until(() => revisionOfHash(world) !== revision, 1300);
        expect(world.nowMs).toBeGreaterThan(dueMs);
      }
      expect(await gatewayIn(world).ask('HKEYS h', 'OBJECT ENCODING h')).toEqual([['kept'], 'listpack']);
    }),
  );

  test('ends with its last field while no gateway runs', () =>
    simulate(async (world) => {
      const writer = gatewayIn(world);
      await writer.ask(...FILL, 'HDEL h kept');
      writer.kill();
      const reader = gatewayIn(world);
      expect(await reader.ask('PTTL h')).toBe(-1);
      reader.kill();
      await world.until(() => revisionOfHash(world) === undefined, 8000);
      gatewayIn(world);
      await world.until(() => ![...world.etcd.store.keys.keys()].some((name) => STORED_PART.test(name)));
    }));

  test('breaks a watch when a field is due, before it is swept', () =>
    simulate(async (world) => {
      const gateway = gatewayIn(world);
      await gateway.ask(...FILL);
      const { value: version } = await new Promise<DoubleReply>((done) =>
        gateway.engine.read(singleCommand(['#VERSION', 'h', 'EXACT']), 'linearizable', done as never),
      );
      const watched = [{ database: 0, key: 'h', version }];
      const execute = () =>
        new Promise((done) =>
          gateway.engine.write(
            { kind: 'transaction', watched, commands: [singleCommand(['HLEN', 'h'])] },
            done,
          ),
        );
      expect(await execute()).toEqual([3]);
      gateway.clock.jump(1000);
      expect(await execute()).toBe(NULL_ARRAY);
    }));
});

test('a sweep is repeated after an outage', () =>
  simulate(async (world) => {
    await world.gateway().ask(...FILL.slice(0, 2));
    const revision = revisionOfHash(world);
    await world.snapshot()(15_000);
    await world.until(() => revisionOfHash(world) !== revision);
  }));
