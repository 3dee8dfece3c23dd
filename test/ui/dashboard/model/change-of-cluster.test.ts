/** A cluster that is deleted, replaced by a new one, or moved to other ports while the dashboard is open. */
import { expect, it } from 'vitest';
import {
  highestCommit,
  paxosFigures,
  ringMembersOf,
} from '../../../../src/ui/dashboard/model/cluster-state.js';
import type { Observation } from '../../../../src/ui/dashboard/model/observation.js';
import { observe } from '../../../../src/ui/dashboard/model/observe.js';
import { sentenceOf } from '../../../../src/ui/dashboard/model/timeline/timeline.js';
import { statusLine, toJson } from '../../../../src/ui/dashboard/plain/status-line.js';
import { faultSentences } from '../../../../src/ui/dashboard/view/panels/fault-sentences.js';
import {
  event,
  HEALTHY,
  membership,
  NOON_MS,
  paxosReport,
  report,
  reported,
  stateAfter,
} from '../cluster.js';

const text = 'There is no cluster "default" any more: it was deleted.';
const ABSENT: Observation = { type: 'absent', timeMs: NOON_MS + 100, text };

function changed(identity: string | undefined, engine: 'raft' | 'paxos', port: number): Observation {
  const { cluster, nodes } = membership();
  const moved = nodes.map(({ id }, place) => ({ id, port: port + place }));
  const common = { cluster, engine, nodes: moved };
  const changedMembership = identity === undefined ? common : { ...common, identity };
  return { type: 'membership', timeMs: NOON_MS + 200, membership: changedMembership };
}

it('reports that the cluster was deleted, and keeps its last known state', () => {
  const state = stateAfter(...HEALTHY, ABSENT);
  expect(state.absent).toBe(text);
  expect(state.timeline.entries.map(sentenceOf)).toEqual([text]);
  expect(statusLine(state)).toBe(`no cluster: ${text}`);
  expect(toJson(state)).toMatchObject({ absent: text, commitIndex: 17 });
});

it('starts with an empty state for a new cluster of the same name', () => {
  const state = stateAfter(...HEALTHY, ABSENT, changed('another', 'paxos', 7501));
  expect([state.absent, state.engine, highestCommit(state)]).toEqual([null, 'paxos', 0]);
  expect(state.nodes.map(({ port, process, report }) => [port, process, report])).toEqual([
    [7501, 'unknown', null],
    [7502, 'unknown', null],
    [7503, 'unknown', null],
  ]);
  expect(state.timeline.entries.map(sentenceOf)).toEqual([
    text,
    'new cluster "default" with 3 paxos nodes, without the old data',
  ]);
  const later = observe(state, reported('n1', paxosReport({ chosen: 1 }), 'running', NOON_MS + 300));
  expect(paxosFigures(later)?.chosen).toBe(1);
});

it('does not merge events of the new cluster with those of the old one', () => {
  const leads = (node: string, afterMs: number) =>
    event({ type: 'roleChanged', node, term: 1, from: 'candidate', to: 'leader', reason: 'won' }, afterMs);
  const former = [leads('n2', 0), event({ type: 'nodeStopping', node: 'n2', term: 1 }, 50), ABSENT];
  const state = stateAfter(...former, changed('another', 'raft', 7501), leads('n2', 900));
  expect(state.timeline.entries.map(sentenceOf)).toEqual([
    'n2 leads in term 1',
    'n2 is stopping',
    text,
    'new cluster "default" with 3 raft nodes, without the old data',
    'n2 leads in term 1',
  ]);
  const another = stateAfter(...former, changed('another', 'raft', 7501), leads('n1', 900));
  expect(another.timeline.entries.map(sentenceOf).at(-1)).toBe('n1 leads in term 1');
});

it('keeps the state of a cluster that only moved to other ports', () => {
  const state = stateAfter(...HEALTHY, changed(undefined, 'raft', 7501));
  expect(highestCommit(state)).toBe(17);
  expect(state.nodes.map(({ port }) => port)).toEqual([7501, 7502, 7503]);
});

it('shows new members, forgets removed ones, and keeps the state of the others', () => {
  const before = membership();
  const others = before.nodes.filter(({ id }) => id !== 'n2');
  const nodes = [...others, { id: 'n4', port: 7404 }, { id: 'n5', port: 7405 }];
  const state = stateAfter(
    ...HEALTHY,
    reported('n2', null, 'stopped', NOON_MS + 1),
    { type: 'membership', timeMs: NOON_MS + 2, membership: { ...before, nodes } },
    // A late look at the removed node.
    reported('n2', null, 'crashed', NOON_MS + 3),
  );
  expect(state.nodes.map(({ id, process }) => [id, process])).toEqual([
    ['n1', 'running'],
    ['n3', 'running'],
    ['n4', 'unknown'],
    ['n5', 'unknown'],
  ]);
  expect(state.timeline.entries.map(sentenceOf)).toEqual([
    'n2 stopped',
    'n4 and n5 are joining the cluster; n2 was removed from the cluster',
  ]);
});

it('does not report the nodes of an attached cluster as new once they are known', () => {
  const found = { ...membership(), nodes: [{ id: 'm1', port: 2379 }] };
  const elected = event({ type: 'leaderChanged', node: 'm1', term: 2, leader: 'm1' }, 0);
  const state = stateAfter(elected, { type: 'membership', timeMs: NOON_MS + 1, membership: found });
  expect(state.nodes.map(({ id }) => id)).toEqual(['m1']);
  expect(state.timeline.entries.map(sentenceOf).join()).not.toContain('joining');
});

it('counts the proxy as no node, and keeps it off the ring', () => {
  const before = membership();
  const joined = { ...before, proxy: 'p1', nodes: [...before.nodes, { id: 'p1', port: 7405 }] };
  const state = stateAfter(
    ...HEALTHY,
    { type: 'membership', timeMs: NOON_MS + 200, membership: joined },
    reported('p1', report({ role: 'learner' }), 'running', NOON_MS + 300),
  );
  expect(statusLine(state)).not.toContain('p1');
  expect(state.proxy).toMatchObject({ id: 'p1' });
  const told = [
    { type: 'nodeStarted', node: 'p1' },
    { type: 'peerUp', node: 'p1', peer: 'n1' },
    { type: 'peerUp', node: 'n1', peer: 'p1' },
    { type: 'leaderChanged', node: 'p1', leader: 'n1', term: 3 },
  ].reduce(
    (before, event, sequence) =>
      observe(before, { type: 'event', event: { ...event, sequence, time: NOON_MS + 250 } as never }),
    { ...state, timeline: { entries: [] } } as typeof state,
  );
  const crashed = observe(told, reported('p1', null, 'crashed', NOON_MS + 5000));
  expect(crashed.timeline.entries.map(sentenceOf)).toEqual([
    expect.stringMatching(/^proxy started/),
    'proxy crashed: its process is gone',
  ]);
  expect(ringMembersOf(state).all).toEqual(['n1', 'n2', 'n3']);
});

it.each([
  [['n1'], []],
  [['n2', 'n3'], ['The endpoint cannot reach n2,n3.']],
])('says that the proxy is cut off from %s only if it has no majority', (cut, sentences) => {
  const before = membership();
  const joined = { ...before, proxy: 'p1', nodes: [...before.nodes, { id: 'p1', port: 7405 }] };
  const peers = ['n1', 'n2', 'n3'].map((id) => {
    const condition = cut.includes(id) ? 'cut' : 'ok';
    return { id, connected: true, sending: condition, receiving: condition } as const;
  });
  const state = stateAfter(
    ...HEALTHY,
    { type: 'membership', timeMs: NOON_MS + 200, membership: joined },
    reported('p1', report({ role: 'learner', peers }), 'running', NOON_MS + 300),
  );
  expect(faultSentences(state)).toEqual(sentences);
});
