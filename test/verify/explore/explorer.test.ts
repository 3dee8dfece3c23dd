/** Planning, judging and ranking, on suites that are simulated in this process. */

import { expect, onTestFinished, test, vi } from 'vitest';
import { formatExploration } from '../../../src/ui/cli/explore/exploration-text.js';
import { defaultEffects } from '../../../src/ui/cli/explore/explore-flags.js';
import { findingLines, titleOf } from '../../../src/ui/cli/explore/finding-text.js';
import { REMEDIES } from '../../../src/verify/explore/judge/harm.js';
import type { RunOrder, TestRun } from '../../../src/verify/explore/suite/suite-run.js';
import { LOSE_REQUEST, placed, testRun } from './recorded.js';
import { type Body, exploreSuite, safe } from './simulated-suite.js';

const FAILOVER = { ...LOSE_REQUEST, words: ['failover'] };
const FAILED = { result: 'failed', message: 'expected 1' } as const;
const HUNG = { result: 'hung', message: 'Timeout' } as const;
const TWICE = { hasChangedTwice: true };

const body =
  (usual: string, struck: string, places: string, rest: Partial<TestRun>): Body =>
  (fault) =>
    fault ? placed(testRun(struck, rest), places) : testRun(usual);
const resent = (write: string) => body(write, `${write} | ${write}`, 'app.js:1; same', TWICE);
const retried = (write: string, line: number) =>
  body(write, `${write} | ${write}`, `app.js:${line}; app.js:${line}`, TWICE);
const many = (count: number, make: (name: string, at: number) => Body) =>
  Object.fromEntries(
    Array.from({ length: count }, (_, at) => `${'aeiou'[at % 5]}${String.fromCharCode(97 + at / 5)}`).map(
      (name, at) => [name, make(name, at)],
    ),
  );

test('each line is one entry, and all that the client resends is one more at the end', async () => {
  const lock = body('SETNX l me = 1', 'SETNX l me = 1 | SETNX l me = 0', 'lock.js:3; same', HUNG);
  const suite = {
    a: resent('INCR a'),
    b: resent('RPUSH b'),
    c: retried('INCR c', 7),
    d: retried('INCR d', 7),
    e: retried('INCR e', 9),
    lock,
  };
  expect((await exploreSuite([suite])).findings).toMatchObject([
    { keys: ['c', 'd'], place: [{ line: 7 }], client: [] },
    { keys: ['e'], place: [{ line: 9 }], client: [] },
    { harm: 'hung', remedy: REMEDIES.token, client: [] },
    { client: [{ behaviour: 'resends', writes: [{ request: 'INCR a' }, { request: 'RPUSH b' }] }] },
  ]);
});

test('one accepted entry covers the client, but no new key and no retry of the application', async () => {
  const suite = { a: resent('INCR a'), b: resent('RPUSH b') };
  const accepted = (await exploreSuite([suite])).findings.flatMap(({ toAccept }) =>
    toAccept.map((one) => ({ ...one, reason: '' })),
  );
  expect(accepted).toMatchObject([{ commands: 'the client resends', keys: ['a', 'b'] }]);
  expect(await exploreSuite([suite], { accepted })).toMatchObject({ verdict: 'passed', accepted });
  const { findings } = await exploreSuite([{ ...suite, c: resent('INCR c'), d: retried('DECR a', 7) }], {
    accepted,
  });
  expect(findings.map(({ request }) => request)).toEqual(['DECR a', 'INCR c']);
});

test('an entry for one write still covers that write when the client resends it', async () => {
  const accepted = [{ harm: 'applied twice' as const, commands: 'INCR', keys: ['a'], reason: '' }];
  const { findings } = await exploreSuite([{ a: resent('INCR a'), b: resent('INCR b') }], { accepted });
  expect(findings).toMatchObject([{ client: [{ writes: [{ request: 'INCR b' }] }] }]);
});

test.each([
  ['shop.test.js:4', 0],
  ['app.js:4', 1],
])('a pop from %s that loses its element gives %i findings', async (place, count) => {
  const pops = body('LPOP q = job', 'LPOP q = job | LPOP q = nil', `${place}; same`, FAILED);
  expect((await exploreSuite([{ pops }])).findings).toHaveLength(count);
});

test.each([
  ['; GET a', { ...FAILED, printed: 'ReadOnlyError in a thread' }, undefined],
  ['', { ...HUNG, printed: 'ReplyError: READONLY' }, undefined],
  ['', { ...HUNG, printed: '  7 | if (isError("READONLY"))' }, REMEDIES.wake],
  ['; GET a', FAILED, REMEDIES.retry],
  [' | GET a; SET b', HUNG, REMEDIES.retry],
  [' | LPUSH b; GET a', FAILED, REMEDIES.unchanged],
  ['; SET a = error READONLY', FAILED, REMEDIES.reconnect],
  [' | SET b = error READONLY; SET b = error READONLY', FAILED, REMEDIES.reconnect],
])('a refused write followed by "%s" and %j gets its remedy, if any', async (later, outcome, remedy) => {
  const saves = body('SET a; GET a', `SET a = error READONLY${later}`, 'app.js:1', outcome);
  expect((await exploreSuite([{ saves }], { effects: [FAILOVER] })).findings[0]?.remedy).toBe(remedy);
});

test.each([
  ['', null],
  ['; SET b', [{ key: 'n', withFault: '2', withoutFault: '1' }]],
])('data is compared only if the test came to its last write (%#)', async (rest, changes) => {
  const data = (value: string) => ({ data: [{ key: 'n', part: null, value }] });
  const counts: Body = (fault) =>
    fault.includes('INCR')
      ? testRun(`INCR n | INCR n${rest}`, { ...FAILED, ...TWICE, ...data('2') })
      : testRun('INCR n; SET b', data('1'));
  expect((await exploreSuite([{ counts }])).findings).toMatchObject([{ changes }]);
});

test('a habit of the client is not sampled further, but a background thread is still found', async () => {
  const usual =
    (key: string): Body =>
    (fault) =>
      fault.includes('failover')
        ? testRun(`SET ${key} = error READONLY`, { ...FAILED, message: 'READONLY' })
        : testRun(fault ? `SET ${key} = error | SET ${key}` : `SET ${key}`);
  const thread: Body = (fault, runs) =>
    fault.includes('failover') ? testRun('SET aa = error READONLY', HUNG) : usual('aa')(fault, runs);
  const { findings, runs } = await exploreSuite([{ ...many(50, usual), zz: thread }], {
    effects: [LOSE_REQUEST, FAILOVER],
  });
  expect(runs.filter(({ effect }) => effect === 'lose-request').length).toBeLessThan(8);
  expect(findings).toMatchObject([{ harm: 'hung', test: { name: 'zz' } }]);
});

test('by default, a client gets one silence', async () => {
  const { runs } = await exploreSuite([many(5, () => safe)], { effects: defaultEffects() });
  expect(runs.filter(({ effect }) => effect === 'silence')).toHaveLength(1);
});

test('a budget includes the confirmations', async () => {
  let nowMs = 0;
  const clock = vi.spyOn(performance, 'now').mockImplementation(() => nowMs);
  onTestFinished(() => clock.mockRestore());
  const found = await exploreSuite(
    [many(20, (key, at) => retried(`INCR ${key}`, at))],
    { budget: { ms: 10_000 } },
    () => {
      nowMs += 1000;
      return {};
    },
  );
  expect([nowMs, found.isComplete, found.unconfirmed.length > 0]).toEqual([10_000, false, true]);
});

test('a report of 25 findings names each within 150 lines', async () => {
  const text = formatExploration(
    await exploreSuite([many(25, (key, at) => retried(`INCR ${key}`, at))]),
    (_, line) => line,
    false,
  );
  expect(text.match(/Line:/g)).toHaveLength(25);
  expect(text.split('\n').length).toBeLessThanOrEqual(150);
});

test('a budget ends the first run too, and the report names the test that was running', async () => {
  const unfinished = { file: 'shop.test.js', name: 'waits' };
  const found = await exploreSuite([{ safe }], { budget: { ms: 5000 } }, ({ timeLeftMs }) =>
    timeLeftMs <= 5000 ? { unfinished } : {},
  );
  expect(found).toMatchObject({ verdict: 'empty', isComplete: false, notCovered: [{ test: unfinished }] });
  expect(formatExploration(found, (_, line) => line, false)).toContain('shop.test.js::waits');
});

test.each([true, false])(
  'a limit that a node reaches makes the report incomplete (under a fault: %s)',
  async (isStruck) => {
    const run = testRun('SET label');
    const limited: Body = (fault) =>
      Boolean(fault) === isStruck ? { ...run, recording: { ...run.recording, limits: ['disk'] } } : run;
    expect(await exploreSuite([{ limited }])).toMatchObject({
      isComplete: false,
      notCovered: [{ test: { name: 'limited' } }],
    });
  },
);

test.each([
  ['', { ...FAILED, message: 'NOSCRIPT' }, [REMEDIES.script]],
  ['; script:ab k', {}, []],
])(
  'a forgotten script is a finding unless the client sends it again (%#)',
  async (later, outcome, remedies) => {
    const stamps = body('script:ab k', `script:ab k = error NOSCRIPT${later}`, 'app.js:1', outcome);
    const effects = defaultEffects().filter(({ words }) => words[0] === 'forget-scripts');
    const { faultsStruck, findings } = await exploreSuite([{ safe, stamps }], { effects });
    expect([faultsStruck, findings.map(({ remedy }) => remedy)]).toEqual([1, remedies]);
  },
);

test('the scripts are not forgotten right after the client has asked for them', async () => {
  const inPipeline: Body = () => {
    const run = testRun('script:ab k');
    Object.assign(run.recording.requests[0]!, { followsScriptCheck: true });
    return run;
  };
  const effects = defaultEffects().filter(({ words }) => words[0] === 'forget-scripts');
  expect((await exploreSuite([{ inPipeline }], { effects })).runs).toEqual([]);
});

test.each([
  ['; script:ab k', REMEDIES.retry],
  ['', REMEDIES.script],
])(
  'NOSCRIPT chooses the remedy for a lost write only if the client has not handled it (%#)',
  async (again, remedy) => {
    const failure = {
      result: 'failed',
      message: 'ResponseError: missing\nNoScriptError: No matching script.',
    } as const;
    const struck = `SET k = error | script:ab k = error NOSCRIPT${again}`;
    const swallows: Body = (fault) =>
      fault.includes('SET') ? testRun(struck, failure) : testRun('SET k; script:ab k');
    const { findings } = await exploreSuite([{ swallows }], { effects: [LOSE_REQUEST] });
    expect(findings).toMatchObject([{ request: 'SET k', remedy }]);
  },
);

test.each(['failed', 'hung'] as const)(
  'a logged error does not excuse a test that has %s',
  async (result) => {
    const logs = body('SET a; GET a', 'SET a = error | GET a', 'app.js:1', { result, message: 'expected 1' });
    const printed = (order: RunOrder) => ({ printed: order.isRerun ? 'Error: Connection is closed.' : '' });
    const found = await exploreSuite([{ logs }], { effects: [LOSE_REQUEST] }, printed);
    expect(found).toMatchObject({ findings: [{ request: 'SET a' }], undecided: [] });
  },
);

test('the entry of the client names each library that has no timeout', async () => {
  const using =
    (client: string): Body =>
    (fault) => {
      const run = testRun('SET a', fault.includes('silence') ? HUNG : {});
      const requests = run.recording.requests.map((request) => ({ ...request, client }));
      return { ...run, recording: { ...run.recording, requests } };
    };
  const suite = { one: using('node-redis(shop_v1)'), two: using('ioredis') };
  const { findings } = await exploreSuite([suite], { effects: defaultEffects() });
  expect(findings.map(titleOf)).toEqual(['the client (ioredis, node-redis) has no timeout']);
  expect(findingLines(findings[0]!).join('\n')).toMatch(
    /Library: ioredis and node-redis\n.*socket\.socketTimeout/s,
  );
});

test('once it is accepted that the client has no timeout, only --exhaustive waits for that again', async () => {
  const saves: Body = (fault) => testRun('SET a', fault.includes('silence') ? HUNG : {});
  const effects = defaultEffects();
  const { findings } = await exploreSuite([{ saves }], { effects });
  const accepted = findings.flatMap(({ toAccept }) => toAccept.map((one) => ({ ...one, reason: '' })));
  for (const isExhaustive of [false, true]) {
    const found = await exploreSuite([{ saves }], { accepted, effects, isExhaustive });
    expect(found).toMatchObject({ verdict: 'passed', isComplete: true, unusedAccepted: [] });
    expect(found.runs.some(({ effect }) => effect === 'silence')).toBe(isExhaustive);
  }
});

test.each([0, 3])('a lost element is the same harm after %i more empty polls', async (polls) => {
  const usual = 'RPOP q = a; SET done; RPOP q = b; SET done';
  const struck = `RPOP q = a | RPOP q = b; SET done${'; RPOP q = nil'.repeat(polls)}`;
  const works = body(usual, struck, 'app.js:1; app.js:1', { ...FAILED, ...TWICE });
  const { findings } = await exploreSuite([{ works }], { budget: { faults: 1 } });
  expect(findings).toMatchObject([{ harms: ['wrong result'] }]);
});

test.each([
  ['job-b', TWICE],
  ['nil', {}],
])(
  "a resent script that reserves a job is the client's entry, also if it then gets %s",
  async (reply, rest) => {
    const reserve = 'script:0123abcd q';
    const works = body(`${reserve} = job-a`, `${reserve} = job-a | ${reserve} = ${reply}`, 'app.js:1; same', {
      ...HUNG,
      ...rest,
    });
    expect((await exploreSuite([{ works }])).findings).toMatchObject([
      { client: [{ behaviour: 'resends' }] },
    ]);
  },
);

test.each([
  ['SET label', true],
  ['SET other', false],
])(
  'a sample is complete only if another test has the write that a timer sends at times (%s)',
  async (write, isComplete) => {
    const timed: Body = (_, runs) => testRun(runs === 0 ? `DEL a; ${write}` : 'DEL a');
    expect(await exploreSuite([{ ...many(70, () => safe), timed }])).toMatchObject({ isComplete });
  },
);

test('a function that loads no script again is one finding, and one entry accepts it for all scripts', async () => {
  const calls = (sha: string) =>
    body(`script:${sha} a`, `script:${sha} a = error | script:${sha} a = error NOSCRIPT`, 'app.js:1:run', {
      ...FAILED,
      message: 'NOSCRIPT',
    });
  const effects = [LOSE_REQUEST];
  const { findings } = await exploreSuite([{ a: calls('0123abcd'), b: calls('4567abcd') }], { effects });
  const accepted = findings.flatMap(({ toAccept }) => toAccept.map((one) => ({ ...one, reason: '' })));
  expect([findings.length, accepted.length]).toEqual([1, 1]);
  expect(await exploreSuite([{ c: calls('8901abcd') }], { effects, accepted })).toMatchObject({
    verdict: 'passed',
    accepted,
  });
});

test('of a batch that loses its replies, the lost element is the cause', async () => {
  const batch = 'DEL a = 1, RPOP q = job';
  const works = body(`${batch}; SET b`, `${batch} | DEL a = 0, RPOP q = nil`, 'app.js:1; app.js:2', HUNG);
  expect((await exploreSuite([{ works }])).findings.map(({ commands }) => commands)).toEqual(['RPOP']);
});

test.each([
  [' | GET b', true],
  ['', false],
])('a fault that misses its pair of requests is reported (%#)', async (other, isComplete) => {
  const expires = body(`INCR a = 1; EXPIRE a 9${other}`, 'EXPIRE a 9', 'app.js:1', {});
  const found = await exploreSuite([{ expires }], { effects: [{ ...LOSE_REQUEST, words: ['cut-off'] }] });
  expect([found.isComplete, found.omissions.length]).toEqual([isComplete, Number(isComplete)]);
});

test.each([
  ['GET poll', 1],
  ['SET other', 0],
])(
  "a resend beside a worker is the client's entry unless something new follows (%s)",
  async (next, clients) => {
    const struck = body(
      'DEL a = 1; GET a | GET poll',
      `DEL a = 1 | DEL a = 0; ${next}`,
      'app.js:1; same',
      FAILED,
    );
    const deletes: Body = (fault, runs) => struck(fault.includes('delay') ? '' : fault, runs);
    expect((await exploreSuite([{ deletes }])).findings.map(({ client }) => client.length)).toEqual([
      clients,
    ]);
  },
);

test('a test with workers that fails only twice after a resend gives no finding', async () => {
  let strikes = 0;
  const flaky: Body = (fault) =>
    fault.includes('lose')
      ? testRun('SET a | SET a', ++strikes <= 2 ? FAILED : {})
      : testRun('SET a | GET poll');
  expect(await exploreSuite([{ flaky }])).toMatchObject({
    findings: [],
    unconfirmed: [{ exemption: 'not-repeated' }],
  });
});

test.each([
  ['KEYS * = [old]', true],
  ['GET name = old', false],
])('a missed deletion after "%s" leaves the report complete: %s', async (read, isComplete) => {
  const cleans: Body = (fault) =>
    testRun(fault ? 'SET a' : `${read}; DEL old; SET a`, { hasStruck: !fault.includes('DEL') });
  expect(await exploreSuite([{ cleans }])).toMatchObject({
    isComplete,
    omissions: isComplete ? [expect.stringContaining('at DEL old, because it deletes whichever keys')] : [],
  });
});

test.each([
  ['update', 1],
  ['rename', 2],
])(
  'a write of a helper that a race reaches from two lines of %s gives %i entries',
  async (other, entries) => {
    const race = (line: number, name: string): Body => {
      const call = `app.js:${line - 1}:${name}; app.js:30:save app.js:${line}:${name}`;
      return body(
        'GET n = 0; SET n 1; GET n = 1; SET n 2',
        'GET n = 0; SET n 1; GET n = 0; SET n 1',
        `${call}; ${call}`,
        FAILED,
      );
    };
    const effects = [{ ...LOSE_REQUEST, words: ['stale-read'] }];
    expect(
      (await exploreSuite([{ a: race(10, 'update'), b: race(15, other) }], { effects })).findings,
    ).toHaveLength(entries);
  },
);
