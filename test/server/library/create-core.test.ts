/** Cores that are created through the public entry, from nothing but names. */
import { expect, it } from 'vitest';
import {
  createRaftCore,
  EntryKind,
  InvariantError,
  LogEntry,
  type RaftCore,
} from '../../../src/server/library/index.js';
import { Group } from './group.js';

const random = (): number => 0.5;

function tickUntilElection(core: RaftCore): number {
  for (let ticks = 1; ticks < 100; ticks += 1) {
    core.tick();
    if (core.takeEffects().messages.length > 0) return ticks;
  }
  return 0;
}

it('a new core is a follower without a term, a vote or a log', () => {
  const core = createRaftCore({ id: 'n1', voters: ['n1', 'n2', 'n3'], random });
  const { role, term, votedFor, leader, lastLogIndex } = core;
  expect({ role, term, votedFor, leader, lastLogIndex }).toEqual({
    role: 'follower',
    term: 0,
    votedFor: null,
    leader: null,
    lastLogIndex: 0,
  });
});

it('an election starts after 15 ticks by default, and after the given number otherwise', () => {
  const settings = { id: 'n1', voters: ['n1', 'n2', 'n3'], random };
  expect(tickUntilElection(createRaftCore(settings))).toBe(15);
  const options = { electionTimeoutTicksMin: 4, electionTimeoutTicksMax: 6 };
  expect(tickUntilElection(createRaftCore({ ...settings, ...options }))).toBe(5);
});

it('a node that is not among the voters starts no election', () => {
  expect(tickUntilElection(createRaftCore({ id: 'n4', voters: ['n1', 'n2', 'n3'], random }))).toBe(0);
});

it('a restarted core continues with its term, its vote and its log', () => {
  const entries = [new LogEntry(1, 2, EntryKind.Command, new Uint8Array([1]))];
  const recovered = { hardState: { currentTerm: 3, votedFor: 'n2' }, entries };
  const core = createRaftCore({ id: 'n1', voters: ['n1', 'n2'], random, recovered });
  expect([core.term, core.votedFor, core.lastLogIndex, core.lastLogTerm]).toEqual([3, 'n2', 1, 2]);
});

it('a log with a gap is an InvariantError', () => {
  const entries = [new LogEntry(2, 1, EntryKind.Command, new Uint8Array())];
  const create = (): unknown => createRaftCore({ id: 'n1', voters: ['n1'], random, recovered: { entries } });
  expect(create).toThrow(InvariantError);
});

it('a follower that is asked to change the members names the leader', () => {
  const change = { add: [], promote: [], demote: ['b'], remove: [] };
  expect(new Group().last.changeMembers(change)).toEqual({
    refused: 'only the leader can change the members; ask a',
    isTemporary: true,
  });
});

it('an object that is proposed in place of bytes never enters the log', () => {
  const { leader } = new Group();
  expect(() => leader.propose(EntryKind.Command, { key: 1 } as never)).toThrow('must be bytes');
  expect(leader.lastLogIndex).toBe(1);
});

it.each([
  [{ voter: ['a'] }, 'no option voter'],
  [{ lease: { duration: 5, nowMs: () => 0 } }, 'no option duration'],
  [{ recovered: { hardstate: { term: 3 } } }, 'hardstate'],
])('refuses the unknown setting in %j', (slip, text) => {
  expect(() => createRaftCore({ id: 'a', voters: ['a'], random, ...slip } as never)).toThrow(text);
});
