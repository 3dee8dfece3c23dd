/** Reading a collection from a server that does not behave like a frozen key. */
import { expect, test } from 'vitest';
import { ErrorReply, type Reply } from '../../../src/base/resp/reply.js';
import { readParts } from '../../../src/contracts/archive/collection-parts.js';
import { type CollectionType, unpackElements } from '../../../src/contracts/archive/elements.js';

function read(type: CollectionType, answer: (command: readonly string[]) => Reply): readonly string[] {
  const reading = readParts({ database: 0, key: 'key', expiresAtMs: null }, type, () => 0);
  let packed = '';
  for (let step = reading.next(null); !step.done;) {
    if ('record' in step.value) packed += step.value.record.value;
    step = reading.next('command' in step.value ? answer(step.value.command) : null);
  }
  return unpackElements(type, packed).flat();
}

test('a member that a scan returns twice is copied once', () => {
  const pages: Record<string, Reply> = { 0: ['7', ['a', 'b']], 7: ['0', ['b', 'c']] };
  expect(read('set', ([, , cursor]) => pages[cursor!]!)).toEqual(['a', 'b', 'c']);
});

test('elements that do not fit in one reply are read one by one', () => {
  const list = ['a', 'b', 'c'];
  const answer = ([, , start, end]: readonly string[]): Reply =>
    start === end
      ? list.slice(Number(start), Number(start) + 1)
      : new ErrorReply('ERR the reply is too long');
  expect(read('list', answer)).toEqual(list);
});
