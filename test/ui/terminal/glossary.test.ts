import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { glossary, termsIn } from '../../../src/ui/terminal/glossary.js';

const namesIn = (text: string): string[] => termsIn(text).map(({ name }) => name);
const meaningOf = (name: string): string | undefined =>
  glossary().find((term) => term.name === name)?.meaning;

test('every row of the page is a term, and no name has two rows', () => {
  const page = readFileSync(new URL('../../../docs/glossary.md', import.meta.url), 'utf8');
  const tables = page.match(/^\| -/gm) ?? [];
  const names = new Set(glossary().map(({ name }) => name));
  expect(names.size).toBe(page.match(/^\|/gm)!.length - 2 * tables.length);
  expect(names).toContain('term');
});

test('meanings are plain text', () => {
  expect(meaningOf('home folder')).toBe(
    'The folder in which conclave keeps all clusters, settings and reports. CONCLAVE_HOME chooses it.',
  );
  expect(glossary().filter(({ meaning }) => /[`[\]*]|\b_|_\b/.test(meaning))).toEqual([]);
});

test('every term is found by its name', () => {
  expect(glossary().filter((term) => termsIn(term.name)[0] !== term)).toEqual([]);
});

test.each([
  ['Commits, COMMITTED and committing', ['commit']],
  ['promised entries, applied', ['promise', 'entry', 'apply']],
  ["the leader's hashes", ['leader', 'hash']],
  ['the commit\n  index of a pre-candidate', ['commit index', 'pre-candidate']],
  ['ring tokens on a ring', ['ring token', 'ring']],
  ['an acceptor and a voter', ['acceptor', 'voter']],
  ['rounds/op 1.00', ['rounds/op']],
  ['a string in the terminal goes back to the catalog', []],
])('%j uses the terms %j', (text, names) => {
  expect(namesIn(text)).toEqual(names);
});
