/** The size of the pages in which a whole collection is read. */
import { expect, test } from 'vitest';
import { ClientError } from '../../../../src/cluster/api/client-error.js';
import type { KeyReader } from '../../../../src/cluster/api/keys.js';
import { readCollection } from '../../../../src/ui/cli/keys/shown-collection.js';

/** Returns the sizes of the pages that were asked for. The node refuses those above `countMax`. */
async function pagesOf(list: readonly string[], countMax = Infinity): Promise<readonly number[]> {
  const counts: number[] = [];
  const send: KeyReader['send'] = async ([name, , first, last]) => {
    if (name !== 'LRANGE') return name === 'TYPE' ? 'list' : list.length;
    const count = Number(last) - Number(first) + 1;
    counts.push(count);
    if (count > countMax) throw new ClientError('OVERLOADED', 'the reply is too large', 'try again');
    return list.slice(Number(first), Number(last) + 1);
  };
  const read = await readCollection({ send } as KeyReader, 'list', {
    limit: Infinity,
    isReadByPerson: false,
  });
  expect(read?.elements.flat()).toEqual(list);
  return counts;
}

const numbers = (length: number): readonly string[] => Array.from({ length }, (_, at) => String(at));

test('small elements are read in large pages, and large ones in small pages', async () => {
  expect(await pagesOf(numbers(3000))).toEqual([100, 2000, 2000]);
  expect(await pagesOf(Array(150).fill('x'.repeat(1000)))).toEqual([100, 100]);
});

test('a large page that fails is read as a small one', async () => {
  expect(await pagesOf(numbers(150), 100)).toEqual([100, 2000, 100]);
});
