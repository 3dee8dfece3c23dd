/** What the nodes tell each other for their subscribers, on real processes. */
import { expect, onTestFinished, test } from 'vitest';
import type { ClusterStatus } from '../../../src/cluster/api/status.js';
import { eventually } from '../../eventually.js';
import { hasProgram } from '../../process/cluster.js';
import { TestClient } from '../../server/redis/harness.js';
import { EndpointCluster } from './endpoint-cluster.js';

async function open(port: number): Promise<TestClient> {
  const client = await TestClient.open(port);
  onTestFinished(() => client.destroy());
  return client;
}

test.for(['--standalone', '--endpoint --shards 4'])(
  'with %s, notifications stay on through restarts of all nodes in turn, but not of the cluster',
  async (flags) => {
    const cluster = new EndpointCluster();
    const { port } = await cluster.up(...flags.split(' '));
    const settingAt = async (at: number) =>
      ((await (await open(at)).call('CONFIG GET notify-keyspace-events')) as string[])[1];
    expect(await (await open(port)).call('CONFIG SET notify-keyspace-events E$')).toBe('OK');
    const { nodes }: ClusterStatus = await cluster.json('status');
    for (const node of nodes) {
      await cluster.output('node', 'restart', node.id);
      await eventually(async () => expect(await settingAt(node.port)).toBe('$E'));
    }
    const [subscriber, writer] = [await open(port), await open(port)];
    await subscriber.call('SUBSCRIBE __keyevent@0__:set');
    const keys = [...'abcdefgh'];
    await writer.ask(...keys.map((key) => `SET ${key} 1`));
    const messages = (await subscriber.next(keys.length)) as string[][];
    expect(messages.map(([, , key]) => key).sort()).toEqual(keys);
    await cluster.output('down');
    await cluster.up();
    expect(await settingAt(port)).toBe('');
  },
);

test.for(['raft', 'etcd'])(
  'under %s, a client that listens to Sentinel as Lettuce does learns of the next master',
  async (engine, { skip }) => {
    skip(engine === 'etcd' && !hasProgram('etcd'), 'needs etcd');
    const cluster = new EndpointCluster();
    const { port } = await cluster.up('--endpoint', '--engine', engine);
    const { leader, nodes }: ClusterStatus = await cluster.json('wait', '--for', 'leader');
    const master = nodes.find(({ id }) => id === leader)!;
    const follower = nodes.find(({ id }) => id !== leader)!;
    const [application, listener, asker] = [
      await open(port),
      await open(follower.port),
      await open(master.port),
    ];
    // It asks only one sentinel, and not the one that will announce the failover.
    await asker.call('SENTINEL MASTER default');
    await Promise.all([application, listener, asker].map((client) => client.call('PSUBSCRIBE *')));
    await eventually(async () => {
      await cluster.output('leader', 'transfer', 'random');
      expect(listener.received).toContain('+switch-master');
    });
    expect(await application.call('PING')).toEqual(['pong', '']);
  },
);
