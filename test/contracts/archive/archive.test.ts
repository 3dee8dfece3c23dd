/** Backups: what is written is read again, and no damage gets through. */

import { crc32 } from 'node:zlib';
import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { OutputBuffer } from '../../../src/base/bytes/output-buffer.js';
import { ArchiveError } from '../../../src/contracts/archive/archive-error.js';
import { ArchiveReader } from '../../../src/contracts/archive/archive-reader.js';
import { ArchiveWriter } from '../../../src/contracts/archive/archive-writer.js';
import type { ArchiveDescription } from '../../../src/contracts/archive/description.js';
import { packElement } from '../../../src/contracts/archive/elements.js';
import { type ArchivedKey, endsKey, writeRecord } from '../../../src/contracts/archive/record.js';

const DESCRIPTION: ArchiveDescription = {
  cluster: 'default',
  engine: 'raft',
  savedAt: '2026-01-01T00:00:00.000Z',
  index: 17,
  term: 2,
};
const PARTS: readonly (readonly ArchivedKey[])[] = [
  [
    { database: 0, key: 'greeting', value: 'hello', expiresAtMs: null },
    { database: 0, key: '\0ÿ', value: '', expiresAtMs: 2 ** 60 },
  ],
  [{ database: 15, key: '', value: 'x', expiresAtMs: 1 }],
];

function archiveOf(parts: readonly (readonly ArchivedKey[])[]): Buffer {
  const writer = new ArchiveWriter(crc32);
  const pieces = [...writer.begin(DESCRIPTION)];
  for (const part of parts) {
    const output = new OutputBuffer();
    for (const record of part) writeRecord(output, record);
    pieces.push(
      ...writer.add({ keyCount: part.filter(endsKey).length, bytes: Buffer.concat(output.take()) }),
    );
  }
  return Buffer.concat([...pieces, ...writer.end()]);
}

async function read(bytes: Buffer): Promise<{ description: ArchiveDescription; keys: ArchivedKey[] }> {
  let position = 0;
  const reader = new ArchiveReader(async (length) => {
    position += length;
    return bytes.subarray(position - length, position);
  }, crc32);
  const description = await reader.open();
  const keys: ArchivedKey[] = [];
  for (let part = await reader.next(); part !== null; part = await reader.next()) keys.push(...part);
  expect(reader.keyCount).toBe(keys.filter(endsKey).length);
  return { description, keys };
}

async function faultOf(bytes: Buffer): Promise<ArchiveError> {
  const error = await read(bytes).catch((thrown: unknown) => thrown);
  expect(error).toBeInstanceOf(ArchiveError);
  return error as ArchiveError;
}

it('returns exactly what was written', async () => {
  const binary = fc.string({ unit: fc.nat(255).map((code) => String.fromCharCode(code)) });
  const expiresAtMs = fc.option(fc.integer({ min: 1, max: Number.MAX_SAFE_INTEGER }));
  const key = fc.record({ database: fc.nat(15), key: binary, value: binary, expiresAtMs });
  await fc.assert(
    fc.property(fc.array(fc.array(key)), async (parts) => {
      expect(await read(archiveOf(parts))).toEqual({ description: DESCRIPTION, keys: parts.flat() });
    }),
  );
});

it('rejects a file that is cut anywhere, and says how long it is', async () => {
  const whole = archiveOf(PARTS);
  expect((await faultOf(whole.subarray(0, 0))).reason).toBe('it is empty');
  for (let length = 1; length < whole.length; length += 1) {
    const { fault, reason } = await faultOf(whole.subarray(0, length));
    expect([fault, reason]).toEqual([
      'cut short',
      `it is cut short: it ends after ${length} bytes, before its last part`,
    ]);
  }
});

it('rejects a file with any single bit flipped', async () => {
  const whole = archiveOf(PARTS);
  for (let bit = 0; bit < 8 * whole.length; bit += 1) {
    const damaged = Buffer.from(whole);
    const at = Math.floor(bit / 8);
    damaged[at] = whole.readUInt8(at) ^ (1 << (bit % 8));
    const { fault, reason } = await faultOf(damaged);
    expect(fault, `bit ${bit}`).toBe(at < 8 ? 'foreign' : 'damaged');
    expect(reason).toMatch(/byte/);
  }
});

it('rejects parts that are missing, repeated, exchanged or added', async () => {
  const [first, second] = PARTS as [ArchivedKey[], ArchivedKey[]];
  const whole = archiveOf(PARTS);
  const start = archiveOf([]).length - '{"keys":0}'.length - 17;
  const firstEnd = archiveOf([first]).length - '{"keys":2}'.length - 17;
  const secondEnd = archiveOf([first, second]).length - '{"keys":3}'.length - 17;
  const [beginning, one, two, end] = [
    whole.subarray(0, start),
    whole.subarray(start, firstEnd),
    whole.subarray(firstEnd, secondEnd),
    whole.subarray(secondEnd),
  ];
  expect((await read(Buffer.concat([beginning, one, two, end]))).keys).toHaveLength(3);
  for (const parts of [
    [beginning, two, end],
    [beginning, one, end],
    [beginning, one, one, two, end],
    [beginning, two, one, end],
    [beginning, one, two, end, end],
  ]) {
    expect((await faultOf(Buffer.concat(parts))).fault).toBe('damaged');
  }
});

it('names the format of a newer file, and other files', async () => {
  const newer = archiveOf(PARTS);
  newer.writeUInt32LE(4, 8);
  newer.writeUInt32LE(crc32(newer.subarray(0, 12)), 12);
  const { fault, reason } = await faultOf(newer);
  expect(fault).toBe('newer');
  expect(reason).toBe('it has format 4, but this version of conclave reads formats 1 to 3');
  expect((await faultOf(Buffer.from('{"version": 1}'))).fault).toBe('foreign');
});

it('accepts a collection only with all its parts in a row, and with elements of its type', async () => {
  const head = { database: 1, key: 'list', expiresAtMs: null, value: packElement(['element']) };
  const first = { ...head, part: { type: 'list', isFirst: true, isLast: false } } as const;
  const last = { ...head, part: { type: 'list', isFirst: false, isLast: true } } as const;
  expect((await read(archiveOf([[first], [last]]))).keys).toEqual([first, last]);
  const wrong = [
    [first],
    [last],
    [first, head, last],
    [first, { ...last, key: 'other' }],
    [first, { ...last, value: packElement(['a', 'b']) }],
  ];
  for (const records of wrong) expect((await faultOf(archiveOf([records]))).fault).toBe('damaged');
});
