/** The limits for the requests and the replies of all connections of a node together. */
import { describe, expect, it } from 'vitest';
import { KEY_BYTES_MAX } from '../../../../src/base/resp/limits.js';
import { startHost, type TestClient, turns, until } from '../harness.js';
import { LocalEngine } from '../local-engine.js';

const MEBIBYTE = 1024 * 1024;
const TOO_MUCH = '-ERR unfinished requests and transactions take too much memory on this node';

async function figure(client: TestClient, name: string): Promise<number> {
  const text = String(await client.call('INFO'));
  return Number(new RegExp(`^${name}:(\\d+)\r$`, 'm').exec(text)?.[1]);
}

/** Sends an incomplete request that holds `mebibytes`. */
function sendHalf(client: TestClient, mebibytes: number): void {
  client.raw(`*3\r\n$3\r\nSET\r\n$1\r\nk\r\n$${mebibytes * MEBIBYTE}\r\n`);
  client.raw('x'.repeat(mebibytes * MEBIBYTE - 1));
}

describe('requests', () => {
  it('that are incomplete are rejected, the largest first, when they exceed the total limit', async () => {
    const host = await startHost({ limits: { halfRequestMs: 120_000, inputBytesTotalMax: 20 * MEBIBYTE } });
    const [watcher, small, large] = [await host.connect(), await host.connect(), await host.connect()];
    sendHalf(large, 7);
    sendHalf(small, 1);
    // A growing buffer reserves the same amount again.
    await until(() => large.socket.writableLength + small.socket.writableLength === 0);
    const more = await Promise.all(Array.from({ length: 6 }, () => host.connect()));
    for (const client of more) sendHalf(client, 2);
    await until(() => large.ended);
    expect(large.received).toContain(TOO_MUCH);
    expect(await figure(watcher, 'evicted_clients')).toBeGreaterThanOrEqual(1);
    expect(await figure(watcher, 'client_input_bytes')).toBeLessThanOrEqual(20 * MEBIBYTE);
    expect(await figure(watcher, 'client_input_bytes_max')).toBe(20 * MEBIBYTE);
    expect(small.ended).toBe(false);
    small.raw('x\r\n');
    expect(await small.next(1)).toEqual(['OK']);
  });

  it('take bounded memory, however many connections send incomplete ones', async () => {
    const host = await startHost({
      limits: { halfRequestMs: 120_000, inputBytesTotalMax: 64 * MEBIBYTE, requestBytesMax: 64 * MEBIBYTE },
    });
    const before = process.memoryUsage().rss;
    const clients = await Promise.all(Array.from({ length: 40 }, () => host.connect()));
    const watcher = await host.connect();
    for (const client of clients) client.raw(`*9\r\n$4\r\nMSET\r\n$1\r\na\r\n$${15 * MEBIBYTE}\r\n`);
    const piece = Buffer.alloc(MEBIBYTE / 2, 'x');
    for (let at = 0; at < 28; at += 1) {
      for (const client of clients) if (!client.ended && !client.closed) client.socket.write(piece);
      await until(() =>
        clients.every(({ closed, ended, socket }) => closed || ended || socket.writableLength === 0),
      );
      expect(await figure(watcher, 'client_input_bytes')).toBeLessThanOrEqual(64 * MEBIBYTE);
    }
    expect(clients.filter(({ ended }) => ended).length).toBeGreaterThan(30);
    expect(process.memoryUsage().rss - before).toBeLessThan(400 * MEBIBYTE);
  });

  it('queued by MULTI count, as do watched keys, until the transaction ends', async () => {
    const host = await startHost({ limits: { halfRequestMs: 120_000, inputBytesTotalMax: 8 * MEBIBYTE } });
    const [watcher, one, two] = [await host.connect(), await host.connect(), await host.connect()];
    const value = 'x'.repeat(MEBIBYTE);
    await one.ask('MULTI', ...Array.from({ length: 5 }, () => ['SET', 'k', value]));
    expect(await figure(watcher, 'client_input_bytes')).toBeGreaterThan(5 * MEBIBYTE);
    await one.call('DISCARD');
    expect(await figure(watcher, 'client_input_bytes')).toBeLessThan(MEBIBYTE);
    await one.call(['WATCH', ...Array.from({ length: 16 }, (_, at) => `${at}`.padEnd(KEY_BYTES_MAX, 'k'))]);
    expect(await figure(watcher, 'client_input_bytes')).toBeGreaterThanOrEqual(MEBIBYTE);
    await one.call('UNWATCH');
    expect(await figure(watcher, 'client_input_bytes')).toBeLessThan(MEBIBYTE);
    await one.ask('MULTI', ...Array.from({ length: 5 }, () => ['SET', 'k', value]));
    await two.ask('MULTI', ...Array.from({ length: 4 }, () => ['SET', 'k', value]));
    await until(() => one.ended);
    expect(one.received).toContain(TOO_MUCH);
    expect(await two.call('EXEC')).toEqual(Array(4).fill('OK'));
    expect(await figure(watcher, 'client_input_bytes')).toBeLessThan(MEBIBYTE);
  });

  it('that wait for their answers count until then, and are not rejected', async () => {
    const host = await startHost({
      engine: new LocalEngine('manually'),
      limits: { halfRequestMs: 120_000, inputBytesTotalMax: 8 * MEBIBYTE },
    });
    const [watcher, writer, other] = [await host.connect(), await host.connect(), await host.connect()];
    writer.send(['SET', 'k', 'x'.repeat(6 * MEBIBYTE)]);
    await until(() => host.engine.open === 1);
    host.engine.answers = 'at once';
    expect(await figure(watcher, 'client_input_bytes')).toBeGreaterThan(6 * MEBIBYTE);
    sendHalf(other, 3);
    await until(() => other.ended);
    host.engine.release();
    expect(await writer.next(1)).toEqual(['OK']);
    expect(await figure(watcher, 'client_input_bytes')).toBeLessThan(MEBIBYTE);
  });
});

describe('replies', () => {
  it('wait until others were read, and all arrive', async () => {
    const host = await startHost({ limits: { halfRequestMs: 120_000, outputBytesTotalMax: 10 * MEBIBYTE } });
    const watcher = await host.connect();
    await watcher.call(['SET', 'k', 'x'.repeat(4 * MEBIBYTE)]);
    const clients = await Promise.all(Array.from({ length: 12 }, () => host.connect()));
    // After a short reply, the node starts all their requests at once.
    for (const client of clients) await client.call('GET none');
    for (const client of clients) client.send('GET k', 'GET k', 'PING');
    for (const client of clients) {
      const [one, two, pong] = await client.next(3);
      expect(host.warnings).toEqual([]);
      expect([String(one).length, String(two).length, pong]).toEqual([4 * MEBIBYTE, 4 * MEBIBYTE, 'PONG']);
      expect(await figure(watcher, 'client_output_bytes')).toBeLessThan(12 * MEBIBYTE);
    }
    expect(await figure(watcher, 'evicted_clients')).toBe(0);
    await until(() => host.warnings.length === 0);
  });

  it('that are not read make room for those that are', async () => {
    const host = await startHost({ limits: { halfRequestMs: 120_000, outputBytesTotalMax: 24 * MEBIBYTE } });
    const watcher = await host.connect();
    await watcher.call(['SETRANGE', 'k', String(16 * MEBIBYTE - 1), 'x']);
    const idle = await host.connect();
    idle.socket.pause();
    idle.send('GET k');
    await turns();
    await until(() => host.server !== null);
    const reader = await host.connect();
    expect(String(await reader.call('GET k')).length).toBe(16 * MEBIBYTE);
    expect(host.warnings.join()).toContain('read nothing while other clients waited for memory');
    expect(await figure(watcher, 'evicted_clients')).toBe(1);
    expect(await watcher.call('PING')).toBe('PONG');
  });
});
