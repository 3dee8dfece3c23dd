/** Rewinds of long values and of thousands of keys. */
import { describe, expect, test } from 'vitest';
import { VALUE_BYTES_MAX } from '../../../src/base/resp/limits.js';
import { clusterOf, FIRST, pairs, read, strings } from './rewind-data.js';

describe('one step', () => {
  test('the longest value and a collection of several parts come back, in arguments that a node accepts', async () => {
    const cluster = clusterOf(
      `MULTI + SETRANGE long ${VALUE_BYTES_MAX - 1} x + HSET big ${pairs(12_000, 'f')} + EXEC`,
    );
    const hash = read(cluster, 'HGETALL big');
    cluster.history.write('FLUSHALL');
    cluster.beforeRequest = (_, words) =>
      expect(words.filter(({ length }) => length > VALUE_BYTES_MAX).length).toBe(0);
    await cluster.rewind(FIRST);
    expect(read(cluster, 'STRLEN long')).toBe(VALUE_BYTES_MAX);
    expect(read(cluster, 'HGETALL big')).toEqual(hash);
  });
});

describe('beside an application', () => {
  test('a conflict costs a few spares, and clients that are not held do not keep a rewind from ending', async () => {
    const cluster = clusterOf(`MSET ${pairs(2000, 'k')}`, 'SET added 1');
    const point = { ...strings(cluster), added: undefined };
    const partBytes: number[] = [];
    cluster.beforeRequest = (subcommand, words) => {
      if (subcommand === 'PART') partBytes.push(words[4]!.length);
      else cluster.history.write(`SET k${cluster.requests.length} busy`);
    };
    await cluster.rewind(FIRST);
    expect(strings(cluster)).toEqual(point);
    expect(partBytes.map((bytes) => bytes > 10_000)).toEqual([false, false, false, false, true]);
  });
});

describe('failures', () => {
  test('keys that fit come back in place of as many others, however long their names are', async () => {
    const named = (prefix: string) =>
      `MSET ${Array.from({ length: 900 }, (_, at) => `${prefix.repeat(1000)}${at} 1`).join(' ')}`;
    const cluster = clusterOf(named('a'), 'FLUSHALL', named('b'));
    cluster.dataBytesMax = cluster.history.store.dataBytes;
    await cluster.rewind(FIRST);
    expect([read(cluster, 'DBSIZE'), read(cluster, 'KEYS b*')]).toEqual([900, []]);
  });
});
