/** What clients of a gateway see while members of etcd do not answer, or have no room. */
import { afterEach, beforeEach, describe, expect, it, onTestFinished } from 'vitest';
import type { NodeConnection } from '../../../src/cluster/client/node-connection.js';
import { freePort } from '../../cluster/local/free-ports.js';
import { eventually } from '../../eventually.js';
import { plain } from '../store/machine.js';
import { EtcdCluster, hasEtcd } from './etcd-cluster.js';
import { MutedProxy } from './muted-proxy.js';
import { connectTo, portsFor, ready } from './ready-gateways.js';

const ANSWER_MS_MAX = 20_000;

describe.skipIf(!hasEtcd)('a gateway whose etcd members are lost (needs etcd)', () => {
  let cluster: EtcdCluster;
  let connection: NodeConnection;

  beforeEach(async () => {
    cluster = EtcdCluster.start(await portsFor(3));
    const [first] = cluster.nodes;
    first!.gateway.start();
    await eventually(async () => {
      connection = await connectTo(first!);
    });
    await eventually(async () => expect(await ask('SET a 1')).toBe('OK'));
    // The other two members are enough for that write, so the first may not even have joined them yet.
    await eventually(async () => {
      const options = { method: 'POST', body: JSON.stringify({ key: btoa('conclave/0/a') }) };
      const answer = await fetch(`${first!.endpoint}/v3/kv/range`, options);
      expect(await answer.json()).toMatchObject({ kvs: [{ value: btoa('1') }] });
    });
  });

  afterEach(async () => {
    connection.close();
    await cluster.stop();
  });

  async function ask(text: string): Promise<unknown> {
    return plain(await connection.call(text.split(' '), ANSWER_MS_MAX));
  }

  it('uses another member while its own is paused', async () => {
    await cluster.nodes[0]!.member.pause();
    await eventually(async () => expect(await ask('GET a')).toBe('1'));
    await eventually(async () => expect(await ask('SET a 2')).toBe('OK'));
    cluster.nodes[0]!.member.resume();
    expect(await ask('GET a')).toBe('2');
  });

  it('rejects commands without a majority, answers stale reads, and serves again afterwards', async () => {
    await Promise.all(cluster.nodes.slice(1).map(({ member }) => member.kill()));
    // Until the last member notices, it accepts writes that it cannot complete.
    await eventually(async () =>
      expect(await ask('SET a lost')).toMatch(
        /^CLUSTERDOWN no member of etcd with a leader answered within \d+ ms/,
      ),
    );
    expect(await ask('GET a')).toMatch(/^CLUSTERDOWN /);
    expect(await ask('READONLY')).toBe('OK');
    expect(await ask('GET a')).toBe('1');
    expect(await ask('DBSIZE')).toBe(1);
    expect(await ask('READWRITE')).toBe('OK');
    for (const { member } of cluster.nodes.slice(1)) member.start();
    await eventually(async () => expect(await ask('SET b 1')).toBe('OK'));
    const members = new Map((await ask('ETCD STATUS')) as [string, unknown][]).get('etcdmembers');
    expect(members).toHaveLength(3);
  });
});

/** Starts the gateway of a single member. The returned function sends it a command. */
async function clientOf(cluster: EtcdCluster): Promise<(...words: string[]) => Promise<unknown>> {
  onTestFinished(() => cluster.stop());
  cluster.startGateways();
  await ready(cluster);
  const connection = await connectTo(cluster.nodes[0]!);
  onTestFinished(() => connection.close());
  return async (...words) => plain(await connection.call(words, ANSWER_MS_MAX));
}

describe.skipIf(!hasEtcd)('a gateway that gets no answer to a write (needs etcd)', () => {
  it('finds the real reply, and does not repeat the write', async () => {
    const [ports, proxyPort] = [await portsFor(1), await freePort()];
    const proxy = new MutedProxy(ports[0]!);
    await proxy.listen(proxyPort);
    onTestFinished(() => proxy.close());
    const cluster = EtcdCluster.start(ports, { access: { endpoints: [`http://127.0.0.1:${proxyPort}`] } });
    const ask = await clientOf(cluster);
    expect(await ask('INCR', 'counter')).toBe(1);
    // Muting at once could drop an answer that the gateway needs before it sends the write.
    proxy.mutingTexts = ['0/counter', '~receipts/'];
    const reply = ask('INCR', 'counter');
    await eventually(async () => {
      const key = Buffer.from('conclave/0/counter').toString('base64');
      const options = { method: 'POST', body: JSON.stringify({ key }) };
      const answer = await fetch(`${cluster.nodes[0]!.endpoint}/v3/kv/range`, options);
      expect(await answer.json()).toMatchObject({ kvs: [{ value: Buffer.from('2').toString('base64') }] });
    });
    proxy.disconnect();
    expect(await reply).toBe(2);
    await eventually(async () => expect(await ask('GET', 'counter')).toBe('2'));
  });
});

describe.skipIf(!hasEtcd)('a gateway to a full etcd (needs etcd)', () => {
  it('stores what it acknowledges, and nothing that it rejects', async () => {
    const cluster = EtcdCluster.start(await portsFor(1), { options: ['--quota-backend-bytes', '8000000'] });
    const ask = await clientOf(cluster);
    const replies: string[] = [];
    while (!replies.at(-1)?.startsWith('MISCONF')) {
      expect(replies.length).toBeLessThan(1000);
      const batch = Array.from({ length: 5 }, (_, number) => `full:${replies.length + number}`);
      replies.push(
        ...((await Promise.all(batch.map((key) => ask('SET', key, 'x'.repeat(50_000))))) as string[]),
      );
    }
    for (const [number, reply] of replies.entries()) {
      const exists = await ask('EXISTS', `full:${number}`);
      if (reply === 'OK') expect(exists).toBe(1);
      else if (!reply.startsWith('UNKNOWNOUTCOME')) expect(exists).toBe(0);
    }
    expect(await ask('DEL', 'full:0')).toBe(1);
  });
});
