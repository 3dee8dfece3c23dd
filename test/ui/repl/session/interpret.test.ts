import { describe, expect, test } from 'vitest';
import { interpret } from '../../../../src/ui/repl/session/interpret.js';
import { parseLine } from '../../../../src/ui/repl/session/parse-line.js';
import { verbs } from '../table.js';

const read = (line: string, inTransaction = false): unknown => {
  const request = interpret(parseLine(line, verbs).words, verbs, inTransaction);
  if (request.kind === 'verb') return [request.entry.name, ...request.argv];
  return request.kind === 'redis' ? { redis: request.words } : request;
};

describe('a line is split into words', () => {
  test.each([
    ['get a', 1, ['get', 'a']],
    ['  get   "two words"  ', 1, ['get', 'two words']],
    ['3 incr a', 3, ['incr', 'a']],
    ['conclave put a 1', 1, ['put', 'a', '1']],
    ['2 conclave put a 1', 2, ['put', 'a', '1']],
    ['conclave', 1, ['conclave']],
    ['', 1, []],
    ['   # a comment', 1, []],
    ['put a "#b"', 1, ['put', 'a', '#b']],
    ['SET ä "\\xff"', 1, ['SET', 'Ã¤', 'ÿ']],
  ])('%s', (line, repetitions, words) => {
    expect(parseLine(line, verbs)).toMatchObject({ repetitions, words });
  });

  test.each([
    ['get "a', 'UNBALANCED_QUOTES'],
    ['get "a"b', 'UNBALANCED_QUOTES'],
    ['5', 'NO_COMMAND'],
    ['0 get a', 'BAD_NUMBER'],
    ['99999999 get a', 'BAD_NUMBER'],
  ])('%s is a usage error', (line, code) => {
    expect(() => parseLine(line, verbs)).toThrow(expect.objectContaining({ code, kind: 'usage' }));
  });
});

describe('the words are a conclave command', () => {
  test.each([
    ['put a 1 --ttl 3s', ['put', 'a', '1', '--ttl', '3s']],
    ['put ä 1', ['put', 'ä', '1']],
    ['node kill leader', ['node kill', 'leader']],
    ['kill leader', ['node kill', 'leader']],
    ['start all', ['node start', 'all']],
    ['transfer n2', ['leader transfer', 'n2']],
    ['leader', ['leader show']],
    ['ring --json', ['ring show', '--json']],
    ['sim', ['sim']],
    ['sim bugs', ['sim bugs']],
    ['config set nodes 5', ['config set', 'nodes', '5']],
    ['exec --at n1 -- GET --help', ['exec', '--at', 'n1', '--', 'GET', '--help']],
  ])('%s', (line, meant) => {
    expect(read(line)).toEqual(meant);
  });
});

describe('the words are something else', () => {
  test.each([
    ['', { kind: 'nothing' }],
    ['quit', { kind: 'leave' }],
    ['EXIT', { kind: 'leave' }],
    ['help', { kind: 'help', about: [] }],
    ['? node kill', { kind: 'help', about: ['node', 'kill'] }],
    ['kill --help', { kind: 'help', about: ['node kill'] }],
    ['put a -h', { kind: 'help', about: ['put'] }],
    ['config', { kind: 'help', about: ['config'] }],
    ['.timer on', { kind: 'setting', name: 'timer', values: ['on'] }],
    ['set a 1', { redis: ['set', 'a', '1'] }],
    ['GET a', { redis: ['GET', 'a'] }],
    ['CONFIG GET save', { redis: ['CONFIG', 'GET', 'save'] }],
    ['nonsense', { redis: ['nonsense'] }],
  ])('%s', (line, meant) => {
    expect(read(line)).toEqual(meant);
  });

  test('the error for a command that needs the terminal says where to run it', () => {
    expect(() => read('demo')).toThrow(expect.objectContaining({ code: 'NEEDS_TERMINAL' }));
  });

  test('the error for an unknown command of a topic suggests a similar one, or the Redis command', () => {
    expect(() => read('node klil n1')).toThrow(
      expect.objectContaining({ code: 'UNKNOWN_COMMAND', hint: 'Did you mean "conclave node kill"?' }),
    );
    expect(() => read('config resetstats')).toThrow(
      expect.objectContaining({ hint: expect.stringContaining('type CONFIG') }),
    );
  });

  test('only Redis commands accept bytes that are not text', () => {
    expect(() => read('put a "\\xff"')).toThrow(expect.objectContaining({ code: 'NOT_TEXT' }));
    expect(read('SET a "\\xff"')).toEqual({ redis: ['SET', 'a', 'ÿ'] });
  });
});

describe('within a transaction', () => {
  test.each([
    ['get a', { redis: ['get', 'a'] }],
    ['exec', { redis: ['exec'] }],
    ['del a', { redis: ['del', 'a'] }],
    ['status', ['status']],
  ])('%s', (line, meant) => {
    expect(read(line, true)).toEqual(meant);
  });

  test('a conclave command on keys that Redis does not have is an error', () => {
    expect(() => read('put a 1', true)).toThrow(expect.objectContaining({ code: 'IN_TRANSACTION' }));
  });
});

describe('a lone # starts a comment only after a complete command and before more text', () => {
  test.each([
    ['del session   # log the user out', 'del session'],
    ["DEL a\t# the user's key", 'DEL a'],
    ['3 conclave incr n # "three', 'incr n'],
    ['put k -5 # negative', 'put k -5'],
    ['put k # # a mark', 'put k #'],
    ['put k # --ttl 5s', 'put k # --ttl 5s'],
    ['put k v --ttl # --json', 'put k v --ttl # --json'],
    ['put k #', 'put k #'],
    ['del a # ', 'del a #'],
    ['del a #fff "#" b', 'del a #fff # b'],
    ['put k "a # b" # c', 'put k a # b'],
    ['SET k # NX', 'SET k # NX'],
    ['SET k v NX # once', 'SET k v NX'],
    ['SET k v IFEQ # GET', 'SET k v IFEQ # GET'],
    ['MSET a 1 b # c 3 # pairs', 'MSET a 1 b # c 3'],
    ['CLIENT SETNAME # # name', 'CLIENT SETNAME #'],
    ['.mode json # for jq', '.mode json'],
  ])('%s', (line, words) => {
    expect(parseLine(line, verbs).words.join(' ')).toBe(words);
  });
});

test('refuses a huge word and a line of too many words', () => {
  const { words } = parseLine('x'.repeat(5e6), verbs);
  expect(() => interpret(words, verbs, false)).toThrow(/^There is no command "x{80}…"\.$/);
  expect(() => parseLine('a '.repeat(1e6), verbs)).toThrow(/more than 262144 words/);
  expect(() => interpret(['del', ...Array(5000).fill('-x')], verbs, false)).toThrow(/too many flags/);
  expect(interpret(['del', ...'a'.repeat(50_000)], verbs, false).kind).toBe('verb');
});
