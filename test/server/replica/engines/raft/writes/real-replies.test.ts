/** A write gets its real reply, once and in order, when its leader is lost. n1 leads, and n2 forwards. */
import { describe, expect, it } from 'vitest';
import type { Reply } from '../../../../../../src/base/resp/reply.js';
import { NEVER_DONE } from '../../../../../../src/contracts/versions/write-ids.js';
import type { RaftNodeEngine } from '../../../../../../src/server/replica/contract/engine.js';
import type { ReplicaMessage } from '../../../../../../src/server/replica/contract/replica-message.js';
import { outcomeIn } from '../../../../../../src/server/store/receipts/receipts.js';
import { plain } from '../../../../store/machine.js';
import { COUNT, ScriptCluster, type Sent, script } from '../../../script-cluster.js';
import { single } from '../../../virtual-cluster.js';
import { ShardedNodes } from '../../shards/sharded-nodes.js';

const READ = "return redis.call('get', KEYS[1]) or 'none'";

async function start(): Promise<ScriptCluster> {
  const cluster = new ScriptCluster('raft');
  await cluster.restart();
  await cluster.send('n1', 'RPUSH jobs a b c', script(COUNT, 'warm'), script(READ, 'warm'));
  return cluster;
}

const engineOf = (cluster: ScriptCluster, id: string) => cluster.node(id).replica?.engine as RaftNodeEngine;
const isAnswer = ({ type }: ReplicaMessage): boolean => type === 'forwardReply';
const hasEntries = (message: ReplicaMessage): boolean =>
  message.type === 'raft' && message.message.type === 'appendEntries' && message.message.entries.length > 0;

const WRITES: readonly Sent[] = [
  'INCR k',
  script(COUNT, 'k'),
  'LPOP jobs',
  { kind: 'transaction', watched: [], commands: [single('INCR k'), single('LPOP jobs')] },
];
const REPLIES = [1, 2, 'a', [3, 'b']];

async function outcomeOf(
  cluster: ScriptCluster,
  replies: unknown[],
  count = WRITES.length,
): Promise<unknown[]> {
  await cluster.until(() => Object.keys(replies).length === count);
  return [replies, await cluster.ask('n3', 'GET k', 'LRANGE jobs 0 -1')];
}

describe.each([
  ['its answers', isAnswer],
  ['its entries', hasEntries],
  ['the writes', ({ type }: ReplicaMessage) => type === 'forward'],
])('if the leader loses %s', (_, isLost) => {
  it.each(['is killed', 'is cut off', 'stays'])('and %s', async (fate) => {
    const cluster = await start();
    cluster.isLost = isLost;
    const replies = cluster.post('n2', ...WRITES);
    await cluster.pass(20);
    expect(replies).toEqual([]);
    if (fate === 'is killed') cluster.node('n1').kill();
    if (fate === 'is cut off') cluster.isolated.add('n1');
    cluster.isLost = () => false;
    expect(await outcomeOf(cluster, replies)).toEqual([REPLIES, ['3', ['c']]]);
  });
});

it('a follower that catches up from a snapshot finds its receipts there', async () => {
  const cluster = await start();
  cluster.cutOff = 'n2';
  const replies = cluster.post('n2', ...WRITES);
  await cluster.pass(20);
  await cluster.lead('n3');
  await cluster.send('n3', 'SET other 1');
  await cluster.call('n3', (_, done) => cluster.node('n3').raft?.keeper.take(() => done(null)));
  // A restarted leader has no entries from before its snapshot.
  for (const id of ['n1', 'n3']) cluster.node(id).kill();
  for (const id of ['n1', 'n3']) cluster.node(id).deploy();
  await cluster.pass(600);
  await cluster.lead('n3');
  cluster.cutOff = null;
  expect(await outcomeOf(cluster, replies)).toEqual([REPLIES, ['3', ['c']]]);
});

it('a deposed leader sends its overwritten writes again, ahead of later ones', async () => {
  const cluster = await start();
  cluster.isolated.add('n1');
  const first = cluster.post('n1', ...WRITES);
  await cluster.until(() => ['n2', 'n3'].some((id) => engineOf(cluster, id).status().role === 'leader'));
  // It hears of the new leader before it gets that leader's entries.
  cluster.isLost = hasEntries;
  cluster.isolated.clear();
  await cluster.until(() => !['n1', null].includes(engineOf(cluster, 'n1').status().leader));
  const later = cluster.post('n1', 'INCR k');
  await cluster.pass(20);
  cluster.isLost = () => false;
  await cluster.until(() => later.length > 0);
  expect([first, later]).toEqual([REPLIES, [4]]);
});

describe('a script that has only read', () => {
  it.each(['n1', 'n2'])('keeps its reply at %s if the write behind it is done', async (id) => {
    const cluster = await start();
    const { lastLogIndex } = engineOf(cluster, 'n1').status();
    cluster.isLost = (message) => message.type === 'raft' && message.message.to === 'n1';
    const read = cluster.post(id, script(READ, 'k'));
    await cluster.pass(5);
    expect([read, engineOf(cluster, 'n1').status().lastLogIndex]).toEqual([[], lastLogIndex]);
    const write = cluster.post(id, 'INCR k');
    await cluster.pass(5);
    cluster.isolated.add('n1');
    await cluster.pass(600);
    cluster.isolated.clear();
    cluster.isLost = () => false;
    await cluster.until(() => read.length + write.length === 2);
    expect([read, write]).toEqual([['none'], [1]]);
  });

  it.each([
    ['another', ['x'.repeat(999), 1]],
    ['its own', [expect.stringContaining('TRYAGAIN the leader changed'), 1]],
  ])(
    'has no long reply in the log, and keeps its place before a write of %s connection',
    async (whose, replies) => {
      const cluster = await start();
      await cluster.send('n1', `SET long ${'x'.repeat(999)}`);
      const { lastLogIndex } = engineOf(cluster, 'n1').status();
      const requester = { generation: undefined, hasLeft: false };
      cluster.isLost = isAnswer;
      const got = cluster.post(
        'n2',
        { ...script(READ, 'long'), requester },
        { ...single('INCR k'), requester: whose === 'its own' ? requester : { ...requester } },
      );
      await cluster.pass(20);
      const entries = engineOf(cluster, 'n3').log(lastLogIndex + 1, 10);
      expect(entries.map(({ dataBytes }) => dataBytes < 100)).toEqual([true, true]);
      cluster.node('n1').kill();
      cluster.isLost = () => false;
      await cluster.until(() => Object.keys(got).length === 2);
      expect(got).toEqual(replies);
    },
  );

  it('runs again if its deposed leader has seen old keys', async () => {
    const cluster = await start();
    cluster.isolated.add('n1');
    const replies = cluster.post('n1', script(READ, 'k'));
    await cluster.send('n2', 'SET k newer');
    cluster.isolated.clear();
    await cluster.until(() => replies.length > 0);
    expect(replies).toEqual(['newer']);
  });
});

describe("an inquiry of conclave's own client", () => {
  const id = { sender: 7, number: 100, firstOpen: 100 };
  const inquire = async (cluster: ScriptCluster, node: string): Promise<unknown> => {
    const inquiry = { ...single('INCR k'), id, isInquiry: true } as const;
    const reply: Reply = await cluster.call(node, (engine, done) => engine.write(inquiry, done));
    return plain(outcomeIn(reply));
  };
  const neverDone = expect.stringContaining(NEVER_DONE);

  it.each([single('INCR k'), script(COUNT, 'k')])(
    'finds the reply of $arguments.0, each time',
    async (command) => {
      const cluster = await start();
      await cluster.send('n1', { ...command, id });
      cluster.node('n1').kill();
      expect([await inquire(cluster, 'n2'), await inquire(cluster, 'n3')]).toEqual([1, 1]);
    },
  );

  it('keeps out a write that comes later', async () => {
    const cluster = await start();
    expect(await inquire(cluster, 'n3')).toEqual(neverDone);
    expect(await cluster.send('n2', 'INCR other', { ...single('INCR k'), id })).toEqual([1, neverDone]);
  });

  it.each(['the same leader', 'the next leader'])('does so before %s has applied it', async (leader) => {
    const cluster = await start();
    cluster.isLost = (message) => message.type === 'raft' && message.message.type === 'appendEntriesResponse';
    cluster.post('n1', { ...single('INCR k'), id, isInquiry: true });
    await cluster.pass(5);
    if (leader === 'the next leader') cluster.node('n1').kill();
    const leading = () => cluster.nodes.find(({ raft }) => raft?.core.role === 'leader');
    await cluster.until(() => leading() !== undefined);
    // A write that adds data would wait for the memory gate of a new leader anyway.
    const late = cluster.post(leading()!.id, { ...single('LPOP jobs'), id });
    await cluster.pass(20);
    cluster.isLost = () => false;
    await cluster.until(() => late.length > 0);
    expect(late).toEqual([neverDone]);
  });
});

it.each(['forwardReply', 'forward'])(
  'a node without the shard asks another if a %s is lost',
  async (type) => {
    const nodes = await new ShardedNodes(4, 1).up();
    const { leader, planned } = nodes.state(0);
    const outside = nodes.ids.find((id) => !planned.includes(id))!;
    nodes.carries = ({ message }) => message.type !== 'shard' || message.message.type !== type;
    const replies = ['INCR k', 'INCR k'].map((text) => nodes.send(outside, text));
    await nodes.pass(20);
    nodes.kill(leader!);
    nodes.carries = () => true;
    expect([await nodes.ask(outside, 'INCR k'), replies]).toEqual([[3], [[1], [2]]]);
  },
);
