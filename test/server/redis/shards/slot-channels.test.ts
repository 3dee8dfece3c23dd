/** With redirects, sharded channels follow their slots. */
import { expect, test, vi } from 'vitest';
import { eventually } from '../../../eventually.js';
import { until } from '../harness.js';
import { ServedShards } from './served-shards.js';

const MOVED = expect.stringMatching(/^-MOVED/);
const CROSS_SLOT = expect.stringMatching(/^-CROSSSLOT/);

async function start(size: number, shards: number, redirects = true): Promise<ServedShards> {
  const nodes = new ServedShards(size, shards);
  nodes.redirects = redirects;
  return nodes.up();
}

test('a channel is taken only where its slot is, and not together with another slot', async () => {
  const nodes = await start(3, 3);
  const [own, far] = [nodes.keyOf(0), nodes.keyOf(1)];
  const ask = await nodes.connect(nodes.leader(0));
  expect(await ask(`SSUBSCRIBE ${far}`, `SPUBLISH ${far} 1`, `SSUBSCRIBE ${own} ${far}`)).toEqual([
    ...[MOVED, MOVED, CROSS_SLOT],
  ]);
  expect(await ask(`SPUBLISH ${own} ${far}`, `SUNSUBSCRIBE ${far}`)).toEqual([0, ['sunsubscribe', far, 0]]);
  await nodes.handOver(1, nodes.leader(0));
  expect(await ask('MULTI', `SPUBLISH ${own} 1`, `SET ${far} 1`, 'EXEC')).toEqual([
    ...['OK', 'QUEUED', 'QUEUED', CROSS_SLOT],
  ]);
});

test('a replica takes the channels of its master, and without redirects any node takes any', async () => {
  for (const nodes of [await start(3, 1), await start(3, 3, false)]) {
    const [ask, channel] = [await nodes.connect(nodes.followers(0)[0]!), nodes.keyOf(0)];
    expect(await ask(`SPUBLISH ${channel} 1`)).toEqual([0]);
    expect(await ask(`SSUBSCRIBE ${channel}`)).toEqual([['ssubscribe', channel, 1]]);
  }
});

test('the subscriptions of a slot end when it leaves, except for clients that get no redirections', async () => {
  const nodes = await start(3, 3);
  const [staying, leaving] = [nodes.keyOf(0), nodes.keyOf(1)];
  const [first, second] = [nodes.leader(0), nodes.leader(1)];
  await nodes.handOver(1, first);
  const host = await nodes.startServer(first);
  const [client, ofEndpoint] = [await host.connect(), await host.connect()];
  const pushesReach = (count: number) =>
    eventually(async () => {
      await nodes.pass(10);
      expect(client.pushes.length + ofEndpoint.pushes.length).toBe(count);
    });
  client.send('HELLO 3', `SSUBSCRIBE ${staying}`, `SSUBSCRIBE ${leaving}`);
  ofEndpoint.send('HELLO 3', 'SHARD DEFAULT ALL', `SSUBSCRIBE ${leaving}`);
  await pushesReach(3);
  await nodes.handOver(1, second);
  await pushesReach(4);
  await nodes.ask(second, `SPUBLISH ${leaving} late`, `SPUBLISH ${staying} news`);
  await pushesReach(6);
  expect(client.pushes.slice(2)).toEqual([
    ['sunsubscribe', leaving, 1],
    ['smessage', staying, 'news'],
  ]);
  expect(ofEndpoint.pushes.slice(1)).toEqual([['smessage', leaving, 'late']]);
});

test('a subscriber gets the messages from before its slot has left, also on a node that lags behind', async () => {
  const nodes = await start(3, 3);
  const id = nodes.metadataFollower();
  const shard = nodes.states().findIndex(({ leader }) => leader === id);
  const [channel, next = ''] = [nodes.keyOf(shard), nodes.followers(shard)[0]];
  const client = await (await nodes.startServer(id)).connect();
  const pushesReach = async (count: number): Promise<void> => {
    while (client.pushes.length < count) await nodes.pass(1);
  };
  client.send('HELLO 3', `SSUBSCRIBE ${channel}`);
  await pushesReach(1);
  nodes.delayMetadataFor(id, 150);
  await nodes.ask(next, `SPUBLISH ${channel} early`);
  const checks = vi.spyOn(nodes.node(id).engine.messages, 'catchUp');
  await nodes.handOver(shard, next);
  // Virtual time stands still until the node has noticed.
  await until(() => checks.mock.calls.length > 0 || client.pushes.length > 1);
  await pushesReach(2);
  expect(client.pushes[1]).toEqual(['smessage', channel, 'early']);
});
