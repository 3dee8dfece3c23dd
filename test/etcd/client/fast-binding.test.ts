/** The faster `bind` behaves like that of Node.js, apart from the deprecated property. */
import { AsyncLocalStorage, AsyncResource } from 'node:async_hooks';
import { beforeEach, expect, onTestFinished, test } from 'vitest';
import { useFastBinding } from '../../../src/etcd/client/fast-binding.js';

beforeEach(() => {
  const { bind } = AsyncResource.prototype;
  useFastBinding();
  return () => Object.assign(AsyncResource.prototype, { bind });
});

function echo(this: unknown, first: number, second: number): unknown[] {
  return [this, first, second];
}

test('a bound function lacks the deprecated property', () => {
  expect('asyncResource' in AsyncResource.bind(echo)).toBe(false);
});

test('a bound function keeps its receiver, arguments, result and length', () => {
  const bound = AsyncResource.bind(echo);
  expect(bound.call('caller', 1, 2)).toEqual(['caller', 1, 2]);
  expect(bound).toHaveLength(2);
});

test.each(['fixed', null])('the receiver %s replaces that of the caller', (receiver) => {
  expect(AsyncResource.bind(echo, 'test', receiver).call('caller', 1, 2)).toEqual([receiver, 1, 2]);
});

test('a bound function runs in the context in which it was bound', () => {
  const storage = new AsyncLocalStorage<string>();
  onTestFinished(() => storage.disable());
  const bound = storage.run('bound', () => AsyncResource.bind(() => storage.getStore()));
  expect(storage.run('called', bound)).toBe('bound');
});

test('a bind that is already fast stays', () => {
  const bind = (action: unknown): unknown => action;
  Object.assign(AsyncResource.prototype, { bind });
  useFastBinding();
  expect(AsyncResource.prototype.bind).toBe(bind);
});
