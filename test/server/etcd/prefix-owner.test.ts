/** A prefix belongs to the name that took it. */
import { expect, test } from 'vitest';
import { otherOwnerIn } from '../../../src/contracts/etcd/prefixes.js';
import type { PrefixUser } from '../../../src/server/etcd/gateways/prefix-owner.js';
import type { SimulatedGateway } from './sim/simulated-gateway.js';
import { simulate, type World } from './sim/world.js';

const TAKING = /"put":{"key":"p\/~owner"/;
const OF_PROD = /^MISCONF the prefix "p\/" belongs to the cluster "prod"; nothing was done/;
const UNRECORDED = [expect.stringContaining('a cluster of another name can share its keys')];
const GIVEN = { prefixOrigin: 'given' } as const;
const OF_OLD = { prefixOrigin: undefined };

const ownerIn = ({ etcd }: World, prefix = 'p/') => etcd.store.keys.get(`${prefix}~owner`)?.value;

function attach(world: World, name: string, changes: Partial<PrefixUser> = {}): SimulatedGateway {
  const prefixUser = { name, firstName: name, prefix: 'p/', prefixOrigin: 'default', ...changes } as const;
  return world.gateway({ prefix: prefixUser.prefix, prefixUser });
}

function denying(pattern: RegExp, gateway: SimulatedGateway): SimulatedGateway {
  gateway.intercept = (call) => (pattern.test(call.text) ? call.fail('permission denied') : call.send());
  return gateway;
}

test('another name gets nothing done from its first moment, and leaves nothing behind, even after the owner has gone', () =>
  simulate(async (world) => {
    const prod = attach(world, 'prod');
    await prod.ask('SET order paid');
    await prod.replica.close();
    const before = world.etcd.names(/./);
    const staging = attach(world, 'staging');
    const lock = new Promise((answer) => staging.engine.locks.run({ type: 'floor', token: 7 }, answer));
    const lines = ['FLUSHALL', 'SET order lost', 'GET order', 'DBSIZE'];
    for (const reply of await Promise.all(lines.map((line) => staging.ask(line))))
      expect(reply).toMatch(OF_PROD);
    expect(await lock).toMatchObject({ code: 'MISCONF' });
    await world.sleep(4000);
    expect(world.etcd.names(/gateways/)).toEqual([]);
    await staging.replica.close();
    expect(world.etcd.names(/./)).toEqual(before);
    expect(await attach(world, 'prod').ask('GET order')).toBe('paid');
  }));

test.each([
  ['has given the prefix', GIVEN],
  ['was attached before prefixes had owners', OF_OLD],
])('a name that %s takes a free prefix, and shares one that is taken', (_, origin) =>
  simulate(async (world) => {
    await attach(world, 'prod', origin).ask('SET order paid');
    expect([await attach(world, 'viewer', origin).ask('GET order'), ownerIn(world)]).toEqual([
      'paid',
      'prod',
    ]);
    expect(await attach(world, 'staging').ask('GET order')).toMatch(OF_PROD);
  }),
);

test('no command sees or deletes the record', () =>
  simulate(async (world) => {
    const prod = attach(world, 'prod');
    expect([await prod.ask('KEYS *'), await prod.ask('FLUSHALL'), ownerIn(world)]).toEqual([
      [],
      'OK',
      'prod',
    ]);
  }));

test('of two names that both find the prefix free, one is refused', () =>
  simulate(async (world) => {
    const staging = attach(world, 'staging');
    const flush = staging.ask('FLUSHALL');
    const taking = await staging.hold(TAKING);
    await attach(world, 'prod').ask('SET order paid');
    await taking.send();
    expect(await flush).toMatch(OF_PROD);
    expect([ownerIn(world), world.etcd.names(/order/)]).toEqual(['prod', ['p/0/order']]);
  }));

test('a write does not get ahead of the check when etcd begins to accept the password', () =>
  simulate(async (world) => {
    await attach(world, 'prod').ask('SET order paid');
    const staging = attach(world, 'staging');
    staging.intercept = (call) => call.fail('authentication failed');
    expect(await staging.ask('SET order lost')).toMatch(/^NOPERM/);
    staging.intercept = (call) => call.text.includes('~owner') || call.send();
    for (const endMs = world.nowMs + 5000; world.nowMs < endMs; await world.sleep(500))
      expect(await staging.ask('FLUSHALL')).not.toBe('OK');
    expect(world.etcd.store.keys.get('p/0/order')?.value).toBe('paid');
  }));

test('without a record, the prefix belongs to the name that was attached first in the same home', () =>
  simulate(async (world) => {
    expect(await attach(world, 'staging', { firstName: 'prod' }).ask('FLUSHALL')).toMatch(OF_PROD);
    expect(ownerIn(world)).toBeUndefined();
    await attach(world, 'viewer', { ...GIVEN, firstName: 'prod' }).ask('GET a');
    expect(ownerIn(world)).toBe('prod');
    expect(await attach(world, 'prod', { firstName: 'viewer' }).ask('SET a 1')).toBe('OK');
  }));

test('once the record is deleted, a new name gets the prefix with its keys', () =>
  simulate(async (world) => {
    await attach(world, 'prod').ask('SET order paid');
    world.etcd.delete('p/~owner', 'p/~owner\0');
    expect([await attach(world, 'shop').ask('GET order'), ownerIn(world)]).toEqual(['paid', 'shop']);
  }));

test('on a full etcd, a gateway serves and warns, takes the prefix once there is room, and is still refused by an owner', () =>
  simulate(async (world) => {
    world.etcd.put('p/0/order', 'paid');
    world.etcd.isFull = true;
    const prod = attach(world, 'prod');
    expect([await prod.ask('GET order'), prod.engine.status().warnings]).toEqual(['paid', UNRECORDED]);
    world.etcd.isFull = false;
    await world.until(() => ownerIn(world) === 'prod' && prod.engine.status().warnings.length === 0, 15_000);
    world.etcd.isFull = true;
    expect(await attach(world, 'staging').ask('FLUSHALL')).toMatch(OF_PROD);
  }));

test('a user who may not read the record serves and warns, and one who may only read it is refused', () =>
  simulate(async (world) => {
    await attach(world, 'prod').ask('SET order paid');
    const narrow = denying(/"p\/[^\d]/, attach(world, 'narrow'));
    expect([await narrow.ask('GET order'), narrow.engine.status().warnings]).toEqual(['paid', UNRECORDED]);
    expect(await denying(/"put"/, attach(world, 'reader')).ask('GET order')).toMatch(OF_PROD);
  }));

test.each([
  ['app', 'app1'],
  ['app1', 'app'],
  ['p/', 'p/0/'],
  ['p/', 'p/3/deep/'],
  ['p/15/', 'p/'],
])('beside the prefix %s, a new prefix %s is refused, but not one that is in use', (taken, prefix) =>
  simulate(async (world) => {
    await attach(world, 'prod', { ...GIVEN, prefix: taken }).ask('GET a');
    const reply = await attach(world, 'staging', { ...GIVEN, prefix }).ask('FLUSHALL');
    expect([otherOwnerIn(String(reply)), ownerIn(world, prefix)]).toEqual([
      { name: 'prod', prefix: taken },
      undefined,
    ]);
    world.etcd.put(`${prefix}parts/enabled`, '4');
    expect(await attach(world, 'staging', { ...GIVEN, prefix }).ask('SET a 1')).toBe('OK');
  }),
);

test('a prefix inside another one that shares no keys with it has its own owner', () =>
  simulate(async (world) => {
    await attach(world, 'staging', { ...GIVEN, prefix: 'p/staging/' }).ask('SET a 1');
    expect(await attach(world, 'prod').ask('FLUSHALL')).toBe('OK');
    expect([ownerIn(world), ownerIn(world, 'p/staging/')]).toEqual(['prod', 'staging']);
  }));
