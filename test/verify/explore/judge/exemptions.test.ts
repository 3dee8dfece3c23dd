/** Each rule that sets a harm aside has a case in which it holds, and a similar one in which the harm stands. */
import { describe, expect, test } from 'vitest';
import { defaultEffects } from '../../../../src/ui/cli/explore/explore-flags.js';
import { EXEMPTIONS, type Exemption } from '../../../../src/verify/explore/exemptions.js';
import type { TestRun } from '../../../../src/verify/explore/suite/suite-run.js';
import { placed, testRun } from '../recorded.js';
import { type Body, exploreSuite } from '../simulated-suite.js';

type Case = readonly [effect: string, body: Body];

const TEST = 'test/shop.js';
const asserts = (message = '0 is not 1') => ({ result: 'failed', message, isAssertion: true }) as const;
const throws = (message: string) => ({ ...asserts(message), isAssertion: false });
const TWICE = { hasChangedTwice: true };

function struck(
  effect: string,
  usual: string,
  now: string,
  rest: Partial<TestRun>,
  places = 'app.js:1',
): Case {
  return [effect, (fault) => (fault.includes(effect) ? placed(testRun(now, rest), places) : testRun(usual))];
}
const fails = (now: string, rest: Partial<TestRun>) => struck('lose-reply', 'INCR a; GET a', now, rest);
const retriedIn = (file: string) =>
  struck('lose-reply', 'GET b; INCR a', 'GET b; INCR a | INCR a', TWICE, `app.js:1; ${file}:2; ${file}:2`);
const poppedIn = (file: string) =>
  struck('lose-reply', 'LPOP q = job', 'LPOP q = job | LPOP q = nil', asserts(), `${file}:1; same`);
const repeated = (now: string) => struck('lose-reply', 'INCR a; INCR a', now, TWICE);
const moved = (rescue: string) =>
  struck('cut-off', 'RPOP q = job; SADD b job', `RPOP q = job; SADD b job = error${rescue}`, {});

function race({ between = '', write = 'SET n:7 1', line = 6 }): Case {
  const first = `GET n:7 = 0; SET n:7 1; ${between}`;
  const places = [5, 5, 6, line, line].map((at) => `app.js:1 ${TEST}:${at}`).join('; ');
  return struck(
    'stale-read',
    `${first}GET n:7 = 1; SET n:7 2`,
    `${first}GET n:7 = 0; ${write}`,
    asserts(),
    places,
  );
}

/** A race in a test that passes. The second write differs from run to run, and the fault leaves the key with this value. */
const unnoticed = (value: string): Case => [
  'stale-read',
  (fault, runs) =>
    testRun(`GET n = nil; SET n a; GET n = ${fault ? 'nil' : 'a'}; SET n ${runs}`, {
      copies: [{ database: 0, key: 'n', command: ['SET', 'n', fault ? value : 'a,b'] }],
    }),
];

/** `next` is what the test sends when it begins with the key that was left. */
function leftKey(write: string, next: string, usually: 'expires' | 'stays' = 'expires'): Case {
  const key = write.split(' ')[1]!;
  const body: Body = (fault, _, order) =>
    testRun(order?.restored ? next : `${write}; EXPIRE ${key} 9${fault ? ' = error' : ''}`, {
      lifetimes: new Map([[key, fault ? 'stays' : usually]]),
      copies: [{ database: 0, key, command: [] }],
    });
  return ['cut-off', body];
}

const failsIf = (condition: (fault: string, runs: number) => boolean): Case => [
  'lose-reply',
  (fault, runs) =>
    testRun(fault.includes('lose') ? 'SET a | SET a' : 'SET a', condition(fault, runs) ? asserts() : {}),
];

const varying = (second: string): Case => [
  'lose-reply',
  (fault, runs) =>
    fault
      ? placed(testRun('INCR a | INCR a; INCR a', TWICE), `app.js:1; ${second}`)
      : testRun(`INCR a; INCR a${runs === 1 ? '; INCR a' : ''}`),
];

/** The results are those of a key that expires between its two reads, and before both. */
const readTwice = (between: Partial<TestRun>, before: Partial<TestRun> = asserts()): Case => [
  'expire',
  (fault) =>
    fault && !fault.includes('--skip')
      ? testRun('SET a 1 EX 9; GET a = nil', before)
      : testRun(`SET a 1 EX 9; GET a = 1; GET a = ${fault ? 'nil' : 1}`, fault ? between : {}),
];

/** The cases of the other rules are in `reconnection.test.ts` and in the tests of overlaps. */
const CASES: Record<
  Exclude<Exemption, 'serial-order' | 'serial-varies' | 'stays-closed' | 'waited'>,
  readonly [holds: Case, harmStands: Case]
> = {
  'passed-on': [fails('INCR a | GET a', throws('ECONNRESET')), fails('INCR a | GET a', throws('TypeError'))],
  'own-error': [fails('INCR a | SET down', throws('Unexpected')), fails('INCR a | SET down', asserts())],
  stopped: [fails('INCR a', { result: 'failed' }), fails('INCR a | GET a', { result: 'failed' })],
  'nothing-written': [
    struck('lose-request', 'INCR a', 'INCR a = error', asserts()),
    fails('INCR a', asserts()),
  ],
  'own-request': [retriedIn(TEST), retriedIn('app.js')],
  'read-back': [poppedIn(TEST), poppedIn('app.js')],
  'separate-calls': [race({ line: 7 }), race({})],
  'usual-count': [repeated('INCR a | INCR a'), repeated('INCR a | INCR a; INCR a')],
  'begins-afresh': [fails('INCR a | DEL a; INCR a', TWICE), fails('INCR a | DEL b; INCR a', TWICE)],
  'stays-anyway': [leftKey('INCR a', 'INCR a', 'stays'), leftKey('INCR a', 'INCR a')],
  healed: [leftKey('INCR a', 'INCR a; EXPIRE a 9'), leftKey('INCR a', 'SET a 0 EX 9; INCR a')],
  'stored-again': [moved(' | LPUSH q job'), moved(' | LPUSH q other')],
  'no-second-write': [race({ write: 'GET b' }), race({})],
  'same-data': [unnoticed('a,b'), unnoticed('b')],
  reserved: [race({ between: 'RPOPLPUSH q b = 7; ' }), race({ between: 'RPOPLPUSH q b = 8; ' })],
  'expected-key': [readTwice(asserts()), readTwice(throws('TypeError'))],
  'ordinary-miss': [
    readTwice(throws('NotFound'), throws('NotFound')),
    readTwice(throws('TypeError'), throws('NotFound')),
  ],
  'late-reply': [failsIf((fault) => fault !== ''), failsIf((fault) => fault.includes('lose'))],
  'not-repeated': [failsIf((_, runs) => runs === 2), failsIf((fault) => fault.includes('lose'))],
  'logged-error': [
    fails('INCR a', { ...asserts(), printed: 'ECONNRESET' }),
    fails('INCR a', { ...asserts(), printed: 'Started' }),
  ],
  'error-in-assertion': [
    fails('INCR a', asserts('500 is not 200')),
    fails('INCR a = 500', asserts('200 is not 500')),
  ],
  'unknown-error': [fails('INCR a', { ...asserts(), isAssertion: null }), fails('INCR a', asserts())],
  'test-helper': [retriedIn('test/helper.js'), retriedIn('lib/spec/app.js')],
  'varying-count': [varying('app.js:1'), varying('same')],
  'cluster-failed': [fails('INCR a', { ...asserts(), isDisturbed: true }), fails('INCR a', asserts())],
  'same-call': [
    leftKey('SADD a x', 'SADD a x; EXPIRE a 9'),
    leftKey('SADD a:7 x', 'SADD a:7 x; EXPIRE a:7 9'),
  ],
};

function explore([effect, body]: Case) {
  const effects = defaultEffects().filter(({ words }) => words[0] === effect);
  return exploreSuite([{ body }], { effects }, undefined, TEST);
}

describe.each(Object.entries(CASES))('%s', (exemption, [holds, harmStands]) => {
  const { verdict } = EXEMPTIONS[exemption as Exemption];

  test(`gives "${verdict}", and leaves the report complete`, async () => {
    const found = await explore(holds);
    expect(found.runs[0]).toMatchObject({ verdict, exemption });
    expect(found).toMatchObject({
      findings: [],
      undecided: verdict === 'undecided' ? [{ exemption }] : [],
      isComplete: true,
    });
  });

  test('does not hide a similar bug', async () => {
    const { findings, runs } = await explore(harmStands);
    expect([findings.length, runs[0]]).toMatchObject([1, { verdict: 'harm', exemption: null }]);
  });
});

test.each([
  ['', 'harm'],
  [' | LPOP q = nil', 'undecided'],
])('a worker that logs an error and then sends "%s" gives %s', async (later, verdict) => {
  const hung = { result: 'hung', printed: 'ECONNRESET' } as const;
  const worker = struck(
    'lose-request',
    'LPOP q = job; SET b; LPOP q = nil',
    `LPOP q = job; SET b = error${later}`,
    hung,
  );
  expect((await explore(worker)).runs.find(({ request }) => request === 'SET b')).toMatchObject({ verdict });
});

test('an increment is found at the start of a long operation that is retried', async () => {
  const writes = `INCR a; ${'SET b; '.repeat(60)}HSET c`;
  const { runs } = await explore(struck('lose-reply', writes, `${writes} | ${writes}`, {}));
  expect(runs.find(({ request }) => request === 'HSET c')).toMatchObject({ appliedTwice: 'yes' });
});

test('a failure between two reads is undecided if the kind of its error is unknown', async () => {
  expect((await explore(readTwice({ result: 'failed' }))).undecided).toMatchObject([
    { exemption: 'unknown-error' },
  ]);
});

test.each([
  ['Timeout', 'ordinary-miss'],
  ['TypeError', null],
])(
  'a %s between two reads is compared with a missing key, however often the caller polls',
  async (error, exemption) => {
    const body: Body = (fault) => {
      if (fault.includes('@read')) return testRun('SET a 1 EX 9 | GET a = nil', throws('Timeout'));
      if (fault.includes('--skip')) return testRun('SET a 1 EX 9 | GET a = 1; GET a = nil', throws(error));
      return testRun(`${fault ? 'GET a = nil | ' : ''}SET a 1 EX 9 | GET a = 1; GET a = 1`);
    };
    const found = await explore(['expire', body]);
    expect(found.runs[0]?.exemption).toBe(exemption);
  },
);

test.each([
  [`app.js:1 ${TEST}:5; worker.js:2`, 'nil', 0],
  [`app.js:1 ${TEST}:5; worker.js:2`, 'job', 1],
  [`app.js:1 ${TEST}:5; app.js:2 ${TEST}:5`, 'nil', 1],
  ['worker.js:1; worker.js:2', 'nil', 1],
])('a refused write and a poll from "%s" that finds %s give %i findings', async (places, reply, count) => {
  const found = await explore(
    struck('lose-request', 'SET a', `SET a = error | LPOP q = ${reply}`, asserts(), places),
  );
  expect([found.findings.length, found.undecided]).toEqual([count, []]);
});

test('a thread that only waits for a lock is no loop that has died', async () => {
  const hung = { result: 'hung', printed: 'ECONNRESET' } as const;
  const waiter = struck(
    'lose-request',
    'LPOP free = nil; LPOP free = 1; SET b',
    'LPOP free = nil; LPOP free = 1; SET b = error',
    hung,
  );
  expect((await explore(waiter)).runs.find(({ request }) => request === 'SET b')).toMatchObject({
    verdict: 'undecided',
  });
});

test('a miss is not ordinary if an earlier request of the call has seen the key', async () => {
  const places = `${TEST}:1; app.js:2 ${TEST}:2; app.js:3 ${TEST}:2; app.js:4 ${TEST}:2`;
  const body: Body = (fault) =>
    placed(
      testRun(
        'SET a 1 EX 9; script:ab a = 1; GET a = 1; GET a = 1',
        fault ? throws(fault.includes('script') ? 'NotFound' : 'TypeError') : {},
      ),
      places,
    );
  expect((await explore(['expire', body])).findings).toMatchObject([{ message: 'TypeError' }]);
});

test('a loop has not died if a failover ends the test through a write of its own', async () => {
  const usual = 'LPOP q = job; SET b; LPOP q = nil | SET c';
  const now = 'LPOP q = job; SET b = error READONLY | SET c = error READONLY';
  const { runs } = await explore(struck('failover', usual, now, throws('READONLY'), 'app.js:1; app.js:2'));
  expect(runs.find(({ request }) => request === 'SET b')).toMatchObject({ exemption: 'passed-on' });
});
