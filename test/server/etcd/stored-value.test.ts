/** No string is ever taken for a collection, and no collection for a string. */
import { createHash } from 'node:crypto';
import { expect, test } from 'vitest';
import { isSame } from '../../../src/server/etcd/keys/held-key.js';
import { decodeValue, encodeValue } from '../../../src/server/etcd/keys/stored-value.js';
import { Encoding } from '../../../src/server/store/keyspace/key-record.js';
import { SingleRecord } from '../../../src/server/store/keyspace/single-record.js';

const NAME = 'conclave/0/key';
const PACKED = '\x00\x03\x01fv';
const hash = new SingleRecord(PACKED, Encoding.Hash, null);
const sealed = encodeValue(NAME, hash);

const text = (value: string): SingleRecord => new SingleRecord(value, Encoding.Automatic, null);

function read(stored: string, name = NAME): readonly [Encoding, string] {
  const { encoding, value } = decodeValue(name, stored, null);
  return [encoding, value];
}

test('a collection reads as it was written', () => {
  expect(read(sealed)).toEqual([Encoding.Hash, PACKED]);
});

test('a collection that was cut, changed or copied to another key is a plain string', () => {
  for (let at = 0; at < sealed.length; at += 1) {
    const changed =
      sealed.slice(0, at) + String.fromCharCode(sealed.charCodeAt(at) ^ 1) + sealed.slice(at + 1);
    for (const value of [changed, sealed.slice(0, at)]) {
      expect(read(value)).toEqual([Encoding.Automatic, value]);
      expect(encodeValue(NAME, text(value))).toBe(value);
    }
  }
  expect(read(sealed, 'conclave/0/other')).toEqual([Encoding.Automatic, sealed]);
});

test('a string that looks sealed reads as that string, however often it was sealed', () => {
  let value = sealed;
  for (let depth = 0; depth < 3; depth += 1) {
    const stored = encodeValue(NAME, text(value));
    expect(read(stored)).toEqual([Encoding.Automatic, value]);
    value = stored;
  }
});

test.each(['\x03', '\x03\x00', '\x03\x00\x7f', `\x08${PACKED}`, '\x01text', '\x00text'])(
  'a seal around %j, which no gateway writes, is a string',
  (content) => {
    const body = `\xffconclave2${content}`;
    const value =
      body + createHash('sha256').update(`${NAME.length} ${NAME}${body}`, 'latin1').digest('binary');
    expect(read(value)).toEqual([Encoding.Automatic, value]);
  },
);

test('a string is not the same as a collection with its bytes and revision', () => {
  const held = { record: hash, modRevision: 5, lease: 0n };
  expect(isSame(held, { ...held, record: text(PACKED) })).toBe(false);
});
