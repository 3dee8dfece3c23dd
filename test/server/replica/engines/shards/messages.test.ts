/** The Pub/Sub messages of scripts and transactions, on their way from a shard to the subscribers of all nodes. */
import { expect, it } from 'vitest';
import { GROUP_ID } from '../../../../../src/protocols/consensus/types.js';
import { PublishingRequests } from '../../../../../src/server/replica/engines/shards/messages/publishing-requests.js';
import { singleCommand } from '../../../../../src/server/store/command.js';
import { plain } from '../../../store/machine.js';
import { single } from '../../virtual-cluster.js';
import { type Sent, ShardedNodes } from './sharded-nodes.js';

const CLOSED = 'closed';

/** Five nodes and two shards. `outsider` has no replica of shard 0, and the metadata group's leader does not lead that shard. */
async function start(replicas = 3, change = (_: ShardedNodes) => {}) {
  const nodes = new ShardedNodes(5, 2, replicas);
  change(nodes);
  await nodes.up();
  const leader = nodes.state(0).leader as string;
  const outsider = nodes.ids.find((id) => !nodes.state(0).replicas.includes(id)) as string;
  const first = nodes.node(outsider).cluster.core.leader as string;
  nodes.node(first).engine.transferLeadership(outsider, () => {});
  await nodes.until(() => nodes.node(leader).cluster.core.leader === outsider);
  const heard: string[] = [];
  const listen = () =>
    nodes.node(outsider).engine.messages.listen({
      deliver: ({ payload }) => heard.push(payload),
      missed: () => heard.push(CLOSED),
    });
  listen();
  const begin = (shard: number, text: string) => {
    const replies: unknown[] = [];
    const commands = [`DEL ${nodes.keyOf(shard)}`, `PUBLISH news ${text}`].map(single);
    nodes
      .node(outsider)
      .engine.write({ kind: 'transaction', watched: [], commands }, (reply) => replies.push(plain(reply)));
    return replies;
  };
  const exec = async (shard: number, text: string) => {
    const replies = begin(shard, text);
    await nodes.until(() => replies.length > 0);
    return replies[0];
  };
  /** Loses what the leader of shard 0 sends to the metadata group. */
  const holdRelay = () => {
    nodes.carries = ({ from, message }: Sent) => from !== leader || message.type !== 'forward';
  };
  const snapshot = async (id: string) => {
    let isTaken = false;
    nodes.node(id).engine.takeSnapshot(() => {
      isTaken = true;
    });
    await nodes.until(() => isTaken);
  };
  return { nodes, leader, outsider, heard, listen, begin, exec, holdRelay, snapshot };
}

it('another replica relays the messages of a leader that has died', async () => {
  const { nodes, leader, heard, exec, holdRelay } = await start();
  await exec(0, 'a');
  await nodes.until(() => heard.length === 1);
  holdRelay();
  await exec(0, 'b');
  nodes.kill(leader);
  await exec(0, 'c');
  await nodes.pass(2000);
  expect(heard).toEqual(['a', 'b', 'c']);
});

it('a message comes once although two replicas relay it, and later ones of any log wait for it', async () => {
  const { nodes, outsider, heard, exec, holdRelay } = await start();
  await exec(0, 'a');
  await nodes.until(() => heard.length === 1);
  holdRelay();
  await exec(0, 'b');
  await Promise.all([nodes.ask(outsider, 'PUBLISH news c'), exec(1, 'd')]);
  nodes.carries = () => true;
  await nodes.pass(1000);
  expect(heard).toEqual(['a', 'b', 'c', 'd']);
});

it('a subscription begins after the messages that its node has acknowledged', async () => {
  const { nodes, outsider, heard, exec, holdRelay } = await start();
  await exec(0, 'a');
  await nodes.until(() => heard.length === 1);
  holdRelay();
  await exec(0, 'b');
  nodes.node(outsider).engine.messages.catchUp(() => heard.push('subscribed'));
  await nodes.until(() => heard.length === 3);
  expect(heard).toEqual(['a', 'b', 'subscribed']);
});

it('subscribers are closed, and get no copy, if the former leader may have relayed without marks', async () => {
  const { nodes, leader, heard, exec, holdRelay } = await start();
  holdRelay();
  await exec(0, 'a');
  nodes.kill(leader);
  await nodes.until(() => heard.length > 0);
  await exec(0, 'b');
  await nodes.until(() => heard.length > 1);
  expect(heard).toEqual([CLOSED, 'b']);
});

it('a gap leaves out no message that is known to be unsent', async () => {
  const { nodes, leader, outsider, heard, exec, holdRelay } = await start();
  nodes.node(outsider).cluster.engine.write(singleCommand(['SET', '0', '1 1 0']), () => {});
  holdRelay();
  await exec(0, 'a');
  nodes.kill(leader);
  await exec(0, 'b');
  await nodes.pass(2000);
  expect(heard).toEqual([CLOSED, 'b']);
});

it('subscribers are closed if the only copy of a message has gone into a snapshot', async () => {
  const { nodes, leader, heard, exec, holdRelay, snapshot } = await start(1);
  await exec(0, 'a');
  await nodes.until(() => heard.length === 1);
  holdRelay();
  await exec(0, 'b');
  await snapshot(leader);
  nodes.kill(leader);
  nodes.carries = () => true;
  await nodes.start(leader);
  await nodes.until(() => heard.length > 1);
  expect(heard).toEqual(['a', CLOSED]);
});

it('a restart from a snapshot closes no subscriber if nothing is missing', async () => {
  const { nodes, leader, outsider, heard, exec, snapshot } = await start(1);
  await exec(0, 'a');
  await nodes.ask(outsider, `SET ${nodes.keyOf(0)} later`);
  await snapshot(leader);
  await nodes.pass(50);
  nodes.kill(leader);
  await nodes.start(leader);
  await exec(0, 'b');
  await nodes.pass(2000);
  expect(heard).toEqual(['a', 'b']);
});

it('a shard that is down with its messages holds up others only until the subscribers are closed', async () => {
  const { nodes, leader, outsider, heard, exec, holdRelay } = await start(1);
  holdRelay();
  await exec(0, 'a');
  nodes.kill(leader);
  expect(await nodes.ask(outsider, 'PUBLISH news b')).toEqual([0]);
  expect(heard).toEqual([CLOSED, 'b']);
});

it('without a majority of the nodes, a request that would overtake a message fails, and one to its shard does not', async () => {
  const { nodes, outsider, exec } = await start();
  nodes.carries = ({ message }) => message.type !== 'raft' || message.message.groupId !== GROUP_ID;
  expect([await exec(0, 'a'), await exec(0, 'b')]).toEqual([
    [0, 0],
    [0, 0],
  ]);
  expect(JSON.stringify(await exec(1, 'c'))).toMatch(/CLUSTERDOWN earlier Pub\/Sub messages/);
  expect(await nodes.ask(outsider, `SET ${nodes.keyOf(1)} 1`)).toEqual(['OK']);
});

it('messages get through while memory is full', async () => {
  const { nodes, outsider, heard, exec } = await start(4, (nodes) => {
    nodes.dataBytesMax = 100_000;
  });
  await nodes.ask(outsider, `SET ${nodes.keyOf(1)} ${'x'.repeat(200_000)}`);
  await nodes.pass(100);
  expect(JSON.stringify(await nodes.ask(outsider, `SET ${nodes.keyOf(1)} more`))).toContain('OOM');
  await exec(0, 'a');
  await nodes.until(() => heard.length > 0);
  expect(heard).toEqual(['a']);
});

it('after recover, a shard that has lost its log is not silenced by its former mark', async () => {
  const { nodes, leader, outsider, heard, listen, exec } = await start(1);
  while (nodes.state(0).term! < 4) {
    nodes.kill(leader);
    await nodes.start(leader);
    await nodes.settle();
  }
  for (const text of 'abcdefgh') await exec(0, text);
  await nodes.until(() => heard.length === 8);
  for (const id of nodes.ids) nodes.kill(id);
  await nodes.start(outsider, []);
  await nodes.pass(1000);
  heard.length = 0;
  listen();
  await exec(0, 'new');
  await nodes.until(() => heard.length > 0);
  expect(heard).toEqual(['new']);
});

it('a shard whose log has become shorter than its mark, as after a power failure, keeps its messages in order', async () => {
  const { nodes, outsider, heard, exec, holdRelay } = await start();
  nodes.node(outsider).cluster.engine.write(singleCommand(['SET', '0', '0 1000 0']), () => {});
  await nodes.pass(100);
  holdRelay();
  await exec(0, 'a');
  const replies = nodes.send(outsider, 'PUBLISH news b');
  await nodes.pass(50);
  nodes.carries = () => true;
  await nodes.until(() => replies.length > 0);
  expect(heard).toEqual(['a', 'b']);
});

it('subscribers are closed if more messages wait than a node keeps', async () => {
  const { nodes, heard, exec } = await start(3, (nodes) => {
    nodes.dataBytesMax = 100_000;
  });
  await exec(0, 'x'.repeat(200_000));
  await nodes.until(() => heard.length > 0);
  expect(heard).toEqual([CLOSED]);
});

it.each([
  [['PUBLISH', 'a', 'b'], true],
  [['SET', 'a', 'publish'], false],
  [['EVAL', "redis.call('SPUBLISH', 'a', 'b')", '0'], true],
  [['EVAL', 'redis.call(unpack(ARGV))', '0', 'publish', 'a', 'b'], true],
  [['EVAL', "redis.call('hset', KEYS[1], 'published', ARGV[1])", '1', 'a', 'we publish'], false],
  [['EVALSHA', 'LOUD', '0'], true],
  [['EVALSHA', 'quiet', '0'], false],
  [['EVALSHA', 'unknown', '0'], true],
])('whether %j may publish is %s', (words, expected) => {
  const texts: Record<string, string> = { loud: "redis.call('publish', 'a', 'b')", quiet: 'return 1' };
  const requests = new PublishingRequests((hash, _, answer) => answer(texts[hash] ?? null));
  expect(requests.mayPublish(singleCommand(words))).toBe(expected);
});
