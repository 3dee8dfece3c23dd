/** Runs the explorer in this process, on a command that is described by what its tests send. */
import { type ExploreRequest, runExploration } from '../../../src/verify/explore/explorer.js';
import { Gates } from '../../../src/verify/explore/suite/gates.js';
import {
  keyOf,
  type Run,
  type RunOrder,
  type TestOrder,
  type TestRun,
} from '../../../src/verify/explore/suite/suite-run.js';
import { LOSE_REPLY, testRun } from './recorded.js';

/** Gets the words of its fault, or '', how often it has run before, its whole order, and the earlier tests of this run. */
export type Body = (fault: string, runs: number, order?: TestOrder, earlier?: readonly TestRun[]) => TestRun;

export const safe: Body = () => testRun('SET label');
export const unsafe: Body = (fault) =>
  testRun(fault ? 'INCR paid | INCR paid' : 'INCR paid', { hasChangedTwice: true });
export const broken: Body = () => testRun('GET a', { result: 'failed', message: 'broken' });

/** The runners are joined as by `&&`. `change` overrides parts of a run. `endings` has the real exit code of each run. */
export async function exploreSuite(
  runners: Record<string, Body>[],
  choices: Partial<ExploreRequest> = {},
  change: (order: RunOrder) => Partial<Run> = () => ({}),
  file = 'shop.test.js',
) {
  const orders: RunOrder[] = [];
  const endings: (number | null)[] = [];
  const counts = new Map<string, number>();
  const run = async (order: RunOrder): Promise<Run> => {
    orders.push(order);
    const tests = new Map<string, TestRun>();
    const gates = order.gates && new Gates(order.gates);
    let code: number | null = 0;
    for (const [at, bodies] of runners.entries()) {
      if (code !== 0) break;
      const codeFor = gates?.started({ runner: 'mocha', command: String(at) });
      for (const [name, body] of Object.entries(bodies)) {
        const isListed = (order.tests ?? order.skipped).some((one) => one.name === name);
        if (isListed === (order.tests === null)) continue;
        const id = { file: `${process.cwd()}/${file}`, name };
        const fault = order.orderFor(keyOf(id)).fault?.join(' ') ?? '';
        const ran = body(fault, counts.get(name) ?? 0, order.orderFor(keyOf(id)), [...tests.values()]);
        const test = { ...ran, id, hasStruck: fault !== '' && ran.hasStruck };
        if (!order.findsPlaces) test.places = null;
        counts.set(name, (counts.get(name) ?? 0) + 1);
        tests.set(keyOf(id), test);
        order.ended(test);
        if (test.result === 'failed' || test.result === 'hung') code = 1;
      }
      if (codeFor) code = codeFor(code);
    }
    endings.push(code);
    const summary = {
      exitCode: gates?.ownExitCode(code) ?? code,
      durationMs: 1,
      commands: tests.size,
      output: '/dev/null',
    };
    return {
      summary,
      tests,
      runners: ['mocha'],
      exits: gates?.exits ?? [],
      afterMs: 0,
      strays: [],
      hasTraffic: true,
      warnings: [],
      lostAdapters: [],
      printed: '',
      ...change(order),
    };
  };
  const found = await runExploration({
    ...{ effects: [LOSE_REPLY], commands: null, reads: false, budget: null, timeLimitMs: null, tests: null },
    ...{
      only: null,
      onlyOverlap: null,
      isExhaustive: false,
      accepted: [],
      acceptsAll: false,
      folder: 'runs',
    },
    ...{ usesAdapters: true, hasChosenPort: false, signal: new AbortController().signal, run },
    keepsGoing: false,
    isInOrder: false,
    changedFiles: () => [],
    repeatLine: (_, fault, isInOrder) => (isInOrder ? `--in-order ${fault}` : fault),
    notify: () => {},
    ...choices,
  });
  return { ...found, orders, counts, endings };
}
