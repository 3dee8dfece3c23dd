/** Many keys that expire at one instant. etcd's work for a put grows with the keys of the lease that it names. */
import { expect, test } from 'vitest';
import { METHODS, type Method } from '../../../src/contracts/etcd/messages.js';
import { failureOf } from '../../../src/server/etcd/client/call-failure.js';
import type { EtcdClient } from '../../../src/server/etcd/client/etcd-client.js';
import { ExpiryLeases } from '../../../src/server/etcd/expiry/expiry-leases.js';
import { OpenLeases } from '../../../src/server/etcd/expiry/open-leases.js';
import { expiryOf, OPEN_TAGS, taggedLease, wideLease } from '../../../src/server/etcd/keys/lease-ids.js';
import { EtcdModel } from './sim/etcd-model.js';
import { simulate } from './sim/world.js';

const TIME_MS = 4_000_000_000_123;
const ACCESS = { prefix: 'p/', user: null as string | null, password: null, certificates: { cert: 'app' } };
const isOfFormat2 = (lease: bigint) => lease >> 48n === 0x636dn;

/** The leases that a new gateway gives to so many keys, with the keys of each. Only the leases run, so large numbers stay cheap. */
function spread(
  etcd: EtcdModel,
  count: number,
  { access = {}, nowMs = 0, stepMs = 1, timeMs = TIME_MS } = {},
) {
  const call = (
    method: Method<unknown, unknown>,
    request: unknown,
    _: unknown,
    ...ends: ((result: unknown) => void)[]
  ) => {
    const isTaken = method === METHODS.leaseGrant && etcd.leases.has((request as { id: bigint }).id);
    if (isTaken) ends[1]!(failureOf({ isUnsent: false, status: 9, text: 'lease already exists' }));
    else ends[0]!(method.answer.decode(etcd.call(method.path, method.request.encode(request))));
  };
  const client = { call } as unknown as EtcdClient;
  let draws = 0;
  const host = { nowMs: () => 0, random: () => (draws++ * 0.13) % 1 };
  const leases = new ExpiryLeases(
    client,
    host,
    1000,
    () => {},
    new OpenLeases(client, { ...ACCESS, ...access }, 1000),
  );
  leases.grant(timeMs, { wallMs: nowMs, atMs: 0 }, () => {});
  const sizes = new Map<bigint, number>();
  for (let key = 0; key < count; key += 1) {
    const lease = leases.take(timeMs, nowMs + key * stepMs)!;
    sizes.set(lease, (sizes.get(lease) ?? 0) + 1);
  }
  return { ids: [...sizes.keys()], largest: Math.max(...sizes.values()) };
}

test('leases stay small, and those of a whole second get wide ids', () => {
  const etcd = new EtcdModel(() => 0);
  const wholeSecond = { timeMs: 4_000_000_000_000 };
  const { ids, largest } = spread(etcd, 14_000, wholeSecond);
  expect(largest).toBeLessThanOrEqual(512);
  expect(ids.findLastIndex(isOfFormat2)).toBe(0);
});

test('no further lease gets an id that a gateway may revoke', () => {
  const [first, ...further] = spread(new EtcdModel(() => 0), 13_000).ids.map((id) => Number(id >> 42n) % 64);
  expect([first! >= OPEN_TAGS, further.length, Math.max(...further)]).toEqual([
    true,
    OPEN_TAGS,
    OPEN_TAGS - 1,
  ]);
});

test('without wide ids, gateways share the open leases of their prefix and user that last long enough', () => {
  const etcd = new EtcdModel(() => 0);
  const { ids } = spread(etcd, 13_000);
  expect(ids.every(isOfFormat2)).toBe(true);
  // The first lease is private, so its creator may revoke it.
  const [own, ...shared] = spread(etcd, 7000).ids;
  expect([ids.includes(own!), shared.sort()]).toEqual([false, ids.slice(1).sort()]);
  for (const other of [{ access: { prefix: 'q/' } }, { access: { user: 'other' } }, { nowMs: -2500 }])
    expect(spread(etcd, 300, other).ids.filter((id) => ids.includes(id) || !isOfFormat2(id))).toEqual([]);
});

test('keys stay on one lease without a user, or if they are written in one millisecond', () => {
  for (const options of [{ access: { certificates: {} } }, { stepMs: 0 }])
    expect(spread(new EtcdModel(() => 0), 300, options).ids).toEqual([taggedLease(TIME_MS, OPEN_TAGS)]);
});

test('a wide id has the exact time, or does not exist', () => {
  const ids = [wideLease(1_700_000_000_000, 0)!, wideLease(1_700_000_000_999, 4095)!];
  expect(ids).toEqual([0x6372_0000_caa7_e200n, 0x6372_fff0_caa7_e201n]);
  expect(ids.map(expiryOf)).toEqual([1_700_000_000_000, 1_700_000_000_999]);
  for (const timeMs of [TIME_MS, 1_700_000_000_500, 1e15]) expect(wideLease(timeMs, 0)).toBeNull();
});

test('a gateway spreads new keys, and names no lease for a key that keeps its own', () =>
  simulate(async (world) => {
    const gateway = world.gateway({ access: { ...ACCESS, endpoints: [world.members[0]!.url] } });
    for (const round of [1, 2, 3])
      await gateway.ask(...Array.from({ length: 64 }, (_, key) => `SET ${round}:${key} 1 PXAT ${TIME_MS}`));
    await world.sleep(20);
    await gateway.ask(`SET last 1 PXAT ${TIME_MS}`);
    const leaseOf = (key: string) => world.etcd.store.keys.get(`p/0/${key}`)?.lease;
    expect(leaseOf('last')).not.toBe(leaseOf('1:0'));
    expect([await gateway.ask('INCR 1:0'), await gateway.ask('PEXPIRETIME 1:0')]).toEqual([2, TIME_MS]);
    expect(gateway.calls.filter(({ text }) => text.includes('"ignoreLease":true'))).toHaveLength(1);
  }));
