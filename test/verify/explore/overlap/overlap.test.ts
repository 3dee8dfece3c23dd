/** Which overlaps of two calls are findings. */
import { expect, test } from 'vitest';
import { formatExploration } from '../../../../src/ui/cli/explore/exploration-text.js';
import { defaultEffects } from '../../../../src/ui/cli/explore/explore-flags.js';
import { junitOf } from '../../../../src/ui/cli/explore/junit.js';
import { entriesToAccept } from '../../../../src/verify/explore/report/acceptance.js';
import { exploreSource } from './suite-in-process.js';

const sessions = (condition = '') => `
async function request(id) {
  const stored = await redis.get(id);
  if (!stored) return 401;
  await redis.set(id, stored${condition});
  return 200;
}
const logout = async (id) => redis.del(id);
test('a logout ends the session', async () => {
  await redis.set('session', 'ada');
  assert.equal(await request('session'), 200);
  await logout('session');
  assert.equal(await request('session'), 401);
});`;

const COUNTER = `
async function add(key) {
  await redis.set(key, String(Number(await redis.get(key)) + 1));
}`;
const twice = (name: string, rest = "assert.equal(await redis.get('n'), '2');") =>
  `test('${name}', async () => { await add('n');\nawait add('n');\n${rest} });\n`;

test('a request that overlaps a logout is a race, shown with both lines, the commands and both serial orders', async () => {
  const found = await exploreSource(sessions());
  expect(found).toMatchObject({ verdict: 'failed', isComplete: true, overlaps: { pairs: 2, tests: 1 } });
  expect(found.findings).toMatchObject([
    {
      harm: 'race',
      effect: 'overlap',
      place: [{ line: 5, function: 'request' }],
      repeat: 'overlap 11 12 request 2',
    },
  ]);
  const text = formatExploration(found, (_, line) => line, false).replaceAll(/\S*shop.test.js/g, 'FILE');
  expect(text).toContain(`   Calls:   1. FILE:11
               assert.equal(await request('session'), 200);
            2. FILE:12
               await logout('session');
   Order:   first call                        second call
            GET session -> ada
                                              DEL session -> 1
            SET session ada
   Result:  FILE:13
              assert.equal(await request('session'), 401);
              overlapping: fails with 200
              1, then 2:   passes
              2, then 1:   passes
`);
  expect(junitOf(found, false)).toContain('<failure type="race"');
});

test('the same code with a condition has no finding', async () => {
  expect(await exploreSource(sessions(", 'XX'"))).toMatchObject({
    verdict: 'passed',
    isComplete: true,
    undecided: [],
  });
});

test('the name of a finding repeats it alone, and an accepted one passes', async () => {
  const onlyOverlap = { heldLine: 11, otherLine: 12, moment: 'request', number: 2 } as const;
  const found = await exploreSource(sessions(), { onlyOverlap, effects: defaultEffects() });
  expect([found.runs.length, found.findings.length]).toEqual([1, 1]);
  const accepted = entriesToAccept(found, 'Rare.').map((one) => ({ ...one, sentFrom: undefined }));
  expect(await exploreSource(sessions(), { accepted })).toMatchObject({
    verdict: 'passed',
    accepted,
    unusedAccepted: [],
  });
});

test('a budget counts overlaps, and the report names the rest', async () => {
  const found = await exploreSource(sessions(), { budget: { faults: 1 } });
  expect([found.runs.length, found.isComplete, found.untried[0]?.effect]).toEqual([1, false, 'overlap']);
});

test('a call is held after it has computed its request, so it may write what another has since changed', async () => {
  const { findings } = await exploreSource(`
    let flag = 'off';
    async function read() {
      const cached = await redis.get('flag');
      if (cached === null) await redis.set('flag', flag);
      return cached ?? flag;
    }
    async function write(value) { flag = value; await redis.del('flag'); }
    test('invalidates', async () => { await read();\nawait write('on');\nassert.equal(await read(), 'on'); });`);
  expect(findings).toMatchObject([
    { overlap: { seen: [{ overlapped: 'fails with off', reversed: 'passes' }] } },
  ]);
});

test('the second call is held on the path that it takes if it comes first', async () => {
  const source = sessions()
    .replace(
      "assert.equal(await request('session'), 200);\n  await logout('session');",
      "await logout('session');\n  await request('session');",
    )
    .replace("assert.equal(await request('session'), 401)", "assert.equal(await redis.get('session'), null)");
  expect((await exploreSource(source)).findings).toMatchObject([{ repeat: 'overlap 12 11 request 2' }]);
});

test('a chain of promises is held too, and one cause is one finding in all its tests', async () => {
  const chained = `const add = (key) => redis.get(key).then((n) => redis.set(key, String(Number(n) + 1)));\n`;
  expect((await exploreSource(chained + twice('one') + twice('two'))).findings).toMatchObject([
    { test: { name: 'one' }, otherTests: [{ name: 'two' }] },
  ]);
});

test('a crash that neither order has is a race, but an error that a call throws on purpose is none', async () => {
  const source = (missing: string) => `
    async function size(key) {
      if (!(await redis.get(key))) return 0;
      const value = await redis.get(key);
      ${missing}
      return value.length;
    }
    const drop = async (key) => redis.del(key);
    test('measures', async () => { await redis.set('a', 'xy');\nawait size('a');\nawait drop('a'); });`;
  expect((await exploreSource(source(''))).findings).toMatchObject([
    { message: expect.stringContaining('TypeError') },
  ]);
  const { findings, runs } = await exploreSource(source("if (value === null) throw new Error('conflict');"));
  expect([findings, runs.some(({ exemption }) => exemption === 'own-error')]).toEqual([[], true]);
});

test('what only the two calls return is no harm, and neither is what the reverse order gives', async () => {
  const found = await exploreSource(`
    const put = async (value) => redis.set('a', value);
    async function readTwice() { return [await redis.get('a'), await redis.get('a')].join(); }
    test('reads', async () => { const seen = await readTwice();\nawait put('1');\nassert.equal(seen, ','); });
    test('writes', async () => { await put('1');\nawait put('2');\nassert.equal(await redis.get('a'), '2'); });`);
  expect([found.verdict, found.runs.some(({ exemption }) => exemption === 'serial-order')]).toEqual([
    'passed',
    true,
  ]);
});

test('a call that waits for the lock of the held one has not hung', async () => {
  const found = await exploreSource(
    `
    async function add(key) {
      while (!(await redis.set('lock', 'mine', 'NX'))) await sleep(5);
      await redis.set(key, String(Number(await redis.get(key)) + 1));
      await redis.del('lock');
    }
    ${twice('counts')}`,
    { budget: { faults: 3 } },
    'node:test',
    { holdMsMax: 20 },
  );
  expect(found).toMatchObject({ findings: [], undecided: [], faultsStruck: 3 });
});

test('a wake-up that is lost hangs the test, which is a race', async () => {
  const { findings } = await exploreSource(
    `
    let wake = () => {};
    async function ready() {
      if (await redis.get('ready')) return;
      await redis.set('waiting', '1');
      if (isStarted) await new Promise((resolve) => { wake = resolve; });
    }
    let isStarted = false;
    async function start() { isStarted = true; await redis.set('ready', '1'); wake(); }
    test('starts', async () => { await ready();\nawait start(); });`,
    { budget: { faults: 2 } },
    'node:test',
    { limitMs: 200 },
  );
  expect(findings).toMatchObject([
    { overlap: { seen: [{ statement: null, overlapped: 'hangs', reversed: 'ends' }] } },
  ]);
});

test('a check that fails twice by chance is no race', async () => {
  const found = await exploreSource(`
    let [isBusy, isLate] = [false, false];
    const put = async () => { isBusy = true; await redis.set('n', '1'); isBusy = false; };
    const drop = async () => { isLate = isBusy && (globalThis.__late = (globalThis.__late ?? 0) + 1) <= 2; await redis.del('n'); };
    test('is quick', async () => { await put();\nawait drop();\nassert.equal(isLate, false); });`);
  Reflect.deleteProperty(globalThis, '__late');
  expect([found.findings, found.runs[0]?.exemption]).toEqual([[], 'not-repeated']);
});

test('a test whose serial runs differ is undecided', async () => {
  const found = await exploreSource(`${COUNTER}
    const note = async () => redis.set('n', 'x' + (globalThis.__noted = (globalThis.__noted ?? 0) + 1));
    const clear = async () => redis.del('n');
    test('clears', async () => { await note();\nawait clear();\nassert.equal(await redis.get('n'), null); });`);
  Reflect.deleteProperty(globalThis, '__noted');
  expect([found.findings, found.undecided[0]?.exemption]).toEqual([[], 'serial-varies']);
});

test.each([
  ['needs the result of the first', "const key = (await add('n')) ?? 'n';\nawait add(key);"],
  ['has another key', "await add('n');\nawait add('m');"],
  ['only reads, like the first', "await redis.set('n', '1');\nawait look('n');\nawait look('n');"],
  ['is a command of the test itself', "await add('n');\nawait redis.del('n');"],
  ['follows a statement that may change what it finds', "await add('n');\nMath.random();\nawait add('n');"],
])('there is no pair if the second call %s', async (_, body) => {
  const found = await exploreSource(
    `${COUNTER}\nconst look = async (key) => redis.get(key);\ntest('t', async () => { ${body} });`,
  );
  expect(found).toMatchObject({ verdict: 'empty', overlaps: { pairs: 0 }, notCovered: [] });
});

test.each([
  ['waits in an installed package', `const add = redis.twice;\n${twice('t', '')}`, 'node:test'],
  ['has a return', `${COUNTER}\n${twice('t', 'return;')}`, 'node:test'],
  ['could not be transformed', `${COUNTER}\n${twice('t', '')}}; {`, 'node:test'],
  ['needs the tests of node:test, Vitest or Jest', `${COUNTER}\n${twice('t', '')}`, 'mocha'],
])('the report names what %s as not explored', async (reason, source, runner) => {
  const found = await exploreSource(source, {}, runner);
  expect([found.isComplete, found.notCovered[0]?.reason]).toEqual([false, expect.stringContaining(reason)]);
});

test('only a report with the default effects advises overlap, and only for its runners', async () => {
  const advice = async (runner: string, effects = defaultEffects()) =>
    (await exploreSource(sessions(), { effects, budget: { faults: 0 } }, runner)).omissions
      .join()
      .includes('--effects overlap');
  expect([
    await advice('jest'),
    await advice('mocha'),
    await advice('jest', defaultEffects().slice(0, 2)),
  ]).toEqual([true, false, false]);
});
