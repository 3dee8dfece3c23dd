import { expect, test } from 'vitest';
import { bestInformed, electoratesOf, membersOf } from '../../../src/contracts/report/membership.js';
import { paxosReport, report } from '../../ui/dashboard/cluster.js';

test('a Paxos node without a vote is a member, but belongs to no electorate', () => {
  const status = paxosReport({ nodes: ['n1', 'n2', 'n3', 'n4'], voters: ['n1', 'n2', 'n3'] });
  expect(electoratesOf(status)).toEqual([['n1', 'n2', 'n3']]);
  expect(membersOf(status)).toEqual(['n1', 'n2', 'n3', 'n4']);
});

test('while the voters change, the old and the new ones are electorates of their own', () => {
  const change = { voters: ['n1', 'n4'], votersOutgoing: ['n1', 'n2'] };
  for (const status of [report(change), paxosReport(change)]) {
    expect(electoratesOf(status)).toEqual([
      ['n1', 'n4'],
      ['n1', 'n2'],
    ]);
  }
});

test('a member with a newer log knows the members better than one that missed a change', () => {
  const outdated = report({ id: 'n2', lastLogTerm: 3, lastLogIndex: 90 });
  const current = report({ id: 'n1', lastLogTerm: 4, lastLogIndex: 80, voters: ['n1'] });
  expect(bestInformed([outdated, current])).toBe(current);
  const [old, young] = [0, 1].map((configurationVersion) => paxosReport({ configurationVersion }));
  expect(bestInformed([old!, young!, old!])).toBe(young);
});

test('a node that is no member does not know the members', () => {
  expect(bestInformed([report({ id: 'n9', lastLogIndex: 1000 })])).toBeNull();
  expect(bestInformed([])).toBeNull();
});
