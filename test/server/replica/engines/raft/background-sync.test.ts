/** What must outlive a power failure although the nodes sync in the background. Each failure here drops all that is not synced. */
import { expect, test } from 'vitest';
import { ErrorReply } from '../../../../../src/base/resp/reply.js';
import { NO_CHANGE } from '../../../../../src/protocols/consensus/member-change.js';
import { EntryKind, LogEntry } from '../../../../../src/protocols/consensus/types.js';
import { isBarrier } from '../../../../../src/server/replica/engines/raft/background-sync.js';
import { encodeCommand } from '../../../../../src/server/store/codec/command-codec.js';
import { single } from '../../virtual-cluster.js';
import { BackgroundCluster } from './background-cluster.js';

async function started(nodes = 3): Promise<BackgroundCluster> {
  return new BackgroundCluster(nodes).restart();
}

/** The nodes in `first` elect a leader before the others start. */
async function failPower(cluster: BackgroundCluster, ...first: string[]): Promise<string[][]> {
  cluster.losePower(() => 0);
  for (const id of first) cluster.node(id).start();
  await cluster.pass(600);
  await cluster.settle();
  return cluster.lists();
}

test.each([1, 3])(
  '%i nodes lose a write of the last moment, but none that is older than a second',
  async (nodes) => {
    const cluster = await started(nodes);
    await cluster.ask('n1', 'RPUSH log old');
    await cluster.pass(1010);
    await cluster.ask('n1', 'RPUSH log new');
    expect(await failPower(cluster)).toEqual(Array(nodes).fill(['old']));
  },
);

test('killed nodes lose nothing, and sync it when they start', async () => {
  const cluster = await started();
  await cluster.ask('n1', 'RPUSH log a', 'RPUSH log b');
  await cluster.pass(10);
  for (const node of cluster.nodes) node.kill();
  for (const node of cluster.nodes) node.start();
  await cluster.pass(30);
  expect(await failPower(cluster)).toEqual(Array(3).fill(['a', 'b']));
});

test('the snapshot of one node has nothing that the others can lose', async () => {
  const cluster = await started();
  await cluster.ask('n1', 'RPUSH log a');
  await cluster.pass(50);
  expect(
    await cluster.call('n3', (_, done) => cluster.node('n3').raft!.engine.takeSnapshot(done as never)),
  ).toHaveProperty('index');
  expect(await failPower(cluster, 'n1', 'n2')).toEqual(Array(3).fill(['a']));
});

test('a node that reaches no majority keeps no snapshot, and says why', async () => {
  const cluster = await started();
  await cluster.ask('n1', 'RPUSH log a');
  await cluster.pass(50);
  cluster.isolated.add('n3');
  const { engine, core } = cluster.node('n3').raft!;
  const reply = await cluster.call<ErrorReply>('n3', (_, done) => engine.takeSnapshot(done as never));
  expect(reply.message).toMatch(/^TRYAGAIN with sync off, a snapshot needs a majority/);
  expect(core.snapshotIndex).toBe(0);
});

test('a node stops although its snapshot waits for a majority', async () => {
  const cluster = await started();
  await cluster.ask('n1', 'RPUSH log a');
  await cluster.pass(50);
  cluster.isolated.add('n3');
  const replica = cluster.node('n3').raft!;
  replica.engine.takeSnapshot(() => {});
  await cluster.pass(50);
  expect(replica.keeper.isWriting).toBe(true);
  replica.stop();
  await cluster.call('n3', (_, done) => void replica.close().then(() => done(null)));
  expect(replica.core.snapshotIndex).toBe(0);
});

test('a snapshot is possible when the memory is full', async () => {
  const cluster = new BackgroundCluster();
  cluster.dataBytesMax = 1;
  await cluster.restart();
  await cluster.ask('n1', 'RPUSH log a');
  expect(await cluster.ask('n1', 'RPUSH log b')).toEqual([expect.stringContaining('OOM')]);
  const { engine } = cluster.node('n1').raft!;
  expect(await cluster.call('n1', (_, done) => engine.takeSnapshot(done as never))).not.toBeInstanceOf(
    ErrorReply,
  );
});

test('a fencing token is not given out again, although the clock has gone back', async () => {
  const cluster = await started();
  const acquire = (owner: string) =>
    cluster.call<unknown>('n2', (_, done) => cluster.acquire('n2', owner, done));
  const token = await acquire('first');
  await failPower(cluster);
  expect(await acquire('second')).toBeGreaterThan(token as number);
});

test('a change of the members is kept', async () => {
  const cluster = await started();
  await cluster.call('n1', (engine, done) => engine.changeMembers!({ ...NO_CHANGE, demote: ['n3'] }, done));
  await failPower(cluster);
  for (const { configuration } of cluster.nodes) expect(configuration.voters).toEqual(['n1', 'n2']);
});

test('a write that a new leader has discarded does not come back', async () => {
  const cluster = await started();
  cluster.isolated.add('n1');
  cluster.node('n1').raft!.engine.write(single('RPUSH log discarded'), () => {});
  await cluster.until(() => cluster.leader?.id !== 'n1' && cluster.leader !== undefined);
  await cluster.ask(cluster.leader!.id, 'LLEN log');
  // Its start syncs the entry.
  cluster.node('n1').kill();
  cluster.node('n1').start();
  await cluster.pass(30);
  cluster.isolated.clear();
  expect(await failPower(cluster, 'n1', 'n2')).toEqual([[], [], []]);
});

test('a steady writer causes no messages that only announce a commit, and followers learn of its last write within two ticks', async () => {
  const cluster = await started();
  const rounds = new Set<number>();
  cluster.isLost = (message) => {
    if (
      message.type === 'raft' &&
      message.message.type === 'appendEntries' &&
      message.message.entries.length === 0
    )
      rounds.add(cluster.node('n1').clock.nowMs());
    return false;
  };
  for (let count = 0; count < 50; count += 1) {
    await cluster.pass(5);
    await cluster.ask('n1', 'RPUSH log a');
  }
  // The writes take about 30 ticks, and every third tick has a heartbeat.
  expect(rounds.size).toBeLessThanOrEqual(11);
  await cluster.pass(21);
  expect(cluster.lists().map(({ length }) => length)).toEqual([50, 50, 50]);
});

test('the commands of locks are barriers, with any number of arguments, and others are not', () => {
  const isIn = (text: string) =>
    isBarrier(new LogEntry(1, 1, EntryKind.Command, encodeCommand(single(text), 1)));
  expect(['#LOCKRELEASE a b', `#LOCKSHORTEN a${' b 0'.repeat(200)}`].map(isIn)).toEqual([true, true]);
  expect(['SET #LOCK 1', '#KEEPSCRIPT a b', 'DEL a'].map(isIn)).toEqual([false, false, false]);
});
