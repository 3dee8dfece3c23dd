/** The endpoint under every engine, through faults and changes of the members, and from its start to its end. */

import { once } from 'node:events';
import { rmSync, writeFileSync } from 'node:fs';
import { connect, createServer } from 'node:net';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { expect, onTestFinished, test } from 'vitest';
import { findProgram } from '../../../src/base/system/programs.js';
import type { ClusterStatus } from '../../../src/cluster/api/status.js';
import { requireClusterRecord } from '../../../src/cluster/local/registry/cluster-record.js';
import { endpointFile } from '../../../src/cluster/local/registry/endpoint-file.js';
import { saveOperation } from '../../../src/cluster/local/registry/operations.js';
import { shardOfKey } from '../../../src/contracts/shards/slots.js';
import { eventually } from '../../eventually.js';
import { EndpointCluster, WITHOUT_PROXY } from './endpoint-cluster.js';

test.for([
  ['raft', 'node kill'],
  ['raft', 'fault isolate'],
  ['paxos', 'fault isolate'],
  ['etcd', 'node pause'],
] as const)('under %s with a password, "%s" moves even an idle client', async ([engine, fault], { skip }) => {
  skip(engine === 'etcd' && findProgram('etcd', process.env) === null, 'needs etcd');
  const cluster = new EndpointCluster();
  const file = join(cluster.home.folder, 'password');
  writeFileSync(file, 'p@ss wörd', { mode: 0o600 });
  const { host, port } = await cluster.up(...WITHOUT_PROXY, '--engine', engine, '--password-file', file);
  expect(await text(connect(port, host).end('GET a\r\n'))).toMatch(/^-NOAUTH/);
  const { closed, node, redis } = await cluster.connect();
  await redis.incr('count');
  await cluster.output(...fault.split(' '), node);
  await closed;
  expect(await (await cluster.connect()).redis.incr('count')).toBe(2);
});

test('a node that returns from a pause drops the write that its client has left behind', async () => {
  const cluster = new EndpointCluster();
  await cluster.up(...WITHOUT_PROXY);
  const { node, redis } = await cluster.connect();
  await cluster.output('node', 'pause', node);
  await expect(redis.set('order', 'paid')).rejects.toThrow('Connection is closed');
  await (await cluster.connect()).redis.set('order', 'shipped');
  await cluster.output('node', 'resume', node);
  // A node keeps the order of its writes, so the old one is decided once this one is.
  await cluster.output('put', 'later', '1', '--at', node);
  expect(await cluster.output('get', 'order')).toBe('shipped');
});

test('without a majority, connections stay and get errors; without a node, new ones learn why', async () => {
  const cluster = new EndpointCluster();
  const { host, port } = await cluster.up(...WITHOUT_PROXY);
  const { node, redis } = await cluster.connect();
  await cluster.output('node', 'kill', ['n1', 'n2', 'n3'].filter((id) => id !== node).join());
  const greeting = text(connect(port, host).end('PING\r\n'));
  // A leader rightly answers reads until its lease has ended.
  await eventually(() => expect(redis.get('a')).rejects.toThrow(/^CLUSTERDOWN/));
  expect([await redis.ping(), await greeting]).toEqual(['PONG', '+PONG\r\n']);
  await cluster.output('node', 'kill', node);
  expect(await text(connect(port, host).end('PING\r\n'))).toMatch(/^-CLUSTERDOWN No node/);
});

test('it follows the members until none of the first is left', async () => {
  const cluster = new EndpointCluster();
  await cluster.up(...WITHOUT_PROXY, '--nodes', '1');
  const first = await cluster.connect();
  await cluster.output('node', 'add');
  await first.redis.set('a', 'kept');
  await cluster.output('node', 'remove', 'n1');
  await first.closed;
  const { node, redis } = await cluster.connect();
  expect([node, await redis.get('a')]).toEqual(['n2', 'kept']);
});

test('it keeps its port after a crash and a restart, and ends when its files are deleted', async () => {
  const cluster = new EndpointCluster();
  expect(await cluster.up('--nodes', '1', '--no-endpoint')).toBeUndefined();
  const { pid, port } = await cluster.up('--endpoint');
  expect(await cluster.output('doctor')).not.toContain('endpoint');
  process.kill(Number(pid ?? Number.NaN), 'SIGKILL');
  await eventually(async () => expect(await cluster.output('status')).toContain(`:${port}   crashed`));
  expect(await cluster.output('doctor', '--fix')).toContain('start the endpoint');
  expect((await cluster.connect()).node).toBe('p1');
  await cluster.output('down');
  await cluster.output('node', 'start', 'all');
  expect(await cluster.output('status')).toContain(`:${port}   running`);
  rmSync(cluster.home.clustersFolder, { recursive: true });
  await eventually(() => expect(cluster.pids()).toEqual([]));
});

test('an upgrade replaces its process, on the same port', async () => {
  const cluster = new EndpointCluster();
  const { pid, port } = await cluster.up('--endpoint', '--nodes', '1');
  const record = requireClusterRecord(cluster.home, 'default');
  saveOperation(cluster.home, record, { kind: 'upgrade', command: 'conclave upgrade' });
  await cluster.output('upgrade');
  expect(await cluster.json('status')).toMatchObject({ endpoint: { port, process: 'running' } });
  expect(cluster.pids()).not.toContain(pid);
});

test('a taken port or a damaged file is reported with a way out', async () => {
  const cluster = new EndpointCluster();
  const { host, port } = await cluster.up('--endpoint', '--nodes', '1');
  await cluster.output('down');
  const other = createServer().listen(port, host);
  onTestFinished(() => void other.close());
  await once(other, 'listening');
  expect(await cluster.failure('up')).toMatchObject({ code: 'PORT_TAKEN' });
  expect((await cluster.run(['doctor'])).stdout).toContain(`needs port ${port}`);
  writeFileSync(endpointFile(cluster.home, 'default'), '{');
  expect((await cluster.failure('env')).hint).toContain('conclave up --no-endpoint ; conclave up --endpoint');
  expect(await cluster.up('--no-endpoint')).toBeUndefined();
  expect((await cluster.up('--endpoint')).port).toBeGreaterThan(port);
});

test('with shards, a client sees all keys and no redirection, also once half of the nodes are lost', async () => {
  const cluster = new EndpointCluster();
  await cluster.up(
    ...WITHOUT_PROXY,
    '--nodes',
    '6',
    '--shards',
    '4',
    '--redirects',
    '--election-timeout',
    '1000',
  );
  const { redis } = await cluster.connect();
  const keys = Array.from({ length: 20 }, (_, at) => `key${at}`);
  for (const key of keys) await redis.set(key, 'kept');
  expect([await redis.dbsize(), (await redis.keys('*')).sort()]).toEqual([keys.length, [...keys].sort()]);
  const { nodes, shards }: ClusterStatus = await cluster.json('status');
  const { replicas } = shards[shardOfKey('key0', 4)]!;
  await cluster.output('node', 'kill', nodes.flatMap(({ id }) => (replicas.includes(id) ? [] : id)).join());
  const next = await cluster.connect();
  expect(await next.redis.append('key0', ' and changed')).toBe('kept and changed'.length);
  // The node that the endpoint prefers is alive, but serves nothing.
  await cluster.output('fault', 'isolate', next.node);
  await next.closed;
  expect(await (await cluster.connect()).redis.get('key0')).toBe('kept and changed');
});
