/** Fingerprints of earlier releases depend on the digits in an archive, and people want the shortest. */
import { expect, it } from 'vitest';
import { keyLines } from '../../../src/cluster/transfer/data/key-lines.js';
import { unpackElements } from '../../../src/contracts/archive/elements.js';
import { readRecords } from '../../../src/contracts/archive/record.js';
import { elementsOf } from '../../../src/server/past/elements.js';
import { KeyArchiver } from '../../../src/server/store/codec/key-archiver.js';
import { Collection } from '../../../src/server/store/collections/collection.js';
import { updateScore } from '../../../src/server/store/commands/sorted-sets/sorted-set.js';
import { Encoding } from '../../../src/server/store/keyspace/key-record.js';
import { SingleRecord } from '../../../src/server/store/keyspace/single-record.js';

it('a score has 17 digits in an archive, and the shortest in an export and a diff', () => {
  const set = new Collection();
  updateScore(set, 'tea', () => 19.99);
  const record = new SingleRecord(set, Encoding.SortedSet, null);
  const archiver = new KeyArchiver();
  archiver.add(0, 'z', record);
  const [archived] = readRecords((archiver.take() as { bytes: Uint8Array }).bytes);
  const elements = unpackElements('zset', archived!.value);
  expect(elements).toEqual([['19.989999999999998', 'tea']]);
  expect(keyLines(archived!, elements, null)).toContain('ZADD z 19.99 tea\n');
  expect(elementsOf({ database: 0, key: 'z' }, record, 0)).toEqual([['19.99', 'tea']]);
});
