/** Receipts are small, go away by themselves, and carry no deleted value past a requested snapshot, which takes no reply from a client. */
import { expect, it } from 'vitest';
import { stopping } from '../../../../../src/server/replica/contract/error-replies.js';
import type { RaftEngine } from '../../../../../src/server/replica/engines/raft/raft-engine.js';
import { RECEIPT_MS } from '../../../../../src/server/store/receipts/receipt-table.js';
import { ScriptCluster } from '../../script-cluster.js';
import { single } from '../../virtual-cluster.js';
import { ShardedNodes } from '../shards/sharded-nodes.js';

/** The only node that has forwarded a write is n2, and it has taken a secret. */
async function withSecret(): Promise<ScriptCluster> {
  const cluster = new ScriptCluster('raft');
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

const snapshotAt = (cluster: ScriptCluster, id: string) =>
  cluster.call(id, (engine, done) => engine.takeSnapshot?.((taken) => done('index' in taken ? null : taken)));

it('a node that catches up from a requested snapshot still gets the reply that it awaits', async () => {
  const cluster = await withSecret();
  await cluster.send('n1', 'RPUSH jobs job');
  cluster.cutOff = 'n2';
  const replies = cluster.post('n2', 'LPOP jobs');
  await cluster.pass(20);
  await cluster.lead('n3');
  cluster.node('n3').replica?.engine.takeSnapshot?.(() => {});
  await cluster.pass(600);
  cluster.cutOff = null;
  await cluster.until(() => replies.length > 0);
  expect(replies).toEqual(['job']);
});

it('a client that asks long after requested snapshots gets its reply, which is in none of them', async () => {
  const cluster = await withSecret();
  const id = { sender: 1, number: 1, firstOpen: 1 };
  await cluster.send('n1', 'SET token TOKEN', { ...single('GETDEL token'), id });
  for (const node of ['n1', 'n2', 'n3']) expect(await snapshotAt(cluster, node)).toBeNull();
  expect(cluster.nodes.map(({ raft }) => raft!.engine.store.receipts.hasValues)).toEqual([
    false,
    false,
    false,
  ]);
  await cluster.lead('n3');
  const inquiry = { kind: 'clock', id, isInquiry: true } as const;
  expect(await cluster.call('n3', (engine, done) => engine.write(inquiry, done))).toBe('TOKEN');
});

it('a requested snapshot waits for no reply that its sender has, or has given up', async () => {
  const cluster = await withSecret();
  const taken: unknown[] = [];
  cluster.node('n3').replica?.engine.takeSnapshot?.((report) => taken.push(report));
  await cluster.send('n2', 'INCR k');
  await cluster.pass(200);
  await cluster.send('n2', 'RPUSH jobs job', 'LPOP jobs');
  await cluster.pass(3000);
  cluster.node('n1').replica?.engine.takeSnapshot?.((report) => taken.push(report));
  await cluster.pass(200);
  expect(taken).toMatchObject([{ index: expect.any(Number) }, { index: expect.any(Number) }]);
});

it('a node that stops while a requested snapshot waits takes none', async () => {
  const cluster = await withSecret();
  const { engine } = cluster.node('n3').raft!;
  const taken = snapshotAt(cluster, 'n3');
  engine.stopTakingWork();
  expect([await taken, engine.store.receipts.hasValues]).toEqual([stopping(), true]);
});

it('a node without a replica gets its reply from a shard that restarts after a requested snapshot', async () => {
  const nodes = await new ShardedNodes(4, 1).up();
  const { planned } = nodes.state(0);
  const outside = nodes.ids.find((id) => !planned.includes(id))!;
  await nodes.ask(outside, 'RPUSH jobs job');
  nodes.carries = ({ message }) => message.type !== 'shard' || message.message.type !== 'forwardReply';
  const reply = nodes.send(outside, 'LPOP jobs');
  await nodes.pass(100);
  for (const id of planned) nodes.running.get(id)?.engine.takeSnapshot(() => {});
  await nodes.pass(300);
  for (const id of planned) nodes.kill(id);
  nodes.carries = () => true;
  for (const id of planned) await nodes.start(id);
  expect([await nodes.ask(outside, 'RPUSH jobs next'), reply]).toEqual([[1], ['job']]);
});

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
