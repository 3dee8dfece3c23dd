/** A gateway logs in whenever etcd asks for it, for calls and for streams. */
import { expect, test } from 'vitest';
import { linesOf } from '../change-lines.js';
import type { SimulatedGateway } from '../sim/simulated-gateway.js';
import { simulate, type World } from '../sim/world.js';

const loginsOf = ({ calls }: SimulatedGateway) =>
  calls.filter(({ method }) => method === 'authenticate').length;

async function start(world: World): Promise<SimulatedGateway> {
  const gateway = world.gateway({ user: 'app', members: world.members.slice(0, 1) });
  expect(await gateway.ask('SET a 1')).toBe('OK');
  await world.sleep(2000);
  return gateway;
}

/** Its calls stay at the first member, and its streams go to the second. */
function loseTokenOfStreams({ etcd }: World, { connections }: SimulatedGateway): void {
  etcd.tokens!.get(2n)!.clear();
  connections[0]!.moveStreams(2n);
}

test.each(['user name is empty', 'permission denied'])(
  'no request fails when authentication is enabled, and etcd answers %j',
  (refusal) =>
    simulate(async (world) => {
      const gateway = await start(world);
      world.etcd.anonymousRefusal = refusal;
      world.etcd.enableAuthentication();
      expect(await Promise.all([gateway.ask('INCR n'), gateway.ask('GET a')])).toEqual([1, '1']);
    }),
);

test.each(['invalid auth token', 'permission denied'])(
  'a watch works again within a second if its member has lost the token, and answers %j',
  (refusal) =>
    simulate(async (world) => {
      world.etcd.enableAuthentication();
      world.etcd.watchRefusal = refusal;
      const gateway = await start(world);
      const lines = await linesOf(gateway.engine.changes);
      loseTokenOfStreams(world, gateway);
      world.etcd.put('p/0/b', '1');
      await world.until(() => lines.includes('0/b=1'), 1000);
    }),
);

test('a gateway keeps its entry if the member that gets its renewals has lost the token', () =>
  simulate(async (world) => {
    world.etcd.enableAuthentication();
    const gateway = await start(world);
    const { revision } = world.etcd.store;
    loseTokenOfStreams(world, gateway);
    await world.sleep(20_000);
    expect(world.etcd.store.revision).toBe(revision);
  }));

test('a user who may not watch logs in only twice a minute for that', () =>
  simulate(async (world) => {
    world.etcd.enableAuthentication();
    const gateway = await start(world);
    const before = loginsOf(gateway);
    gateway.connections[0]!.alterWatch = (answer) => ({
      ...answer,
      canceled: true,
      reason: 'permission denied',
    });
    gateway.engine.changes.subscribe({ changed: () => {}, missed: () => {} });
    await world.sleep(59_000);
    expect(loginsOf(gateway) - before).toBe(2);
  }));
