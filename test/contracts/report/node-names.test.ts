import { expect, test } from 'vitest';
import { reasonAgainstName, SELECTOR_WORDS } from '../../../src/contracts/report/node-names.js';

test.each(['n4', 'spare', 'a-b_c', '4', 'f', 'fast1', 'leaders'])('a node can be called %s', (name) => {
  expect(reasonAgainstName(name, ['n1', 'n4'])).toBeNull();
});

test.each([...SELECTOR_WORDS, 'any', 'Leader', 'ALL', 'replacing'])(
  'no node can be called %s, which commands take for something else',
  (name) => expect(reasonAgainstName(name, [])).toContain('another meaning'),
);

test.each(['f1', 'F20'])('no node can be called %s, like a fault', (name) => {
  expect(reasonAgainstName(name, [])).toContain('fault');
});

test.each(['', 'a,b', '../n1', '-a', 'ä', 'a\nb', 'a'.repeat(33)])('%j is not a name', (name) => {
  expect(reasonAgainstName(name, [])).toContain('a name has');
});

test('names differ in more than case', () => {
  expect(reasonAgainstName('N1', ['n1', 'n2'])).toBe('it differs from n1 only in case');
});
