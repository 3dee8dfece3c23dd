/** Expired keys and their leases leave etcd although it starts its leases again. */
import { expect, onTestFinished, test } from 'vitest';
import { KeyNames } from '../../../src/server/etcd/keys/key-names.js';
import {
  clockLeaseOf,
  pledgeOf,
  sharedLease,
  taggedLease,
  wideLease,
} from '../../../src/server/etcd/keys/lease-ids.js';
import { findDueLeases } from '../../../src/server/etcd/reads/due-leases.js';
import { RangePages } from '../../../src/server/etcd/reads/range-pages.js';
import type { Change } from '../../../src/server/store/changes/change.js';
import { isOfKeys } from './key-leases.js';
import { MEMBERS } from './sim/etcd-model.js';
import type { Call } from './sim/model-connection.js';
import type { SimulatedGateway } from './sim/simulated-gateway.js';
import { simulate, type World } from './sim/world.js';

const HOUR_MS = 3_600_000;
/** A new gateway has searched for leases by then, and has ended those that were overdue. */
const REAPED_MS = 16_000;

const keys = ({ etcd }: World) => etcd.names(/\/\d+\/|^program/);
const leases = ({ etcd }: World) => [...etcd.leases.keys()].filter(isOfKeys);
const countCalls = (gateways: readonly SimulatedGateway[], pattern: RegExp) =>
  gateways.flatMap(({ calls }) => calls).filter(({ method }) => pattern.test(method)).length;

/** A lease that etcd will not end by itself. */
function plant({ etcd, nowMs }: World, id: bigint, ...names: string[]): bigint {
  etcd.leases.set(id, { ttlSeconds: 9000, sinceMs: nowMs });
  for (const name of names) etcd.put(name, '1', id);
  return id;
}

/** Like an election, it starts all leases again. */
async function restartEtcd(world: World, times = 1, pauseMs = 0): Promise<void> {
  for (let left = times; left > 0; left -= 1)
    await world
      .snapshot()()
      .then(() => world.sleep(pauseMs));
}

test.each(['lists its leases', 'denies the list'])(
  'the keys of a stopped gateway leave an etcd that %s, and watchers learn of it',
  (etcd) =>
    simulate(async (world) => {
      const [writer, gateway] = [world.gateway(), world.gateway()];
      if (etcd === 'denies the list')
        gateway.intercept = (call) =>
          call.method === 'leaseLeases' ? call.fail('permission denied') : call.send();
      const changes: Change[] = [];
      gateway.engine.changes.subscribe({
        changed: (commit) => changes.push(...commit.changes),
        missed: () => {},
      });
      await world.sleep(REAPED_MS);
      for (const command of ['SET short 1 EX 20', 'SET long 1 EX 121', 'SET live 1 EX 600', 'SET plain 1'])
        await writer.ask(command);
      writer.kill();
      await restartEtcd(world, 18, 8000);
      expect([keys(world), leases(world).length]).toEqual([['p/0/live', 'p/0/plain'], 1]);
      expect(changes.filter(({ kind }) => kind === 'delete')).toMatchObject([
        { key: 'short' },
        { key: 'long' },
      ]);
    }),
);

test('a key that was renewed stays, and the lease that it has left goes', () =>
  simulate(async (world) => {
    const gateway = world.gateway();
    const former = plant(world, sharedLease(gateway.clock.wallMs() + 20_000), 'p/0/k');
    await world.sleep(REAPED_MS);
    await gateway.ask('EXPIRE k 600');
    await world.until(() => !world.etcd.leases.has(former), 15_000);
    expect(await gateway.ask('GET k')).toBe('1');
  }));

test('keys and leases of other prefixes and programs stay, even on the same lease', () =>
  simulate(async (world) => {
    const pastMs = world.gateway().clock.wallMs() - HOUR_MS;
    const kept = [
      plant(world, sharedLease(pastMs), 'p/0/own', 'p/nested/0/a', 'program'),
      plant(world, sharedLease(pastMs + 1), 'q/0/a'),
      plant(world, 77n, 'p/0/foreign'),
      plant(world, 78n),
    ];
    await world.sleep(REAPED_MS);
    expect(keys(world)).toEqual(['p/0/foreign', 'p/nested/0/a', 'program', 'q/0/a']);
    expect(kept.filter((id) => world.etcd.leases.has(id))).toEqual(kept);
  }));

test('an empty lease stays if its id only looks like that of conclave', () =>
  simulate(async (world) => {
    const nowMs = world.gateway().clock.wallMs();
    const kept = [sharedLease(nowMs - 1000), taggedLease(nowMs - HOUR_MS, 3)!, wideLease(1e12, 7)!];
    for (const id of kept) plant(world, id);
    await world.sleep(REAPED_MS);
    await restartEtcd(world, 1, REAPED_MS);
    expect(leases(world)).toEqual(kept);
  }));

test('an empty lease that an election has prolonged goes', () =>
  simulate(async (world) => {
    const gateway = world.gateway();
    for (const command of ['SET k 1 EX 30', 'DEL k']) await gateway.ask(command);
    await world.sleep(20_000);
    await restartEtcd(world, 1, 9000);
    expect(leases(world)).toHaveLength(1);
    await world.until(() => leases(world).length === 0, 10_000);
  }));

test('no lease is revoked whose id a member of etcd may have issued, and only expired keys leave it', () =>
  simulate(async (world) => {
    const member = { id: 0x1234_e36dn, name: 'e4', clientUrls: [] };
    MEMBERS.push(member);
    onTestFinished(() => void MEMBERS.pop());
    const nowMs = world.gateway().clock.wallMs();
    const kept = [
      plant(world, taggedLease(nowMs - HOUR_MS, 1)!, 'p/0/foreign'),
      plant(world, taggedLease(nowMs + 5000, 2)!),
      plant(world, taggedLease(nowMs + 5000, 3)!, 'p/0/expired'),
    ];
    plant(world, sharedLease(nowMs), 'p/0/other');
    await world.sleep(REAPED_MS);
    expect([keys(world), leases(world)]).toEqual([['p/0/foreign'], kept]);
  }));

test('a key that is renewed while it is being deleted from a lease of others stays', () =>
  simulate(async (world) => {
    const gateway = world.gateway();
    plant(world, sharedLease(gateway.clock.wallMs()), 'p/0/k', 'program');
    const deletion = await gateway.hold(/"deleteRange":\{"key":"p\/0\/k"/);
    await gateway.ask('SET k 2');
    await deletion.send();
    expect(await gateway.ask('GET k')).toBe('2');
  }));

test('a new lease of a prefix whose clocks are behind has time to get its key', () =>
  simulate(async (world) => {
    const gateway = world.gateway();
    const lease = plant(world, sharedLease(gateway.clock.wallMs() - HOUR_MS));
    await world.until(() => countCalls([gateway], /leaseLeases/) > 0);
    await world.sleep(5000);
    world.etcd.put('q/0/k', '1', lease);
    await world.sleep(REAPED_MS);
    expect(keys(world)).toEqual(['q/0/k']);
  }));

test('the pledge of an open lease goes with it', () =>
  simulate(async (world) => {
    const endpoints = world.members.map(({ url }) => url);
    const certificates = { cert: Buffer.alloc(0) };
    const gateway = world.gateway({
      access: { endpoints, prefix: 'p/', user: null, password: null, certificates },
    });
    const lease = plant(world, taggedLease(gateway.clock.wallMs(), 1)!, 'p/0/k');
    const pledge = plant(world, pledgeOf(lease, 'p/', null));
    await world.sleep(REAPED_MS);
    expect([lease, pledge].filter((id) => world.etcd.leases.has(id))).toEqual([]);
  }));

test.each([
  ['alone', 0, 0],
  ['outvoted, although etcd shares its clock', 2, HOUR_MS],
])('a gateway that is an hour ahead and %s deletes no live key', (_, others, etcdAheadMs) =>
  simulate(async (world) => {
    const wrong = world.gateway();
    const nowMs = wrong.clock.wallMs();
    wrong.clock.jump(HOUR_MS);
    for (const member of world.members) member.clockAheadMs = etcdAheadMs;
    await world.sleep(200);
    for (let count = 0; count < others; count += 1) world.gateway();
    plant(world, sharedLease(nowMs + 600_000), 'p/0/live');
    plant(world, sharedLease(nowMs), 'p/0/expired');
    await world.sleep(2 * REAPED_MS);
    expect(keys(world)).toEqual(['p/0/live']);
  }),
);

test('idle gateways list the leases once, and again only after a restart of etcd that follows a write', () =>
  simulate(async (world) => {
    const gateways = [world.gateway(), world.gateway(), world.gateway()] as const;
    await gateways[1].ask('SET k 1 EX 600');
    // The lease of the clocks is read regularly, and replaced after a restore.
    const isForKeys = ({ method, request }: Call) =>
      method === 'leaseLeases' ||
      (/leaseTimeToLive|leaseRevoke/.test(method) &&
        (request as { id: bigint }).id !== clockLeaseOf(2, 'p/'));
    const calls = () => gateways.flatMap((gateway) => gateway.calls).filter(isForKeys).length;
    await world.sleep(30_000);
    await restartEtcd(world, 1, REAPED_MS);
    await gateways[1].ask('SET other 1');
    await world.sleep(REAPED_MS);
    expect(calls()).toBe(1);
    await restartEtcd(world, 1, REAPED_MS);
    expect(calls()).toBe(2);
  }));

test('a lease is tried again after a call has failed', () =>
  simulate(async (world) => {
    const gateway = world.gateway();
    const lease = plant(world, sharedLease(gateway.clock.wallMs()), 'p/0/k');
    (await gateway.hold(/"keys":true/)).fail();
    await world.until(() => !world.etcd.leases.has(lease), 6000);
    expect(keys(world)).toEqual([]);
  }));

test('searches that keep only the earliest leases find each once', () =>
  simulate(async (world) => {
    const { client } = world.gateway().engine;
    const host = { nowMs: () => world.nowMs, after: () => () => {}, defer: queueMicrotask };
    const sources = { client, host, names: new KeyNames('p/'), pages: new RangePages(client, host, 1000) };
    const times = [9, 1, 2, 2, 2, 2, 8, 3, 7, 4, 6, 5].map((time) => 2 ** 41 + time);
    for (const [tag, timeMs] of times.entries()) plant(world, taggedLease(timeMs, tag)!);
    await world.sleep(100);
    const searches: number[][] = [];
    for (let fromMs = 0; fromMs < Number.POSITIVE_INFINITY;) {
      const found = await findDueLeases(sources, fromMs, 3);
      searches.push(found.leases.map(({ expiresAtMs }) => expiresAtMs - 2 ** 41).reverse());
      fromMs = found.untilMs;
    }
    expect(searches).toEqual([
      [1, 2, 2, 2, 2],
      [3, 4, 5],
      [6, 7, 8, 9],
    ]);
  }));
