/** Entries and messages of the public library survive the ordinary ways of copying them. */
import { describe, expect, it } from 'vitest';
import {
  createRaftCore,
  EntryKind,
  LogEntry,
  type RaftCore,
  type RaftMessage,
} from '../../../src/server/library/index.js';
import { Group, useEveryMessage, VOTERS, viaJson } from './group.js';

const restart = (recovered: object): RaftCore =>
  createRaftCore({ id: 'b', voters: VOTERS, random: () => 0.5, recovered });
const dataOf = (entries: readonly LogEntry[]): number[][] => entries.map(({ data }) => [...data]);
const POSITION = { index: 1, term: 1, kind: EntryKind.Command };

describe.each<[string, <Value>(value: Value) => Value]>([
  ['JSON', viaJson],
  ['structuredClone', (value) => structuredClone(value)],
])('after %s', (_, copy) => {
  it('messages still carry entries, members and snapshots', () => {
    const { effects, errors, last } = useEveryMessage(copy);
    expect(errors).toEqual([]);
    expect(effects.flatMap((one) => one.snapshotPieces).flatMap(({ data }) => [...data])).toEqual([1, 2, 3]);
    expect(dataOf(last.committedEntries(1))).toEqual([[0, 255], []]);
    expect([last.role, last.configuration.learners]).toEqual(['leader', ['d']]);
  });

  it('entries serve for a restart, for the constructor and for Object.assign', () => {
    const group = new Group();
    group.write(Buffer.of(7));
    const entries = copy(group.leader.entries(1, 2));
    const constructed = entries.map(({ index, term, kind, data }) => new LogEntry(index, term, kind, data));
    const assigned = entries.map((entry) => Object.assign(Object.create(LogEntry.prototype), entry));
    for (const restored of [restart({ entries }).entries(1, 2), constructed, assigned])
      expect(dataOf(restored)).toEqual([[], [7]]);
  });

  it('entries serve for readEntries', () => {
    const stored = copy([new LogEntry(1, 1, EntryKind.Command, Buffer.of(7))]);
    const { leader } = new Group({ logMemoryBytesMax: -1, readEntries: () => stored });
    expect(dataOf(leader.entries(1, 1))).toEqual([[7]]);
  });
});

it('every entry that a core hands out keeps its data when it is spread, also from a long log', () => {
  const group = new Group();
  const { effects, leader } = group;
  for (let count = 0; count < 2100; count += 1) leader.propose(EntryKind.Command, Buffer.of(count));
  group.tick(1);
  const entries = effects.flatMap(({ committed, messages, persist }) => [
    ...committed,
    ...(persist?.entries ?? []),
    ...messages.flatMap((message) => (message.type === 'appendEntries' ? message.entries : [])),
  ]);
  entries.push(...leader.entries(1, 5), ...leader.committedEntries(1));
  const survives = (entry: LogEntry): boolean => entry instanceof LogEntry && 'data' in { ...entry };
  expect(entries.find((entry) => !survives(entry))).toBeUndefined();
});

it('the JSON of an entry has none of the other items of its run', () => {
  const { leader } = new Group();
  leader.proposeRun(EntryKind.Command, Buffer.of(1, 0, 0, 0, 77, 1, 0, 0, 0, 88), 0, 10);
  expect(JSON.stringify(leader.entries(2, 2))).not.toContain('88');
  expect(dataOf(restart({ entries: viaJson(leader.entries(1, 3)) }).entries(2, 3))).toEqual([[77], [88]]);
});

it('a copy that was stored with an earlier release is restored from its range', () => {
  const entries = [viaJson({ ...POSITION, bytes: Buffer.of(5, 6, 7), dataBytes: 1, start: 1, end: 2 })];
  expect(dataOf(restart({ entries }).entries(1, 1))).toEqual([[6]]);
});

it('a restart takes undefined for what was never saved', () => {
  const entries = [new LogEntry(1, 1, EntryKind.Command, Buffer.of(7))];
  const core = restart({ entries, snapshot: undefined, lost: undefined });
  expect([core.lastLogIndex, core.lost, restart({ hardState: undefined }).term]).toEqual([1, null, 0]);
});

it.each([
  [{ entries: [POSITION] }, 'bytes of entry 1 are missing'],
  [{ entries: [{ ...POSITION, data: 'eA==' }] }, 'bytes of entry 1 are missing'],
  [{ entries: [{ ...POSITION, data: {}, dataBytes: 1 }] }, 'bytes of entry 1 are missing'],
  [{ entries: [{ ...POSITION, data: { 0: 256 } }] }, 'bytes of entry 1 are missing'],
  [{ entries: [null] }, 'bytes of an entry are missing'],
  [{}, 'has lost its "entries"'],
  [{ type: 'installSnapshot' }, 'bytes of the snapshot from a are missing'],
])('a message with %j is rejected before it changes the core', (fields, text) => {
  const core = restart({});
  const message = {
    type: 'appendEntries',
    groupId: 1,
    from: 'a',
    to: 'b',
    term: 1,
    prevLogIndex: 0,
    ...fields,
  };
  expect(() => core.step(message as RaftMessage)).toThrow(text);
  expect([core.term, core.hasEffects()]).toEqual([0, false]);
});

it('a stored entry without data and an undecoded message are rejected', () => {
  expect(() => restart({ entries: [POSITION] })).toThrow('bytes of entry 1 are missing');
  expect(() => restart({}).step(Buffer.of(1) as never)).toThrow('still encoded');
});
