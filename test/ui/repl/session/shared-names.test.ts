/** `watch` and `lock` mean the commands of conclave, without taking those of Redis away. */
import { expect, test } from 'vitest';
import { interpret } from '../../../../src/ui/repl/session/interpret.js';
import { parseLine } from '../../../../src/ui/repl/session/parse-line.js';
import { verbs } from '../table.js';

test.each([
  ['watch a', 'verb', 'redis'],
  ['watch a b', 'redis', 'redis'],
  ['watch -a', 'verb', 'redis'],
  ['WATCH a', 'redis', 'redis'],
  ['watch --prefix a', 'verb', 'verb'],
  ['watch a --json', 'verb', 'verb'],
  ['lock a', 'verb', 'verb'],
  ['lock list', 'redis', 'redis'],
  ['lock acquire a me 1000', 'redis', 'redis'],
  ['lock list --ttl 3s', 'verb', 'verb'],
  ['LOCK a', 'redis', 'redis'],
])('"%s" is for %s at the prompt, and for %s in a script', (line, atPrompt, inScript) => {
  const { words } = parseLine(line, verbs);
  const kinds = [false, true].map((isScript) => interpret(words, verbs, false, isScript).kind);
  expect(kinds).toEqual([atPrompt, inScript]);
});

test('a lone # is still a key for WATCH', () => {
  expect(parseLine('watch # a # comment', verbs).words).toEqual(['watch', '#', 'a']);
});
