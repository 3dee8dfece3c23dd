/** PUBSUB counts the subscribers of all gateways, or fails. */
import { expect, test } from 'vitest';
import { SubscriberCensus } from '../../../src/server/redis/pubsub/subscriber-census.js';
import {
  SubscriberCounts,
  type SubscriptionKind,
} from '../../../src/server/replica/contract/subscriber-counts.js';
import { plain } from '../store/machine.js';
import { simulate, type World } from './sim/world.js';

const ENTRY = /"put":{"key":"p\/gateways/;

/** A gateway with the part of a server that keeps subscriptions. */
function start(world: World) {
  const gateway = world.gateway();
  const { engine } = gateway;
  const counts = new SubscriberCounts();
  const census = new SubscriberCensus(engine, counts, {
    after: (delayMs, action) => {
      gateway.after(delayMs, action);
      return () => {};
    },
    nowMs: () => world.nowMs,
  });
  const audience = {
    get isEmpty() {
      return [...counts.all()].length === 0;
    },
    deliver: () => {},
    missed: () => {},
  };
  engine.messages.listen(census.before(audience));
  const wordsOf = (line: string) => ['PUBSUB', ...line.split(' ')];
  return {
    gateway,
    counts,
    subscribe: (kind: SubscriptionKind, ...names: string[]) =>
      new Promise((done) =>
        engine.messages.catchUp((failure) => {
          for (const name of names) counts.add(kind, name, 1);
          done(failure);
        }),
      ),
    pubsub: (line: string) => new Promise((done) => census.run(wordsOf(line), (reply) => done(plain(reply)))),
    inScript: (line: string) => plain(census.runInScript(counts, wordsOf(line))),
  };
}

test('each subcommand covers all gateways, also those that have just started', () =>
  simulate(async (world) => {
    const [one, other, asker] = [start(world), start(world), start(world)];
    await Promise.all([
      one.subscribe('channel', 'both', 'o\xffe'),
      other.subscribe('channel', 'both'),
      one.subscribe('pattern', 'a*', 'b*'),
      other.subscribe('pattern', 'a*'),
      other.subscribe('sharded', 'shard'),
    ]);
    const lines = [
      'NUMSUB both none both',
      'CHANNELS o*',
      'NUMPAT',
      'SHARDCHANNELS',
      'SHARDNUMSUB shard both',
    ];
    for (const { pubsub } of [asker, one])
      expect(await Promise.all(lines.map(pubsub))).toEqual([
        ['both', 2, 'none', 0, 'both', 2],
        ['o\xffe'],
        2,
        ['shard'],
        ['shard', 1, 'both', 0],
      ]);
    expect(asker.inScript('NUMPAT')).toMatch(/^NOTSUPPORTED a script/);
  }));

test('a gateway that is alone answers without a write, and further subscriptions cost none', () =>
  simulate(async (world) => {
    const { inScript, pubsub, subscribe } = start(world);
    await subscribe('channel', 'a');
    await world.sleep(5000);
    const { revision } = world.etcd.store;
    await subscribe('channel', 'a');
    expect([await pubsub('NUMSUB a'), inScript('NUMSUB a')]).toEqual([
      ['a', 2],
      ['a', 2],
    ]);
    expect(world.etcd.store.revision).toBe(revision);
  }));

test('a subscription is confirmed only once the other gateways can know of it', () =>
  simulate(async (world) => {
    const [one, asker] = [start(world), start(world)];
    await world.sleep(5000);
    const holding = one.gateway.hold(ENTRY);
    const subscribed = one.subscribe('channel', 'a');
    await (await holding).fail();
    expect(await subscribed).toBe(null);
    expect(await asker.pubsub('NUMSUB a')).toEqual(['a', 1]);
  }));

test.each(['kill', 'pause'] as const)('after a %s, it fails until that gateway has left the list', (fault) =>
  simulate(async (world) => {
    const [one, asker] = [start(world), start(world)];
    await one.subscribe('channel', 'a');
    one.gateway[fault]();
    expect(await asker.pubsub('NUMSUB a')).toMatch(/^TRYAGAIN the gateway at g1:6379 /);
    await world.sleep(6000);
    expect(await asker.pubsub('NUMSUB a')).toEqual(['a', 0]);
  }),
);

test('it does not wait for a gateway that has lost its last subscriber', () =>
  simulate(async (world) => {
    const [one, asker] = [start(world), start(world)];
    await one.subscribe('channel', 'a');
    one.gateway.hold(/"listens\\":false/).then((call) => call.fail());
    one.counts.add('channel', 'a', -1);
    await world.sleep(100);
    expect(await asker.pubsub('CHANNELS')).toEqual([]);
    one.gateway.kill();
    expect(await asker.pubsub('CHANNELS')).toEqual([]);
  }));

test('a full etcd takes subscribers, but cannot count them across gateways', () =>
  simulate(async (world) => {
    const [one, asker] = [start(world), start(world)];
    await world.sleep(5000);
    world.etcd.isFull = true;
    expect(await one.subscribe('channel', 'a')).toBe(null);
    expect(await asker.pubsub('NUMSUB a')).toMatch(/^(MISCONF|CLUSTERDOWN)/);
    world.etcd.isFull = false;
    await world.sleep(4000);
    expect(await asker.pubsub('NUMSUB a')).toEqual(['a', 1]);
  }));

test('a payload that is no question or answer is ignored', () =>
  simulate(async (world) => {
    const [one, asker] = [start(world), start(world)];
    await one.subscribe('channel', 'a');
    for (const payload of ['', '{}', '["ask"]', '["ask","1",7,[7]]', '["tell","1","g",[7]]'])
      await asker.gateway.ask(['SPUBLISH', '__conclave__:subscribers', payload]);
    expect(await asker.pubsub('NUMSUB a')).toEqual(['a', 1]);
  }));
