/** A write that its client has left behind never lands on a newer one. Under Raft, n1 leads at first. */
import { describe, expect, it } from 'vitest';
import { OK } from '../../../src/base/resp/reply.js';
import type { ReplicaMessage } from '../../../src/server/replica/contract/replica-message.js';
import type { Requester, SingleCommand } from '../../../src/server/store/command.js';
import { ScriptCluster, script } from './script-cluster.js';
import { single } from './virtual-cluster.js';

const THROUGH_ENDPOINT: Requester = { generation: 1, hasLeft: false };
const NOTHING_DONE = expect.stringContaining('TRYAGAIN the client no longer wants the write');
const SCRIPT = "return redis.call('SET', KEYS[1], 'paid')";

async function start(engine: 'raft' | 'paxos'): Promise<ScriptCluster> {
  const cluster = new ScriptCluster(engine);
  await cluster.restart();
  await cluster.send('n3', 'SET order new');
  return cluster;
}

/** The node is cut off with its writes. The order is shipped through n3, and the node returns. */
async function cutOff(cluster: ScriptCluster, node: string, writes: SingleCommand[], leave: () => void) {
  cluster.isolated.add(node);
  const replies = cluster.post(node, ...writes);
  await cluster.pass(900);
  leave();
  await cluster.send('n3', 'SET order shipped');
  cluster.isolated.clear();
  await cluster.until(() => Object.keys(replies).length === writes.length);
  return [replies, await cluster.ask('n3', 'GET order', 'GET visits')];
}

describe.each([
  ['raft', 'n1'],
  ['raft', 'n2'],
  ['paxos', 'n1'],
] as const)('under %s, %s returns after a cut', (engine, node) => {
  it.each([single('SET order paid'), script(SCRIPT, 'order')])(
    'and drops a fenced $arguments.0, but not the writes of other clients',
    async (old) => {
      const cluster = await start(engine);
      const writes = [single('INCR visits'), { ...old, requester: THROUGH_ENDPOINT }, single('INCR visits')];
      expect(await cutOff(cluster, node, writes, () => cluster.generations.set(node, 2))).toEqual([
        [1, NOTHING_DONE, 2],
        ['shipped', '2'],
      ]);
    },
  );

  it('and drops all fenced writes of a pipeline', async () => {
    const cluster = await start(engine);
    const writes = ['SET order paid', 'INCR visits'].map((line) => ({
      ...single(line),
      requester: THROUGH_ENDPOINT,
    }));
    expect(await cutOff(cluster, node, writes, () => cluster.generations.set(node, 2))).toEqual([
      [NOTHING_DONE, NOTHING_DONE],
      ['shipped', null],
    ]);
  });

  it('and carries out a write whose connection the endpoint has kept', async () => {
    const cluster = await start(engine);
    const writes = [{ ...single('INCR visits'), requester: THROUGH_ENDPOINT }];
    expect(await cutOff(cluster, node, writes, () => cluster.generations.set('n3', 2))).toEqual([
      [1],
      ['shipped', '1'],
    ]);
  });

  it('and leaves alone a lock that its owner has taken again', async () => {
    const cluster = await start(engine);
    const acquire = {
      type: 'acquire',
      name: 'job',
      owner: 'me',
      ttlMs: 1e5,
      value: '',
      waitMs: null,
    } as const;
    const release = { type: 'release', name: 'job', owner: 'me' } as const;
    cluster.isolated.add(node);
    const replies: unknown[] = [];
    cluster.node(node).replica?.engine.locks.run(release, (reply) => replies.push(reply), THROUGH_ENDPOINT);
    await cluster.pass(900);
    cluster.generations.set(node, 2);
    const token = await cluster.call<number>('n3', ({ locks }, done) => locks.run(acquire, done as never));
    cluster.isolated.clear();
    await cluster.until(() => replies.length > 0);
    expect(
      await cluster.call('n3', ({ locks }, done) => locks.run({ type: 'fence', name: 'job', token }, done)),
    ).toBe(OK);
  });
});

it('the leader refuses a fenced write that was already on its way', async () => {
  const cluster = await start('raft');
  const delayed: ReplicaMessage[] = [];
  cluster.isLost = (message) => message.type === 'forward' && delayed.push(message) > 0;
  cluster.post('n2', { ...single('SET order paid'), requester: THROUGH_ENDPOINT });
  await cluster.pass(20);
  cluster.node('n2').kill();
  cluster.generations.set('n2', 2);
  await cluster.send('n1', 'SET order shipped');
  expect(delayed).toHaveLength(1);
  cluster.node('n1').receive('n2', delayed[0]!);
  await cluster.pass(20);
  expect(await cluster.ask('n1', 'GET order')).toEqual(['shipped']);
});

describe('a client that has closed its own connection', () => {
  it.each([
    ['n1', NOTHING_DONE],
    ['n2', expect.stringContaining('UNKNOWNOUTCOME the client had closed its side')],
  ])('does not get its lost write sent again by %s', async (node, reply) => {
    const cluster = await start('raft');
    const requester = { generation: undefined, hasLeft: false };
    const writes = [single('INCR visits'), { ...single('SET order paid'), requester }, single('INCR visits')];
    expect(await cutOff(cluster, node, writes, () => Object.assign(requester, { hasLeft: true }))).toEqual([
      [1, reply, 2],
      ['shipped', '2'],
    ]);
  });

  it('gets its write done if that only has to wait for a leader', async () => {
    const cluster = await start('raft');
    cluster.node('n1').kill();
    cluster.isolated.add('n3');
    await cluster.pass(500);
    const replies = cluster.post('n2', {
      ...single('INCR visits'),
      requester: { generation: undefined, hasLeft: true },
    });
    await cluster.pass(500);
    cluster.isolated.clear();
    await cluster.until(() => replies.length > 0);
    expect(replies).toEqual([1]);
  });
});
