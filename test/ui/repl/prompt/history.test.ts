import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { LocalClusters } from '../../../../src/cluster/local/local-clusters.js';
import { realHome } from '../../../../src/cluster/local/real-machine/real-machine.js';
import { removeCluster } from '../../../../src/cluster/local/registry/registry.js';
import { History, isSecret } from '../../../../src/ui/repl/prompt/history.js';
import { ReverseSearch } from '../../../../src/ui/repl/prompt/reverse-search.js';
import { historyFiles } from '../../../../src/ui/repl/session/named-clusters.js';

let folder: string;

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'conclave-history-'));
});

afterEach(() => rmSync(folder, { recursive: true, force: true }));

test.each([
  ['AUTH secret', true],
  ['auth default secret', true],
  ['HELLO 3 AUTH default secret', true],
  ['exec -- AUTH secret', true],
  ['3 "auth" secret', true],
  ['move --from redis://:secret@host:6379 --to big', true],
  ['move --from redis://host:6379 --to big', false],
  ['CONFIG SET requirepass secret', true],
  ['MIGRATE host 6379 key 0 100 AUTH2 user secret', true],
  ['put author me', false],
  ['get auth:1', false],
])('%s is secret: %s', (line, secret) => {
  expect(isSecret(line)).toBe(secret);
});

test('keeps lines between sessions in a private file, without passwords, blank lines and repetitions', () => {
  const file = join(folder, 'new');
  const history = new History(() => file);
  for (const line of ['get a', '', '  ', 'AUTH secret', 'get b', 'get b', 'get a']) history.add(line);
  expect(readFileSync(file, 'utf8')).toBe('get a\nget b\nget a\n');
  expect(statSync(file).mode & 0o777).toBe(0o600);
  expect(new History(() => file).newestFirst).toEqual(['get a', 'get b', 'get a']);
});

test('a line is saved with the cluster that it concerns, and is deleted with that one', () => {
  const home = realHome(folder);
  for (const name of ['one', 'two']) mkdirSync(home.clusterFolder(name), { recursive: true });
  writeFileSync(home.sharedHistoryFile, 'put card 4000\n');
  const history = new History(historyFiles(new LocalClusters(home), () => 'one'));
  for (const line of ['put a 1', 'put card 4111 -c two', 'put b 2 -c ../..']) history.add(line);
  expect(readFileSync(home.historyFile('two'), 'utf8')).toBe('put card 4111 -c two\n');
  removeCluster(home, 'two');
  history.add('put card 4222 -c two');
  expect(readdirSync(folder, { recursive: true }).sort()).toEqual([
    'clusters',
    'clusters/one',
    'clusters/one/_repl-history',
  ]);
  expect(readFileSync(home.historyFile('one'), 'utf8')).toBe('put a 1\n');
});

test('shortens a long file to its newest lines', () => {
  const file = join(folder, 'long');
  writeFileSync(file, Array.from({ length: 2500 }, (_, at) => `get ${at}\n`).join(''));
  const history = new History(() => file);
  expect(history.newestFirst).toHaveLength(1000);
  expect(history.newestFirst[0]).toBe('get 2499');
  expect(readFileSync(file, 'utf8').split('\n')).toHaveLength(1001);
});

test('works without a file if it cannot be used', () => {
  const history = new History(() => folder);
  history.add('get a');
  expect(history.newestFirst).toEqual(['get a']);
});

test('a search goes from match to match, starting at the newest line', () => {
  const search = new ReverseSearch(['put b 2', 'get a', 'get a', 'put a 1', 'get b'], 'draft');
  expect(search.match).toBe('');
  search.type('get');
  expect(search.match).toBe('get a');
  search.older();
  expect(search.match).toBe('get b');
  search.older();
  expect(search.match).toBe('get b');
  search.type('x');
  expect(search.match).toBeNull();
  search.erase();
  expect(search.match).toBe('get a');
  search.type(' b');
  expect(search.match).toBe('get b');
  expect(search.original).toBe('draft');
});
