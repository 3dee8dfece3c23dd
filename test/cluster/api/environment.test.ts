import { expect, test } from 'vitest';
import { toBinary } from '../../../src/base/text/binary-text.js';
import type { Backend } from '../../../src/cluster/api/backend.js';
import { environmentOf, isAddressList } from '../../../src/cluster/api/environment.js';

const nodes = [1, 2].map((number) => ({ id: `n${number}`, host: '127.0.0.1', clientPort: 7400 + number }));

test('the URL has the password in a form that every client can read', () => {
  const password = "pä:/@ %'";
  const backend = { name: 'default', nodes, password: toBinary(password) } as unknown as Backend;
  const { CONCLAVE_NODES = '', REDIS_PASSWORD, REDIS_URL = '' } = environmentOf(backend, '/home');
  const url = new URL(REDIS_URL);
  expect([url.host, decodeURIComponent(url.password), url.username]).toEqual([
    '127.0.0.1:7401',
    password,
    'default',
  ]);
  expect(REDIS_PASSWORD).toBe(password);
  expect(CONCLAVE_NODES).toBe('127.0.0.1:7401,127.0.0.1:7402');
  expect([CONCLAVE_NODES, '5', 'many'].map(isAddressList)).toEqual([true, false, false]);
});
