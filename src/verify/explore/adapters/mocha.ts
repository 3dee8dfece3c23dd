/** The adapter for Mocha: a global fixture that follows the runner's events. */
import type { EventEmitter } from 'node:events';
import { existsSync, readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { Connection, gateExit } from './connection.js';
import type { TestId } from './protocol.js';
import { isInstalled, Selection } from './selection.js';

interface Test {
  readonly file?: string;
  /** The source of its function. */
  readonly body: string;
  readonly parent: Suite;
  titlePath(): string[];
  retries(): number;
}

type Hook = (this: { currentTest: Test; timeout(ms: number): void }) => void;

interface Suite {
  tests: Test[];
  readonly suites: Suite[];
  bail(isOn: boolean): void;
  beforeAll(hook: Hook): void;
  beforeEach(hook: Hook): void;
  afterEach(hook: Hook): void;
}

/** Names and selects the tests, including those that hooks define during the run. */
class Tests {
  readonly ids = new Map<Test, TestId | undefined>();
  readonly #suites = new Set<Suite>();
  readonly #selection = new Selection();
  readonly #sources = new Map<string, string>();

  constructor(private readonly explorer: Connection) {}

  /** Takes in whatever is new in the suite. */
  collect(suite: Suite, fileOf: (test: Test) => string | undefined): void {
    if (!this.#suites.has(suite)) this.#prepare(suite);
    for (const test of suite.tests.filter((one) => !this.ids.has(one))) {
      this.ids.set(test, this.#selection.choose(fileOf(test) ?? process.cwd(), test.titlePath()));
      // Setting the number would not do, since a body can set it again.
      test.retries = () => 0;
    }
    for (const child of suite.suites) this.collect(child, fileOf);
  }

  /** Mocha skips the hooks of an empty suite. So unselected tests stay for now if a hook of their file may define a selected one. */
  prune(): void {
    if (this.#selection.expectsMore(process.cwd())) return;
    for (const suite of this.#suites)
      suite.tests = suite.tests.filter(
        (test) => this.ids.get(test) || this.#selection.expectsMore(test.file ?? ''),
      );
  }

  /** `files`: by default, those with tests. */
  fileContaining(source: string, files = [...this.ids.keys()].map((test) => test.file)): string | undefined {
    const sources = this.#sources;
    return files.find((file) => {
      if (!file) return false;
      if (!sources.has(file)) sources.set(file, existsSync(file) ? readFileSync(file, 'utf8') : '');
      return sources.get(file)?.includes(source);
    });
  }

  /** Mocha does not note where a test was defined, and Node.js lists only the loaded files of CommonJS. */
  definitionOf({ body, file }: Test): string | undefined {
    const loaded = (): string[] =>
      Object.keys(createRequire(import.meta.url).cache).filter((one) => !isInstalled(one));
    return this.fileContaining(body, [file]) ?? this.fileContaining(body, loaded());
  }

  #prepare(suite: Suite): void {
    const { explorer, ids } = this;
    this.#suites.add(suite);
    suite.bail(false);
    suite.beforeAll(function () {
      this.timeout(0);
      suite.tests = suite.tests.filter((test) => ids.get(test));
    });
    // The last hook of a test's own suite is the last before its body.
    suite.beforeEach(function () {
      this.timeout(0);
      if (this.currentTest.parent === suite) explorer.body();
    });
  }
}

// A test file that does not load ends Mocha before its global fixtures.
gateExit('mocha', process.env.CONCLAVE_EXPLORE_COMMAND);

export function mochaGlobalSetup(this: EventEmitter & { suite: Suite }): void {
  const root = this.suite;
  const explorer = new Connection('mocha');
  const tests = new Tests(explorer);
  let current: Test | undefined;
  let unhandled: unknown;

  // Mocha gives a late test the file that it has loaded last, which depends on the selection. A root hook has no file.
  this.on('hook end', ({ title, file, body }: { title: string; file?: string; body: string }) => {
    if (/^"(before|after) all"/.test(title)) tests.collect(root, () => file ?? tests.fileContaining(body));
  });
  this.on('suite', (suite: Suite) => tests.collect(suite, () => undefined));
  this.on('start', () => {
    tests.collect(root, (test) => test.file);
    tests.prune();
    root.afterEach(function () {
      this.timeout(0);
      explorer.end();
      return explorer.pause();
    });
  });
  this.on('test', (test: Test) => {
    current = test;
    unhandled = undefined;
    const id = tests.ids.get(test);
    if (id) explorer.setup(id, tests.definitionOf(test));
  });
  this.on('pending', (test: Test) => test === current && explorer.skip());
  // Some versions of Mocha ignore an error in a promise that nobody awaits, and the test then waits for its callback in vain.
  process.on('unhandledRejection', (reason) => {
    unhandled ??= reason;
    explorer.reportError(reason);
  });
  this.on('fail', (_: Test, error?: Error) => {
    const isTimeout = /^Timeout of \d+ms exceeded/.test(error?.message ?? '');
    if (isTimeout && unhandled !== undefined) explorer.fail(unhandled, false);
    else explorer.fail(error, isTimeout);
  });
  this.on('test end', () => explorer.teardown());
  this.on('end', () => explorer.close());
}
