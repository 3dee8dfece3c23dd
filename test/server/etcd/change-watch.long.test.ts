/** The feed of changes on a real etcd, while its members fail. */
import { cpSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { METHODS } from '../../../src/contracts/etcd/messages.js';
import { ChangeWatch } from '../../../src/server/etcd/change-watch.js';
import { EtcdClient } from '../../../src/server/etcd/client/etcd-client.js';
import { KeyNames } from '../../../src/server/etcd/keys/key-names.js';
import type { Change } from '../../../src/server/store/changes/change.js';
import { eventually } from '../../eventually.js';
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

function textOf(change: Change): string {
  if (change.kind === 'note') return `note ${change.name}=${change.value}`;
  if (change.kind === 'put') return `${change.database}/${change.key}=${change.record.value}`;
  return 'key' in change ? `${change.kind} ${change.database}/${change.key}` : change.kind;
}

/** Follows the feed as a gateway does. While `isHeld`, it does not open a new stream. */
async function follow({ nodes }: EtcdCluster): Promise<{ lines: string[]; isHeld: boolean }> {
  const endpoints = nodes.map(({ endpoint }) => endpoint);
  const access = { endpoints, prefix: 'p/', user: null, password: null, certificates: {} };
  const client = new EtcdClient(access, { id: null, save: () => undefined }, REAL_TIME);
  const watch = new ChangeWatch(client, new KeyNames('p/'), REAL_TIME);
  const followed = { lines: [] as string[], isHeld: false };
  const ignore = (): void => undefined;
  const timer = setInterval(() => {
    for (const endpoint of endpoints) client.callAt(endpoint, METHODS.status, {}, 1000, ignore, ignore);
    if (!followed.isHeld) watch.tick();
  }, 100);
  onTestFinished(() => {
    clearInterval(timer);
    client.close();
  });
  await eventually(() => expect(client.endpoint).toBe(endpoints[0]));
  await new Promise<void>((live) =>
    watch.subscribe({
      changed: ({ changes }) => followed.lines.push(changes.map(textOf).join(', ')),
      missed: () => followed.lines.push('missed'),
      live,
    }),
  );
  return followed;
}

describe.skipIf(!hasEtcd)('the feed of changes on etcd', () => {
  it('reports each change once and in order, while its member hangs or is killed', async () => {
    const cluster = await startEtcd(3);
    const [first, second] = cluster.nodes as [EtcdNode, EtcdNode];
    await post(first, 'put', { key: 'p/0/old', value: '0' });
    const { lines } = await follow(cluster);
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

  it('reports a gap after a compaction and after a return to older data, and continues', async () => {
    const cluster = await startEtcd(1);
    const [node] = cluster.nodes as [EtcdNode];
    const [data, copy] = [join(cluster.folder, 'n1', 'etcd'), join(cluster.folder, 'copy')];
    const followed = await follow(cluster);
    const restart = async (meanwhile: () => void): Promise<void> => {
      await node.member.kill();
      meanwhile();
      node.member.start();
      await untilServing(node);
    };
    followed.isHeld = true;
    await restart(() => cpSync(data, copy, { recursive: true }));
    for (const value of [1, 2, 3]) await post(node, 'put', { key: 'p/0/a', value });
    await post(node, 'compaction', { revision: 4 });
    followed.isHeld = false;
    await eventually(() => expect(followed.lines).toEqual(['missed']));
    await restart(() => {
      rmSync(data, { recursive: true });
      cpSync(copy, data, { recursive: true });
    });
    await eventually(() => expect(followed.lines).toEqual(['missed', 'missed']));
    await post(node, 'put', { key: 'p/0/b', value: 1 });
    await eventually(() => expect(followed.lines).toEqual(['missed', 'missed', '0/b=1']));
  });
});
