/** A node that asks for pre-votes is a pre-candidate in text, and a candidate in JSON. */
import { expect, it } from 'vitest';
import type { Observation } from '../../../src/ui/dashboard/model/observation.js';
import { replicaCondition, shardRows } from '../../../src/ui/dashboard/model/shards/shard-rows.js';
import { statusLine, toJson } from '../../../src/ui/dashboard/plain/status-line.js';
import { deskAfter } from '../../cluster/local/memory/desk.js';
import { event, HEALTHY, report, reported, stateAfter } from './cluster.js';
import { Desk } from './hand-fed-source.js';
import { shardedReports } from './sharded-cluster.js';
import { Shown } from './view/shown.js';

function campaigning(isPreCandidate: boolean | null, votedFor: string): Observation {
  return reported('n2', report({ role: 'candidate', isPreCandidate, votedFor }));
}

function began(preVote: boolean): Observation {
  return event({ type: 'electionStarted', node: 'n2', term: 3, preVote }, 1);
}

it.each([
  ['a node that says so', [campaigning(true, 'n2')], 'pre-candidate'],
  ['a node in an election', [campaigning(false, 'n2')], 'candidate'],
  ['a node whose election began after its report', [campaigning(true, 'n1'), began(false)], 'candidate'],
  ['a node whose events tell', [began(true), campaigning(null, 'n2')], 'pre-candidate'],
])('the line of the dashboard names the role of %s', (_, observations, name) => {
  const state = stateAfter(...HEALTHY, ...observations);
  expect(statusLine(state)).toContain(`n2 ${name},`);
  expect(toJson(state)).toMatchObject({ nodes: [{}, { role: 'candidate' }, {}] });
});

it.each([
  ['1', /n2 .* pre-candidate +3 /],
  ['6', /pre-cand/],
])('view %s names a pre-candidate at 80x24', async (key, wanted) => {
  const desk = new Desk();
  await desk.feed(...HEALTHY, campaigning(true, 'n2'));
  desk.press(key);
  const shown = await Shown.open(desk, { columns: 80, rows: 24 });
  await expect.poll(() => shown.text).toMatch(wanted);
});

it('a replica of a shard can be a pre-candidate', () => {
  const change = () => ({ role: 'candidate', leader: null, isPreCandidate: true }) as const;
  const state = stateAfter(...shardedReports({ nodes: 3, shards: 2, change }));
  expect(replicaCondition(shardRows(state)[0]!, state.nodes[1]!, false)).toBe('pre-candidate');
});

it('status names a pre-candidate, and keeps the role in JSON', async () => {
  const desk = await deskAfter('up');
  desk.node('n2').reported = { role: 'candidate', isPreCandidate: true, votedFor: 'n2' };
  expect(await desk.output('status')).toMatch(/n2 .* pre-candidate /);
  expect((await desk.json('status')).nodes[1]).toMatchObject({ role: 'candidate', isPreCandidate: true });
});
