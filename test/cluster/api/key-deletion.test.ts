/** How many keys are deleted with one command. */
import { expect, test } from 'vitest';
import { deleteMatching } from '../../../src/cluster/api/key-deletion.js';
import { ENGINES } from '../../../src/contracts/report/engines.js';

test.each([
  ['raft', [250]],
  ['etcd', [100, 100, 50]],
] as const)('on %s, a page of keys is deleted in parts of %j', async (engine, expected) => {
  const counts: number[] = [];
  const keys = {
    async *scanPages(): AsyncGenerator<readonly string[]> {
      yield* [[], Array.from({ length: 250 }, (_, at) => String(at))];
    },
    delete: async ({ length }: readonly string[]): Promise<number> => {
      counts.push(length);
      return length;
    },
  };
  expect(await deleteMatching(keys, { prefix: '' }, { traits: ENGINES[engine] })).toBe(250);
  expect(counts).toEqual(expected);
});
