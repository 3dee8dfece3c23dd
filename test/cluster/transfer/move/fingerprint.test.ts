/** Fingerprints of keys, their digest, and the table that compares them. */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import {
  type Fingerprint,
  Fingerprinter,
  fingerprintOf,
  KeyDigest,
} from '../../../../src/cluster/transfer/move/fingerprint.js';
import { FingerprintTable } from '../../../../src/cluster/transfer/move/fingerprint-table.js';
import { type CollectionType, packElement } from '../../../../src/contracts/archive/elements.js';
import type { ArchivedKey } from '../../../../src/contracts/archive/record.js';

const KEY: ArchivedKey = { database: 0, key: 'key', value: 'value', expiresAtMs: null };

function digestOf(fingerprints: readonly Fingerprint[]): KeyDigest {
  const digest = new KeyDigest();
  for (const fingerprint of fingerprints) digest.add(fingerprint);
  return digest;
}

test('a fingerprint depends on everything that is copied of a key', () => {
  const others: readonly Partial<ArchivedKey>[] = [
    { database: 1 },
    { key: 'kez' },
    { value: 'valuf' },
    { expiresAtMs: 1 },
    { expiresAtMs: 2 },
    { key: 'keyv', value: 'alue' },
    { key: 'ke\xff' },
  ];
  const digests = [KEY, ...others.map((other) => ({ ...KEY, ...other }))].map(
    (key) => digestOf([fingerprintOf(key)]).text,
  );
  expect(new Set(digests).size).toBe(digests.length);
  expect(digests[0]).toMatch(/^[0-9a-f]{16}$/);
});

test('a digest depends on the keys, but not on their order', () => {
  const fingerprints = Array.from({ length: 100 }, (_, number) =>
    fingerprintOf({ ...KEY, key: `${number}` }),
  );
  const digest = digestOf(fingerprints);
  expect(digestOf(fingerprints.toReversed()).text).toBe(digest.text);
  expect(digestOf(fingerprints.slice(1)).text).not.toBe(digest.text);
  digest.remove(fingerprints[0]!);
  expect(digest).toEqual(digestOf(fingerprints.slice(1)));
});

test('a table returns each fingerprint once, and those that expire when they are due', async () => {
  const words = fc.integer({ min: 0, max: 3 });
  const keys = fc.array(
    fc.record({
      low: words,
      high: fc.nat(2 ** 32 - 1),
      expiresAtMs: fc.option(fc.integer({ min: 1, max: 20 })),
    }),
    {
      maxLength: 2000,
      size: 'max',
    },
  );
  await fc.assert(
    fc.property(keys, fc.array(fc.nat(2 ** 32 - 1)), (added, strangers) => {
      const unique = [...new Map(added.map((key) => [`${key.low} ${key.high}`, key])).values()];
      const table = new FingerprintTable();
      for (const { expiresAtMs, ...fingerprint } of unique) table.add(fingerprint, expiresAtMs);
      const half = unique.splice(0, unique.length / 2);
      expect(half.every((fingerprint) => table.take(fingerprint))).toBe(true);
      expect(half.some((fingerprint) => table.take(fingerprint))).toBe(false);
      expect(strangers.some((high) => table.take({ low: 4, high }))).toBe(false);
      expect(table.size).toBe(unique.length);
      const expired: string[] = [];
      table.takeExpired(10, ({ high, low }) => expired.push(`${low} ${high}`));
      const due = unique.filter(({ expiresAtMs }) => expiresAtMs !== null && expiresAtMs <= 10);
      expect(expired.sort()).toEqual(due.map(({ high, low }) => `${low} ${high}`).sort());
      expect(table.size).toBe(unique.length - due.length);
    }),
    { numRuns: 10 },
  );
});

test('a fingerprint depends on the order only for a list, and never on where parts are cut', () => {
  const fingerprint = (type: CollectionType, ...parts: readonly string[]): unknown => {
    const fingerprinter = new Fingerprinter();
    return parts
      .map((members, at) => {
        const part = { type, isFirst: at === 0, isLast: at === parts.length - 1 };
        const value = [...members].map((member) => packElement([member])).join('');
        return fingerprinter.add({ database: 0, key: 'key', expiresAtMs: null, value, part });
      })
      .at(-1);
  };
  expect(fingerprint('set', 'c', 'ab')).toEqual(fingerprint('set', 'abc'));
  expect(fingerprint('list', 'a', 'bc')).toEqual(fingerprint('list', 'abc'));
  expect(fingerprint('list', 'acb')).not.toEqual(fingerprint('list', 'abc'));
  expect(fingerprint('set', 'x', 'bc')).not.toEqual(fingerprint('set', 'abc'));
  expect(fingerprint('set', 'a')).not.toEqual(fingerprint('list', 'a'));
});
