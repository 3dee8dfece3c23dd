/** Keeps the benchmark of complexity in step with the catalog. */
import { expect, test } from 'vitest';
import { commandTable } from '../../../src/server/store/commands/command-table.js';
import { CASES, commandOf } from './cases.js';
import { SizedStore } from './sized-store.js';

test('every command that reads or writes keys has a case in cases.ts', () => {
  expect(new Set(CASES.map(commandOf))).toEqual(new Set(commandTable.keys()));
});

test('no case measures an error', () => {
  const store = new SizedStore(20);
  for (const { text } of CASES) expect(() => store.time(text)).not.toThrow();
});
