/** Expired keys in a cluster with shards. On a node without a replica, WATCH gets their version from another node. */
import { expect, it } from 'vitest';
import { ServedShards } from './served-shards.js';

async function withExpiredKey() {
  const nodes = await new ServedShards(4, 4).up();
  const key = nodes.keyOf(0);
  await nodes.ask(nodes.leader(0), `SET ${key} v PX 100`);
  await nodes.pass(500);
  return { nodes, key, ask: await nodes.connect(nodes.stranger(0)) };
}

it('watches a key that has expired', async () => {
  const { ask, key, nodes } = await withExpiredKey();
  const transaction = ['MULTI', `INCR ${key}`, 'EXEC'];
  expect(await ask(`WATCH ${key}`, ...transaction)).toEqual(['OK', 'OK', 'QUEUED', [1]]);
  await ask(`PEXPIRE ${key} 100`);
  await nodes.pass(500);
  await ask(`WATCH ${key}`);
  await nodes.ask(nodes.leader(0), `SET ${key} 7`);
  await ask(...transaction);
  expect(await ask(`GET ${key}`)).toEqual(['7']);
});

it('a node that does not ask for the exact version gets an integer for that key', async () => {
  const { key, nodes } = await withExpiredKey();
  const [version] = await nodes.ask(nodes.stranger(0), `#VERSION ${key}`);
  expect(Number.isInteger(version)).toBe(true);
});

it('no node shows a key whose time is over, although the leader has not ticked since', async () => {
  const nodes = await new ServedShards(4, 4).up();
  const key = nodes.keyOf(0);
  for (let round = 0; round < 5; round += 1) {
    for (const id of nodes.ids) {
      await nodes.ask(nodes.leader(0), `SET ${key} v PX 5`);
      await nodes.pass(6);
      expect(await nodes.ask(id, `GET ${key}`)).toEqual([null]);
    }
  }
});
