/** What the log of a later term shows about writes that were sent to an earlier leader. */
import { expect, it } from 'vitest';
import { EntryKind, LogEntry } from '../../../../../../src/protocols/consensus/types.js';
import { CommittedWrites } from '../../../../../../src/server/replica/engines/raft/writes/committed-writes.js';
import type { ForwardedBatch } from '../../../../../../src/server/replica/engines/raft/writes/forwarded-writes.js';
import { encodeCommand } from '../../../../../../src/server/store/codec/command-codec.js';
import { batchOf } from './batches.js';

const payload = encodeCommand({ kind: 'single', database: 0, arguments: ['SET', 'k', 'v'] }, 0);

/** The same command, sent to the leader of term 1 when entries up to `afterIndex` were committed. */
function sentAfter(afterIndex: number): ForwardedBatch {
  return { leader: 'n2', term: 1, afterIndex, batch: batchOf(), hasIds: false };
}

/** Which of the writes may be in a log that starts with these entries at `firstLogIndex`. */
function held(
  firstLogIndex: number,
  kinds: readonly EntryKind[],
  ...writes: readonly ForwardedBatch[]
): boolean[] {
  const entries = kinds.map((kind, place) => new LogEntry(firstLogIndex + place, 1, kind, payload));
  const committedEntries = (from: number) => entries.filter(({ index }) => index >= from);
  const committed = new CommittedWrites({ firstLogIndex, committedEntries }, writes);
  return writes.map((write) => committed.mayHold(write, payload));
}

it('a write may be an entry after the commit index at which it was sent, but not an earlier one', () => {
  expect(held(1, [EntryKind.Command, EntryKind.Command], sentAfter(1), sentAfter(2))).toEqual([true, false]);
});

it('equal entries may be one write each', () => {
  expect(held(1, [EntryKind.Command, EntryKind.Command], sentAfter(0), sentAfter(1))).toEqual([true, true]);
});

it('only a command entry can be a write', () => {
  expect(held(1, [EntryKind.Configuration], sentAfter(0))).toEqual([false]);
});

it('a write is not found in entries that a snapshot replaced, only in those after it', () => {
  expect(held(5, [EntryKind.Configuration], sentAfter(3), sentAfter(4))).toEqual([true, false]);
});
