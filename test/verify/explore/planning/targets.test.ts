import { expect, test } from 'vitest';
import { compileGlob } from '../../../../src/base/resp/glob.js';
import { toBinary } from '../../../../src/base/text/binary-text.js';
import { faultWordsOf } from '../../../../src/contracts/faults/fault-words.js';
import type { RecordedRequest } from '../../../../src/contracts/recording/recording.js';
import { KeyShaper } from '../../../../src/verify/explore/planning/key-shaper.js';
import { aimIn, faultWords, targetsOf } from '../../../../src/verify/explore/planning/targets.js';
import { describeRequest } from '../../../../src/verify/explore/requests.js';
import { LOSE_REPLY, LOSE_REQUEST, sent } from '../recorded.js';

function sets(...keys: readonly string[]): readonly RecordedRequest[] {
  return keys.map((key) => sent('SET', key));
}

function faultsFor(
  requests: readonly RecordedRequest[],
  effect = LOSE_REPLY,
  shaper = new KeyShaper(requests),
): string[] {
  return targetsOf(requests, shaper.shape)
    .filter(({ occurrence }) => occurrence === 0)
    .map((target) =>
      faultWords(aimIn(requests, target, effect, shaper.shape)!, effect)
        .slice(3, -2)
        .join(' '),
    );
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

test('a fault waits for the pop that finds something, and finds a script whether or not it first gets NOSCRIPT', () => {
  expect(faultsFor([sent('RPOP', 'jobs', 'empty'), sent('RPOP', 'jobs')])).toEqual(['--key jobs --skip 1']);
  const script = [sent('script:ab', 'a', 'refused'), sent('script:ab', 'a')];
  expect(faultsFor(script)).toEqual(['--key a']);
  expect(faultsFor(script, LOSE_REQUEST)).toEqual(['--key a']);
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
  const [words = []] = targetsOf(requests, shape).map((target) =>
    faultWords(aimIn(requests, target, LOSE_REPLY, shape)!, LOSE_REPLY),
  );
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
