import { expect, test } from 'vitest';
import { KeyBytes } from '../../../../src/server/store/keyspace/key-bytes.js';
import { Encoding } from '../../../../src/server/store/keyspace/key-record.js';
import { KeyTable } from '../../../../src/server/store/keyspace/key-table.js';

const sorted = (records: readonly number[]): string => new Float64Array(records).sort().join();

test('an unordered visit has each record once, also while the index grows and shrinks', () => {
  const table = new KeyTable();
  const keys = Array.from({ length: 600 }, (_, at) => `key${at}`);
  const expectAll = (): void =>
    expect(sorted([...table.unordered()].flat())).toBe(sorted([...table.inOrder(0)]));
  for (const key of keys) {
    table.put(KeyBytes.of(key), { value: '', encoding: Encoding.Automatic, expiresAtMs: null, version: 1 });
    expectAll();
  }
  for (const key of keys) {
    table.remove(table.find(KeyBytes.of(key)));
    expectAll();
  }
});
