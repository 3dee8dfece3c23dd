/** The rules by which replicas move, one at a time. */

import { describe, expect, it } from 'vitest';
import { newConfiguration } from '../../../../../src/protocols/consensus/configuration.js';
import { enterChange, leaveJoint, NO_CHANGE } from '../../../../../src/protocols/consensus/member-change.js';
import type { Configuration } from '../../../../../src/protocols/consensus/types.js';
import type { RaftCore } from '../../../../../src/protocols/raft/core.js';
import { hasLeft } from '../../../../../src/server/replica/engines/shards/moving/held-replicas.js';
import {
  nextChange,
  successorsOf,
} from '../../../../../src/server/replica/engines/shards/moving/next-step.js';
import { Directory } from '../../../../../src/server/replica/engines/shards/routing/directory.js';
import { flawOf } from '../../../../../src/verify/sim/checkers/shards/spread-is-kept.js';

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

describe('the next step with zones', () => {
  /** The letter of a node is its zone, and the first voter leads. Without `silent`, all others are ready. */
  function stepOf(from: string, to: string, silent = '') {
    const [voters, nodes] = [from.split(' '), to.split(' ')];
    const learners = nodes.filter((id) => !voters.includes(id));
    const all = [...voters, ...learners];
    const ready = all.slice(1).filter((id) => !silent.includes(id));
    const leading = { leader: voters[0]!, configuration: { ...group(''), voters, learners }, ready };
    const change = nextChange(leading, { nodes, version: 2, zones: zonesOf(all) });
    return (
      change && [...change.promote.map((id) => `+${id}`), ...change.remove.map((id) => `-${id}`)].join(' ')
    );
  }
  const zonesOf = (nodes: readonly string[]) => Object.fromEntries(nodes.map((id) => [id, id.charAt(0)]));

  it.each([
    ['swaps within a zone', 'a1 b1 c1', 'a1 b2 c2', 'b2', '+c2 -c1'],
    ['waits until the leader has handed over', 'a1 b1 c1', 'a2 b1 c1', '', null],
    ['keeps a leaving leader beside the other zones', 'a1 b1 c1', 'a2 b2 c2', '', '+b2 +c2 -b1 -c1'],
    ['gives no zone a majority that it has at neither end', 'a1 b1 c1', 'a1 a2 b2', 'a2', '+b2 -b1'],
    ['does not grow to four voters, of which a zone has half', 'a1 b1 c1', 'a1 a2 b1 b2 c1', 'b2', null],
    ['lets no more voters share a zone', 'a1 a2 b1 c1 d1', 'a2 b1 b2 c1 d1', '', null],
    ['grows by two voters at once', 'a1 b1 c1', 'a1 a2 b1 b2 c1', '', '+a2 +b2'],
    ['gives a sole leader no neighbour', 'a1', 'a2 b1 c1', '', '+b1 +c1'],
    ['moves a single replica within its zone', 'a1', 'a2', '', '+a2'],
    ['keeps no silent voters in place of a majority that answers', 'a1 b1 c1', 'a1 b1', 'b1', null],
  ])('%s', (_, from, to, silent, expected) => {
    expect(stepOf(from, to, silent)).toBe(expected);
  });

  it('ends every move of up to four replicas with the spread kept, in whichever order they get ready', () => {
    const all = ['a1', 'a2', 'a3', 'b1', 'b2', 'c1', 'c2', 'd1'];
    const zones = zonesOf(all);
    const sets = all
      .reduce<string[][]>((rest, id) => rest.flatMap((set) => [set, [...set, id]]), [[]])
      .filter(({ length }) => length >= 1 && length <= 4);
    const problems: string[] = [];
    // Zones and their nodes are alike, so one start of each shape is enough.
    const shapes = [
      'a1',
      'a1 a2',
      'a1 b1',
      'a1 a2 a3',
      'a1 a2 b1',
      'a1 b1 c1',
      'a1 a2 b1 b2',
      'a1 a2 b1 c1',
      'a1 b1 c1 d1',
    ];
    for (const [at, first] of shapes.map((shape) => shape.split(' ')).entries())
      for (const [turn, nodes] of sets.entries()) {
        const learners = nodes.filter((id) => !first.includes(id));
        const waiting = (at + turn) % 2 === 0 ? [...learners] : learners.toReversed();
        const goal = { nodes, version: 2, zones };
        let configuration: Configuration = { ...group(''), voters: first, learners };
        let leader = first[turn % first.length]!;
        for (;;) {
          const leading = { leader, configuration, ready: all.filter((id) => !waiting.includes(id)) };
          const change = nextChange(leading, goal);
          const [successor] = successorsOf(leading, goal);
          if (change !== null) configuration = leaveJoint(enterChange(configuration, change));
          else if (successor !== undefined) leader = successor;
          else if (waiting.pop() === undefined) break;
          const flaw = flawOf(configuration.voters, leading.configuration.voters, nodes, zones);
          if (flaw !== null) problems.push(`${first} to ${nodes} by ${configuration.voters}: ${flaw}`);
        }
        if (configuration.voters.toSorted().join() !== nodes.join())
          problems.push(`${first} to ${nodes} stops at ${configuration.voters} under ${leader}`);
      }
    expect(problems.slice(0, 10)).toEqual([]);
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
