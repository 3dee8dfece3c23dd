/** The bounds of a gateway's cache. Its keys share one value, or only claim their size, so the real limits are cheap to reach. */
import { expect, test } from 'vitest';
import type { Head } from '../../../src/server/etcd/keys/head.js';
import { KeyCache, PARTED_BYTES_MAX } from '../../../src/server/etcd/keys/key-cache.js';
import { PartedRecord } from '../../../src/server/etcd/keys/parted-record.js';
import type { Collection } from '../../../src/server/store/collections/collection.js';
import { Encoding } from '../../../src/server/store/keyspace/key-record.js';
import { SingleRecord } from '../../../src/server/store/keyspace/single-record.js';

// Of each of these records, three fit into the cache.
const STRING = new SingleRecord('v'.repeat(10 * 2 ** 20), Encoding.Raw, null);
const HEAD = { encoding: Encoding.List, packedBytes: PARTED_BYTES_MAX / 4 } as Head;
const LARGE = new PartedRecord('large', '', HEAD, null).load({} as Collection);
const CLOCK = { wallMs: () => 1000 };

/** Each letter is the name of a key. */
function put(cache: KeyCache, letters: string, record: SingleRecord): void {
  for (const name of letters) cache.put(name, { record, modRevision: 1, lease: 0n });
}

function kept(cache: KeyCache): string {
  return [...'abcdef'].filter((name) => cache.find(name) !== undefined).join('');
}

test.each([
  ['strings', STRING],
  ['large collections', LARGE],
])('a cache that is full of %s evicts the oldest, and no more than it must', (_, record) => {
  const cache = new KeyCache(CLOCK);
  put(cache, 'abca', record);
  expect(kept(cache)).toBe('abc');
  put(cache, 'd', record);
  expect(kept(cache)).toBe('acd');
});

test('strings do not evict a large collection', () => {
  const cache = new KeyCache(CLOCK);
  put(cache, 'a', LARGE);
  put(cache, 'bcdef', STRING);
  expect(kept(cache)).toBe('adef');
});

test('deleted and expired keys leave a cache that is in use', () => {
  const cache = new KeyCache(CLOCK);
  cache.put('a', { record: null, modRevision: 0, lease: 0n });
  put(cache, 'b', new SingleRecord('v', Encoding.Raw, 900));
  put(cache, 'c', new SingleRecord('v', Encoding.Raw, 1100));
  put(cache, 'd'.repeat(2000), new SingleRecord('v', Encoding.Raw, null));
  expect(kept(cache)).toBe('cd');
});
