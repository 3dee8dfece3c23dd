import { describe, expect, onTestFinished, test } from 'vitest';
import { packageVersion } from '../../../src/base/system/package-version.js';
import { parseCondition } from '../../../src/cluster/api/condition.js';
import { stopNodes } from '../../../src/cluster/local/processes/stop-nodes.js';
import type { ClusterRecord } from '../../../src/cluster/local/registry/cluster-record.js';
import { requireAbleToLead } from '../../../src/cluster/local/state/best-successor.js';
import { CommitTracker } from '../../../src/cluster/local/state/commit-tracker.js';
import { type ObservedNode, summarize } from '../../../src/cluster/local/state/status.js';
import { requirementOf, waitFor } from '../../../src/cluster/local/state/wait-for.js';
import type { NodeReport } from '../../../src/contracts/report/node-report.js';
import { clusterRecord } from './cluster-record.js';
import { freePort } from './free-ports.js';
import { awaitEveryAnswer, World } from './world.js';

const record = { name: 'default', engine: 'raft', members: [] } as unknown as ClusterRecord;

function node(id: string, report: Partial<NodeReport> | null): ObservedNode {
  const complete = {
    engine: 'raft',
    id,
    role: 'follower',
    leader: 'n1',
    term: 2,
    commitIndex: 5,
    lastApplied: 5,
    lastLogIndex: 5,
    lastLogTerm: 2,
    digest: 'd',
    conclaveVersion: packageVersion(),
    voters: ['n1', 'n2', 'n3'],
    votersOutgoing: [],
    learners: [],
    nodes: ['n1', 'n2', 'n3'],
    peers: [],
    faults: [],
    recovering: null,
  };
  return {
    member: { id, host: '127.0.0.1', clientPort: 1, peerPort: 2 },
    process: 'running',
    identity: null,
    report: report === null ? null : ({ ...complete, ...report } as NodeReport),
  };
}

const leader = node('n1', { role: 'leader' });

function missing(condition: string, nodes: readonly ObservedNode[]): string | null {
  return requirementOf(parseCondition(condition), record.engine).missing(nodes, summarize(record, nodes));
}

test.each(['', 'leaders', 'commit>=', 'commit>=x', 'commit=3', 'commit>3'])(
  '"%s" is not a condition',
  (text) => {
    expect(() => requirementOf(parseCondition(text), 'raft')).toThrow(
      expect.objectContaining({ code: 'BAD_CONDITION', kind: 'usage' }),
    );
  },
);

test.each(['leader', 'converged', 'commit>=3'])('under Paxos, "%s" is not a condition', (text) => {
  expect(() => requirementOf(parseCondition(text), 'paxos')).toThrow(
    expect.objectContaining({ code: 'BAD_CONDITION', kind: 'usage' }),
  );
});

describe('healthy under Paxos', () => {
  const paxos = { ...record, engine: 'paxos' } as ClusterRecord;
  /** n1 to n3, each connected to the others unless `broken` says otherwise. */
  const linked = (id: string, broken: object = {}): ObservedNode => {
    const [first, ...others] = ['n1', 'n2', 'n3'].filter((peer) => peer !== id);
    const peer = { connected: true, sending: 'ok', receiving: 'ok' } as const;
    return node(id, {
      peers: [{ id: first!, ...peer, ...broken }, ...others.map((other) => ({ id: other, ...peer }))],
    });
  };
  const healthy = (...nodes: readonly ObservedNode[]): string | null =>
    requirementOf(parseCondition('healthy'), 'paxos').missing(nodes, summarize(paxos, nodes));

  test('requires that every node answers and is connected to every other', () => {
    expect(healthy(linked('n1'), linked('n2'), linked('n3'))).toBeNull();
  });

  test('names nodes that are cut off or do not answer', () => {
    const rest = [linked('n1'), linked('n3')] as const;
    expect(healthy(...rest, linked('n2', { connected: false }))).toMatch(/n2 is not connected/);
    expect(healthy(...rest, linked('n2', { receiving: 'cut' }))).toMatch(/n2 is not connected/);
    expect(healthy(...rest, node('n2', null))).toMatch(/n2 does not answer/);
  });

  test('does not take a connection to another node for one to a member', () => {
    expect(healthy(linked('n1'), linked('n3'), linked('n2', { id: 'n4' }))).toMatch(/n2 is not connected/);
  });
});

test('leader: only a leader of the newest term counts', () => {
  expect(missing('leader', [leader, node('n2', {})])).toBeNull();
  expect(missing('leader', [node('n1', {}), node('n2', {})])).toContain('no leader');
  // A leader of an older term has been replaced but does not know it yet.
  expect(missing('leader', [leader, node('n2', { term: 3 })])).toContain('no leader');
});

test('healthy: all answer and agree on the leader', () => {
  expect(missing('healthy', [leader, node('n2', {}), node('n3', {})])).toBeNull();
  expect(missing('healthy', [leader, node('n2', null), node('n3', null)])).toBe('n2, n3 do not answer');
  expect(missing('healthy', [leader, node('n2', { leader: null }), node('n3', {})])).toContain('n2');
});

test('converged: all have applied the same log to the same state', () => {
  expect(missing('converged', [leader, node('n2', {}), node('n3', {})])).toBeNull();
  expect(missing('converged', [leader, node('n2', { lastApplied: 4 }), node('n3', {})])).toContain('n2');
  expect(missing('converged', [leader, node('n2', { lastLogIndex: 6 }), node('n3', {})])).toContain(
    'index 6',
  );
  expect(missing('converged', [leader, node('n2', { digest: 'e' }), node('n3', {})])).toContain(
    'different states',
  );
});

test('commit>=N: a majority answers and the index is committed', () => {
  expect(missing('commit >= 5', [leader, node('n2', {}), node('n3', null)])).toBeNull();
  expect(missing('commit>=6', [leader, node('n2', {}), node('n3', {})])).toBe('the commit index is 5');
  expect(missing('commit>=5', [leader, node('n2', null), node('n3', null)])).toContain('majority');
  // A recovering node answers but does not count toward a majority.
  const recovering = node('n2', { recovering: 'the last write is damaged' });
  expect(missing('commit>=5', [leader, recovering, node('n3', null)])).toContain('majority');
});

test('a quorum is a majority of the voters that the newest log has', () => {
  const quorum = (...nodes: readonly ObservedNode[]): boolean => summarize(record, nodes).quorum;
  const grown = node('n1', { role: 'leader', lastLogIndex: 6, voters: ['n1', 'n2', 'n3', 'n4'] });
  const behind = node('n2', { voters: ['n1', 'n2', 'n3'] });
  expect(quorum(behind, grown)).toBe(false);
  expect(quorum(behind, grown, node('n4', {}))).toBe(true);
  // A learner has no vote.
  expect(quorum(leader, node('n4', {}), node('n5', {}))).toBe(false);
  expect(quorum(node('n1', null), node('n2', null), node('n3', null))).toBe(false);
});

test('hasLeaderCommitted requires a committed entry of the current term', () => {
  const watch = new CommitTracker();
  const at = (changes: Partial<NodeReport>): boolean =>
    watch.hasLeaderCommitted([node('n1', { role: 'leader', ...changes })]);
  // Everything is committed, but no entry is of this term.
  expect(at({ term: 3, lastLogTerm: 2, lastLogIndex: 5, commitIndex: 5 })).toBe(false);
  expect(at({ term: 3, lastLogTerm: 3, lastLogIndex: 6, commitIndex: 5 })).toBe(false);
  // Under load, the log is always ahead of the commit index, so the first entry that was seen counts.
  expect(at({ term: 3, lastLogTerm: 3, lastLogIndex: 90, commitIndex: 6 })).toBe(true);
  expect(at({ term: 4, lastLogTerm: 4, lastLogIndex: 91, commitIndex: 90 })).toBe(false);
});

test('a time-out says why a node does not answer, and what to do', async () => {
  const world = new World();
  onTestFinished(() => world.remove());
  const { record } = await world.up();
  await stopNodes(world.home, 'default', ['n2'], 1000);
  const healthy = requirementOf(parseCondition('healthy'), 'raft');
  awaitEveryAnswer();
  await expect(waitFor(world.home, record, healthy, 100)).rejects.toMatchObject({
    message: 'Timed out after 100 ms waiting for "healthy": n2 is stopped.',
    hint: 'Run: conclave node start n2',
  });
});

test('a time-out of "converged" says that writes have to stop', async () => {
  const world = new World();
  onTestFinished(() => world.remove());
  const { record } = await world.up({ nodes: 1 });
  const converged = { ...requirementOf(parseCondition('converged'), 'raft'), missing: () => 'n1 is behind' };
  awaitEveryAnswer();
  await expect(waitFor(world.home, record, converged, 500)).rejects.toMatchObject({
    hint: expect.stringContaining('If clients are still writing, wait for "healthy" instead.'),
  });
});

test('a node that is down cannot lead, and the error says how to start it', async () => {
  const world = new World();
  onTestFinished(() => world.remove());
  const { record } = await world.up();
  await expect(requireAbleToLead(world.home, record, 'n2')).resolves.toBeUndefined();
  await stopNodes(world.home, 'default', ['n2'], 1000);
  await expect(requireAbleToLead(world.home, record, 'n2')).rejects.toMatchObject({
    message: 'n2 is stopped, so it cannot lead.',
    hint: 'Run: conclave node start n2',
  });
});

test('a wait for a cluster that a failed start has removed gives no advice on its data', async () => {
  const world = new World();
  onTestFinished(() => world.remove());
  const record = clusterRecord([{ id: 'n1', host: '127.0.0.1', clientPort: await freePort() }]);
  await expect(
    waitFor(world.home, record, requirementOf(parseCondition('healthy'), 'raft'), 1),
  ).rejects.toThrow('"default" was removed meanwhile');
});
