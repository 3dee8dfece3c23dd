/** Limits that take thousands of connections or arguments to reach. */
import { describe, expect, it } from 'vitest';
import { REQUEST_ARGUMENTS_MAX } from '../../../../src/base/resp/limits.js';
import { startHost, TestClient, until } from './harness.js';

const MEBIBYTE = 1024 * 1024;

const TOO_MANY = '-ERR a request may have at most 262144 arguments; split it up';

describe('connections', () => {
  it('rejects 10,000 of them with an error, and keeps serving the open ones', async () => {
    const host = await startHost({ limits: { connectionsMax: 20 } });
    const [first] = await Promise.all(Array.from({ length: 20 }, () => host.connect()));
    let refused = 0;
    for (let round = 0; round < 25; round += 1) {
      const clients = await Promise.all(Array.from({ length: 400 }, () => TestClient.open(host.port)));
      await until(() => clients.every((client) => client.ended));
      refused += clients.filter((client) => client.received.startsWith('-ERR max number')).length;
      for (const client of clients) client.destroy();
    }
    expect(refused).toBe(10_000);
    expect(await first?.call('PING')).toBe('PONG');
    expect(await first?.call('INFO stats')).toContain('rejected_connections:10000\r\n');
  });
});

describe('sizes', () => {
  it('rejects a request with too many arguments without keeping them, and keeps working', async () => {
    const host = await startHost({ limits: { requestBytesMax: 64 * MEBIBYTE } });
    const client = await host.connect();
    const most = ['MGET', ...Array(REQUEST_ARGUMENTS_MAX - 1).fill('k')];
    expect(await client.ask(['EXISTS', ...most], 'PING')).toEqual([TOO_MANY, 'PONG']);
    expect(host.engine.asked).toEqual([]);
    expect(await client.ask('MULTI', [...most, 'k'], 'EXEC')).toEqual([
      'OK',
      TOO_MANY,
      '-EXECABORT Transaction discarded because of previous errors.',
    ]);
    expect(await client.call(most)).toHaveLength(REQUEST_ARGUMENTS_MAX - 1);
    const before = process.memoryUsage().heapUsed;
    client.raw('*10000000\r\n$3\r\nDEL\r\n');
    // As a string, the request itself would take almost all of the allowed heap.
    const empty = '$0\r\n\r\n';
    client.socket.write(Buffer.alloc(empty.length * 9_999_998, empty));
    await until(() => client.socket.writableLength === 0);
    expect(process.memoryUsage().heapUsed - before).toBeLessThan(64 * MEBIBYTE);
    client.raw('$0\r\n\r\n');
    expect(await client.next(1)).toEqual([TOO_MANY]);
  });
});
