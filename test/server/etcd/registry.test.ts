/** How the gateways of a prefix know of each other. */
import { expect, test } from 'vitest';
import { encodeEntry } from '../../../src/server/etcd/gateways/gateway-entry.js';
import type { SimulatedGateway } from './sim/simulated-gateway.js';
import { simulate, type World } from './sim/world.js';

const RENEWED_MS = 3200;
const identityOf = (host: string) => ({ host, port: 6379, pid: 7, release: '1.2.3' });
const start = (world: World, host: string) =>
  world.gateway({ identity: identityOf(host), members: world.members.slice(0, 1) });
const entries = ({ etcd }: World) => etcd.names(/^p\/gateways\//);
const hostsSeenBy = ({ engine }: SimulatedGateway) =>
  new Promise((seen) => engine.probe(({ gateways }) => seen(gateways?.map(({ host }) => host) ?? null)));

test('an entry lasts without new revisions, ends at once with a stop, and soon after a kill', () =>
  simulate(async (world) => {
    const [b, a] = [start(world, 'b'), start(world, 'a')];
    await world.until(() => entries(world).length === 2);
    expect(await hostsSeenBy(b)).toEqual(['a', 'b']);
    b.replica.stop();
    await b.replica.close();
    expect(await hostsSeenBy(a)).toEqual(['a']);
    const { revision } = world.etcd.store;
    await world.sleep(11_000);
    expect(world.etcd.store.revision).toBe(revision);
    a.kill();
    await world.sleep(10_500);
    expect(entries(world)).toEqual([]);
  }));

test('an entry returns after a long pause, a restore and the deletion of the prefix', () =>
  simulate(async (world) => {
    const restore = world.snapshot();
    const gateway = start(world, 'a');
    await world.until(() => entries(world).length === 1);
    const pause = () => world.sleep(11_000).then(gateway.pause());
    for (const lose of [pause, restore, () => world.etcd.delete('p/', 'p0')]) {
      await lose();
      expect(entries(world)).toEqual([]);
      await world.sleep(RENEWED_MS);
      expect(entries(world)).toHaveLength(1);
    }
  }));

test('the list has no garbage and no control characters, and is unknown if etcd refuses entries', () =>
  simulate(async (world) => {
    const { etcd } = world;
    const [gateway, denied] = [start(world, 'a'), start(world, 'denied')];
    denied.intercept = (call) =>
      call.text.includes('"put":{"key":"p/gateways/') ? call.fail('permission denied') : call.send();
    await world.sleep(200);
    const { lease } = etcd.store.keys.get(entries(world)[0]!)!;
    const long = encodeEntry(identityOf(`b\x1b[2J\n${'x'.repeat(99)}`));
    for (const [at, value] of ['\xff', 'null', '[]', long.replace('6379', '1e99'), long].entries())
      etcd.put(`p/gateways/${at}`, value, lease);
    etcd.put('p/gateways/copy', encodeEntry(identityOf('copy')));
    expect(await hostsSeenBy(gateway)).toEqual(['a', 'b?[2J?'.padEnd(64, 'x')]);
    expect([await denied.ask('INCR n'), await hostsSeenBy(denied)]).toEqual([1, null]);
    etcd.isFull = true;
    expect([await gateway.ask('GET n'), await hostsSeenBy(gateway)]).toEqual(['1', null]);
  }));
