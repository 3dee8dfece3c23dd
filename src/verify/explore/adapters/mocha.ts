/** The adapter for Mocha: a global fixture that follows the runner's events. */
import type { EventEmitter } from 'node:events';
import { Connection } from './connection.js';
import type { TestId } from './protocol.js';
import { Selection } from './selection.js';

interface Test {
  readonly file?: string;
  readonly parent: Suite;
  titlePath(): string[];
  retries(): number;
}

type Hook = (this: { currentTest: Test; timeout(ms: number): void }) => void;

interface Suite {
  tests: Test[];
  readonly suites: Suite[];
  bail(isOn: boolean): void;
  beforeEach(hook: Hook): void;
  afterEach(hook: Hook): void;
}

export function mochaGlobalSetup(this: EventEmitter & { suite: Suite }): void {
  const explorer = new Connection('mocha');
  const selection = new Selection();
  const ids = new Map<Test, TestId>();
  let current: Test | undefined;
  let unhandled: unknown;

  const prepare = (suite: Suite): void => {
    suite.bail(false);
    suite.tests = suite.tests.filter((test) => {
      const id = selection.choose(test.file ?? process.cwd(), test.titlePath());
      if (id) ids.set(test, id);
      // Setting the number would not do, since a body can set it again.
      test.retries = () => 0;
      return id !== undefined;
    });
    // The last hook of a test's own suite is the last before its body.
    suite.beforeEach(function () {
      this.timeout(0);
      if (this.currentTest.parent === suite) explorer.body();
    });
    suite.suites.forEach(prepare);
  };

  this.on('start', () => {
    prepare(this.suite);
    this.suite.afterEach(function () {
      this.timeout(0);
      explorer.end();
    });
  });
  this.on('test', (test: Test) => {
    current = test;
    unhandled = undefined;
    const id = ids.get(test);
    if (id) explorer.setup(id);
  });
  this.on('pending', (test: Test) => test === current && explorer.skip());
  // Some versions of Mocha ignore an error in a promise that nobody awaits, and the test then waits for its callback in vain.
  process.on('unhandledRejection', (reason) => {
    unhandled ??= reason;
  });
  this.on('fail', (_: Test, error?: Error) => {
    const isTimeout = /^Timeout of \d+ms exceeded/.test(error?.message ?? '');
    if (isTimeout && unhandled !== undefined) explorer.fail(unhandled, false);
    else explorer.fail(error, isTimeout);
  });
  this.on('test end', () => explorer.teardown());
  this.on('end', () => explorer.close());
}
