/** The rules by which replicas move, one at a time. */
import { describe, expect, it } from 'vitest';
import { newConfiguration } from '../../../../../src/protocols/consensus/configuration.js';
import { NO_CHANGE } from '../../../../../src/protocols/consensus/member-change.js';
import type { RaftCore } from '../../../../../src/protocols/raft/core.js';
import { hasLeft } from '../../../../../src/server/replica/engines/shards/moving/held-replicas.js';
import {
  nextChange,
  successorsOf,
} from '../../../../../src/server/replica/engines/shards/moving/next-step.js';
import { Directory } from '../../../../../src/server/replica/engines/shards/routing/directory.js';

const group = (voters: string, learners = '', version = 2) => ({
  ...newConfiguration([...voters]),
  learners: [...learners],
  placement: { version },
});
const target = (nodes: string, version = 2) => ({ nodes: [...nodes], version });

describe('the next step', () => {
  it('adds the planned nodes as learners, and notes the placement even if nothing moves', () => {
    const leading = { leader: 'a', configuration: group('abc', 'x', 1), ready: [] };
    expect(nextChange(leading, target('abd'))).toMatchObject({
      addByName: ['d'],
      remove: ['x'],
      promote: [],
    });
    expect(nextChange({ ...leading, configuration: group('abc', '', 1) }, target('abc'))?.placement).toEqual({
      version: 2,
    });
    expect(nextChange({ ...leading, configuration: group('abc') }, target('abc'))).toBeNull();
  });

  it('removes a voter only for a learner that is ready, and a silent one first', () => {
    const leading = { leader: 'a', configuration: group('abc', 'de') };
    expect(nextChange({ ...leading, ready: ['b', 'c'] }, target('ade'))).toBeNull();
    expect(nextChange({ ...leading, ready: ['b', 'e'] }, target('ade'))).toEqual({
      ...NO_CHANGE,
      promote: ['e'],
      remove: ['c'],
    });
  });

  it('is not taken by a leader that has missed a placement', () => {
    const leading = { leader: 'a', configuration: group('abc', '', 3), ready: ['b', 'c'] };
    expect(nextChange(leading, target('bcd'))).toBeNull();
    expect(successorsOf(leading, target('bcd'))).toEqual([]);
  });

  it('never removes the leader, which hands over instead', () => {
    const leading = { leader: 'a', configuration: group('abcd'), ready: ['c', 'd'] };
    expect(nextChange(leading, target('bcd'))).toBeNull();
    expect(successorsOf(leading, target('bcd'))).toEqual(['c', 'd']);
  });
});

const news = (term: number, commitIndex: number, configuration = group('abc')) => ({
  shard: 0,
  term,
  commitIndex,
  configuration,
});

it.each([
  ['a log that ends before the news', 3, 9, true],
  ['a longer log of an earlier term', 2, 50, true],
  ['a later entry of the same term, which may add it again', 3, 11, false],
  ['a later entry of a later term', 4, 11, false],
])('news without the node, and %s: has it left?', (_, lastLogTerm, lastLogIndex, expected) => {
  const core = { id: 'x', lastLogIndex, lastLogTerm } as RaftCore;
  expect(hasLeft(core, news(3, 10))).toBe(expected);
  expect(hasLeft(core, news(3, 10, group('abc', 'x')))).toBe(false);
});

it('older news does not replace newer', () => {
  const leaders: string[] = [];
  const directory = new Directory(({ leader }) => leaders.push(leader));
  directory.learn('a', news(3, 10));
  directory.learn('b', news(2, 20));
  directory.learn('a', news(3, 9));
  directory.learn('c', news(4, 11));
  expect(leaders).toEqual(['a', 'c']);
});
