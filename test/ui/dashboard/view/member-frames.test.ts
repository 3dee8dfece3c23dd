/** The screen while the members of a cluster change. */
import { expect, it } from 'vitest';
import { statusLine } from '../../../../src/ui/dashboard/plain/status-line.js';
import { event, HEALTHY, leaderReport, NOON_MS, report, reported, stateAfter } from '../cluster.js';
import { Desk } from '../hand-fed-source.js';
import { Shown } from './shown.js';

/** Four nodes, of which n4 has no vote. */
async function withLearner(): Promise<Desk> {
  const desk = new Desk({ nodes: 4 });
  await desk.feed(
    ...HEALTHY,
    reported('n1', leaderReport({ learners: ['n4'] })),
    reported('n4', report({ role: 'learner', learners: ['n4'], electionElapsedMs: 10_000 })),
  );
  return desk;
}

it('a learner has no election timer and no vote', async () => {
  const { lines } = await Shown.open(await withLearner());
  expect(lines[0]).toContain('quorum 3/3');
  expect(lines[6]).toMatch(/n4 +● running +learner +3 +17 +17 +0 {2}- /);
});

it('a change of the voters shows both majorities, and a missing one of them', async () => {
  const desk = await withLearner();
  const configuration = { learners: [], removed: [], addresses: [] };
  const voters = ['n1', 'n2', 'n3', 'n4'];
  const change = { ...configuration, voters, votersOutgoing: ['n1', 'n2', 'n3'] };
  await desk.feed(
    event({ type: 'configurationChanged', node: 'n1', term: 3, index: 18, configuration: change }, 1),
  );
  const shown = await Shown.open(desk);
  expect(shown.lines[0]).toContain('  joint quorum 4/4 + 3/3  ');
  // Two of the three former voters are enough, but not two of the four new ones.
  await desk.feed(reported('n3', null, 'crashed'), reported('n4', null, 'crashed'));
  expect(shown.lines[0]).toContain('  no joint quorum 2/4 + 2/3  ');
  expect(shown.lines[1]).toContain('No quorum: one more node is needed');
  expect(statusLine(desk.store.current())).toContain('no quorum 2 of 4 and 2 of 3');
});

it('without a leader, the node that has the most knows the voters', () => {
  const former = report({ voters: ['n1'], lastLogIndex: 3 });
  const state = stateAfter(reported('n1', former), reported('n2', report()), reported('n3', report()));
  expect(statusLine(state)).toContain('quorum 3 of 3');
});

it('a node that its leader does not know is marked', async () => {
  const desk = new Desk({ nodes: 4 });
  await desk.feed(...HEALTHY, reported('n4', null, 'stopped', NOON_MS));
  expect((await Shown.open(desk)).lines[6]).toMatch(/n4 +○ stopped +not a member /);
});

it('the question before a removal replaces the key hints', async () => {
  const shown = await Shown.open(await withLearner());
  await shown.type('D');
  expect(shown.lines.at(-1)).toBe('Remove n1 and its data for good?  y yes  Esc no');
  await shown.type('n');
  expect(shown.lines.at(-1)).toMatch(/^\? help/);
});

it('four nodes in a picture leave a gap to the timeline', async () => {
  const desk = await withLearner();
  const node = 'n1';
  for (let term = 4; term < 24; term += 1) {
    await desk.feed(event({ type: 'faultsChanged', node, term, faults: [`disk ${term}`] }, term));
  }
  const { lines } = await Shown.open(desk, { columns: 120, rows: 36 });
  const timeline = lines.findIndex((line) => line.includes('TIMELINE'));
  const start = lines[timeline]?.indexOf('TIMELINE') ?? 0;
  const beside = lines.slice(timeline + 1, -2).filter((line) => line.length > start);
  expect(beside.length).toBeGreaterThan(0);
  expect(beside.filter((line) => line[start - 1] !== ' ')).toEqual([]);
});
