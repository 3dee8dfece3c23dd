/** Data from programs that do not speak RESP, sent to the client port. */
import { describe, expect, it } from 'vitest';
import { Random } from '../../../src/base/random/random.js';
import { TEST_SEED } from '../../seed.js';
import { startHost, until } from './harness.js';

const INVALID_INPUTS = {
  'a browser': 'GET / HTTP/1.1\r\nHost: localhost\r\n\r\n',
  'a posted form': 'POST / HTTP/1.1\r\nHost: localhost\r\nContent-Length: 12\r\n\r\nSET k stolen',
  'a header of a browser': 'Host: localhost:7401\r\n',
  TLS: '\x16\x03\x01\x02\x00\x01\x00\x01\xfc\x03\x03',
  'an invalid count': '*abc\r\n',
  'a huge count': '*2147483648\r\n',
  'a negative length': '*1\r\n$-5\r\n',
  'a huge length': '*1\r\n$999999999999\r\n',
  'a missing length': '*1\r\nPING\r\n',
  'unbalanced quotes': 'SET k "a\r\n',
};

describe.each(Object.entries(INVALID_INPUTS))('%s', (_, bytes) => {
  it('gets a protocol error, and the connection ends', async () => {
    const host = await startHost();
    const client = await host.connect();
    client.raw(bytes);
    expect(await client.next(1)).toEqual([expect.stringMatching(/^-ERR Protocol error: /)]);
    await until(() => client.ended);
    expect(host.engine.asked).toEqual([]);
  });
});

it('a peer frame is rejected, or treated as an incomplete request', async () => {
  const host = await startHost({ limits: { halfRequestMs: 200 } });
  const client = await host.connect();
  // As on the peer port: a length of four bytes, then binary data.
  client.raw('\x00\x00\x00\x20\x01cluster-1\x00n1\x00n2\x00\x00\x00\x00\x00\x00\x00\x00\x00');
  await until(() => client.ended);
  expect(client.received).toMatch(/^-ERR/);
});

it('garbage never stops the server', async () => {
  const host = await startHost({ limits: { halfRequestMs: 200 } });
  for (let round = 0; round < 50; round += 1) {
    const client = await host.connect();
    const random = new Random(TEST_SEED, `round ${round}`);
    client.raw(String.fromCharCode(...Array.from({ length: 1 + round * 40 }, () => random.integer(0, 255))));
  }
  expect(await (await host.connect()).call('PING')).toBe('PONG');
});
