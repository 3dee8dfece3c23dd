/** A proxy may deliver any call once more, at any later time, and may refuse some. `lost-calls.test.ts` has the copies that come at once. */
import { describe, expect, it } from 'vitest';
import { expiryOf } from '../../../src/server/etcd/keys/lease-ids.js';
import { SMALL_PARTS } from './parts/small-parts.js';
import { BARRIER, type SimulatedGateway } from './sim/simulated-gateway.js';
import { simulate, type World } from './sim/world.js';

const WRITE = /"put":{"key":"p\/~receipts\/\w+\/\d/;

async function openGateway(world: World) {
  const gateway = world.gateway({ parts: { ...SMALL_PARTS, sweepMs: 100 } });
  await gateway.ask('SET a 1');
  await world.sleep(1100);
  return gateway;
}

const revocationsOf = ({ calls }: SimulatedGateway) => calls.filter(({ method }) => method === 'leaseRevoke');

describe('a late copy', () => {
  it.each(['SET b old', 'FLUSHALL', 'PUBLISH news old', 'LOCK ACQUIRE job me 9000', 'SET b old EX 100'])(
    'of any call of %s changes nothing',
    (text) =>
      simulate(async (world) => {
        const gateway = world.gateway();
        await gateway.ask(text);
        await world.until(() => world.etcd.names(/gateways/).length > 0);
        const copies = [...gateway.calls];
        for (const later of ['LOCK RELEASE job me', 'SET b new']) await gateway.ask(later);
        const { revision } = world.etcd.store;
        const events = () =>
          world.etcd.store.events.filter(({ keyValue }) => keyValue.modRevision > revision);
        for (const call of copies) await call.copy();
        expect(events()).toEqual([]);
      }),
  );

  it('of a write that has lost its race does not win once the key is missing again', () =>
    simulate(async (world) => {
      const gateway = await openGateway(world);
      const reply = gateway.ask('SET mutex me NX');
      const call = await gateway.hold(WRITE);
      world.etcd.put('p/0/mutex', 'other');
      await call.send();
      expect(await reply).toBe(null);
      world.etcd.delete('p/0/mutex');
      await call.copy();
      expect(world.etcd.names(/mutex/)).toEqual([]);
    }));

  it('of an earlier barrier lets no call through that a later one has stopped', () =>
    simulate(async (world) => {
      const gateway = await openGateway(world);
      await Promise.all([gateway.ask('SET a 2'), gateway.hold(WRITE).then((call) => call.fail())]);
      const earlier = gateway.calls.findLast(({ text }) => BARRIER.test(text))!;
      const reply = gateway.ask('SET b late NX');
      const stopped = await gateway.hold(WRITE);
      world.etcd.put('p/0/b', 'other');
      // The second attempt is not carried out, so only the barrier stands in the way of the first.
      gateway.intercept = (call) =>
        call.text.includes('late') ? call.fail('etcdserver: request is too large') : call.send();
      stopped.fail();
      await reply;
      world.etcd.delete('p/0/b');
      await earlier.copy();
      await stopped.copy();
      expect(world.etcd.names(/p\/0\/b/)).toEqual([]);
    }));

  it('of the first chunk of a draft does not get the published collection collected', () =>
    simulate(async (world) => {
      const gateway = await openGateway(world);
      const element = 'x'.repeat(2000);
      await gateway.ask(['RPUSH', 'list', element]);
      await gateway.calls.find(({ text }) => /"put":{"key":"p\/parts\/drafts/.test(text))!.copy();
      await world.sleep(2000);
      expect(await world.gateway({ parts: SMALL_PARTS }).ask('LINDEX list 0')).toBe(element);
    }));
});

it.each([1234, 1, 0])(
  'no gateway grants a revoked lease again, so a copy of that call deletes no key that expires %i ms before an hour',
  (beforeMs) =>
    simulate(async (world) => {
      const gateways = [await openGateway(world)];
      const endMs = (Math.ceil(gateways[0]!.clock.wallMs() / 3_600_000) + 1) * 3_600_000 - beforeMs;
      // The time has only 64 private ids, so one of them would have to come back.
      for (let round = 0; round < 24; round += 1) {
        const gateway = gateways.at(-1)!;
        await gateway.ask(`SET token ${round} PXAT ${endMs}`);
        for (const call of gateways.flatMap(revocationsOf)) await call.copy();
        expect(await gateway.ask('DEL token')).toBe(1);
        await world.sleep(6000);
        if (round % 4 === 0) continue;
        gateway.kill();
        gateways.push(await openGateway(world));
      }
      // The first time of a span has no ids of its own, and the seventeenth gateway finds no free tag.
      expect(
        gateways
          .flatMap(revocationsOf)
          .filter(({ request }) => expiryOf((request as { id: bigint }).id) === endMs),
      ).toHaveLength(beforeMs === 0 ? 0 : 16);
    }),
);

it('a gateway works although every call arrives twice, and only the second copy is answered', () =>
  simulate(async (world) => {
    const gateway = world.gateway({ parts: SMALL_PARTS });
    gateway.intercept = (call) => call.copy().then(() => call.send());
    const commands = [
      'INCR a',
      'INCR a',
      'SET b 1 NX EX 100',
      'SET c 1 NX EX 10',
      `RPUSH list ${'x'.repeat(2000)}`,
      'LOCK ACQUIRE job me 9000',
      'LOCK RELEASE job me',
    ];
    const replies: unknown[] = [];
    for (const text of commands) replies.push(await gateway.ask(text));
    expect(replies).toEqual([1, 2, 'OK', 'OK', 1, expect.any(Number), 1]);
    void gateway.hold(WRITE).then((call) => call.loseAnswer());
    expect(await gateway.ask('INCR a')).toBe(3);
  }));

it.each([
  ['Received HTTP status code 413', /^ERR the value is too large for a proxy.*client_max_body_size/],
  [
    'Received HTTP status code 403',
    /^CLUSTERDOWN etcd answers other calls, but all \d+ calls.*status code 403/,
  ],
])('a write whose calls get %j names that, and others go on', (text, error) =>
  simulate(async (world) => {
    const gateway = await openGateway(world);
    gateway.intercept = (call) => (call.text.includes('forbidden') ? call.fail(text) : call.send());
    expect(await gateway.ask('SET b forbidden')).toMatch(error);
    expect(await gateway.ask('INCR a')).toBe(2);
  }),
);

it.each(['GET a', 'SET a 2', 'KEYS *', 'LOCK ACQUIRE job me 9000'])(
  'while a proxy answers 502, the error of %s names the proxy',
  (command) =>
    simulate(async (world) => {
      const gateway = world.gateway({ members: world.members.slice(0, 1) });
      await gateway.ask('SET a 1');
      gateway.intercept = (call) => call.fail('Received HTTP status code 502');
      await world.sleep(1500);
      const obstacle = /gateway reaches only the proxy at http:\/\/e1.invalid, .* status 502/;
      expect(await gateway.ask(command)).toMatch(new RegExp(`^CLUSTERDOWN the ${obstacle.source}`));
      const status = gateway.engine.status();
      expect([status.warnings, `gateway ${status.obstacle}`]).toEqual([
        [expect.stringMatching(obstacle)],
        expect.stringMatching(obstacle),
      ]);
      gateway.intercept = (call) => call.send();
      expect([await gateway.ask('GET a'), gateway.engine.status().warnings]).toEqual(['1', []]);
    }),
);

it.each([
  ['outlasts a slow election behind a balancer, which shows no member meanwhile', 1, 1],
  ['fails in time if the gateway sees that the members are down', 3, expect.stringMatching(/^CLUSTERDOWN/)],
])('a write %s', (_, endpointCount, expected) =>
  simulate(async (world) => {
    const members = world.members.slice(0, endpointCount);
    const gateway = world.gateway({ members, hasExcuses: true, electionTimeoutMs: 8000 });
    await gateway.ask('SET a 1');
    await world.sleep(2000);
    const starts = members.map((member) => member.stop());
    const reply = gateway.ask('INCR n');
    await world.sleep(16_000);
    world.etcd.elect();
    for (const start of starts) start();
    expect(await reply).toEqual(expected);
  }),
);
