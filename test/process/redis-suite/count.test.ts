/** The count of Redis's tests cannot become wrong unnoticed. */
import { expect, test } from 'vitest';
import { outcomesOf, unusedEntries } from './count.js';
import { adapted } from './edit-units.js';

const UNIT = 'test {one} {\n  r get a\n}\n  test "two" {\n  r set a 1\n  r get b\n}\n';

test('an adaptation marks the tests that it changes, each of them once', () => {
  const once = adapted(UNIT, ['a.tcl', ['r set a 1', 'r get'], 'r set a $1; r get']);
  expect(adapted(once, ['a.tcl', ['get b'], 'get c'])).toBe(
    'test {one} {\n  r get a\n}\n  test "adapted: two" {\n  r set a $1; r get c\n}\n',
  );
});

test('an edit that matches nothing fails', () => {
  expect(() => adapted(UNIT, ['a.tcl', ['r get c'], 'r get d'])).toThrow('matches nothing in a.tcl: r get c');
});

test('a unit that runs no test fails', () => {
  const output = '[ignore]: Tag: slow denied\n\\o/ All tests passed without errors!';
  expect(() => outcomesOf('querybuf', output)).toThrow('No test of querybuf has passed');
});

test('each test that is left out counts, and needs a known reason', () => {
  const output = [
    '[ok]: one (1 ms)',
    '[ok]: adapted: two (1 ms)',
    '[skip]: PUSH resulting from BRPOPLPUSH affect WATCH',
    '[skip]: XDEL fuzz test',
    '[ignore]: five: Tag: needs:debug denied',
    '[ignore]: Not supported on external server',
  ].join('\n');
  expect(outcomesOf('a', output)).toEqual([
    'passed',
    'adapted',
    'denied',
    'slow',
    'needsInternals',
    'notExternal',
  ]);
  expect(() => outcomesOf('a', `${output}\n[ignore]: Not supported in tls mode`)).toThrow('unknown reason');
});

test('an entry of a skip list that skips nothing is found', () => {
  expect(unusedEntries(['one', '/^t', 'on', '/^x'], '[skip]: one\n[skip]: two\n[ok]: on')).toEqual([
    'on',
    '/^x',
  ]);
});
