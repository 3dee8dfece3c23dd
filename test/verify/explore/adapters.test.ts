/** The parts of the JavaScript adapters that need no runner. */
import { AssertionError } from 'node:assert';
import { existsSync, mkdirSync, realpathSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import * as v from 'valibot';
import { expect, test } from 'vitest';
import { cleanUpWireit, prepareWireit } from '../../../src/verify/chaos/task-runners/wireit.js';
import { callbackName } from '../../../src/verify/explore/adapters/callback-name.js';
import { crashedAt, describeError, isAssertion } from '../../../src/verify/explore/adapters/errors.js';
import { oldClientWarning } from '../../../src/verify/explore/adapters/old-clients.js';
import { temporaryFolder } from '../../temporary-folder.js';

function write(file: string, content: object = {}): void {
  mkdirSync(dirname(file), { recursive: true });
  writeFileSync(file, JSON.stringify(content));
}

test('the kind of an error tells an assertion, and its words do not', () => {
  expect(isAssertion(new AssertionError({ message: 'Connection is closed.' }))).toBe(true);
  for (const other of [new Error('AssertionError: expected 1'), 'assert', null])
    expect(isAssertion(other)).toBe(false);
});

test('only a mistake in the code of the project is a crash', () => {
  class StoreError extends TypeError {}
  const lost = new Error('Connection is closed.');
  const handlers = {
    readsField: () => Object(lost).response[String(lost.stack)],
    callsBuiltIn: () => JSON.parse(lost.message),
    callsNode: () => Buffer.from(Object(lost).code),
    callsPackage: () => v.parse(Object(lost).schema, 1),
    passesOn: () => Promise.reject(lost),
    throwsOnPurpose: () => Promise.reject(new TypeError('Not saved', { cause: lost })),
    throwsOwnClass: () => Promise.reject(new StoreError('Not saved')),
  };
  const crashes = Object.values(handlers).map((handler) =>
    (async () => handler())().catch((error) => crashedAt(error)[0]?.function),
  );
  return expect(Promise.all(crashes)).resolves.toEqual([
    'readsField',
    'callsBuiltIn',
    'callsNode',
    ...Array(4).fill(undefined),
  ]);
});

test('a crash is also found in a stack with relative paths, as Mocha leaves it', () => {
  const file = 'test/verify/explore/fixtures/shop/shop.js';
  const stack = `TypeError: x\n    at from (node:buffer:3:9)\n    at Object.save [as put] (${file}:1:1)`;
  expect(crashedAt({ name: 'TypeError', message: 'x', stack })).toEqual([
    { file: realpathSync(file), line: 1, function: 'save' },
  ]);
});

test('a cause is reported behind a long message, and only once in a cycle', () => {
  const error = new Error('x'.repeat(5000));
  error.cause = new RangeError('READONLY', { cause: error });
  expect(describeError(error).split('\n').slice(1)).toEqual(['RangeError: READONLY']);
});

test.for([
  ["app.post('/pay')", 'app.post("/pay", auth, async (request) => {\n  if (a) {\n\n    send();'],
  ["app.get('/')", "app.get(\n  '/',\n  async () => {\n    send();"],
  ["app.get('/')", "app.get('/', () => redis.set('k', 1));"],
  ['pay', "function pay() {\n  function other() {}\n  redis.get('k', () => send());"],
  ['pay', 'export const pay = async (ids) => {\n  ids.map(() => {\n    send();'],
  [
    'pay',
    'class A {\n  private async pay(id: string): Promise<void> {\n    for (const a of b) {\n      c(() => send());',
  ],
  ['pay', 'class A {\n  async pay(\n    id: string,\n  ): Promise<void> {\n    c(() => send());'],
] as const)('a callback is named after %s in %j', ([name, source]) => {
  expect(callbackName(source, source.split('\n').length)).toBe(`<callback in ${name}>`);
});

test.for([
  ['ioredis', '5.9.0', 'Upgrade to ioredis 5.11'],
  ['ioredis', '5.11.0', undefined],
  ['@redis/client', '1.6.0', 'Upgrade to node-redis 5.12'],
  ['pg', '1.0.0', undefined],
] as const)('the advice for a nested copy of %s %s is %s', ([name, version, cure]) => {
  const folder = join(temporaryFolder(), 'node_modules/queue/node_modules', name);
  write(join(folder, 'package.json'), { name, version });
  expect(oldClientWarning(join(folder, 'lib/socket.js'))).toEqual(
    cure && expect.stringMatching(`queue/.*${cure}`),
  );
});

test('no script of Wireit is fresh before or after a run, even in another package, and its cache stays', () => {
  const root = temporaryFolder();
  write(join(root, 'a/package.json'), { wireit: { test: { dependencies: ['lint', '../b:test:unit'] } } });
  write(join(root, 'b/package.json'), { wireit: { all: { dependencies: [{ script: '../a:test' }] } } });
  const files = ['a/.wireit/74/fingerprint', 'b/.wireit/74/fingerprint', 'a/.wireit/74/cache/1'];
  for (const step of [() => prepareWireit(join(root, 'a'), root), () => cleanUpWireit(root)]) {
    for (const file of files) write(join(root, file));
    step();
    expect(files.filter((file) => existsSync(join(root, file)))).toEqual(files.slice(2));
  }
});
