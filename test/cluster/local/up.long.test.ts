import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs';
import { createServer } from 'node:net';
import { Redis } from 'ioredis';
import { afterEach, beforeEach, expect, onTestFinished, test, vi } from 'vitest';
import type { ClusterStatus } from '../../../src/cluster/api/status.js';
import { takeDown } from '../../../src/cluster/local/lifetime/down.js';
import { readNodeProcess } from '../../../src/cluster/local/processes/node-files.js';
import { isPortFree } from '../../../src/cluster/local/real-machine/network.js';
import { realMachine } from '../../../src/cluster/local/real-machine/real-machine.js';
import {
  readClusterRecord,
  requireClusterRecord,
} from '../../../src/cluster/local/registry/cluster-record.js';
import { writeSetting } from '../../../src/cluster/local/settings/settings-file.js';
import { clusterStatus, nodeProcessStateNow } from '../../../src/cluster/local/state/status.js';
import { freeBasePort } from './free-ports.js';
import { World } from './world.js';

let world: World;

beforeEach(() => {
  world = new World();
});

afterEach(() => world.remove());

test('creates a cluster whose files only the owner may read', async () => {
  const result = await world.up();
  expect(result.outcome).toBe('created');
  expect(result.status).toMatchObject({ cluster: 'default', leader: 'n1', term: 1, quorum: true });
  expect(result.status.nodes.map((node) => node.process)).toEqual(['running', 'running', 'running']);
  expect(world.pids()).toHaveLength(3);
  for (const file of [world.home.recordFile('default'), world.home.nodeConfigurationFile('default', 'n2')]) {
    expect(statSync(file).mode & 0o777).toBe(0o600);
  }
  expect(readClusterRecord(world.home, 'default')?.formed).toBe(true);
});

test('a new cluster of real nodes is up without waiting for an election timeout', async () => {
  Object.assign(world.home.machine, realMachine);
  // With the usual timeout, the other nodes would not wait for a first node that starts slowly.
  const { record } = await world.up({ 'election-timeout': 60_000 }, { timeoutMs: 30_000 });
  const redis = new Redis(record.members[0]?.clientPort ?? 0, '127.0.0.1');
  const events = (await redis.call('EVENTS', 'COUNT', '100')) as string[];
  redis.disconnect();
  const elections = events.map((event) => JSON.parse(event)).filter(({ to }) => to === 'candidate');
  expect(elections).toMatchObject([{ node: 'n1', reason: 'the cluster is new' }]);
});

test('reports that the cluster is already running', async () => {
  await world.up();
  const pids = world.pids();
  expect((await world.up()).outcome).toBe('already running');
  expect(world.pids()).toEqual(pids);
});

test('restarts a stopped cluster on the same ports, with the same identity', async () => {
  const first = await world.up();
  await takeDown(world.home, 'default', false, { timeoutMs: 1000 });
  expect(world.pids()).toEqual([]);
  const second = await world.up();
  expect(second.outcome).toBe('restarted');
  expect(second.record).toEqual({ ...first.record, formed: true, runs: { n1: 2, n2: 2, n3: 2 } });
});

test('starts the nodes that are down', async () => {
  await world.up();
  process.kill(readNodeProcess(world.home, 'default', 'n3')?.pid ?? 0, 'SIGKILL');
  await expect.poll(() => world.pids()).toHaveLength(2);
  expect(await world.up()).toMatchObject({ outcome: 'completed', started: ['n3'] });
});

test('uses the next free ports, and skips those of stopped clusters', async () => {
  const first = await world.up({ name: 'first' });
  await takeDown(world.home, 'first', false, { timeoutMs: 1000 });
  const ports = first.record.members.map((member) => member.clientPort);
  const blocked = Math.max(...ports) + 1;
  const blocker = createServer().listen(blocked, '127.0.0.1');
  const second = await world.up({ name: 'second' });
  blocker.close();
  const others = second.record.members.map((member) => member.clientPort);
  expect(others.filter((port) => ports.includes(port) || port === blocked)).toEqual([]);
});

test('chooses other ports if one is taken before the node binds it', async () => {
  world.behave({ n2: 'port taken once' });
  const result = await world.up();
  expect(result.outcome).toBe('created');
  expect(world.pids()).toHaveLength(3);
  expect(result.record.portsFixed).toBe(false);
});

test('never changes ports that the user chose', async () => {
  world.behave({ n2: 'port taken' });
  await expect(world.up({ 'base-port': await freeBasePort(3) })).rejects.toMatchObject({
    code: 'PORT_TAKEN',
    message: expect.stringContaining('n2'),
  });
  expect(world.pids()).toEqual([]);
  expect(readClusterRecord(world.home, 'default')).toBeNull();
});

test('reports a chosen port that is taken', async () => {
  const basePort = await freeBasePort(3);
  const blocker = createServer().listen(basePort + 1, '127.0.0.1');
  await expect(world.up({ 'base-port': basePort })).rejects.toMatchObject({
    code: 'PORT_TAKEN',
    message: expect.stringContaining(String(basePort + 1)),
  });
  blocker.close();
});

test('reports a node that exits during startup with the end of its log, and rolls back', async () => {
  world.behave({ n2: 'dies' });
  await expect(world.up()).rejects.toMatchObject({
    code: 'NODE_DID_NOT_START',
    message: expect.stringMatching(/n2 exited during startup \(exit code 3\).*\n.*terribly wrong/s),
  });
  expect(world.pids()).toEqual([]);
  expect(existsSync(world.home.clustersFolder)).toBe(false);
});

test('reports a node that is killed during startup, and rolls back', async () => {
  world.behave({ n3: 'silent' });
  const up = world.up();
  await expect.poll(() => readNodeProcess(world.home, 'default', 'n3')).not.toBeNull();
  process.kill(readNodeProcess(world.home, 'default', 'n3')?.pid ?? 0, 'SIGKILL');
  await expect(up).rejects.toMatchObject({
    message: expect.stringContaining('n3 exited during startup (SIGKILL)'),
  });
  expect(world.pids()).toEqual([]);
});

test('keeps everything after a failure if rollback is off', async () => {
  world.behave({ n2: 'dies' });
  await expect(world.up({ rollback: false })).rejects.toThrow();
  expect(world.pids()).toHaveLength(2);
  expect(existsSync(world.home.nodeLogFile('default', 'n2'))).toBe(true);
});

test('times out if no leader is elected, and rolls back', async () => {
  world.behave({ n1: 'no leader', n2: 'no leader', n3: 'no leader' });
  await expect(world.up({}, { timeoutMs: 600 })).rejects.toMatchObject({ code: 'NO_LEADER' });
  expect(world.pids()).toEqual([]);
});

test('an interrupt rolls back a new cluster', async () => {
  world.behave({ n1: 'silent' });
  const controller = new AbortController();
  const up = world.up({}, { signal: controller.signal });
  await expect.poll(() => world.pids().length).toBe(3);
  controller.abort();
  await expect(up).rejects.toMatchObject({ name: 'AbortError' });
  expect(world.pids()).toEqual([]);
  expect(readClusterRecord(world.home, 'default')).toBeNull();
});

test('an interrupted restart keeps the data', async () => {
  await world.up();
  await takeDown(world.home, 'default', false, { timeoutMs: 1000 });
  world.behave({ n1: 'silent' });
  const controller = new AbortController();
  const up = world.up({}, { signal: controller.signal });
  await expect.poll(() => world.pids().length).toBe(3);
  controller.abort();
  await expect(up).rejects.toMatchObject({ name: 'AbortError' });
  expect(world.pids()).toEqual([]);
  expect(existsSync(world.home.nodeFolder('default', 'n1'))).toBe(true);
});

test('starts at the base port from the environment, or else from the settings', async () => {
  const fromEnvironment = Number(process.env.CONCLAVE_BASE_PORT);
  const first = await world.up({ name: 'first', nodes: 1 });
  expect(first.record.members[0]?.clientPort).toBeGreaterThanOrEqual(fromEnvironment);
  const basePort = await freeBasePort(1);
  await writeSetting(world.home, 'base-port', String(basePort));
  vi.stubEnv('CONCLAVE_BASE_PORT', undefined);
  onTestFinished(() => void vi.unstubAllEnvs());
  const second = await world.up({ name: 'second', nodes: 1 });
  expect(second.record.members[0]).toMatchObject({ clientPort: basePort, peerPort: basePort + 100 });
  expect(second.record.portsFixed).toBe(false);
  vi.stubEnv('CONCLAVE_BASE_PORT', 'first');
  await expect(world.up({ name: 'third' })).rejects.toMatchObject({ code: 'BAD_NUMBER' });
});

test('two concurrent calls create one cluster', async () => {
  const results = await Promise.all([world.up(), world.up()]);
  expect(results.map((result) => result.outcome).sort()).toEqual(['already running', 'created']);
  expect(world.pids()).toHaveLength(3);
});

test('two clusters can be created concurrently', async () => {
  const results = await Promise.all([world.up({ name: 'one' }), world.up({ name: 'two' })]);
  expect(results.map((result) => result.outcome)).toEqual(['created', 'created']);
  expect(world.pids()).toHaveLength(6);
});

test('a cluster cannot change its size or ports, become ephemeral, or change its timing while it runs', async () => {
  await world.up();
  for (const request of [{ nodes: 5 }, { 'base-port': 20_000 }, { ephemeral: true }, { heartbeat: 10 }]) {
    await expect(world.up(request)).rejects.toMatchObject({ code: 'CLUSTER_DIFFERS', kind: 'usage' });
  }
  expect((await world.up({ nodes: 3 })).outcome).toBe('already running');
});

test('a stopped cluster can change its timing', async () => {
  await world.up();
  await takeDown(world.home, 'default', false, { timeoutMs: 1000 });
  await world.up({ tempo: 'slow' });
  expect(requireClusterRecord(world.home, 'default')).toMatchObject({
    heartbeatMs: 1000,
    electionTimeoutMs: 5000,
  });
  const configuration = JSON.parse(readFileSync(world.home.nodeConfigurationFile('default', 'n1'), 'utf8'));
  expect(configuration.electionTimeoutMs).toBe(5000);
});

test('an ephemeral cluster leaves nothing behind', async () => {
  const { record } = await world.up({ ephemeral: true, name: 'short' });
  expect(readdirSync(world.home.ephemeralFolder('short'))).toEqual(['n1', 'n2', 'n3']);
  await takeDown(world.home, 'short', false, { timeoutMs: 1000 });
  expect(readdirSync(world.home.folder)).toEqual([]);
  for (const member of record.members) expect(await isPortFree(member.clientPort)).toBe(true);
});

test('down stops paused nodes, nodes that ignore SIGTERM, and unrecorded processes', async () => {
  world.behave({ n2: 'ignores SIGTERM' });
  await world.up();
  process.kill(readNodeProcess(world.home, 'default', 'n1')?.pid ?? 0, 'SIGSTOP');
  const { rmSync } = await import('node:fs');
  rmSync(world.home.nodeProcessFile('default', 'n3'));
  const result = await takeDown(world.home, 'default', false, { timeoutMs: 1000 });
  expect(result.nodes).toEqual([
    { id: 'n1', outcome: 'stopped' },
    { id: 'n2', outcome: 'killed' },
    { id: 'n3', outcome: 'stopped' },
  ]);
  expect(world.pids()).toEqual([]);
});

test('the status distinguishes running, paused, crashed and stopped nodes, even if a process file is lost', async () => {
  const { record } = await world.up({ nodes: 5 });
  const pidOf = (id: string): number => readNodeProcess(world.home, 'default', id)?.pid ?? 0;
  process.kill(pidOf('n2'), 'SIGSTOP');
  process.kill(pidOf('n3'), 'SIGKILL');
  const { stopNodes } = await import('../../../src/cluster/local/processes/stop-nodes.js');
  await stopNodes(world.home, 'default', ['n4'], 1000);
  const { rmSync } = await import('node:fs');
  rmSync(world.home.nodeProcessFile('default', 'n5'));
  const readStatus = (): Promise<ClusterStatus> => clusterStatus(world.home, record, 20_000);
  await expect
    .poll(async () => (await readStatus()).nodes.map((node) => node.process))
    .toEqual(['running', 'paused', 'crashed', 'stopped', 'running']);
  const status = await readStatus();
  expect(status.nodes.map((node) => node.reachable)).toEqual([true, false, false, false, true]);
  expect(status).toMatchObject({ leader: 'n1', quorum: false, term: 1, commitIndex: 1 });
  expect(status.nodes[2]).toMatchObject({ role: null, term: null, pid: null, lag: null, faults: [] });
});

test('an answer from another cluster on the same port does not count', async () => {
  const { record } = await world.up();
  const status = await clusterStatus(world.home, { ...record, clusterId: 'mine' }, 500);
  expect(status.nodes.map((node) => node.reachable)).toEqual([false, false, false]);
  expect(status).toMatchObject({ leader: null, term: null, quorum: false });
});

test('a stopped node never appears as crashed, not even for a moment', async () => {
  world.behave({ n2: 'ignores SIGTERM' });
  await world.up();
  const identities = new Map(
    ['n1', 'n2', 'n3'].map((id) => [id, readNodeProcess(world.home, 'default', id)] as const),
  );
  const seen = new Set<string>();
  let isDone = false;
  const stopping = takeDown(world.home, 'default', false, { timeoutMs: 1000 }, 500).finally(() => {
    isDone = true;
  });
  while (!isDone) {
    for (const [id, identity] of identities) {
      seen.add(
        nodeProcessStateNow(
          world.home,
          'default',
          id,
          readNodeProcess(world.home, 'default', id) ?? identity,
        ),
      );
    }
    await new Promise((resolve) => setImmediate(resolve));
  }
  await stopping;
  expect([...seen].sort()).toEqual(['running', 'stopped']);
});

test('the list of clusters distinguishes paused nodes from running ones', async () => {
  await world.up();
  const { listClusters } = await import('../../../src/cluster/local/state/list-clusters.js');
  const { formatClusters } = await import('../../../src/ui/cli/clusters/cluster-list-text.js');
  const list = async (): Promise<string> => formatClusters(await listClusters(world.home), (_, text) => text);
  const identities = ['n1', 'n2', 'n3'].map((id) => readNodeProcess(world.home, 'default', id));
  process.kill(identities[0]?.pid ?? 0, 'SIGSTOP');
  await expect.poll(() => listClusters(world.home)).toMatchObject([{ running: 2, paused: 1, nodes: 3 }]);
  expect(await list()).toMatch(/default +1 paused +2\/3/);
  for (const identity of identities) process.kill(identity?.pid ?? 0, 'SIGSTOP');
  await expect.poll(() => listClusters(world.home)).toMatchObject([{ running: 0, paused: 3 }]);
  expect(await list()).toMatch(/default +paused +0\/3/);
});

test('an orderly stop may take longer if the election timeout is longer', async () => {
  const { stopGraceMs } = await import('../../../src/cluster/local/processes/stop-nodes.js');
  const { record } = await world.up({ nodes: 1, tempo: 'slow' });
  expect(stopGraceMs(record)).toBeGreaterThanOrEqual(2 * 5000 + 1000);
});
