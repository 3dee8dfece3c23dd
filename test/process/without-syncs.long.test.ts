/** Which clusters skip their syncs, and what they still survive. */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { OK, type Reply } from '../../src/base/resp/reply.js';
import { builtFile } from '../../src/base/system/built-file.js';
import type { LocalTestCluster } from '../../src/cluster/library/local-test-cluster.js';
import { startLocalCluster } from '../../src/cluster/library/start-cluster.js';
import type { TestNode } from '../../src/cluster/library/test-cluster.js';
import { LocalClusters } from '../../src/cluster/local/local-clusters.js';
import { clusterWords } from '../../src/verify/chaos/trial.js';
import { Conclave } from '../commands/conclave.js';
import { connectToNode } from '../connect-to-node.js';
import { Cluster } from './cluster.js';
import { killAllNodes, ROUNDS, ROUNDS_MS_MAX } from './kill-in-rounds.js';

const WAIT_MS_MAX = 30_000;
const LAUNCHER = builtFile('..', 'bin', 'run.js');

async function ask({ host, id, port }: TestNode, ...words: string[]): Promise<Reply> {
  const connection = await connectToNode(
    { id, host, clientPort: port },
    { password: null, timeoutMs: WAIT_MS_MAX },
  );
  return connection.call(words, WAIT_MS_MAX).finally(() => connection.close());
}

async function expectMode(node: TestNode, mode: 'always' | 'no'): Promise<void> {
  expect(JSON.stringify(await ask(node, 'CONFIG', 'GET', 'appendfsync'))).toContain(
    `"appendfsync","${mode}"`,
  );
  const info = JSON.stringify(await ask(node, 'INFO'));
  expect(info).toMatch(mode === 'always' ? /fsyncs:[1-9]/ : /fsyncs:0/);
}

function expectOnlyWritten(trace: string): void {
  expect(trace).toMatch(/\d+ written/);
  expect(trace).not.toContain('disk');
}

function newConclave(): Conclave {
  const conclave = new Conclave();
  onTestFinished(() => conclave.remove());
  return conclave;
}

describe('a cluster of the library', () => {
  let cluster: LocalTestCluster;
  beforeAll(async () => {
    cluster = await startLocalCluster({ timeoutMs: WAIT_MS_MAX });
  });
  afterAll(() => cluster.stop());

  test(
    'loses no acknowledged write when all nodes are killed',
    () => killAllNodes(cluster, ROUNDS),
    ROUNDS_MS_MAX,
  );

  test('has slow, full and failing disks', async () => {
    const leader = await cluster.leader();
    const node = cluster.nodes.find(({ id }) => id === leader)!;
    const patience = { timeout: WAIT_MS_MAX };

    await cluster.fault('slow-disk', 'all', '100ms');
    const startedMs = performance.now();
    expect(await ask(node, 'SET', 'k', 'slow')).toEqual(OK);
    // A busy machine can only make it slower.
    expect(performance.now() - startedMs).toBeGreaterThan(45);
    await cluster.heal();

    await cluster.fault('full-disk', 'all');
    expect(await ask(node, 'SET', 'k', 'full')).toMatchObject({ code: 'MISCONF' });
    await cluster.heal();
    await expect.poll(() => ask(node, 'SET', 'k', 'kept'), patience).toEqual(OK);

    await cluster.fault('failing-disk', leader);
    await expect.poll(() => ask(node, 'SET', 'other', '1').catch(() => 'down'), patience).toBe('down');
    await cluster.heal();
    await cluster.restart(leader);
    await expect.poll(() => ask(node, 'GET', 'k'), patience).toBe('kept');
  });

  test('skips syncs on restarted and added nodes too', async () => {
    const conclave = (...words: string[]) =>
      execa(process.execPath, [LAUNCHER, ...words], { env: cluster.environment });
    await cluster.restart('n2');
    await conclave('node', 'add');
    const status = JSON.parse((await conclave('status', '--json')).stdout);
    expect(status).toMatchObject({ skipsSync: true, nodes: { length: 4 } });
    for (const node of status.nodes) await expectMode(node, 'no');
  });

  test('is traced without a claim that a write is on disk', async () => {
    const words = [LAUNCHER, 'trace', '--list', '--', 'put', 'k', 'v'];
    expectOnlyWritten((await execa(process.execPath, words, { env: cluster.environment })).stdout);
  });
});

test('the library syncs on request', async () => {
  await expect(startLocalCluster({ sync: 'no' as never })).rejects.toThrow('sync must be true or false');
  const cluster = await startLocalCluster({ nodes: 1, sync: true });
  onTestFinished(() => cluster.stop());
  await expectMode(cluster.nodes[0]!, 'always');
});

test.each([
  { flags: [], skipsSync: true },
  { flags: ['--sync'], skipsSync: false },
])('status shows the mode of run with $flags', async ({ flags, skipsSync }) => {
  const status = await newConclave().output(
    'run',
    '--nodes',
    '1',
    ...flags,
    '--',
    process.execPath,
    LAUNCHER,
    'status',
  );
  expect(status.includes('no disk sync')).toBe(skipsSync);
});

test.each([
  { flags: [], skipsSync: true },
  { flags: ['--sync'], skipsSync: undefined },
])('explore with $flags configures its node', async ({ flags, skipsSync }) => {
  const conclave = newConclave();
  const copy = join(conclave.home.folder, 'copy.json');
  await conclave.run([
    'explore',
    ...flags,
    '--',
    'cp',
    conclave.home.nodeConfigurationFile('run', 'n1'),
    copy,
  ]);
  expect(JSON.parse(readFileSync(copy, 'utf8')).skipsSync).toBe(skipsSync);
});

test('the line that repeats a run keeps --sync', () => {
  const cluster = { nodes: 1, engine: 'raft', tempo: 'normal', wait: true } as const;
  expect(clusterWords({ cluster: { ...cluster, sync: true }, faults: [] })).toContain('--sync');
  expect(clusterWords({ cluster: { ...cluster, sync: false }, faults: [] })).not.toContain('--sync');
});

test('a temporary cluster syncs if it asks for that, as those of torture, compare and demo do', async () => {
  const { home } = newConclave();
  await new LocalClusters(home).withTemporary('torture', async (start) => {
    await start(
      { nodes: 1, engine: 'raft', tempo: 'normal', sync: true, wait: false },
      new AbortController().signal,
    );
    expect(readFileSync(home.nodeConfigurationFile('torture', 'n1'), 'utf8')).not.toContain('skipsSync');
  });
});

test('a cluster of up syncs even if it is ephemeral', async () => {
  const cluster = await Cluster.up({ nodes: 1, flags: ['--ephemeral'] });
  const member = cluster.member('n1');
  await expectMode({ ...member, port: member.clientPort }, 'always');
});

test('with sync off, neither trace nor SAVE claims that a write is on disk', async () => {
  const cluster = await Cluster.up({ nodes: 1, flags: ['--no-sync'] });
  expectOnlyWritten((await cluster.run('trace', '--list', '--', 'put', 'k', 'v')).stdout);
  const member = cluster.member('n1');
  expect(JSON.stringify(await ask({ ...member, port: member.clientPort }, 'SAVE'))).toContain('sync is off');
});
