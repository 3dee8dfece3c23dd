import { expect, it } from 'vitest';
import type { ClusterEvent } from '../../../../src/contracts/trace/events.js';
import type { Role } from '../../../../src/protocols/consensus/events.js';
import { findSharedTerms } from '../../../../src/verify/torture/checks/judge.js';

function roleChanged(node: string, term: number, from: Role, to: Role): ClusterEvent {
  return { type: 'roleChanged', node, term, from, to, reason: '', time: 0, sequence: 1 };
}

it('finds the terms that two nodes led', () => {
  const events = [
    roleChanged('n1', 1, 'candidate', 'leader'),
    roleChanged('n1', 2, 'leader', 'follower'),
    roleChanged('n3', 3, 'candidate', 'leader'),
    roleChanged('n2', 3, 'candidate', 'leader'),
  ];
  expect(findSharedTerms(events)).toEqual([
    { type: 'two leaders', term: 3, message: 'n2 and n3 both won the election of term 3.' },
  ]);
});

it('accepts a leader that is reported twice, and one that another node replaces', () => {
  const events = [
    roleChanged('n1', 1, 'candidate', 'leader'),
    roleChanged('n1', 1, 'candidate', 'leader'),
    roleChanged('n2', 2, 'candidate', 'leader'),
  ];
  expect(findSharedTerms(events)).toEqual([]);
});

it('each shard has terms of its own', () => {
  const won = (node: string, shard: number): ClusterEvent => ({
    ...roleChanged(node, 1, 'candidate', 'leader'),
    shard,
  });
  const events = [roleChanged('n1', 1, 'candidate', 'leader'), won('n2', 0), won('n3', 1), won('n1', 1)];
  expect(findSharedTerms(events)).toEqual([
    {
      type: 'two leaders',
      shard: 1,
      term: 1,
      message: 'n1 and n3 both won the election of term 1 in shard 1.',
    },
  ]);
});
