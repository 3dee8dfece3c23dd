/** Runs are decoded to the same entries or rejected, and cost one header however many entries they have. */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { EntryKind, LogEntry } from '../../../../src/protocols/consensus/types.js';
import { DamagedRecordError } from '../../../../src/server/wal/errors.js';
import {
  decodeRuns,
  encodeRuns,
  forEachPiece,
  frameRuns,
} from '../../../../src/server/wal/log/entry-runs.js';

const lists = fc
  .array(
    fc.record({
      term: fc.constantFrom(1, 1, 1, 2 ** 40),
      kind: fc.constantFrom(EntryKind.Noop, EntryKind.Command, EntryKind.Command),
      size: fc.oneof(fc.nat(40), fc.constant(9000)),
    }),
    { maxLength: 8 },
  )
  .map((list) =>
    list.map(({ term, kind, size }, at) => new LogEntry(2 ** 33 + at, term, kind, Buffer.alloc(size, at))),
  );

const commands = (...sizes: number[]): LogEntry[] =>
  sizes.map((size, at) => new LogEntry(at + 1, 1, EntryKind.Command, Buffer.alloc(size, at)));

const shown = (entries: readonly LogEntry[]): unknown =>
  entries.map(({ index, term, kind, data }) => [index, term, kind, Buffer.from(data).toString('hex')]);

function encoded(entries: readonly LogEntry[]): Buffer {
  const bytes = Buffer.alloc(frameRuns(entries));
  expect(encodeRuns(bytes, 0, entries)).toBe(bytes.length);
  return bytes;
}

function pieceLengths(entries: readonly LogEntry[]): number[] {
  const lengths: number[] = [];
  forEachPiece(entries, (piece) => lengths.push(piece.length));
  return lengths;
}

test('runs are decoded to the same entries at any position', async () => {
  await fc.assert(
    fc.property(lists, fc.nat(20), (entries, start) => {
      const expected = shown(entries);
      const runs = encoded(entries);
      const around = Buffer.concat([Buffer.alloc(start, 7), runs, Buffer.alloc(3, 9)]);
      const decoded = decodeRuns(around, start, start + runs.length);
      expect(shown(decoded)).toEqual(expected);
      expect(encoded(decoded).equals(runs)).toBe(true);
      expect(decoded.every((entry) => entry.bytes === around)).toBe(true);
    }),
  );
});

test('entries that are adjacent in memory are passed on in one piece, under one header', () => {
  const runs = encoded(commands(300, 20, 0));
  const decoded = decodeRuns(runs, 0, runs.length);
  expect(pieceLengths(decoded)).toEqual([21, 332]);
  // The second entry starts at the offset at which the first ends, but in other memory.
  const copies = decodeRuns(Buffer.from(runs), 0, runs.length);
  expect(pieceLengths([decoded[0]!, ...copies.slice(1)])).toEqual([21, 304, 28]);
  expect(pieceLengths([])).toEqual([]);
});

test('a run is rejected if it is truncated anywhere, or declares more entries than it has', () => {
  const runs = encoded(commands(5, 0, 3));
  for (let end = 1; end < runs.length; end += 1)
    expect(() => decodeRuns(runs, 0, end)).toThrow(DamagedRecordError);
  runs.writeUInt32LE(2 ** 32 - 1, 16);
  expect(() => decodeRuns(runs, 0, runs.length)).toThrow(/truncated/);
});
