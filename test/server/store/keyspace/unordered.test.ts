import { expect, test } from 'vitest';
import { KeyBytes } from '../../../../src/server/store/keyspace/key-bytes.js';
import { Encoding } from '../../../../src/server/store/keyspace/key-record.js';
import { KeyTable } from '../../../../src/server/store/keyspace/key-table.js';

test('an unordered visit has each record once, also while the index grows and shrinks', () => {
  const table = new KeyTable();
  const keys = Array.from({ length: 600 }, (_, at) => `key${at}`);
  const expectAll = (): void =>
    expect([...table.unordered()].flat().sort().join()).toBe([...table.inOrder(0)].sort().join());
  for (const key of keys) {
    table.put(KeyBytes.of(key), { value: '', encoding: Encoding.Automatic, expiresAtMs: null, version: 1 });
    expectAll();
  }
  for (const key of keys) {
    table.remove(table.find(KeyBytes.of(key)));
    expectAll();
  }
});
