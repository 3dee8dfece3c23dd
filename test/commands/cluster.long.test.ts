/** The commands that manage and observe one real Raft cluster. Those on keys are in the main path. */
import { readFileSync } from 'node:fs';
import { afterAll, beforeAll, beforeEach, expect, onTestFailed, test } from 'vitest';
import { identityOf } from '../../src/base/process/process-identity.js';
import type { ClusterStatus } from '../../src/cluster/api/status.js';
import { Conclave } from './conclave.js';

let conclave: Conclave;

beforeAll(async () => {
  conclave = new Conclave();
  // The last tests wait for elections.
  await conclave.output('up', '--election-timeout', '1500');
});

afterAll(() => conclave.remove());

/** Repairs the cluster after a failed test, so that the next one can pass. */
beforeEach(() => {
  onTestFailed(async () => {
    await conclave.run(['node', 'resume', 'all']);
    await conclave.run(['up']);
    await conclave.run(['wait', '--for', 'healthy', '--timeout', '60s']);
  });
});

const statusOf = (): Promise<ClusterStatus> => conclave.json('status');

test('up reports that the cluster is already running', async () => {
  expect(await conclave.output('up')).toContain('is already running');
  const status: ClusterStatus = await conclave.json('up');
  expect(status.nodes).toHaveLength(3);
  expect(await conclave.failure('up', '--nodes', '5')).toMatchObject({ exit: 2, code: 'CLUSTER_DIFFERS' });
});

test('environment variables do not affect an existing cluster', async () => {
  const env = {
    CONCLAVE_NODES: '5',
    CONCLAVE_ENGINE: 'paxos',
    CONCLAVE_TEMPO: 'slow',
    CONCLAVE_BASE_PORT: '30000',
    CONCLAVE_PASSWORD_FILE: '/nowhere',
  };
  expect(await conclave.run(['up'], { env })).toMatchObject({ code: 0, stderr: '' });
  expect((await statusOf()).nodes).toHaveLength(3);
  const flags = [
    ['--nodes', '5'],
    ['--engine', 'paxos'],
    ['--tempo', 'slow'],
  ];
  for (const flag of flags) {
    const { code, stderr } = await conclave.run(['up', ...flag], { env });
    expect([flag[0], code]).toEqual([flag[0], 2]);
    expect(stderr).not.toContain('/nowhere');
  }
});

test('the JSON of status has the documented fields', async () => {
  const status = await statusOf();
  expect(Object.keys(status)).toEqual([
    'cluster',
    'engine',
    'leader',
    'term',
    'commitIndex',
    'quorum',
    'electionTimeoutMs',
    'leaseReads',
    'adaptiveHeartbeat',
    'nodes',
    'shards',
  ]);
  expect(Object.keys(status.nodes[0] ?? {})).toEqual([
    ...[
      'id',
      'process',
      'reachable',
      'role',
      'term',
      'leader',
      'commitIndex',
      'lastApplied',
      'lastLogIndex',
      'lag',
    ],
    ...['pid', 'host', 'port', 'peerPort', 'uptimeMs', 'rssBytes', 'longestPauseMs', 'faults', 'versions'],
  ]);
  expect(status).toMatchObject({ cluster: 'default', engine: 'raft', quorum: true });
  expect(status.nodes.map((node) => node.pid).sort()).toEqual(conclave.pids().sort());
});

test('leader transfer changes the leader', async () => {
  const before: { leader: string; term: number } = await conclave.json('leader', 'show');
  const target = before.leader === 'n1' ? 'n2' : 'n1';
  const after: { leader: string; term: number } = await conclave.json('leader', 'transfer', target);
  expect(after.leader).toBe(target);
  expect(after.term).toBeGreaterThan(before.term);
  expect(await conclave.output('leader', 'show')).toContain(`${target} leads`);
  expect((await conclave.failure('leader', 'transfer', 'n9')).exit).toBe(2);
});

test('wait returns when the condition is met, and fails after the timeout', async () => {
  for (const condition of ['leader', 'healthy', 'converged', 'commit>=1']) {
    expect(await conclave.output('wait', '--for', condition)).toContain(condition);
  }
  expect(await conclave.failure('wait', '--for', 'commit>=99999', '--timeout', '200ms')).toMatchObject({
    exit: 1,
    code: 'TIMEOUT',
  });
});

test('logs are printed as text and JSON, and can be filtered', async () => {
  const text = await conclave.output('logs');
  expect(text).toMatch(/\d\d:\d\d:\d\d\.\d{3} {2}n1 {2}INFO/);
  const lines: Array<{ node: string }> = await conclave.json('logs', 'n2', 'n3');
  expect(new Set(lines.map((line) => line.node))).toEqual(new Set(['n2', 'n3']));
  expect(await conclave.output('logs', '--since', '2999-01-01T00:00:00Z')).toBe('');
  expect(await conclave.output('logs', '--grep', 'no such line')).toBe('');
  expect(await conclave.failure('logs', '--grep', '(')).toMatchObject({ exit: 2, code: 'BAD_PATTERN' });
  expect(await conclave.failure('logs', 'n9')).toMatchObject({ exit: 2, code: 'UNKNOWN_NODE' });
});

test('logs -f runs until Ctrl-C, and events -f ends when its reader does', async () => {
  const { child, outcome } = conclave.start(['logs', '-f']);
  await new Promise((resolve) => child.stdout?.once('data', resolve));
  child.kill('SIGINT');
  expect(await outcome).toMatchObject({ code: 130, stderr: '' });
  const closed = conclave.start(['events', '-f']);
  await new Promise((resolve) => closed.child.stdout?.once('data', resolve));
  closed.child.stdout?.destroy();
  let hasEnded = false;
  closed.child.once('close', () => {
    hasEnded = true;
  });
  // It detects the closed pipe when it writes the next event.
  while (!hasEnded) await conclave.output('incr', 'events');
  expect(await closed.outcome).toMatchObject({ code: 0, stderr: '' });
});

test('events of all nodes are printed as NDJSON in time order', async () => {
  const events = (await conclave.output('events', '--count', '1000')).trim().split('\n');
  const parsed: Array<{ node: string; time: number; type: string; term: number }> = events.map((line) =>
    JSON.parse(line),
  );
  expect(new Set(parsed.map((event) => event.node))).toEqual(new Set(['n1', 'n2', 'n3']));
  expect(parsed.map((event) => event.time)).toEqual(parsed.map((event) => event.time).sort((a, b) => a - b));
  expect(parsed.map((event) => event.type)).toContain('roleChanged');
  expect(await conclave.json('events', '--count', '2')).toHaveLength(2);
  expect(await conclave.output('events', '--text', '--count', '1000')).toMatch(
    /n\d became leader in term \d/,
  );
});

test('status --watch in a pipe prints each change', async () => {
  const { child, outcome } = conclave.start(['status', '--watch', '--json']);
  const hasPrinted = (text: string): Promise<void> =>
    expect.poll(() => printed, { timeout: 60_000 }).toContain(text);
  let printed = '';
  child.stdout?.on('data', (chunk) => {
    printed += String(chunk);
  });
  await hasPrinted('"process":"running"');
  await conclave.output('node', 'pause', 'followers');
  await hasPrinted('"process":"paused"');
  await conclave.output('node', 'resume', 'all');
  child.kill('SIGINT');
  const { stdout, code } = await outcome;
  expect(code).toBe(130);
  const lines = stdout
    .trim()
    .split('\n')
    .map((line): ClusterStatus => JSON.parse(line));
  expect(lines[0]?.nodes.every((node) => node.process === 'running')).toBe(true);
  expect(lines.some((status) => status.nodes.some((node) => node.process === 'paused'))).toBe(true);
  await conclave.output('wait', '--for', 'healthy');
});

test('nodes can be killed, started, stopped, restarted, paused and resumed', async () => {
  const { leader } = await statusOf();
  expect(await conclave.output('node', 'kill', 'leader')).toBe(`${leader} killed\n`);
  const killed = (await statusOf()).nodes.find((node) => node.id === leader);
  expect(killed).toMatchObject({ process: 'crashed', reachable: false, role: null, pid: null });
  // Before the election, a node may forward the write to the killed leader, and its outcome would be unknown.
  await conclave.output('wait', '--for', 'leader', '--timeout', '60s');
  await conclave.output('put', 'after', 'failover');
  expect(await conclave.output('up')).toContain(`Started ${leader}`);
  expect(await conclave.json('node', 'stop', 'n2')).toMatchObject({
    nodes: [{ id: 'n2', outcome: 'stopped' }],
  });
  expect((await statusOf()).nodes[1]?.process).toBe('stopped');
  expect(await conclave.json('node', 'start', 'n2')).toMatchObject({
    nodes: [{ id: 'n2', outcome: 'started' }],
  });
  expect(await conclave.json('node', 'restart', 'n1,n3')).toMatchObject({
    nodes: [
      { id: 'n1', outcome: 'restarted' },
      { id: 'n3', outcome: 'restarted' },
    ],
  });
  await conclave.output('node', 'pause', 'n2');
  expect((await statusOf()).nodes[1]).toMatchObject({ process: 'paused', reachable: false });
  await conclave.output('node', 'resume', 'all');
  await conclave.output('wait', '--for', 'converged', '--timeout', '60s');
  expect(await conclave.output('get', 'after')).toBe('failover');
  expect(await conclave.failure('node', 'kill', 'n9')).toMatchObject({ exit: 2, code: 'UNKNOWN_NODE' });
  expect(await conclave.failure('node', 'resume', 'random')).toMatchObject({
    exit: 1,
    code: 'NO_NODE_MATCHES',
  });
});

test('without a majority, reads and writes fail in time, and stale reads work', async () => {
  await conclave.output('put', 'kept', 'yes');
  await conclave.output('wait', '--for', 'converged', '--timeout', '60s');
  await conclave.output('node', 'kill', 'majority');
  expect(await conclave.failure('put', 'a', 'b', '--timeout', '2s')).toMatchObject({ exit: 1 });
  expect((await conclave.failure('get', 'kept', '--timeout', '2s')).exit).toBe(1);
  expect(await conclave.output('get', 'kept', '--consistency', 'stale')).toBe('yes');
  expect((await statusOf()).quorum).toBe(false);
  expect((await conclave.failure('leader', 'show')).exit).toBe(1);
  await conclave.output('up');
});

test('data survives down and up, and --wipe deletes it', async () => {
  await conclave.output('put', 'kept', 'yes');
  const pids = conclave.pids();
  expect(await conclave.output('down')).toContain('3 nodes stopped');
  expect(conclave.pids()).toEqual([]);
  // process.kill(pid, 0) would still find zombie processes.
  expect(pids.map(identityOf)).toEqual([null, null, null]);
  expect(await conclave.output('down')).toContain('was not running');
  expect(await conclave.failure('get', 'kept')).toMatchObject({ exit: 1, code: 'UNREACHABLE' });
  expect(await conclave.output('logs', '--grep', 'stopping')).toContain('stopping');
  expect(await conclave.json('ls')).toMatchObject({ clusters: [{ name: 'default', nodes: 3, running: 0 }] });
  expect(await conclave.output('up')).toContain('up again, with its data');
  expect(await conclave.output('get', 'kept')).toBe('yes');
  expect(await conclave.failure('down', '--wipe')).toMatchObject({ exit: 2, code: 'CONFIRMATION_NEEDED' });
  expect(await conclave.json('down', '--wipe', '--yes')).toMatchObject({ cluster: 'default', wiped: true });
  expect(await conclave.json('ls')).toEqual({ clusters: [] });
  expect(() => readFileSync(conclave.home.recordFile('default'))).toThrow();
});
