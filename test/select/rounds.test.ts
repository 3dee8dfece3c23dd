/** The order in which `npm run test:changed` runs tests, and when it stops. */
import { expect, test, vi } from 'vitest';

const { planRounds, runRounds } = await import(new URL('./rounds.js', import.meta.url).href);

const ORDER = [
  'test/screens/screens.test.ts',
  'near.test.ts',
  'far.test.ts',
  'near.long.test.ts',
  'far.long.test.ts',
];
const ROUNDS = planRounds([...ORDER].sort(), ['near.long.test.ts', 'near.test.ts', ORDER[0]]);

const failingAt = (file: string) =>
  vi.fn(({ tests }: { tests: string[] }, _flags: string[]) => Number(tests.includes(file)));

test('the screens come first, short tests before long ones, and near ones before others', () => {
  const run = failingAt('none');
  expect(runRounds(ROUNDS, run, false)).toEqual({ status: 0, left: [] });
  expect(run.mock.calls.map(([{ tests }]) => tests)).toEqual(ORDER.map((file) => [file]));
});

test('no round is empty, since Vitest would then run every test', () => {
  expect(planRounds(['far.test.ts'], ['near.test.ts'])).toMatchObject([{ tests: ['far.test.ts'] }]);
});

test('the first failure ends its round, and no other round begins', () => {
  const run = failingAt('near.test.ts');
  expect(runRounds(ROUNDS, run, false)).toEqual({ status: 1, left: ORDER.slice(2) });
  expect(run.mock.calls.map(([, flags]) => flags.join(' '))).toEqual(['--bail 1', '--bail 1']);
});

test('with --keep-going every test runs, and a later success does not hide the failure', () => {
  const run = failingAt('near.test.ts');
  expect(runRounds(ROUNDS, run, true)).toEqual({ status: 1, left: [] });
  expect(run.mock.calls.map(([, flags]) => flags)).toEqual(ORDER.map(() => []));
});
