/** Changes that etcd sends in one answer of many megabytes reach watchers and disturb no subscriber. */
import { Redis } from 'ioredis';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { PushReply, type Reply } from '../../../src/base/resp/reply.js';
import { followCommand } from '../../../src/cluster/client/follow-command.js';
import type { NodeConnection } from '../../../src/cluster/client/node-connection.js';
import { EtcdCluster, type EtcdNode, hasEtcd, PATIENT } from './etcd-cluster.js';
import { connectTo, portsFor, ready } from './ready-gateways.js';

const ANSWER_MS_MAX = 60_000;
const LARGE = 'x'.repeat(100_000);

describe.skipIf(!hasEtcd)('large answers of etcd (needs etcd)', () => {
  let cluster: EtcdCluster;
  let writer: NodeConnection;

  beforeAll(async () => {
    cluster = EtcdCluster.start(await portsFor(1), PATIENT);
    cluster.startGateways();
    await ready(cluster);
    writer = await connectTo(cluster.nodes[0] as EtcdNode);
  });

  afterAll(async () => {
    writer.close();
    await cluster.stop();
  });

  const call = (...words: string[]): Promise<Reply> => writer.call(words, ANSWER_MS_MAX);

  /** The pushes of one kind, as they arrive. */
  async function follow(kind: string, ...words: string[]): Promise<(readonly Reply[])[]> {
    const pushes: (readonly Reply[])[] = [];
    const connection = await connectTo(cluster.nodes[0] as EtcdNode);
    onTestFinished(() => connection.close());
    await followCommand(connection, words, ANSWER_MS_MAX, (reply) => {
      if (reply instanceof PushReply && reply.items[0] === kind) pushes.push(reply.items.slice(1));
    });
    return pushes;
  }

  it('a watcher gets its past changes, however much was written to other keys between them', async () => {
    await call('SET', 'flag', 'first');
    for (let count = 0; count < 100; count += 1) await call('SET', 'other', LARGE + count);
    await call('SET', 'flag', 'second');
    const pushes = await follow('changes', 'CHANGES', 'FOLLOW', 'KEY', 'flag', 'FROM', '1');
    await expect.poll(() => JSON.stringify(pushes)).toMatch(/first.*second/);
  });

  it('a flush of 18 MB is one revision for watchers, and subscribers stay connected', async () => {
    for (let count = 0; count < 180; count += 1) await call('SET', `large:${count}`, LARGE);
    const messages = await follow('message', 'SUBSCRIBE', 'news');
    const pushes = await follow('changes', 'CHANGES', 'FOLLOW', 'PREFIX', 'large:');
    await call('FLUSHDB');
    await call('PUBLISH', 'news', 'still here');
    await expect.poll(() => messages).toEqual([['news', 'still here']]);
    await expect.poll(() => pushes).toHaveLength(1);
    expect(JSON.stringify(pushes).match(/large:\d+/g)).toHaveLength(180);
  });

  it('a blocked client is woken after a flush of 40,000 keys', async () => {
    for (let batch = 0; batch < 400; batch += 1)
      await call(
        'MSET',
        ...Array.from({ length: 100 }, (_, at) => [`small:${batch}:${at}`, 'v'.repeat(30)]).flat(),
      );
    const pushes = await follow('changes', 'CHANGES', 'FOLLOW', 'KEY', 'small:0:0');
    const worker = new Redis(writer.address.clientPort, writer.address.host);
    onTestFinished(() => worker.disconnect());
    const popped = worker.blpop('queue', 0);
    await expect
      .poll(async () => JSON.stringify(await call('INFO', 'clients')))
      .toContain('blocked_clients:1');
    await call('FLUSHALL');
    await call('RPUSH', 'queue', 'job');
    await expect.poll(() => JSON.stringify(pushes), { timeout: ANSWER_MS_MAX }).toContain('small:0:0');
    expect(await popped).toEqual(['queue', 'job']);
  });

  it('a history that is too large is refused with the reason, and disturbs no watcher of the present', async () => {
    const write = async (name: string): Promise<void> => {
      for (let count = 0; count < 72; count += 1) await call('SET', `${name}:${count}`, LARGE.repeat(10));
    };
    await call('SET', 'flag', 'before');
    const present = await follow('changes', 'CHANGES', 'FOLLOW', 'KEY', 'flag');
    await call('SET', 'flag', 'start');
    await expect.poll(() => present).toHaveLength(1);
    const refusal = async (): Promise<string> => {
      const ends = await follow(
        'ended',
        'CHANGES',
        'FOLLOW',
        'PREFIX',
        'fl',
        'FROM',
        String(present[0]?.[0]),
      );
      await expect.poll(() => ends, { timeout: ANSWER_MS_MAX }).toHaveLength(1);
      return String(ends[0]?.[1]);
    };
    await write('first');
    expect(await refusal()).toMatch(/^COMPACTED .* at most 64 MiB at once/);
    // With its previous values, this revision is too large for one answer.
    await call('FLUSHDB');
    await expect.poll(() => present[1]?.[1], { timeout: ANSWER_MS_MAX }).toEqual([['delete', 'flag', null]]);
    await write('second');
    // The size of the database follows the writes with a delay.
    await expect.poll(refusal, { timeout: ANSWER_MS_MAX }).toMatch(/^COMPACTED .* at most 128 MiB/);
    await call('SET', 'flag', 'end');
    await expect.poll(() => present[2]?.[1]).toEqual([['put', 'flag', 'end']]);
  });
});
