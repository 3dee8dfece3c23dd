import { expect, it } from 'vitest';
import { mayTry } from '../../../../src/server/etcd/client/advertised-urls.js';

it.each([
  ['https://b:2379', 'https://a:2379', true],
  ['http://b:2379', 'https://a:2379', false],
  ['http://localhost:2379', 'http://a:2379', false],
  ['http://localhost:2379', 'http://127.0.0.1:2479', true],
  ['unix://b:2379', 'http://a:2379', false],
])('a gateway tries %s if it was given %s: %s', (url, given, expected) => {
  expect(mayTry(url, [given])).toBe(expected);
});
