/** Keyspace notifications for the clients of the endpoint, on nodes with shards. */
import { describe, expect, test } from 'vitest';
import { shardOfKey } from '../../../../src/contracts/shards/slots.js';
import type { Sent } from '../../replica/engines/shards/sharded-nodes.js';
import { type Host, startHost, type TestClient } from '../harness.js';
import { ServedShards } from './served-shards.js';

const SHARDS = 4;
const KEYS = Array.from({ length: 12 }, (_, at) => `key${at}`).sort();
const SETTING = 'notify-keyspace-events';

class Nodes extends ServedShards {
  private readonly hosts = new Map<string, Host>();

  async serve(): Promise<this> {
    await this.up();
    for (const id of this.ids) this.hosts.set(id, await startHost({ id, realEngine: this.node(id).engine }));
    return this;
  }

  async client(id: string, ...requests: string[]): Promise<TestClient> {
    const client = await this.hosts.get(id)!.connect();
    client.send('HELLO 3', ...requests, 'PING');
    while (!client.received.endsWith('+PONG\r\n')) await this.pass(1);
    return client;
  }

  async writeAll(id: string): Promise<void> {
    await this.client(id, ...KEYS.map((key) => `SET ${key} 1`));
    await this.pass(200);
  }

  /** The keys of the events since the last call. */
  async keysOf(subscriber: TestClient): Promise<unknown[]> {
    const count = subscriber.replies.length;
    subscriber.send('PING');
    while (subscriber.replies.length === count && !subscriber.ended) await this.pass(1);
    const messages = subscriber.pushes.splice(0).filter(([kind]) => String(kind).endsWith('message'));
    return messages.map((items) => items.at(-1)).sort();
  }
}

const THROUGH_ENDPOINT = 'ENDPOINT CLUSTER 7400';
const SUBSCRIBE = 'SUBSCRIBE __keyevent@0__:set';

test('they get the events of all shards once, wherever the setting was made, and other clients those of the shards that their node leads', async () => {
  const nodes = await new Nodes(5, SHARDS).serve();
  const subscribers: TestClient[] = [];
  for (const [at, id] of nodes.ids.entries())
    subscribers.push(await nodes.client(id, THROUGH_ENDPOINT, at % 2 === 0 ? SUBSCRIBE : 'PSUBSCRIBE *'));
  const leader = nodes.leader(0);
  const direct = await nodes.client(leader, SUBSCRIBE);
  await nodes.client('n2', THROUGH_ENDPOINT, `CONFIG SET ${SETTING} E$`);
  await nodes.pass(100);
  await nodes.writeAll('n1');
  for (const subscriber of subscribers) expect(await nodes.keysOf(subscriber)).toEqual(KEYS);
  expect(await nodes.keysOf(direct)).toEqual(
    KEYS.filter((key) => nodes.leader(shardOfKey(key, SHARDS)) === leader),
  );

  // A node without a replica reads the events from the leader of the shard.
  const stranger = nodes.stranger(0);
  nodes.kill(leader);
  await nodes.pass(1500);
  await nodes.writeAll(stranger);
  expect(await nodes.keysOf(subscribers[nodes.ids.indexOf(stranger)]!)).toEqual(KEYS);
  const again = await nodes.client(stranger, THROUGH_ENDPOINT, SUBSCRIBE);
  await nodes.writeAll(stranger);
  expect(await nodes.keysOf(again)).toEqual(KEYS);
});

test('on a node with all shards, no event is lost when a shard changes its leader', async () => {
  const nodes = await new Nodes(3, SHARDS).serve();
  const [follower = ''] = nodes.followers(0);
  const subscriber = await nodes.client(follower, THROUGH_ENDPOINT, `CONFIG SET ${SETTING} E$`, SUBSCRIBE);
  nodes.kill(nodes.leader(0));
  await nodes.pass(1500);
  await nodes.writeAll(follower);
  expect(await nodes.keysOf(subscriber)).toEqual(KEYS);
});

describe('on a node without the shard, whose source falls silent', () => {
  async function silenced(): Promise<{ nodes: Nodes; subscriber: TestClient; writer: string }> {
    const nodes = await new Nodes(5, SHARDS).serve();
    const stranger = nodes.stranger(0);
    const source = nodes.leader(0);
    const subscriber = await nodes.client(stranger, THROUGH_ENDPOINT, `CONFIG SET ${SETTING} E$`, SUBSCRIBE);
    await nodes.writeAll(source);
    expect(await nodes.keysOf(subscriber)).toEqual(KEYS);
    nodes.carries = ({ from, message }) => from !== source || !isOfStream(message);
    return { nodes, subscriber, writer: source };
  }

  const isOfStream = (message: Sent['message']): boolean =>
    message.type === 'shard' && message.message.type === 'stream';

  test('another replica reports the events in between, each once', async () => {
    const { nodes, subscriber, writer } = await silenced();
    await nodes.writeAll(writer);
    await nodes.pass(4000);
    expect(await nodes.keysOf(subscriber)).toEqual(KEYS);
    expect(subscriber.ended).toBe(false);
  });

  test('the subscriber is closed if the other replicas no longer have them all', async () => {
    const { nodes, subscriber, writer } = await silenced();
    const key = `{${nodes.keyOf(0)}}${'x'.repeat(60_000)}`;
    await nodes.ask(writer, ...Array<string>(40).fill(`SET ${key} 1`));
    await nodes.pass(4000);
    await nodes.keysOf(subscriber);
    expect(subscriber.ended).toBe(true);
  });
});
