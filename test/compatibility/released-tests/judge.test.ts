import { expect, test } from 'vitest';
import { type Difference, judge, NEEDS_SOURCE, type Outcome } from './judge.js';

const PASSED: Outcome = { file: 'get.test.ts', title: 'gets', state: 'passed', errors: [] };
const LISTED: Difference = {
  file: 'put.test.ts',
  title: 'puts',
  failsWith: ['put.test.ts:7:'],
  reason: 'Other words.',
};

function put(state: Outcome['state'], ...errors: string[]): Outcome {
  return { file: LISTED.file, title: LISTED.title, state, errors };
}

function problemsOf(
  outcomes: readonly Outcome[],
  listed: readonly Difference[],
  isWhole = true,
): readonly string[] {
  return judge(outcomes, listed, isWhole).problems.map((problem) => problem.replace(/\n.*/s, ''));
}

test('a failure is a break unless the list expects each of its errors', () => {
  const broken = ['BROKEN put.test.ts > puts'];
  expect(problemsOf([put('failed', 'at put.test.ts:7:3')], [LISTED])).toEqual([]);
  expect(problemsOf([put('failed', 'at put.test.ts:7:3')], [])).toEqual(broken);
  expect(problemsOf([put('failed', 'at put.test.ts:7:3', 'at put.test.ts:9:3')], [LISTED])).toEqual(broken);
  expect(problemsOf([put('pending')], [LISTED])).toEqual(broken);
});

test('an entry is reported if its test passes or does not exist, but not if it was left out', () => {
  const outdated = ['NO LONGER DIFFERS put.test.ts > puts'];
  expect(problemsOf([put('passed')], [LISTED])).toEqual(outdated);
  expect(problemsOf([PASSED], [LISTED])).toEqual(outdated);
  expect(problemsOf([PASSED], [LISTED], false)).toEqual([]);
  expect(problemsOf([PASSED, put('skipped')], [LISTED])).toEqual([]);
});

test('a test that needs its source is counted, but a run needs other tests too', () => {
  expect(judge([PASSED, put('failed', NEEDS_SOURCE)], [], true)).toEqual({
    problems: [],
    summary: '1 passed, 1 need their source',
  });
  expect(problemsOf([put('failed', NEEDS_SOURCE)], [])).toEqual(['No test ran.']);
});
