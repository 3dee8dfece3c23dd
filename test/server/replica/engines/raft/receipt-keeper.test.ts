/** Receipts are small, go away by themselves, and carry no deleted value past a requested snapshot. */
import { expect, it } from 'vitest';
import { WRITE_IDS_VERSION } from '../../../../../src/contracts/versions/write-ids.js';
import type { RaftEngine } from '../../../../../src/server/replica/engines/raft/raft-engine.js';
import { RECEIPT_MS } from '../../../../../src/server/store/receipts/receipt-table.js';
import { ScriptCluster } from '../../script-cluster.js';
import { ShardedNodes } from '../shards/sharded-nodes.js';

/** The only node that has forwarded a write is n2, and it has taken a secret. */
async function withSecret(): Promise<ScriptCluster> {
  const cluster = new ScriptCluster('raft');
  cluster.clusterVersion = WRITE_IDS_VERSION;
  await cluster.restart();
  await cluster.send('n1', 'RPUSH jobs SECRET');
  await cluster.send('n2', 'LPOP jobs');
  await cluster.pass(100);
  return cluster;
}

it('every replica forgets them after a minute without writes, and the log gets no entry for that', async () => {
  const cluster = await withSecret();
  const seen = () =>
    cluster.nodes.map(({ raft }) => [raft!.engine.receipts.bytes > 0, raft!.core.lastLogIndex]);
  const before = seen();
  await cluster.pass(RECEIPT_MS - 1000);
  expect([before[0]?.[0], seen()]).toEqual([true, before]);
  await cluster.pass(1000);
  expect(seen()).toEqual(before.map(([, index]) => [false, index]));
});

it.each(['no', 'an automatic'])(
  'a requested snapshot has no deleted value, after %s snapshot',
  async (earlier) => {
    const cluster = await withSecret();
    if (earlier !== 'no')
      await cluster.call('n3', (_, done) => cluster.node('n3').raft?.keeper.take(() => done(null)));
    await cluster.call('n3', (engine, done) => engine.takeSnapshot?.(() => done(null)));
    for (const node of cluster.nodes) node.kill();
    cluster.node('n3').deploy();
    await cluster.until(() => cluster.node('n3').raft !== null);
    const { receipts } = cluster.node('n3').raft!.engine.store;
    expect([receipts.isEmpty, receipts.encoded()?.includes('SECRET')]).toEqual([false, false]);
  },
);

it('all shards of a node keep to one bound, a quarter of the limit on data', async () => {
  const nodes = new ShardedNodes(3, 4);
  nodes.dataBytesMax = 400_000;
  await nodes.up();
  for (const shard of [0, 1, 2, 3]) {
    const follower = nodes.ids.find((id) => id !== nodes.state(shard).leader)!;
    await nodes.ask(
      follower,
      `SETRANGE ${nodes.keyOf(shard)} 60000 x`,
      `GETEX ${nodes.keyOf(shard)} PERSIST`,
    );
  }
  await nodes.pass(200);
  for (const { engine } of nodes.running.values()) {
    const held = [0, 1, 2, 3].map((shard) => engine.shards.all[shard]?.local as RaftEngine);
    const bytes = held.reduce((sum, { store }) => sum + store.receipts.bytes, 0);
    expect([bytes > 60_000, bytes <= 100_000, engine.receipts.bytes]).toEqual([true, true, bytes]);
  }
});
