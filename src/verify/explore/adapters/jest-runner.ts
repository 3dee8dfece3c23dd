/** The adapter for Jest: runs a file with jest-circus, and follows its events through the test environment. */
import { Connection } from './connection.js';
import { creatorOf } from './errors.js';
import { requireFromJest } from './jest-modules.js';
import { SOCKET_VARIABLE, type TestId } from './protocol.js';
import { Selection } from './selection.js';

/** A test or a `describe` block. */
interface Entry {
  readonly name: string;
  readonly children?: Entry[];
  readonly errors: unknown[];
  readonly failing?: boolean;
  /** Has the stack of the definition. */
  readonly asyncError?: Error;
  mode?: string;
  concurrent?: boolean;
}

interface Environment {
  readonly global: {
    process: NodeJS.Process;
    [key: symbol]: unknown;
  };
  handleTestEvent?(event: { name: string; test: Entry }, state: { rootDescribeBlock: Entry }): unknown;
}

function follow(
  environment: Environment,
  file: string,
  project: string | undefined,
  explorer: Connection,
): void {
  const selection = new Selection();
  const ids = new Map<Entry, TestId>();
  let starting: TestId | undefined;
  /** When a test is done, Jest has replaced the errors of node:assert and Chai with mere texts. */
  let originals: unknown[] = [];

  /** Returns whether any test of the entry is selected. */
  const prepare = (entry: Entry, titles: string[]): boolean => {
    entry.concurrent = false;
    const id = entry.children ? undefined : selection.choose(file, titles);
    if (id) ids.set(entry, id);
    const selected = entry.children?.filter((child) => prepare(child, [...titles, child.name]));
    if (!id && !selected?.length) entry.mode = 'skip';
    return entry.mode !== 'skip';
  };

  const own = environment.handleTestEvent?.bind(environment);
  environment.handleTestEvent = (event, state) => {
    const { name, test } = event;
    if (name === 'run_start') prepare(state.rootDescribeBlock, project ? [`[${project}]`] : []);
    // This is what `jest.retryTimes(0)` does.
    if (name === 'run_start') environment.global[Symbol.for('RETRY_TIMES')] = 0;
    // Only the event after `test_start` tells whether a filter skips the test.
    if (starting && name !== 'test_skip' && name !== 'test_todo')
      explorer.setup(starting, creatorOf(test?.asyncError));
    starting = name === 'test_start' ? ids.get(test) : undefined;
    if (name === 'test_fn_success' || name === 'test_fn_failure') explorer.teardown();
    if (test && name !== 'test_done') originals = [...test.errors];
    if (name === 'test_done' && ids.delete(test)) end(test, originals, explorer);
    const handled = own?.(event, state);
    const pause = name === 'test_done' ? explorer.pause() : undefined;
    if (pause !== undefined) return Promise.all([handled, pause]);
    if (name !== 'test_fn_start' || test.errors.length > 0) return handled;
    return Promise.resolve(handled).then(() => explorer.body());
  };
}

function end(test: Entry, originals: readonly unknown[], explorer: Connection): void {
  if (test.failing) explorer.skip();
  // Jest pairs some errors with another that only holds the place of the test.
  for (const [error] of test.errors.map((one, at) => [originals[at] ?? one].flat()))
    explorer.fail(error, typeof error === 'string' && error.startsWith('Exceeded timeout'));
  explorer.end();
}

export default async function runFile(
  options: object,
  project: { displayName?: { name: string } },
  environment: Environment,
  runtime: unknown,
  file: string,
  ...rest: unknown[]
): Promise<unknown> {
  const circus = requireFromJest('jest-circus/runner');
  // Older versions refuse the flag, so it cannot be added to the command.
  const seeded = process.argv.some((word) => /^--seed(=|$)/.test(word)) ? options : { ...options, seed: 1 };
  const explorer = new Connection('jest');
  delete environment.global.process.env[SOCKET_VARIABLE];
  follow(environment, file, project.displayName?.name, explorer);
  try {
    return await circus(seeded, project, environment, runtime, file, ...rest);
  } finally {
    explorer.close();
  }
}
