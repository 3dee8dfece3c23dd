/** Gateways that take turns arrange the logs of their collections differently. A gateway of 0.9.0 must still read and continue them. */
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { attach, Etcd, newHome } from '../server/etcd/attached-etcd.js';
import { hasEtcd } from '../server/etcd/etcd-cluster.js';
import { RealGateway } from '../server/etcd/parts/real-gateway.js';
import { items, smallGateway } from '../server/etcd/parts/small-parts.js';
import { simulate, type World } from '../server/etcd/sim/world.js';
import { BUILDING, buildRelease, hasHistory } from './build-release.js';

/** Returns all keys of etcd, and the list in them, before and after a draft has lost a race and two gateways have taken turns. */
async function contend(world: World) {
  const [one, other] = [smallGateway(world, { slackBytes: 9000 }), smallGateway(world, { slackBytes: 9000 })];
  const look = async () => ({
    list: await one.ask('LRANGE l 0 -1'),
    keys: [...world.etcd.store.keys.values()],
  });
  await one.ask(['RPUSH', 'l', ...items(100)]);
  const before = await look();
  const large = one.ask(['LPUSH', 'l', 'x'.repeat(400)]);
  const publication = await one.hold(/deleteRange[^}]*drafts/);
  await other.ask('LPOP l 2');
  await Promise.all([publication.send(), large]);
  await Promise.all(
    [one, other].map(async (gateway) => {
      for (const item of items(20, gateway.id)) await gateway.ask(`RPUSH l ${item}`);
    }),
  );
  return [before, await look()];
}

test.skipIf(!hasEtcd || !hasHistory)(
  '0.9.0 reads and continues a list that was written in turns (needs etcd)',
  BUILDING,
  async () => {
    const etcd = await Etcd.start();
    const old = await attach(
      etcd,
      ['--prefix', 'p/'],
      newHome(join(await buildRelease('7c832f9b'), 'bin', 'run.js')),
    );
    for (const { keys, list } of await simulate(contend)) {
      // The head comes first, so that no collector takes the parts for garbage.
      for (const { key, value } of keys.sort((one, other) => (one.key < other.key ? -1 : 1)))
        await etcd.call('kv/put', { key: btoa(key), value: btoa(value) });
      expect(await old.ask('LRANGE l 0 -1')).toEqual(list);
    }
    expect(await old.ask(`RPUSH l ${'y'.repeat(2000)}`)).toBe(140);
    expect(await new RealGateway(etcd).ask('LRANGE l 0 -1')).toEqual(await old.ask('LRANGE l 0 -1'));
  },
);
