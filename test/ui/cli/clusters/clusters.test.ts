/** The output of the commands that manage clusters. */
import { describe, expect, test, vi } from 'vitest';
import { painter } from '../../../../src/base/text/paint.js';
import type { Finding, ListedCluster, UpRequest, UpResult } from '../../../../src/cluster/api/clusters.js';
import type { NodeStatus } from '../../../../src/cluster/api/status.js';
import { canServe } from '../../../../src/cluster/api/status.js';
import { LocalClusters } from '../../../../src/cluster/local/local-clusters.js';
import { realHome } from '../../../../src/cluster/local/real-machine/real-machine.js';
import { formatClusters } from '../../../../src/ui/cli/clusters/cluster-list-text.js';
import { formatDownResult } from '../../../../src/ui/cli/clusters/down-text.js';
import { formatFindings } from '../../../../src/ui/cli/clusters/findings-text.js';
import { formatStatus } from '../../../../src/ui/cli/clusters/status-text.js';
import { formatUpResult } from '../../../../src/ui/cli/clusters/up-command.js';
import { ClusterInProcess } from '../../../cluster/api/in-process/cluster.js';
import { eventually } from '../../../eventually.js';
import { temporaryFolder } from '../../../temporary-folder.js';
import { openTestSession } from '../../repl/open-test-session.js';
import { collectingContext, commandsInProcess } from '../commands-in-process.js';

const paint = painter(false);

describe('status', () => {
  test('shows the problem of each node', async () => {
    const cluster = await ClusterInProcess.start();
    await cluster.control.act('kill', 'n3', { timeoutMs: 1 });
    const status = await cluster.describe();
    const [n1, n2, n3] = status.nodes as [NodeStatus, NodeStatus, NodeStatus];
    const nodes = [{ ...n1, faults: ['isolated'], recovering: 'a cut log' }, { ...n2, reachable: false }, n3];
    const text = formatStatus({ ...status, nodes, password: true }, paint);
    expect(text).toMatch(
      /^cluster default {3}engine raft {3}leader n1 {3}term 1 {3}commit 0 {3}quorum {3}password\n/,
    );
    expect(text).toMatch(/^n1 +running, isolated, recovering +leader +1 +0 +0 +0 /m);
    expect(text).toMatch(/^n2 +no answer /m);
    expect(text).toMatch(/^n3 +crashed +- +- +- +- +- .* - +-$/m);
  });

  test('says which of two leaders cannot commit', async () => {
    const status = await (await ClusterInProcess.start()).describe();
    const nodes = status.nodes.map((node) =>
      node.id === 'n2' ? { ...node, role: 'leader' as const } : node,
    );
    expect(formatStatus({ ...status, nodes, leader: 'n2' }, paint)).toMatch(
      /n1 +running +old leader .*n2 +running +leader .*\nn1 cannot commit, because a later term has begun\.\n$/s,
    );
  });

  test('of an attached etcd fits 80 columns, and passes the check unless it has an alarm', async () => {
    const local = await (await ClusterInProcess.start()).describe();
    const attached = (alarms: string[]) => ({
      ...local,
      engine: 'etcd' as const,
      leader: null,
      leaderUnknown: true as const,
      unknown: ['The health of first, second is unknown: no endpoint of the gateway leads there, or so.'],
      nodes: local.nodes.map((node) => ({
        ...node,
        id: `etcd-member-${node.id}`,
        peerPort: null,
        pid: null,
        etcd: { version: '3.5.30', dbSizeBytes: 2 ** 20, alarms },
      })),
    });
    const text = formatStatus(attached([]), paint, '', 80);
    expect(text.split('\n').filter(({ length }) => length > 80)).toEqual([]);
    expect(text).toContain('3.5.30');
    expect([[], ['NOSPACE']].map(attached).map(canServe)).toEqual([true, false]);
  });

  test('lists several faults of a node below the table', async () => {
    const status = await (await ClusterInProcess.start()).describe();
    const [first, ...others] = status.nodes as [NodeStatus, NodeStatus, NodeStatus];
    const nodes = [{ ...first, faults: ['disk is full', 'link to n2 is cut'] }, ...others];
    const text = formatStatus({ ...status, nodes }, paint);
    expect(text).toMatch(/^n1 +running, 2 faults +leader /m);
    expect(text.endsWith('\n\nn1: disk is full\nn1: link to n2 is cut\n')).toBe(true);
  });

  test('names only nodes with a pause of more than half an election timeout', async () => {
    const status = await (await ClusterInProcess.start()).describe();
    const pauses = [150, 1234, null];
    const nodes = status.nodes.map((node, place) => ({ ...node, longestPauseMs: pauses[place] ?? null }));
    const lines = formatStatus({ ...status, electionTimeoutMs: 300, nodes }, paint).split('\n');
    expect(lines.slice(-3)).toEqual(['', 'n2 did not respond for 1.2 s within the last minute.', '']);
    expect(formatStatus({ ...status, electionTimeoutMs: 3000, nodes }, paint)).not.toContain('respond');
  });

  test('--watch in a pipe prints the status only after a change', async () => {
    const { session, cluster, ask } = await openTestSession();
    const interrupt = new AbortController();
    const lines: string[] = [];
    const sink = {
      write: (chunk: string | Uint8Array) => void lines.push(String(chunk)),
      writeMessage: () => undefined,
    };
    await ask('.mode json');
    const looks = vi.spyOn(cluster, 'describe');
    const watching = session.run('status --watch', { sink, signal: interrupt.signal });
    await eventually(() => expect(looks.mock.calls.length).toBeGreaterThan(2));
    expect(lines).toHaveLength(1);
    await cluster.control.act('kill', 'n1', { timeoutMs: 1 });
    await eventually(() => expect(lines).toHaveLength(2));
    interrupt.abort();
    expect(await watching).toMatchObject({ exitCode: 130 });
    expect(lines.map((line) => JSON.parse(line).leader)).toEqual(['n1', 'n2']);
  });
});

describe('up', () => {
  async function result(changes: Partial<UpResult>, name = 'default'): Promise<string> {
    const status = await (await ClusterInProcess.start(name)).describe();
    const created: UpResult = {
      outcome: 'created',
      started: ['n1', 'n2', 'n3'],
      failed: [],
      ephemeral: false,
      status,
    };
    return formatUpResult({ ...created, ...changes }, paint);
  }

  test('shows what was done and what to try next', async () => {
    expect(await result({}, 'test')).toMatch(
      /^Cluster "test" is up: 3 new nodes\.\n\ncluster test .*\n\nTry: conclave put greeting hello -c test\n {5}redis-cli -c -p \d+ get greeting\n {5}conclave dash -c test\n {5}conclave node kill leader -c test\n$/s,
    );
    expect(await result({ outcome: 'restarted' })).toContain('is up again, with its data.');
    expect(await result({ outcome: 'completed', started: ['n2'] })).toContain('Started n2; the rest of');
    expect(await result({ outcome: 'completed', started: [] })).toContain('No node could be started');
    expect(await result({ ephemeral: true })).toContain('"conclave down" will delete its data.');
  });

  test('sends no one to a node that is down, and suggests no second kill', async () => {
    const cluster = await ClusterInProcess.start();
    await cluster.control.act('kill', 'n1', { timeoutMs: 1 });
    const leaderOf = async (): Promise<string | null> => (await cluster.describe()).leader;
    await eventually(async () => expect(await leaderOf()).toBe('n2'));
    const status = await cluster.describe();
    const text = await result({ status });
    expect(text).toContain(`redis-cli -c -p ${status.nodes[1]?.port} get greeting\n`);
    expect(text).not.toContain('node kill');
  });

  test.each([
    [true, 'Interrupted; all changes were rolled back.'],
    [false, 'Interrupted; nodes that were started keep running. See: conclave status'],
  ])('with rollback %s, Ctrl-C reports "%s"', async (rollback, message) => {
    const interrupt = new AbortController();
    const clusters = Object.assign(new LocalClusters(realHome(temporaryFolder())), {
      up: async (_: UpRequest, { signal }: { signal: AbortSignal }) => {
        interrupt.abort();
        signal.throwIfAborted();
      },
    });
    const { context, outcome } = collectingContext(clusters);
    await (await commandsInProcess()).run('up', rollback ? [] : ['--no-rollback'], {
      ...context,
      interruptible: (work) => work(interrupt.signal),
    });
    expect(outcome()).toMatchObject({ code: 130, stderr: `Error: ${message}\n` });
  });
});

test('down shows which nodes stopped or were killed, and whether the data was kept', () => {
  const nodes = [
    { id: 'n1', outcome: 'stopped' },
    { id: 'n2', outcome: 'killed' },
    { id: 'n3', outcome: 'was not running' },
  ] as const;
  expect(formatDownResult({ cluster: 'test', nodes, wiped: false })).toBe(
    'Cluster "test" is down: 2 nodes stopped.\nKilled because they did not stop in time: n2.\nIts data is kept. Start it again with: conclave up -c test\n',
  );
  expect(formatDownResult({ cluster: 'default', nodes: nodes.slice(2), wiped: true })).toBe(
    'Cluster "default" was not running.\nIts data is deleted.\n',
  );
});

test('ls shows the state of each cluster', () => {
  const running: ListedCluster = {
    ...{ name: 'a', engine: 'raft', nodes: 3, running: 3, paused: 0 },
    ...{ ephemeral: false, ports: [7401, 7402, 7403], problem: null },
  };
  const text = formatClusters(
    [
      running,
      { ...running, name: 'b', running: 2, ports: [7401, 7403, 7405], ephemeral: true },
      { ...running, name: 'c', running: 0 },
      { ...running, name: 'd', paused: 1 },
      { ...running, name: 'e', engine: null, nodes: 0, running: 0, ports: [], problem: 'damaged file' },
    ],
    paint,
  );
  expect(text.split('\n').map((line) => line.split(/ {2,}/))).toEqual([
    ['CLUSTER', 'STATE', 'NODES', 'ENGINE', 'PORTS', 'KIND'],
    ['a', 'running', '3/3', 'raft', '7401-7403'],
    ['b', 'partly running', '2/3', 'raft', '7401,7403,7405', 'ephemeral'],
    ['c', 'stopped', '0/3', 'raft', '7401-7403'],
    ['d', '1 paused', '3/3', 'raft', '7401-7403'],
    ['e', 'damaged file', '0/0', '-', '-'],
    [''],
  ]);
  expect(formatClusters([], paint)).toContain('Start one with: conclave up');
});

test('doctor shows what it found, what it repaired, and what to run', () => {
  const finding: Finding = {
    ...{
      kind: 'stale lock',
      cluster: 'a',
      message: 'its process has ended.',
      remedy: 'delete it',
      fixed: false,
    },
  };
  const text = formatFindings(
    [finding, { ...finding, fixed: true }, { ...finding, remedy: null, command: 'conclave node start n1' }],
    paint,
  );
  expect(text).toBe(
    'found  stale lock: its process has ended. Repair: delete it.\nfixed  stale lock: its process has ended. Done: delete it.\nfound  stale lock: its process has ended. Run: conclave node start n1\n\nRepair what can be repaired safely: conclave doctor --fix\n',
  );
  expect(formatFindings([{ ...finding, remedy: null }], paint)).not.toContain('--fix');
  expect(formatFindings([], paint)).toBe('No problems found.\n');
});
