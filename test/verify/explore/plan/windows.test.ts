/** Which pairs of requests get a fault between them, and when that is a finding. */
import { expect, test } from 'vitest';
import { formatExploration } from '../../../../src/ui/cli/explore/exploration-text.js';
import { defaultEffects } from '../../../../src/ui/cli/explore/explore-flags.js';
import { junitOf } from '../../../../src/ui/cli/explore/junit.js';
import type { Idiom } from '../../../../src/verify/explore/plan/idioms.js';
import { guardedKeysIn, pairsIn, windowsIn } from '../../../../src/verify/explore/plan/windows.js';
import { knownTest, LOSE_REQUEST, placed, testRun } from '../recorded.js';
import { type Body, exploreSuite } from '../simulated-suite.js';

test.each([
  ['INCR a; EXPIRE a 9', 'together EXPIRE'],
  ['INCR a, EXPIRE a 9', ''],
  ['INCR a; GET b; GET c; EXPIRE a 9', ''],
  ['SET a 1 EX 9; INCR a; EXPIRE a 9', ''],
  ['SET a 1 EX 9; GET a = 1; DECR a', 'renew DECR'],
  ['SET a 0 EX 9 NX; INCR a', 'renew INCR'],
  ['SET a 1 EX 9; GET a = 1 | DECR a', ''],
  ['SET a 1; GET a = 1; DECR a', ''],
  ['RPOP q = job; ZADD taken 1 job', 'move ZADD'],
  ['BRPOP q = [q]; ZADD taken 1 job', ''],
  ['GET due = [job]; ZREM due job = 1; LPUSH q job', 'move LPUSH'],
  ['ZREM old id = 1; ZADD new 1 id', ''],
  ['GET due = [job]; ZREM due job = 0; LPUSH q job', ''],
  ['RPOPLPUSH q mine = job; ZADD taken 1 job', ''],
  ['SET l ID EX 9 NX; EXPIRE l 9; DEL l', 'owner EXPIRE, owner DEL'],
  ['SETNX l ID; EXPIRE l 9; DEL l', 'together EXPIRE, owner DEL'],
  ['SET l 1 EX 9 NX; DEL l', ''],
  ['SET l ID NX; DEL l', ''],
  ['SET l 179000000ID EX 9 NX; DEL l', ''],
  ['SET l ID EX 9 NX; SET l data EX 9; DEL l', ''],
  ['SET l ID EX 9 NX; DEL l; script:ab l', ''],
  ['GET a = nil; SET a 1; GET a = 1; SET a 2', 'atomic GET'],
  ['GET stock = 1; DECR stock; GET stock = 0', 'atomic GET'],
  ['GET cache = nil; SET cache 1; GET cache = 1', ''],
  ['SETNX lock 1; GET a = 0; SET a 1; SETNX lock 1; GET a = 1; SET a 2', ''],
  ['GET a = 0; SET a 1; SETNX seen 1; GET a = 1; SET a 2; SETNX seen 1', 'atomic GET'],
  ['LPOP token = t; GET a = 0; SET a 1; LPOP token = t; GET a = 1; SET a 2', ''],
  ['LPOP token = t | GET a = 0; SET a 1; LPOP token = t; GET a = 1; SET a 2', ''],
  ['GET a = 1; DEL a; LPOP q = job; GET a = nil; LPOP q = nil', 'atomic GET'],
  ['LPOP q = nil; GET a = 1; DEL a; LPOP q = job; GET a = nil', 'atomic GET'],
  ['LPOP q = old; SET a 1; GET a = 1; DEL a; LPOP q = job; GET a = nil', 'atomic GET'],
  ['INCR a; GET a = 1; INCR a; GET a = 2; INCR a', ''],
])('%s has the windows "%s"', (text, expected) => {
  const known = knownTest(text.replace('ID', '7'), text.replace('ID', '8'));
  const windows = windowsIn(known, guardedKeysIn([known]));
  expect(windows.map(({ rule, struck }) => `${rule} ${struck.commands[0]!.name}`).join(', ')).toBe(expected);
});

/** For each idiom: requests that show it, and similar ones that have a window. */
const IDIOM_CASES: Record<Idiom, [string, string]> = {
  'one-batch': ['INCR a, EXPIRE a 9', 'INCR a; EXPIRE a 9'],
  watched: ['GET a = 1; SET a watched; GET a = 2', 'GET a = 1; SET a 2; GET a = 2'],
  'has-expiry': ['SET a 1 EX 9; INCR a; EXPIRE a 9', 'SET a 1 EX 9; DEL a; INCR a; EXPIRE a 9'],
  'distant-expiry': ['INCR a; GET b; GET c; EXPIRE a 9', 'INCR a; GET b; EXPIRE a 9'],
  'expiry-among-others': ['INCR a; EXPIRE a 9, DEL b', 'INCR a; EXPIRE a 9, EXPIRE b 9'],
  renewed: ['SET a 1 EX 9; GET a = 1; DECR a; EXPIRE a 9', 'SET a 1 EX 9; GET a = 1; DECR a'],
  'named-member': ['ZREM a id = 1; LPUSH q id', 'GET a = [id]; ZREM a id = 1; LPUSH q id'],
  'index-entry': [
    'GET a = [id]; ZREM a id; ZREM b id; LPUSH q id',
    'GET a = [id]; ZREM a id; ZREM b x; LPUSH q id',
  ],
  'copied-first': ['SADD b job; RPOP q = job; SADD c job', 'SADD b x; RPOP q = job; SADD c job'],
  'no-owner': ['SET l 179000000ID EX 9 NX; DEL l', 'SET l 1ID90000000 EX 9 NX; DEL l'],
  'holds-data': ['SET l ID EX 9 NX; SET l data EX 9', 'SET l ID EX 9 NX; SET l ID EX 9'],
  'guarded-key': ['SET l ID EX 9 NX; DEL l; script:ab l', 'SET l ID EX 9 NX; DEL l; script:ab other'],
  'conditional-write': ['GET a = 1; SET a 2 IFEQ 1; GET a = 2', 'GET a = 1; SET a 2; GET a = 2'],
  'blind-increment': ['INCR a; GET a = 1; INCR a; GET a = 2', 'GET a = 1; INCR a; GET a = 2'],
  'filled-cache': ['GET a = nil; SET a 1; GET a = 1', 'GET a = nil; SET a 1; GET a = 1; SET a 2'],
  'lock-between': [
    'SETNX l 1; GET a = 1; SET a 2; SETNX l 1; GET a = 2',
    'SET l 1; GET a = 1; SET a 2; SET l 1; GET a = 2',
  ],
};

test.each(Object.entries(IDIOM_CASES))('the idiom %s spares only its own case', (idiom, cases) => {
  const [spared, struck] = cases.map((text) => {
    const known = knownTest(text.replaceAll('ID', '7'), text.replaceAll('ID', '8'));
    return pairsIn(known, guardedKeysIn([known])).map((pair) => pair.idiom);
  });
  expect([spared?.includes(idiom as Idiom), spared?.includes(null), struck?.includes(null)]).toEqual([
    true,
    false,
    true,
  ]);
});

test.each([
  ['behind a long loop on its key', `${'GET a = 1; '.repeat(2000)}SET a 2; GET a = 2`, 1],
  ['across many other requests', `GET a = 1; ${'GET b; '.repeat(20)}SET a 2; GET a = 2`, 1],
  ['on each of many keys', [...'abcdef'].map((key) => `INCR ${key}; EXPIRE ${key} 9`).join('; '), 6],
])('a window is found %s', (_, text, count) => {
  expect(windowsIn(knownTest(text), new Set())).toHaveLength(count);
});

const effects = defaultEffects().slice(0, 4);
const FAILED = { result: 'failed', message: 'expected 2' } as const;
const counter =
  (places: string, outcome = {}): Body =>
  (fault) =>
    placed(
      testRun(
        `GET n = 0; SET n 1; ${fault ? 'GET n = 0; SET n 1' : 'GET n = 1; SET n 2'}`,
        fault ? outcome : {},
      ),
      places,
    );
const ONE_CALL =
  'app.js:1 shop.test.js:5; app.js:2 shop.test.js:5; app.js:1 shop.test.js:6; app.js:2 shop.test.js:6';

test('a race is drawn in two columns, with its line in the text and in JUnit XML', async () => {
  const found = await exploreSuite([{ counts: counter(ONE_CALL, FAILED) }], { effects });
  expect(formatExploration(found, (_, text) => text, false)).toMatch(
    /^1\. race: SET n\n +Line: +app.js:2\n.*first call +second call\n {12}GET n -> 0\n {46}GET n -> 0\n {12}SET n 1\n {46}SET n 1\n/s,
  );
  expect(junitOf(found, false)).toContain('file="app.js" line="2"');
  expect(found.orders.map(({ findsPlaces }) => findsPlaces)).toEqual([false, false, false, true, true]);
});

test.each([
  ['the test still passes', counter(ONE_CALL)],
  ['the test reads with one call and writes with another', counter(ONE_CALL.replace(/6$/, '7'), FAILED)],
  ['the test does the reading', counter(ONE_CALL.replaceAll('app.js:1 ', ''), FAILED)],
])('there is no race if %s', async (_, counts) => {
  expect(await exploreSuite([{ counts }], { effects })).toMatchObject({
    faultsStruck: 1,
    findings: [],
    isComplete: true,
  });
});

test.each([
  ['stays', 'stays', ['never expires']],
  ['stays', 'expires', []],
  ['expires', 'stays', []],
] as const)(
  'a key that %s after the fault, and %s after the next call, gives %j',
  async (struck, next, harms) => {
    const limits: Body = (fault, runs) =>
      testRun(`INCR a; EXPIRE a 9${fault ? ' = error' : ''}`, {
        lifetimes: new Map([['a', fault ? struck : runs === 5 ? next : 'expires']]),
        copies: [{ database: 0, key: 'a', command: [] }],
      });
    expect((await exploreSuite([{ limits }], { effects })).findings.map(({ harm }) => harm)).toEqual(harms);
  },
);

test.each([
  ['', ['lost']],
  [' | LPUSH q job', []],
])('a value whose second write fails, followed by "%s", gives %j', async (rescue, harms) => {
  const takes: Body = (fault) => testRun(`RPOP q = job; SADD taken job${fault ? ` = error${rescue}` : ''}`);
  expect((await exploreSuite([{ takes }], { effects })).findings.map(({ harm }) => harm)).toEqual(harms);
});

test('the report names the rounds of a loop and the distant EXPIRE that got no fault', async () => {
  const counts: Body = () => testRun(`${'INCR a; '.repeat(9)}GET b; GET c; EXPIRE a 9`);
  expect(
    (await exploreSuite([{ counts }], { effects: [LOSE_REQUEST, ...effects] })).omissions.join(),
  ).toMatch(/5 writes, such as INCR a.*No cut-off was tried for INCR a and then EXPIRE a \(distant-expiry\)/);
});

test.each([
  ['', 1],
  ['script:ab l = 1; ', 0],
])('a script between two calls guards them only if it came before the first too (%#)', (start, count) => {
  const known = knownTest(`${start}GET a = 1; SET a 2; script:ab l = 1; GET a = 2; SET a 3`);
  expect(windowsIn(known, new Set())).toHaveLength(count);
});

test.each([
  ['its line', ONE_CALL],
  ['a key whose line is unknown', ''],
])('a race that is the second flaw of %s keeps its order and its own command', async (_, places) => {
  const counts: Body = (fault) => {
    const isStale = fault.includes('stale-read');
    const run = testRun(
      `GET n = 0; SET n 1 KEEPTTL; GET n = ${isStale ? 0 : 1}; SET n ${isStale ? 1 : 2} KEEPTTL`,
      {
        lifetimes: new Map([['n', fault.includes('expire') ? 'stays' : 'expires']]),
        ...(isStale && FAILED),
      },
    );
    return places ? placed(run, places) : run;
  };
  const found = await exploreSuite([{ counts }], { effects });
  const race = found.findings
    .find(({ harm }) => harm === 'never expires')
    ?.also.find(({ harm }) => harm === 'race');
  expect(race?.repeat).toContain('stale-read');
  expect(formatExploration(found, (__, text) => text, false)).toMatch(
    /Also: +race: SET n.*\n +Order: +first call +second call\n[\s\S]*Repeat: .*stale-read/,
  );
});
