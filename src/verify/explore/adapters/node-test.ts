/**
 * The adapter for node:test. Its hooks can neither leave out a test nor see a body begin, so test files get a module in its place
 * that passes every definition on to it.
 */
import { AsyncLocalStorage } from 'node:async_hooks';
import Module from 'node:module';
import real, { type TestContext, type TestOptions } from 'node:test';
import { Connection } from './connection.js';
import { creatorOf } from './errors.js';
import type { TestId } from './protocol.js';
import { Selection } from './selection.js';

type Context = TestContext & { readonly error?: (Error & { failureType?: string }) | null };
type Body = (context: Context, done?: (error?: unknown) => void) => unknown;
type Options = TestOptions & { expectFailure?: unknown };
type Define = (name: string, options: Options, body: Body) => unknown;

/** How long the last hooks of a file may take after a failure, which often leaves a client open that keeps the process alive. */
const EXIT_AFTER_MS = 3000;

// A test may replace these.
const { setTimeout, clearTimeout } = globalThis;
const file = process.argv[1] ?? '';
const selection = new Selection();
/** The titles of the suites around a definition, or null within a test. */
const scope = new AsyncLocalStorage<string[] | null>();
/** The tests that are yet to run, by the full name that a hook sees. */
const waiting = new Map<string, TestId[]>();
const definitions = new Map<TestId, string | undefined>();
let explorer: Connection;
/** `contexts` are those of the test and its subtests. */
let current: { id: TestId; contexts: Context[] } | undefined;
let hasHooks = false;
let hasFailed = false;
let exitTimer: NodeJS.Timeout | undefined;

function begin(id: TestId, context: Context): void {
  end();
  clearTimeout(exitTimer);
  current = { id, contexts: [context] };
  explorer.setup(id, definitions.get(id));
  for (const method of ['skip', 'todo'] as const) {
    const own = context[method].bind(context);
    context[method] = (message) => {
      if (current?.id === id) explorer.skip();
      own(message);
    };
  }
}

function end(): void {
  const errors = current?.contexts.flatMap((one) => one.error ?? []) ?? [];
  for (const error of errors) explorer.fail(error.cause ?? error, error.failureType === 'testTimeoutFailure');
  explorer.end();
  current = undefined;
  hasFailed ||= errors.length > 0;
  clearTimeout(exitTimer);
  if (hasFailed && [...waiting.values()].every((ids) => ids.length === 0)) {
    exitTimer = setTimeout(() => process.exit(1), EXIT_AFTER_MS).unref();
  }
}

/** The first hook starts the runner, so it waits for the first definition. */
function addHooks(): void {
  if (hasHooks) return;
  hasHooks = true;
  explorer ??= new Connection('node:test');
  real.beforeEach((given) => {
    const context = given as Context;
    const isSubtest = current?.contexts[0]?.signal.aborted === false;
    const id = isSubtest ? undefined : waiting.get(context.fullName)?.shift();
    if (isSubtest) current?.contexts.push(context);
    if (id) begin(id, context);
    return explorer.pause();
  });
  // The result must be reported before `gateExit` asks, since the command may end there.
  process.prependListener('exit', () => current?.contexts[0]?.signal.aborted && end());
}

function observed(id: TestId, options: Options, body: Body): Body {
  const enter = (context: Context): (() => void) => {
    if (current?.id !== id) {
      // The hook took this test for one of the same name that `only` has left out.
      if (current?.contexts[0] === context) explorer.skip();
      begin(id, context);
    }
    if (options.todo || options.expectFailure) explorer.skip();
    const leave = (): void => {
      context.signal.removeEventListener('abort', leave);
      if (current?.id !== id) return;
      explorer.teardown();
      context.after(end);
    };
    // A timeout or an uncaught error aborts the test before its hooks run.
    context.signal.addEventListener('abort', leave);
    explorer.body();
    return leave;
  };
  if (body.length !== 2) {
    return (context) => {
      const leave = enter(context);
      return scope.run(null, async () => body.call(context, context)).finally(leave);
    };
  }
  return (context, done) => {
    const leave = enter(context);
    const finish = (error: unknown): void => {
      leave();
      done?.(error);
    };
    try {
      return scope.run(null, () => body.call(context, context, finish));
    } catch (error) {
      return finish(error);
    }
  };
}

function defineTest(titles: string[], options: Options, body: Body): [Options, Body] {
  const id = selection.choose(file, titles);
  if (!id || options.skip) return [{ ...options, skip: true }, body];
  definitions.set(id, creatorOf());
  const fullName = titles.join(' > ');
  waiting.set(fullName, [...(waiting.get(fullName) ?? []), id]);
  return [options, observed(id, options, body)];
}

function defineSuite(titles: string[], options: Options, body: Body): [Options, Body] {
  const skip = options.skip || !selection.hasSuite(file, titles);
  return [{ ...options, skip }, (context) => scope.run(titles, () => body.call(context, context))];
}

/** `test` or `describe` with its shorthands. Each of their three arguments is optional. */
function wrapped(original: unknown, define: typeof defineTest): object {
  const variant =
    (fixed: Options) =>
    (...args: unknown[]): unknown => {
      addHooks();
      const given = (type: string): unknown => args.find((one) => typeof one === type);
      const body = given('function') as Body | undefined;
      const name = (given('string') as string) || body?.name || '<anonymous>';
      const options = { ...(given('object') as Options), ...fixed, concurrency: 1 };
      const titles = scope.getStore();
      const plain: [Options, Body] = [options, body ?? (() => {})];
      return (original as Define)(
        name,
        ...(titles === null ? plain : define([...(titles ?? []), name], ...plain)),
      );
    };
  const shorthands = ['skip', 'todo', 'only', 'expectFailure'].filter((name) => name in Object(original));
  return Object.assign(
    variant({}),
    original,
    ...shorthands.map((name) => ({ [name]: variant({ [name]: true }) })),
  );
}

/** Makes `import` and `require` give this object for node:test. */
function substitute(exported: object): void {
  const { require: load } = Module.prototype;
  Module.prototype.require = function (this: Module, name: string) {
    return name === 'node:test' ? exported : load.call(this, name);
  } as typeof load;

  Reflect.set(globalThis, Symbol.for('conclave.test'), exported);
  const source = `const all = globalThis[Symbol.for('conclave.test')]; export default all; export const { ${Object.keys(exported)} } = all;`;
  const url = `data:text/javascript,${encodeURIComponent(source)}`;
  Module.registerHooks({
    resolve: (name, context, next) =>
      name === 'node:test' ? { url, shortCircuit: true } : next(name, context),
  });
}

// Under `node --test`, this process runs one file, which waits for its turn before it loads.
if (process.env.NODE_TEST_CONTEXT) {
  if (!selection.hasFile(file)) process.exit(0);
  explorer = new Connection('node:test');
}
const [test, describe] = [wrapped(real, defineTest), wrapped(real.describe, defineSuite)];
const beforeEach: typeof real.beforeEach = (...args) => {
  addHooks();
  real.beforeEach(...args);
};
substitute(Object.assign(test, { test, it: test, describe, suite: describe, beforeEach }));
