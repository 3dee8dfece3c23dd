/** Client-side caching on every node of real clusters: leaders, followers, nodes without the shard, and gateways to etcd. */
import { expect, onTestFinished, test } from 'vitest';
import { eventually } from '../eventually.js';
import { hasEtcd } from '../server/etcd/etcd-cluster.js';
import { TestClient, until } from '../server/redis/harness.js';
import { Cluster } from './cluster.js';

async function connect(cluster: Cluster, id: string, options?: string): Promise<TestClient> {
  const client = await TestClient.open(cluster.member(id).clientPort);
  onTestFinished(() => client.destroy());
  if (options !== undefined)
    expect((await client.ask('HELLO 3', `CLIENT TRACKING ${options}`))[1]).toBe('OK');
  return client;
}

const keysOf = (client: TestClient): unknown[] => client.pushes.flatMap(([, keys]) => keys);
const untilInvalidated = (client: TestClient, key: string | null): Promise<void> =>
  until(() => keysOf(client).includes(key));

async function checkNode(cluster: Cluster, id: string): Promise<void> {
  const writer = await connect(cluster, cluster.others(id)[0] ?? '');
  const client = await connect(cluster, id, 'ON');
  const skipping = await connect(cluster, id, `ON BCAST PREFIX {${id}}own NOLOOP`);
  const [plain, queued, scripted, own] = ['plain', 'queued', 'scripted', 'own'].map(
    (name) => `{${id}}${name}`,
  ) as [string, string, string, string];
  await client.ask(`GET ${plain}`, 'MULTI', `PTTL ${queued}`, `GET ${queued}`, 'EXEC', `GET ${own}`);
  await client.call(['EVAL', 'return redis.call("GET", KEYS[1])', '1', scripted]);
  expect(keysOf(client), id).toEqual([]);

  await writer.ask(`SET ${plain} 1`, 'MULTI', `SET ${queued} 1`, 'EXEC');
  await writer.call(['EVAL', 'redis.call("SET", KEYS[1], 1)', '1', scripted]);
  for (const key of [plain, queued, scripted]) await untilInvalidated(client, key);

  await client.ask(`SET ${own} 1`, 'GET other');
  expect(keysOf(client), id).toContain(own);
  await untilInvalidated(skipping, own);
  await skipping.ask(`SET ${own}:expiring 1 PX 1`, `SET ${own}:hidden 1`);
  await writer.call(`SET ${own}:shown 1`);
  for (const end of ['shown', 'expiring']) await untilInvalidated(skipping, `${own}:${end}`);
  expect(keysOf(skipping), id).not.toContain(`${own}:hidden`);
}

test.for([
  ['Raft', 3, []],
  ['shards', 3, ['--shards', '2', '--replicas', '1']],
  ['etcd', 3, ['--engine', 'etcd']],
] as const)('a write through any node invalidates: %s', async ([name, nodes, flags], { skip }) => {
  if (name === 'etcd' && !hasEtcd) skip();
  const cluster = await Cluster.up({ nodes, flags });
  await Promise.all(cluster.ids.map((id) => checkNode(cluster, id)));
  const client = await connect(cluster, 'n1', 'ON');
  await client.call('GET {n1}plain');
  await (await connect(cluster, 'n2')).call('FLUSHALL');
  await untilInvalidated(client, name === 'etcd' ? '{n1}plain' : null);
});

test.skipIf(!hasEtcd)('a gateway that has lost the majority of etcd invalidates everything', async () => {
  const cluster = await Cluster.up({ nodes: 3, flags: ['--engine', 'etcd'], timing: 'default' });
  const client = await connect(cluster, 'n1', 'ON');
  await eventually(async () => expect(await client.call('GET key')).toBeNull());
  await cluster.command('node', 'pause', 'n2,n3');
  await untilInvalidated(client, null);
});

test('Paxos refuses with the reason', async () => {
  const cluster = await Cluster.up({ nodes: 1, flags: ['--engine', 'paxos'] });
  const client = await connect(cluster, 'n1');
  expect(await client.call('CLIENT TRACKING ON')).toMatch(/^-NOTSUPPORTED under Paxos a node does not learn/);
});
