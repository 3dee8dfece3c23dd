import { expect, test } from 'vitest';
import { compileGlob } from '../../../../../src/base/resp/glob.js';
import { toBinary } from '../../../../../src/base/text/binary-text.js';
import { faultWordsOf } from '../../../../../src/contracts/faults/fault-words.js';
import type { Answered, RecordedRequest } from '../../../../../src/contracts/recording/recording.js';
import { appliedTwice, usualCount } from '../../../../../src/ui/cli/run/explore/applied-twice.js';
import { describeRequest } from '../../../../../src/ui/cli/run/explore/exploration-text.js';
import { KeyShaper } from '../../../../../src/ui/cli/run/explore/key-shaper.js';
import { faultWords, targetsOf } from '../../../../../src/ui/cli/run/explore/targets.js';

const LOSE_REPLY = { words: ['lose-reply'], strikesReply: true, needsWrite: false, delayMs: 0 };
const LOSE_REQUEST = { ...LOSE_REPLY, words: ['lose-request'], strikesReply: false };

function sent(name: string, key: string, how: Answered = 'served'): RecordedRequest {
  const commands = [{ name, keys: [key], count: 1 }];
  const answer = { atMs: 0, how };
  return {
    atMs: 0,
    connection: '',
    commands,
    isTransaction: false,
    isWrite: true,
    digest: key,
    answer,
    isLastNoted: false,
  };
}

function sets(...keys: readonly string[]): readonly RecordedRequest[] {
  return keys.map((key) => sent('SET', key));
}

function faultsFor(
  requests: readonly RecordedRequest[],
  effect = LOSE_REPLY,
  shaper = new KeyShaper(requests),
): string[] {
  return targetsOf(requests, shaper.shape).map((target) => faultWords(target, effect).slice(3, -2).join(' '));
}

test('a pattern leaves out other writes, or else the fault counts past them', () => {
  expect(faultsFor(sets('order:17:items', 'order:17', 'order:18'))).toEqual([
    '--key order:*:items',
    '--key order:*[0-9]',
  ]);
  expect(faultsFor(sets('order:1:item:2', 'order:1'))).toEqual([
    '--key order:*:item:*',
    '--key order:* --skip 1',
  ]);
});

test('a fault waits for the pop that finds something, and counts a NOSCRIPT only if it strikes requests', () => {
  expect(faultsFor([sent('RPOP', 'jobs', 'empty'), sent('RPOP', 'jobs')])).toEqual(['--key jobs --skip 1']);
  const script = [sent('script:ab', 'a', 'refused'), sent('script:ab', 'a')];
  expect(faultsFor(script)).toEqual(['--key a']);
  expect(faultsFor(script, LOSE_REQUEST)).toEqual(['--key a --skip 1']);
});

test.each([
  'a b, c',
  `it's "x"`,
  '--For',
  'a*[b]\\?',
  '\u001b[2J\n',
  '\xff\x00',
  toBinary('größe:€'),
  'x'.repeat(256),
])('the fault for the key %j survives the command line and matches it, and its row is harmless', (key) => {
  const requests = sets(key);
  const { shape } = new KeyShaper(requests);
  const [words = []] = targetsOf(requests, shape).map((target) => faultWords(target, LOSE_REPLY));
  expect(faultWordsOf(words.join(' '))).toEqual(words);
  expect([words[3], compileGlob(toBinary(words[4] ?? ''))(key)]).toEqual(['--key', true]);
  expect(describeRequest(sent('SET', key), shape)).not.toMatch(/\p{Cc}/u);
});

test('a word is an ID if it has many variants, or is another in the next run', () => {
  const names = [...'abcdefghijklmnopqrst'].map((letter) => `user:${letter}`);
  expect(faultsFor(sets(...names))).toEqual(['--key user:*']);
  const first = sets('cart:total', 'cart:apple');
  const shaper = new KeyShaper(first);
  shaper.learn(sets('cart:total', 'cart:melon'));
  expect(faultsFor(first, LOSE_REPLY, shaper)).toEqual(['--key cart:total', '--key cart:* --skip 1']);
});

test('several words of a key are IDs if all are others in the next run', () => {
  const first = sets('cart:total:sum', 'cart:anna:apple');
  const shaper = new KeyShaper(first);
  shaper.learn(sets('cart:total:sum', 'cart:bert:melon'));
  expect(faultsFor(first, LOSE_REPLY, shaper)).toEqual(['--key cart:total:sum', '--key cart:*:* --skip 1']);
});

test.each([
  ['a write that is sent once', 2, [1], 'yes'],
  ['five by design', 5, [5], 'no'],
  ['six instead of five, so far', 6, [5], undefined],
  ['six instead of always five', 6, [5, 5], 'yes'],
  ['as many as there is time for', 6, [5, 7], 'unclear'],
  ['too many to count', 6, [Number.POSITIVE_INFINITY], 'unclear'],
] as const)('applied twice: %s', (_, identical, usual, verdict) => {
  expect(appliedTwice({ applied: 1, identical }, usual)).toBe(verdict);
});

test('the usual count is that of the struck request, or of the most frequent one like it', () => {
  const requests = sets('a:1', 'a:2', 'a:2');
  expect([requests[0], sent('SET', 'a:3')].map((struck) => usualCount(requests, struck))).toEqual([1, 2]);
});
