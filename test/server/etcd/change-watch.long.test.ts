/** The feed of changes on a real etcd, while its members fail. */
import { describe, expect, it, onTestFinished } from 'vitest';
import { METHODS } from '../../../src/contracts/etcd/messages.js';
import { ChangeWatch } from '../../../src/server/etcd/change-watch.js';
import { EtcdClient } from '../../../src/server/etcd/client/etcd-client.js';
import { KeyNames } from '../../../src/server/etcd/keys/key-names.js';
import { eventually } from '../../eventually.js';
import { linesOf } from './change-lines.js';
import { EtcdCluster, type EtcdNode, hasEtcd } from './etcd-cluster.js';
import { portsFor } from './ready-gateways.js';
import { REAL_TIME } from './real-time.js';

/** Calls etcd through its JSON interface, which shares no code with the feed. */
async function post(
  { endpoint }: EtcdNode,
  method: string,
  request: object,
  timeoutMs = 20_000,
): Promise<void> {
  const body = JSON.stringify(request, (name, value) =>
    name === 'key' || name === 'value' ? btoa(value) : value,
  );
  const signal = AbortSignal.timeout(timeoutMs);
  const response = await fetch(`${endpoint}/v3/kv/${method}`, { method: 'POST', body, signal });
  expect(response.ok, await response.text()).toBe(true);
}

/** A linearizable read succeeds only under a leader that is alive, so the following write is not lost. */
async function untilServing(node: EtcdNode): Promise<void> {
  await eventually(() => post(node, 'range', { key: 'ready' }, 1000));
}

async function startEtcd(size: number): Promise<EtcdCluster> {
  const cluster = EtcdCluster.start(await portsFor(size));
  onTestFinished(() => cluster.stop());
  for (const node of cluster.nodes) await untilServing(node);
  return cluster;
}

/** Follows the feed as a gateway does. */
async function follow({ nodes }: EtcdCluster): Promise<string[]> {
  const endpoints = nodes.map(({ endpoint }) => endpoint);
  const access = { endpoints, prefix: 'p/', user: null, password: null, certificates: {} };
  const client = new EtcdClient(access, { id: null, save: () => undefined }, REAL_TIME);
  const watch = new ChangeWatch(client, new KeyNames('p/'), REAL_TIME);
  const timer = setInterval(() => {
    for (const endpoint of endpoints) void client.askAt(endpoint, METHODS.status, {}, 1000);
    watch.tick();
  }, 100);
  onTestFinished(() => {
    clearInterval(timer);
    client.close();
  });
  await eventually(() => expect(client.endpoint).toBe(endpoints[0]));
  return linesOf(watch);
}

describe.skipIf(!hasEtcd)('the feed of changes on etcd', () => {
  it('reports each change once and in order, while its member hangs or is killed', async () => {
    const cluster = await startEtcd(3);
    const [first, second] = cluster.nodes as [EtcdNode, EtcdNode];
    await post(first, 'put', { key: 'p/0/old', value: '0' });
    const lines = await follow(cluster);
    const success = ['p/0/a', 'p/15/b', 'other', 'p/message'].map((key, at) => ({
      requestPut: { key, value: at + 1 },
    }));
    await post(first, 'txn', { success });
    const expected = ['0/a=1, 15/b=2, note message=4'];
    await eventually(() => expect(lines).toEqual(expected));
    await first.member.pause();
    await untilServing(second);
    await post(second, 'deleterange', { key: 'p/0/a' });
    expected.push('delete 0/a');
    await eventually(() => expect(lines).toEqual(expected));
    first.member.resume();
    await second.member.kill();
    await untilServing(first);
    await post(first, 'put', { key: 'p/0/c', value: 5 });
    await eventually(() => expect(lines).toEqual([...expected, '0/c=5']));
  });
});
