import { expect, test } from 'vitest';
import { compileGlob } from '../../../../src/base/resp/glob.js';
import { toBinary } from '../../../../src/base/text/binary-text.js';
import { faultWordsOf } from '../../../../src/contracts/faults/fault-words.js';
import type { RecordedRequest } from '../../../../src/contracts/recording/recording.js';
import { KeyShaper } from '../../../../src/verify/explore/key-shaper.js';
import { faultsOf } from '../../../../src/verify/explore/plan/faults.js';
import { faultWords, filterIn } from '../../../../src/verify/explore/plan/filters.js';
import { testsIn } from '../../../../src/verify/explore/record/baseline.js';
import { targetsOf } from '../../../../src/verify/explore/record/targets.js';
import { describeRequest } from '../../../../src/verify/explore/requests.js';
import { placesIn } from '../../../../src/verify/explore/suite/places.js';
import { knownTest, LOSE_REPLY, LOSE_REQUEST, sent, testRun } from '../recorded.js';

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
      faultWords(filterIn(requests, target, effect, shaper.shape)!, effect)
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
  expect(faultsFor(testRun('RPOP jobs = nil; RPOP jobs').recording.requests)).toEqual([
    '--key jobs --skip-nil',
  ]);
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
    faultWords(filterIn(requests, target, LOSE_REPLY, shape)!, LOSE_REPLY),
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

test.each(['secret:*', 'session_*', 'files/*/size', 'jobs.*.state', '{app}:*:user-*', '*'])(
  'the shape %s does not depend on how its IDs look in any of three runs',
  (shape) => {
    const ids = ['wordlike', '4711', 'Zk3Qx9Lm', '-a_Bcde7', 'a-fghij_', 'klm/n+op==', 'qrstu12', 'DEADBEEF'];
    const keyOf = (id: string): string => shape.replaceAll('*', id);
    for (const first of ids)
      for (const second of ids.filter((id) => id !== first)) {
        const shaper = new KeyShaper(sets(keyOf(first)));
        shaper.learn(sets(keyOf(second)));
        expect(
          ids.map((id) => shaper.shape(keyOf(id)).join('*')),
          `${first} ${second}`,
        ).toEqual(ids.map(() => shape));
      }
  },
);

function plannedFor(first: string, second = first): string[] {
  const known = knownTest(first, second);
  return faultsOf([known], [LOSE_REPLY, LOSE_REQUEST]).map(({ effect, target }) =>
    faultWords(filterIn(known.usual[0], target, effect, known.shaper)!, effect).join(' '),
  );
}

test.each(['RPOP', 'script:ab'])(
  'the faults do not depend on how often %s polls, or on which connection is first',
  (name) => {
    const worker = (polls: number): string =>
      `${`${name} q = nil; `.repeat(polls)}${name} q = job; INCR done`;
    const planned = plannedFor(`LPUSH q job | ${worker(name === 'RPOP' ? 0 : 1)}`);
    expect(planned).toContain(`command ${name} lose-reply --key q --skip-nil --times 1`);
    expect(plannedFor(`${worker(5)} | LPUSH q job`, `LPUSH q job | ${worker(2)}`)).toEqual(planned);
  },
);

test('a loop whose length varies gets no fault at its end', () => {
  const beats = (count: number): string =>
    Array.from({ length: count }, (_, at) => `SET beat ${at}`).join('; ');
  expect(plannedFor(beats(9), beats(5))).toEqual(plannedFor(beats(4), beats(7)));
});

test('a write gets a fault after each other command, however many there are', () => {
  const names = ['GET', 'TTL', 'TYPE', 'DEL', 'DECR', 'SET', 'LLEN', 'HLEN'];
  const { targets } = knownTest(names.map((name) => `${name} a; INCR n`).join('; '));
  expect(targets.filter(({ kind }) => kind.includes('INCR'))).toHaveLength(8);
});

test('a pipeline that arrived in pieces in every run is known from its adapter', () => {
  const run = testRun('INCR b; INCR a; EXPIRE a 9');
  const lines = [
    [['incr', 'b']],
    [
      ['incr', 'a'],
      ['expire', 'a', '9'],
    ],
  ].map((commands, call) =>
    JSON.stringify({
      type: 'sent',
      call: `${call}`,
      atMs: 0,
      client: 'redis-rb',
      resends: true,
      commands,
      frames: [],
    }),
  );
  const places = placesIn(lines.join('\n'), run.recording.requests);
  const ruby = { ...run, id: { file: '/a.rb', name: 'a' } };
  const [known] = testsIn([ruby, ruby], new Map([['/a.rb::a', { ...run, places }]])).tests;
  expect(known?.pipelines).toEqual([{ name: 'INCR', skip: 1, length: 2 }]);
  expect(known?.usual[0].map(({ batch }) => batch)).toEqual([0, 1, 1]);
});

test('a script that answers nil when it takes a lock gets a fault too', () => {
  expect(plannedFor('script:ab l = nil; script:ab l = 900')).toContain(
    'command script:ab lose-reply --key l --times 1',
  );
});
