/** What the clients of one node see of a pipeline whose first write is decided after its second. */
import { describe, expect, test } from 'vitest';
import type { Sent } from '../../replica/engines/shards/sharded-nodes.js';
import { type Host, startHost, type TestClient } from '../harness.js';
import { ServedShards } from './served-shards.js';

class Nodes extends ServedShards {
  readonly a = this.keyOf(0);
  readonly b = this.keyOf(1);
  private readonly held: Sent[] = [];
  private host!: Host;
  private id = '';

  async serve(choose: (nodes: Nodes) => string): Promise<this> {
    await this.up();
    this.id = choose(this);
    this.host = await startHost({ id: this.id, realEngine: this.node(this.id).engine });
    return this;
  }

  async client(...requests: string[]): Promise<TestClient> {
    const client = await this.host.connect();
    await this.begin(client, 'HELLO 3', 'ENDPOINT CLUSTER 7400', 'SHARD SELECT ALL', ...requests);
    await this.replies(client, 3 + requests.filter((request) => !request.includes('SUBSCRIBE')).length);
    await this.pass(50);
    return client;
  }

  /** Sends a pipeline, and gives the nodes time for all that nothing holds up. */
  async begin(client: TestClient, ...requests: (string | readonly string[])[]): Promise<void> {
    client.send(...requests);
    await this.pass(20);
  }

  async replies(client: TestClient, count: number): Promise<unknown[]> {
    let replies: unknown[] | null = null;
    void client.next(count).then((all) => {
      replies = all;
    });
    while (replies === null) await this.pass(1);
    return replies;
  }

  /** Keeps such messages back until `release`. */
  delay(isDelayed: (sent: Sent) => boolean): void {
    this.carries = (sent) => !(isDelayed(sent) && this.held.push(sent) > 0);
  }

  release(): void {
    this.carries = () => true;
    for (const { from, message, to } of this.held.splice(0)) this.running.get(to)?.receive(from, message);
  }
}

const about = (shard: number, type: string) => (sent: Sent) => {
  const { message } = sent;
  return message.type === 'shard' && message.shard === shard && message.message.type === type;
};

/** A node without a replica of the first shard, as the proxy is. */
const atStranger = (): Promise<Nodes> => new Nodes(5, 2).serve((nodes) => nodes.stranger(0));

describe.each([
  ['without a replica', atStranger],
  ['that follows', () => new Nodes(3, 2).serve((nodes) => nodes.followers(0)[0]!)],
])('at a node %s', (_, start) => {
  test('whoever has seen the second write finds the first, by any kind of request', async () => {
    const nodes = await start();
    const { a, b } = nodes;
    const looks = [
      [[`GET ${a}`], '1'],
      [[`MGET ${a} {${a}}other`], ['1', null]],
      [['KEYS *'], [a]],
      [['SCAN 0'], ['0', [a]]],
      [['DBSIZE'], 1],
      [[`INCRBY ${a} 0`], 1],
      [[['EVAL_RO', 'return redis.call("GET", KEYS[1])', '1', a]], '1'],
      [['MULTI', `GET ${a}`, 'EXEC'], ['1']],
    ] as const;
    const [writer, worker] = [await nodes.client(), await nodes.client()];
    const readers: TestClient[] = [];
    for (const _ of looks) readers.push(await nodes.client());
    await nodes.begin(worker, `BLPOP ${b} 0`);
    nodes.delay(about(0, 'forward'));
    await nodes.begin(writer, `SET ${a} 1`, `RPUSH ${b} ready`);
    expect(await nodes.replies(worker, 1)).toEqual([[b, 'ready']]);
    for (const [at, [requests]] of looks.entries()) await nodes.begin(readers[at]!, ...requests);
    nodes.release();
    for (const [at, [requests, seen]] of looks.entries())
      expect((await nodes.replies(readers[at]!, requests.length)).at(-1), String(requests)).toEqual(seen);
  });

  test('a read waits for the first write through a failover of its shard', async () => {
    const nodes = await start();
    const { a, b } = nodes;
    const [writer, reader] = [await nodes.client(), await nodes.client()];
    const leader = nodes.leader(0);
    nodes.delay((sent) => sent.to === leader && about(0, 'forward')(sent));
    await nodes.begin(writer, `INCR ${a}`, `INCR ${b}`);
    await nodes.begin(reader, `GET ${b}`, `GET ${a}`);
    nodes.kill(leader);
    expect(await nodes.replies(reader, 2)).toEqual(['1', '1']);
    expect(await nodes.replies(writer, 2)).toEqual([1, 1]);
  });

  test('the events of a pipeline arrive in its order', async () => {
    const nodes = await start();
    const { a, b } = nodes;
    const subscriber = await nodes.client(
      'CONFIG SET notify-keyspace-events E$',
      'SUBSCRIBE __keyevent@0__:set',
    );
    const writer = await nodes.client();
    for (const type of ['forward', 'stream']) {
      subscriber.pushes.length = 0;
      nodes.delay(about(0, type));
      await nodes.begin(writer, `SET ${a} 1`, `SET ${b} 1`);
      nodes.release();
      await nodes.replies(writer, 2);
      while (subscriber.pushes.length < 2) await nodes.pass(1);
      expect(
        subscriber.pushes.map((items) => items.at(-1)),
        type,
      ).toEqual([a, b]);
    }
  });
});

test('a read of another slot does not wait for a write', async () => {
  const nodes = await atStranger();
  const [writer, reader] = [await nodes.client(), await nodes.client()];
  nodes.delay(about(0, 'forward'));
  await nodes.begin(writer, `SET ${nodes.a} 1`);
  const replies = nodes.replies(reader, 1);
  await nodes.begin(reader, `GET ${nodes.b}`);
  expect([await replies, writer.replies.length]).toEqual([[null], 3]);
});

test('of two reads in a pipeline, the second is not older than the first', async () => {
  const nodes = await atStranger();
  const { a, b } = nodes;
  const [writer, reader] = [await nodes.client(), await nodes.client()];
  nodes.delay(about(0, 'read'));
  await nodes.begin(reader, `GET ${a}`, `GET ${b}`);
  await nodes.begin(writer, `SET ${b} 1`, `SET ${a} 1`);
  await nodes.replies(writer, 2);
  nodes.release();
  expect(await nodes.replies(reader, 2)).toEqual(['1', '1']);
});

test('a count of all shards does not have the second write without the first', async () => {
  const nodes = await atStranger();
  const { a, b } = nodes;
  const [writer, reader] = [await nodes.client(), await nodes.client()];
  nodes.delay(about(0, 'read'));
  await nodes.begin(reader, 'DBSIZE');
  await nodes.begin(writer, `SET ${b} 1`, `MSET ${a} 1 {${a}}other 1`);
  await nodes.replies(writer, 2);
  nodes.release();
  expect(await nodes.replies(reader, 1)).toEqual([3]);
});

test('a subscriber to expiries makes no pipeline wait', async () => {
  const nodes = await atStranger();
  await nodes.client('CONFIG SET notify-keyspace-events EA', 'SUBSCRIBE __keyevent@0__:expired');
  const [writer, reader] = [await nodes.client(), await nodes.client()];
  nodes.delay(about(0, 'forward'));
  await nodes.begin(writer, `SET ${nodes.a} 1`, `SET ${nodes.b} 1`);
  await nodes.begin(reader, `GET ${nodes.b}`);
  expect(await nodes.replies(reader, 1)).toEqual(['1']);
});

describe('BACKUP HOLD', () => {
  test('waits for the writes that have begun, and holds back later ones until it is released', async () => {
    const nodes = await atStranger();
    const { a, b } = nodes;
    const [backup, writer] = [await nodes.client(), await nodes.client()];
    nodes.delay(about(0, 'forward'));
    await nodes.begin(writer, `SET ${a} 1`);
    await nodes.begin(backup, 'BACKUP HOLD 60000', `GET ${b}`, 'BACKUP RELEASE');
    await nodes.begin(writer, `SET ${b} 1`);
    expect(backup.replies).toHaveLength(3);
    nodes.release();
    expect(await nodes.replies(backup, 3)).toEqual(['OK', null, 'OK']);
    expect(await nodes.replies(writer, 2)).toEqual(['OK', 'OK']);
  });

  test('ends with its connection, and after its time, which the release then says', async () => {
    const nodes = await atStranger();
    const [closing, slow, writer] = [await nodes.client(), await nodes.client(), await nodes.client()];
    await nodes.begin(closing, 'BACKUP HOLD 60000');
    await nodes.begin(slow, 'BACKUP HOLD 0', 'BACKUP HOLD 1');
    await nodes.begin(writer, `SET ${nodes.a} 1`);
    closing.destroy();
    expect(await nodes.replies(writer, 1)).toEqual(['OK']);
    await nodes.begin(slow, 'BACKUP RELEASE');
    expect(await nodes.replies(slow, 3)).toEqual([
      expect.stringMatching(/^-ERR/),
      'OK',
      expect.stringMatching(/^-TRYAGAIN/),
    ]);
  });
});
