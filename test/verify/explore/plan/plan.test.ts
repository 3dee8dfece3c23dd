import { expect, test } from 'vitest';
import { type Fault, faultsOf } from '../../../../src/verify/explore/plan/faults.js';
import { Plan } from '../../../../src/verify/explore/plan/plan.js';
import { knownTest, LOSE_REPLY, LOSE_REQUEST } from '../recorded.js';

function planOf(tests: readonly string[], isExhaustive = false): Plan {
  return new Plan(
    faultsOf(
      tests.map((text) => knownTest(text)),
      [LOSE_REPLY, LOSE_REQUEST],
    ),
    isExhaustive,
  );
}

function runsOf(plan: Plan): (readonly Fault[])[] {
  const runs = [];
  while (!plan.isEmpty) {
    runs.push(plan.take(Number.POSITIVE_INFINITY));
    plan.finish();
  }
  return runs;
}

const textOf = ({ effect, target }: Fault): string => `${target.request.digest} ${effect.words}`;

test('what is unsafe to repeat comes first, with every effect', () => {
  expect(
    runsOf(planOf(['SET a 1; INCR b; SET c 1 NX']))
      .flat()
      .map(textOf),
  ).toEqual(
    ['INCR b', 'SET c 1 NX', 'SET a 1'].flatMap((write) => [`${write} lose-reply`, `${write} lose-request`]),
  );
});

test('of a loop, it tries the start, the end, and a write with other neighbours', () => {
  const loop = Array(20).fill('INCR c').join('; ');
  const { targets } = knownTest(`${loop}; GET c; INCR c; GET c; ${loop}`);
  expect(targets.flatMap(({ occurrence, request }) => (request.isWrite ? occurrence : []))).toEqual([
    0, 1, 2, 19, 20, 21, 40,
  ]);
});

test('a run has one fault for each of many tests', () => {
  const runs = runsOf(planOf(Array(200).fill('SET a 1; INCR b'), true));
  expect(runs.flat()).toHaveLength(800);
  expect(runs.length).toBeLessThan(10);
  for (const faults of runs) expect(new Set(faults.map((fault) => fault.test)).size).toBe(faults.length);
});

test('a large plan is sampled, but every test loses the reply of its unsafe write', () => {
  const plan = planOf(Array(200).fill('SET a 1; INCR b'));
  const tried = runsOf(plan).flat().map(textOf);
  expect(tried.filter((text) => text === 'INCR b lose-reply')).toHaveLength(200);
  expect([tried.length, new Set(tried).size, plan.skipped]).toEqual([206, 4, 594]);
});

test('a finding spares further tries of its write, but not of the same command on another key', () => {
  const plan = planOf(['INCR app:next-id', 'INCR app:next-id', 'INCR app:charged']);
  plan.skipLike(plan.take(1)[0]!, 'family');
  expect(plan.faults.filter(({ effect }) => effect === LOSE_REPLY).map(textOf)).toEqual([
    'INCR app:charged lose-reply',
  ]);
});

const SUITE = Array.from({ length: 100 }, (_, at) => ({
  ...knownTest('SET a 1; INCR b; HSET c f 1; RPUSH d 1'),
  named: { file: 'shop.test.js', name: `test ${at}` },
}));

/** Of each run, only the last `finished` faults get a result. */
function triedIn(tests: typeof SUITE, finished = Number.POSITIVE_INFINITY): string[] {
  const plan = new Plan(faultsOf(tests, [LOSE_REPLY, LOSE_REQUEST]), false);
  const tried = [];
  while (!plan.isEmpty) {
    const faults = plan.take(Number.POSITIVE_INFINITY).toReversed();
    for (const fault of faults.slice(0, finished)) {
      plan.note(fault, 'passes on');
      tried.push(`${fault.test.named?.name} ${textOf(fault)}`);
    }
    plan.finish(faults.slice(finished));
  }
  return tried.sort();
}

test('runs that end early do not change the sample', () => {
  expect(triedIn(SUITE, 1)).toEqual(triedIn(SUITE));
});

test('the order of the tests does not change the sample', () => {
  expect(triedIn(SUITE.toReversed())).toEqual(triedIn(SUITE));
});

test('a namespace for each test does not multiply the faults of a client that resends', () => {
  const names = ['red', 'green', 'blue', 'black', 'white', 'grey', 'pink', 'brown'];
  const pushes = names.flatMap((one) => names.map((other) => `RPUSH jobs:${one}-${other}:ready 1`));
  const plan = planOf([...pushes, 'RPUSH jobs:red:failed 1']);
  for (const fault of plan.expected) plan.note(fault, 'resends');
  const tried = runsOf(plan)
    .flat()
    .filter(({ effect }) => effect === LOSE_REPLY);
  expect(tried).toHaveLength(5);
  expect(tried.map(textOf)).toContain('RPUSH jobs:red:failed 1 lose-reply');
});

test('a sampled fault that misses goes to another test', () => {
  const plan = new Plan(faultsOf(SUITE, [LOSE_REQUEST]), false);
  const tried = runsOf(plan).flat();
  plan.replace(tried[0]!);
  expect(plan.expected.map(textOf)).toEqual([textOf(tried[0]!)]);
  expect(tried).not.toContain(plan.expected[0]);
});
