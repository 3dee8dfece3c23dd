/** A run becomes entries as a whole or not at all. */
import { expect, test } from 'vitest';
import { InvariantError } from '../../../src/protocols/consensus/invariant.js';
import { EntryKind } from '../../../src/protocols/consensus/types.js';
import { bytes, makeLeader, settle, start, text } from './single.js';

/** Two bytes before the run, and one after it. */
const AROUND = bytes('..\x03\0\0\0one\0\0\0\0\x05\0\0\0three.');
const END = AROUND.length - 1;

function leader(uncommittedBytesMax = 1000) {
  const core = start({ options: { uncommittedBytesMax } });
  makeLeader(core);
  return core;
}

test('each item of a run becomes an entry that refers to the bytes of the run', () => {
  const core = leader();
  expect(core.proposeRun(EntryKind.Command, AROUND, 2, END)).toEqual({ index: 2, term: 1 });
  const entries = settle(core).persists.flatMap((persist) => persist.entries);
  expect(entries.map(({ index, data }) => `${index}:${text(data)}`)).toEqual(['2:one', '3:', '4:three']);
  expect(entries.every((entry) => entry.bytes === AROUND && entry.isFramed)).toBe(true);
});

test('the limit of uncommitted bytes lets a whole run pass or refuses all of it', () => {
  expect(leader(1).proposeRun(EntryKind.Command, AROUND, 2, END)).toEqual({ index: 2, term: 1 });
  const core = leader(15);
  core.proposeRun(EntryKind.Command, AROUND, 2, END);
  expect(core.proposeRun(EntryKind.Command, AROUND, 2, END)).toEqual({ refused: 'overloaded' });
  expect(core.propose(EntryKind.Command, bytes('7 bytes'))).toEqual({ index: 5, term: 1 });
});

test('a follower refuses a run', () => {
  expect(start().proposeRun(EntryKind.Command, AROUND, 2, END)).toEqual({ refused: 'noLeader' });
});

test.each([2, END - 1, END + 1, END + 4])('a range that ends at %i is no run and appends nothing', (end) => {
  const core = leader();
  expect(() => core.proposeRun(EntryKind.Command, AROUND, 2, end)).toThrow(InvariantError);
  expect(settle(core).persists).toEqual([]);
});
