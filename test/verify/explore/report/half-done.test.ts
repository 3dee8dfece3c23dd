/** Calls that an error leaves half done, on suites that are simulated in this process. */
import { readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { expect, test } from 'vitest';
import { formatExploration } from '../../../../src/ui/cli/explore/exploration-text.js';
import { junitOf } from '../../../../src/ui/cli/explore/junit.js';
import { passes } from '../../../../src/verify/explore/exploration.js';
import { entriesToAccept } from '../../../../src/verify/explore/report/acceptance.js';
import {
  NOTHING_ACCEPTED,
  readAccepted,
  writeAccepted,
} from '../../../../src/verify/explore/report/accepted-file.js';
import { temporaryFolder } from '../../../temporary-folder.js';
import { LOSE_REPLY, LOSE_REQUEST, placed, testRun } from '../recorded.js';
import { type Body, exploreSuite } from '../simulated-suite.js';

const ERROR = { result: 'failed', message: 'Error: Connection is closed.', isAssertion: false } as const;
const LOST = { effects: [LOSE_REQUEST] };
const inTransfer = (line: number, testLine = 5, name = 'transfer'): string =>
  `app.js:${line}:${name} shop.test.js:${testLine}`;
const ONE_CALL = [1, 2, 3, 4].map((line) => inTransfer(line));

/** The test sends `requests` until one is struck, then `rescue`, and fails with the error. */
function calling(requests: string, stacks = ONE_CALL, rescue = ''): Body {
  return (fault) => {
    const all = requests.split('; ');
    if (fault === '') return placed(testRun(requests), stacks.slice(0, all.length).join('; '));
    const [, name, effect, , key] = fault.split(' ');
    const at = all.findIndex((one) => one.startsWith(`${name} ${key}`));
    const struck = effect === 'lose-reply' ? all[at] : `${all[at]!.split(' = ')[0]} = error`;
    return testRun([...all.slice(0, at), struck].join('; ') + (at > 0 ? rescue : ''), ERROR);
  };
}

const transfer = calling('DECR from = 1; INCR to = 1');

test.each([LOSE_REQUEST, LOSE_REPLY])(
  'an error between two writes is one line, and fails only if asked to (%#)',
  async (effect) => {
    const found = await exploreSuite([{ a: transfer, b: transfer }], { effects: [effect] });
    expect(found).toMatchObject({
      findings: [],
      halfDone: [{ place: { function: 'transfer' }, test: { name: expect.any(String) } }],
    });
    expect(formatExploration(found, (_, text) => text, false)).toMatch(
      /\n {2}Half done: app.js:2 in transfer: DECR from took effect, but INCR to did not.\n$/,
    );
    expect([passes(found, true), passes(found, false, true)]).toEqual([true, false]);
    expect([false, true].map((isAtomic) => junitOf(found, true, isAtomic).includes('<failure'))).toEqual([
      false,
      true,
    ]);
  },
);

test.each([
  ['the test makes two calls', calling('DECR from = 1; INCR to = 1', [inTransfer(1, 5), inTransfer(2, 6)])],
  [
    'a loop of the test makes two calls',
    calling('DECR from = 1; INCR to = 1', [inTransfer(2), inTransfer(1)]),
  ],
  [
    'a read begins the next call',
    calling(
      'DECR from = 1; GET a = 1; INCR to = 1',
      [2, 1, 3].map((line) => inTransfer(line)),
    ),
  ],
  [
    'the test sends the writes',
    calling('GET a; DECR from = 1; INCR to = 1', [inTransfer(1), 'shop.test.js:6', 'shop.test.js:7']),
  ],
  ['the call undoes the first write', calling('DECR from = 1; INCR to = 1', ONE_CALL, ' | INCR from = 2')],
  ['the first write changes nothing', calling('DEL old = 0; INCR to = 1')],
  ['the second write changes nothing', calling('DECR from = 1; GET all = x; SET all x = OK')],
  ['the other writes are those of a lock', calling('SET lock me NX = OK; INCR to = 1; DEL lock = 1')],
])('nothing is half done if %s', async (_, body) => {
  const found = await exploreSuite([{ body }], LOST);
  expect([found.faultsStruck > 1, found.halfDone]).toEqual([true, []]);
});

test('a script that answers with an error has done nothing', async () => {
  const run = calling('script:ab n = 1; SET n 2');
  const fallsBack: Body = (...order) => {
    const ran = run(...order);
    const { answer } = ran.recording.requests[0]!;
    if (answer?.how === 'served') Object.assign(answer, { text: 'error ERR overflow' });
    return ran;
  };
  const counts = await Promise.all([run, fallsBack].map((a) => exploreSuite([{ a }], LOST)));
  expect(counts.map(({ halfDone }) => halfDone.length)).toEqual([1, 0]);
});

test('a read that another function makes for the second write does not end the call', async () => {
  const stacks = [inTransfer(1), `app.js:9:balance ${inTransfer(2)}`, inTransfer(2)];
  const { halfDone } = await exploreSuite(
    [{ a: calling('DECR from = 1; GET to = 1; SET to 2', stacks) }],
    LOST,
  );
  expect(halfDone).toMatchObject([{ left: 'DECR from took effect, but SET to did not.' }]);
});

test.each([
  ['two reads', 'GET a = 1; GET a = 1', [1, 2, 2, 3]],
  ['a read and the second write', 'GET a = 1', [1, 2, 2]],
])('%s on one line do not end the call', async (_, reads, lines) => {
  const a = calling(
    `DECR from = 1; ${reads}; INCR to = 1`,
    lines.map((line) => inTransfer(line)),
  );
  expect((await exploreSuite([{ a }], LOST)).halfDone).toHaveLength(1);
});

test.each([
  [{ definedIn: resolve('shared.js') }, 0],
  [{}, 1],
])('two calls in a shared file are those of the test if its body is there: %j', async (definition, count) => {
  const run = calling('DECR from = 1; INCR to = 1', [
    'app.js:1:take shared.js:4',
    'app.js:2:give shared.js:5',
  ]);
  const a: Body = (...order) => ({ ...run(...order), ...definition });
  expect((await exploreSuite([{ a }], LOST)).halfDone).toHaveLength(count);
});

test('the summary counts the half-done calls and the untried faults, instead of saying "No findings"', async () => {
  const found = await exploreSuite([{ transfer }], {
    effects: [LOSE_REQUEST, LOSE_REPLY],
    budget: { faults: 3 },
  });
  expect(formatExploration(found, (_, text) => text, false)).toContain(
    '\n0 findings, 1 half-done call, 1 untried fault. 3 faults struck in 1 of 1 test.\n',
  );
});

test('an entry accepts its function, also on another line, and hides nothing else', async () => {
  const accepted = entriesToAccept(await exploreSuite([{ transfer }], LOST), 'A job repairs it.');
  const moved = calling('DECR a = 1; INCR b = 1', [inTransfer(7), inTransfer(8)]);
  const refund = calling('DECR from = 1; INCR to = 1', [
    inTransfer(11, 5, 'refund'),
    inTransfer(12, 5, 'refund'),
  ]);
  const twice: Body = (fault) =>
    placed(
      testRun(fault ? 'DECR from | DECR from' : 'DECR from', { hasChangedTwice: true }),
      `${inTransfer(1)}; ${inTransfer(1)}`,
    );
  expect(await exploreSuite([{ moved, refund }], { ...LOST, accepted })).toMatchObject({
    halfDone: [{ place: { function: 'refund' } }],
    accepted,
    unusedAccepted: [],
  });
  expect((await exploreSuite([{ twice }], { accepted })).findings).toHaveLength(1);
});

test('such an entry is saved beside others, in the newest version', async () => {
  const file = join(temporaryFolder(), 'accepted.json');
  const version = (): number => JSON.parse(readFileSync(file, 'utf8')).version;
  const race = { harm: 'race', commands: 'SET', keys: ['*'], reason: 'Rare.' } as const;
  await writeAccepted(file, NOTHING_ACCEPTED, [race]);
  await writeAccepted(
    file,
    readAccepted(file),
    entriesToAccept(await exploreSuite([{ transfer }], LOST), 'Fine.'),
  );
  await writeAccepted(file, readAccepted(file), [race]);
  expect([version(), readAccepted(file).causes.map(({ harm }) => harm)]).toEqual([
    4,
    ['race', 'half done', 'race'],
  ]);
});

test('a sample leaves out no function with several writes', async () => {
  const names = Array.from(
    { length: 40 },
    (_, at) => `${'aeiou'[at % 5]}${String.fromCharCode(97 + at / 5)}`,
  );
  const suite = names.map((name, at) => [
    name,
    calling(
      'DECR from = 1; INCR to = 1',
      [1, 2].map((line) => inTransfer(2 * at + line, 5, name)),
    ),
  ]);
  const found = await exploreSuite([Object.fromEntries(suite)], LOST);
  expect([found.faultsSkipped > 0, found.halfDone.length]).toEqual([true, names.length]);
});

test.each([true, false])(
  'a call that takes another course for lack of an earlier test is not half done (--in-order: %s)',
  async (isInOrder) => {
    const opens: Body = (fault) => testRun('SET open', fault ? ERROR : {});
    const pays: Body = (fault, runs, _order, earlier = []) => {
      const first = fault.includes('DECR') ? 'DECR from = error | DECR from = 1' : 'DECR from = 1';
      if (earlier[0]?.result !== 'passed') return testRun(first, { hasStruck: fault.includes('DECR') });
      if (fault === '') return transfer(fault, runs);
      return testRun(`${first}; ${fault.includes('INCR') ? 'INCR to = error | ' : ''}INCR to = 1`);
    };
    const found = await exploreSuite([{ opens, pays }], { ...LOST, isInOrder });
    expect(found).toMatchObject({ faultsStruck: 3, findings: [], halfDone: [] });
  },
);
