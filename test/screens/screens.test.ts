/**
 * What people see first, as the text files in this folder, and the reference of commands. `npm run screens` writes them again. The
 * clusters are fixed data, since the ports, times and leader of a real one vary.
 */

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import type { ClusterStatus } from '../../src/cluster/api/status.js';
import { formatClusters } from '../../src/ui/cli/clusters/cluster-list-text.js';
import { formatStatus } from '../../src/ui/cli/clusters/status-text.js';
import { formatUpResult } from '../../src/ui/cli/clusters/up-command.js';
import { Conclave } from '../commands/conclave.js';
import { ROOT } from '../examples/pages.js';
import { temporaryFolder } from '../temporary-folder.js';
import { busyDesk } from '../ui/dashboard/busy-desk.js';
import { SOME_CLUSTERS, switchingAmong } from '../ui/dashboard/listed-clusters.js';
import { Shown } from '../ui/dashboard/view/shown.js';
import { openTestSession } from '../ui/repl/open-test-session.js';
import { COMMANDS_PAGE, commandsPage } from './commands-page.js';

const plain = (_: unknown, text: string): string => text;

async function expectScreen(name: string, text: string): Promise<void> {
  await expect(`${text.trimEnd()}\n`).toMatchFileSnapshot(`./${name}.txt`);
}

async function printed(words: string[], cwd?: string): Promise<string> {
  const conclave = new Conclave();
  onTestFinished(() => conclave.remove());
  const { stdout } = await conclave.run(words, { env: { OCLIF_COLUMNS: '80' }, ...(cwd && { cwd }) });
  return Buffer.from(stdout, 'latin1').toString().replaceAll(ROOT, '/usr/local/lib/node_modules/conclave/');
}

const STATUS = {
  ...{
    cluster: 'default',
    engine: 'raft',
    leader: 'n1',
    term: 1,
    commitIndex: 1,
    quorum: true,
    electionTimeoutMs: 300,
    leaseReads: true,
    adaptiveHeartbeat: true,
  },
  keepConnections: true,
  endpoint: {
    ...{ host: '127.0.0.1', port: 7404, standalone: true, process: 'running', reachable: true, pid: 4244 },
    proxy: { id: 'p1', process: 'running', reachable: true, role: 'learner', leader: 'n1', faults: [] },
  },
  nodes: [1, 2, 3].map((number) => ({
    ...{ id: `n${number}`, process: 'running', reachable: true, role: number === 1 ? 'leader' : 'follower' },
    ...{ term: 1, leader: 'n1', commitIndex: 1, lastApplied: 1, lastLogIndex: 1, lag: 0, faults: [] },
    ...{ pid: 4240 + number, host: '127.0.0.1', port: 7400 + number, peerPort: 7500 + number },
    ...{ uptimeMs: 1000, rssBytes: 61_000_000, longestPauseMs: 20 },
  })),
} as unknown as ClusterStatus;

test('a bare conclave fits 80x24, also between two prompts of two lines', async () => {
  const text = await printed([]);
  expect(text.trimEnd().split('\n').length).toBeLessThanOrEqual(20);
  expect(text).not.toMatch(/.{81}/);
  await expectScreen('bare', text);
});

test('the help', async () => expectScreen('help', await printed(['--help'])));

test('the help of a command', async () => expectScreen('help-rewind', await printed(['rewind', '--help'])));

test('the help of a topic', async () => expectScreen('help-node', await printed(['node', '--help'])));

test('the reference of commands', () =>
  expect(commandsPage()).toMatchFileSnapshot(join(ROOT, COMMANDS_PAGE)));

test('up', () => {
  const result = { outcome: 'created', started: ['n1', 'n2', 'n3'], failed: [], ephemeral: false } as const;
  return expectScreen('up', formatUpResult({ ...result, status: STATUS }, plain));
});

test('status', () => expectScreen('status', formatStatus(STATUS, plain)));

test('ls', () => {
  const cluster = { engine: 'raft', nodes: 3, paused: 0, ephemeral: false, problem: null } as const;
  const clusters = [
    { ...cluster, name: 'default', running: 3, ports: [7401, 7402, 7403] },
    { ...cluster, name: 'trial', running: 0, ports: [7404, 7405, 7406] },
  ];
  return expectScreen('ls', formatClusters(clusters, plain));
});

const LONG_NAME = 'customer-portal-backend-feature-login-1a2b3c4d';

test('status with long values, at 80 columns', () => {
  const nodes = STATUS.nodes.map((node, at) => ({
    ...node,
    ...{
      pid: 4_194_300 + at,
      uptimeMs: 86_340_000,
      term: 112,
      commitIndex: 12_345_678,
      lastApplied: 12_345_678,
    },
  }));
  const text = formatStatus(
    { ...STATUS, cluster: LONG_NAME, term: 112, commitIndex: 12_345_678, nodes },
    plain,
    '',
    80,
  );
  expect(text).not.toMatch(/.{81}/);
  return expectScreen('status-long', text);
});

test('ls with long values, at 80 columns', () => {
  const cluster = {
    engine: 'raft',
    nodes: 3,
    running: 3,
    paused: 0,
    ephemeral: false,
    problem: null,
  } as const;
  const endpoint = { host: '127.0.0.1', port: 7407, reachable: true };
  const clusters = [
    { ...cluster, name: 'default', ports: [7401, 7402, 7403] },
    {
      ...cluster,
      name: LONG_NAME,
      ports: [7404, 7405, 7406],
      endpoint,
      folder: '/home/ada/customer-portal/backend',
    },
  ];
  const text = formatClusters(clusters as never, plain, 80);
  expect(text).not.toMatch(/.{81}/);
  return expectScreen('ls-long', text);
});

test('init', async () => {
  const folder = temporaryFolder();
  writeFileSync(join(folder, '.env'), 'REDIS_URL=redis://localhost:6379\n');
  await expectScreen('init', await printed(['init'], folder));
});

test('the help of the REPL', async () =>
  expectScreen('repl-help', await (await openTestSession()).ask('help')));

// A view is complete once it shows the text after its key.
test.each([
  ['1', /TIMELINE/],
  ['2', /greeting 17/],
  ['3', /n3/],
  ['4', /election/],
  ['5', /n3/],
  ['6', /n3/],
  ['7', /deploy/],
  ['8', /string +\d.*list +\d.*keys, \d/s],
  ['9', /HSET/],
  ['?', /quit/i],
  ['@', /shop/],
])('the dashboard after the key %s, at 80x24', async (key, awaited) => {
  const desk = await busyDesk({ switching: switchingAmong(SOME_CLUSTERS) });
  desk.press(key);
  const screen = await Shown.open(desk, { columns: 80, rows: 24 });
  await expect.poll(() => screen.text).toMatch(awaited);
  await expectScreen(`dashboard-${{ '?': 'help', '@': 'clusters' }[key] ?? key}`, screen.text);
});
