/** The starts and stops that depend on real files and signals. */
import { chmodSync, statSync } from 'node:fs';
import { Redis } from 'ioredis';
import { afterEach, beforeEach, expect, onTestFinished, test, vi } from 'vitest';
import { takeDown } from '../../../src/cluster/local/lifetime/down.js';
import { readNodeProcess } from '../../../src/cluster/local/processes/node-files.js';
import { realMachine } from '../../../src/cluster/local/real-machine/real-machine.js';
import { readClusterRecord } from '../../../src/cluster/local/registry/cluster-record.js';
import { writeSetting } from '../../../src/cluster/local/settings/settings-file.js';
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

test.runIf(process.getuid?.() !== 0)(
  'reports a node whose log file is not writable (not as root)',
  async () => {
    await world.up();
    await takeDown(world.home, 'default', false, { timeoutMs: 1000 });
    chmodSync(world.home.nodeLogFile('default', 'n1'), 0o400);
    expect((await world.up()).failed).toMatchObject([{ id: 'n1', code: 'HOME_NOT_WRITABLE' }]);
  },
);
