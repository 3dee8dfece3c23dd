/** Records of entries are decoded to the same entry or rejected. */
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { EntryKind, LogEntry } from '../../../../src/protocols/consensus/types.js';
import { DamagedRecordError } from '../../../../src/server/wal/errors.js';
import { decodeRecords, encodeRecords } from '../../../../src/server/wal/migrations/record.js';

const entries = fc
  .record({
    index: fc.integer({ min: 1, max: Number.MAX_SAFE_INTEGER }),
    term: fc.integer({ min: 0, max: Number.MAX_SAFE_INTEGER }),
    kind: fc.constantFrom(EntryKind.Noop, EntryKind.Command, EntryKind.Configuration),
    data: fc.uint8Array({ maxLength: 80 }),
  })
  .map(({ index, term, kind, data }) => new LogEntry(index, term, kind, data));

function recordOf(groupId: number, entry: LogEntry): Uint8Array {
  return encodeRecords(groupId, [entry]);
}

function decode(bytes: Uint8Array, start: number): LogEntry[] {
  return decodeRecords(Buffer.from(bytes), start, bytes.length, 1);
}

describe('a record', () => {
  test('is decoded to the same entry at any position', async () => {
    await fc.assert(
      fc.property(entries, fc.nat(0xffff_ffff), fc.nat(20), (entry, groupId, offset) => {
        const record = recordOf(groupId, entry);
        expect(record.length).toBe(29 + entry.data.length);
        const around = Buffer.from([...Buffer.alloc(offset, 7), ...record, 1, 2, 3]);
        const [decoded, ...others] = decodeRecords(around, offset, offset + record.length, groupId);
        expect(others).toEqual([]);
        const { index, term, kind, data } = decoded!;
        expect([index, term, kind, [...data]]).toEqual([
          entry.index,
          entry.term,
          entry.kind,
          [...entry.data],
        ]);
        expect(Buffer.compare(recordOf(groupId, decoded!), record)).toBe(0);
      }),
    );
  });

  test('is rejected if it is truncated or of another group', () => {
    const record = Buffer.from(recordOf(1, new LogEntry(3, 2, EntryKind.Command, Buffer.from('some value'))));
    for (let length = 1; length < record.length; length += 1) {
      expect(() => decode(record.subarray(0, length), 0)).toThrow(DamagedRecordError);
    }
    expect(() => decode(recordOf(2, new LogEntry(3, 2, EntryKind.Noop, Buffer.of())), 0)).toThrow(/group 2/);
  });

  test('is rejected if its kind is unknown', () => {
    const odd = new LogEntry(1, 1, 9 as never, Buffer.alloc(0));
    expect(() => decode(recordOf(1, odd), 0)).toThrow(/kind 9 is unknown/);
  });
});
