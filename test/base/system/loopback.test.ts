import { expect, it } from 'vitest';
import { isLoopback } from '../../../src/base/system/loopback.js';

it.each(['127.0.0.1', '127.255.1.2', '::1', '0:0:0:0:0:0:0:1', '::ffff:127.0.0.1', 'localhost', 'LOCALHOST'])(
  '%s can only be reached from this machine',
  (host) => {
    expect(isLoopback(host)).toBe(true);
  },
);

it.each([
  '0.0.0.0',
  '::',
  '10.0.0.1',
  '192.168.1.2',
  '128.0.0.1',
  '126.255.255.255',
  '::2',
  '::ffff:10.0.0.1',
])('%s may be reached from other machines', (host) => {
  expect(isLoopback(host)).toBe(false);
});

it.each(['', 'example.org', 'localhost.example.org', '127.1', '0'])(
  '"%s" is not treated as loopback',
  (host) => {
    expect(isLoopback(host)).toBe(false);
  },
);
