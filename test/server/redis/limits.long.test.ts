import { describe, expect, it } from 'vitest';
import { KEY_BYTES_MAX, REQUEST_ARGUMENTS_MAX, VALUE_BYTES_MAX } from '../../../src/base/resp/limits.js';
import { ErrorReply } from '../../../src/base/resp/reply.js';
import { upperCase } from '../../../src/base/resp/upper-case.js';
import { startHost, TestClient, turns, until } from './harness.js';
import { LocalEngine } from './local-engine.js';

const MEBIBYTE = 1024 * 1024;
const REPLY_TOO_LONG = '-ERR the reply would exceed 67108864 bytes; request less data at a time';
const TOO_MANY = '-ERR a request may have at most 262144 arguments; split it up';
const TOO_LONG = '-ERR string exceeds maximum allowed size (proto-max-bulk-len)';

describe('connections', () => {
  it('rejects those beyond the limit with an error, and closes them', async () => {
    const host = await startHost({ limits: { connectionsMax: 2 } });
    const [one] = [await host.connect(), await host.connect()];
    const third = await host.connect();
    expect(await third.next(1)).toEqual(['-ERR max number of clients reached']);
    await until(() => third.ended);
    one.destroy();
    for (let reply: unknown; reply !== 'PONG';) {
      const next = await host.connect();
      reply = await next.call('PING').catch(() => null);
    }
  });

  it('rejects 1,200 of them with an error, and keeps serving the open ones', async () => {
    const host = await startHost({ limits: { connectionsMax: 20 } });
    const [first] = await Promise.all(Array.from({ length: 20 }, () => host.connect()));
    let refused = 0;
    for (let round = 0; round < 3; round += 1) {
      const clients = await Promise.all(Array.from({ length: 400 }, () => TestClient.open(host.port)));
      await until(() => clients.every((client) => client.ended));
      refused += clients.filter((client) => client.received.startsWith('-ERR max number')).length;
      for (const client of clients) client.destroy();
    }
    expect(refused).toBe(1200);
    expect(await first?.call('PING')).toBe('PONG');
    expect(await first?.call('INFO stats')).toContain('rejected_connections:1200\r\n');
  });
});

describe('sizes', () => {
  it('rejects keys and values that are too long, and keeps working', async () => {
    const host = await startHost({ limits: { requestBytesMax: 32 * MEBIBYTE } });
    const client = await host.connect();
    const key = 'k'.repeat(KEY_BYTES_MAX + 1);
    const value = 'v'.repeat(VALUE_BYTES_MAX + 1);
    const requests = [`SET ${key} v`, `MGET a ${key}`, `WATCH ${key}`, `OBJECT ENCODING ${key}`];
    expect(await client.ask(...requests, `PAXOS REGISTER ${key}`)).toEqual(
      Array(5).fill('-ERR a key of 65537 bytes is too long; the limit is 65536'),
    );
    expect(
      await client.ask(['SET', 'k', value], ['GETSET', 'k', value], ['MSET', 'a', '1', 'k', value]),
    ).toEqual(Array(3).fill(TOO_LONG));
    expect(host.engine.asked).toEqual([]);
    const longest = ['SET', 'k'.repeat(KEY_BYTES_MAX), 'v'.repeat(VALUE_BYTES_MAX)];
    expect(await client.ask(longest)).toEqual(['OK']);
    expect(await client.call(['STRLEN', 'k'.repeat(KEY_BYTES_MAX)])).toBe(VALUE_BYTES_MAX);
  });

  it('rejects a transaction with a value that is too long, and keeps the connection', async () => {
    const host = await startHost();
    const client = await host.connect();
    const value = 'v'.repeat(VALUE_BYTES_MAX + 1);
    expect(await client.ask('MULTI', ['SET', 'k', value], 'SET a 1', 'EXEC', 'EXISTS k a')).toEqual([
      'OK',
      TOO_LONG,
      'QUEUED',
      '-EXECABORT Transaction discarded because of previous errors.',
      0,
    ]);
  });

  it('skips a value that is too long without keeping it, whatever its length', async () => {
    const host = await startHost({ limits: { requestBytesMax: MEBIBYTE } });
    const clients = await Promise.all(Array.from({ length: 5 }, () => host.connect()));
    const bytes = 100 * MEBIBYTE;
    const before = process.memoryUsage().rss;
    for (const client of clients) client.raw(`*3\r\n$3\r\nSET\r\n$1\r\nk\r\n$${bytes}\r\n`);
    const piece = Buffer.alloc(MEBIBYTE, 'x');
    for (let at = 0; at < 100; at += 1) {
      for (const client of clients) client.socket.write(piece);
      await until(() => clients.every(({ socket }) => socket.writableLength === 0));
    }
    for (const client of clients) client.raw('\r\n*1\r\n$4\r\nPING\r\n');
    for (const client of clients) expect(await client.next(2)).toEqual([TOO_LONG, 'PONG']);
    expect(process.memoryUsage().rss - before).toBeLessThan(200 * MEBIBYTE);
    expect(host.engine.asked).toEqual([]);
  });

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

  it('rejects a name of millions of letters without converting its case', async () => {
    const host = await startHost({ limits: { requestBytesMax: 32 * MEBIBYTE } });
    const client = await host.connect();
    const long = 'n'.repeat(15 * MEBIBYTE);
    const replies = await client.ask(
      [long],
      ['CONFIG', long],
      ['SET', 'k', 'v', long],
      ['CLIENT', 'LIST', long],
    );
    expect(replies.map((reply) => String(reply).slice(0, 19))).toEqual([
      '-ERR unknown comman',
      '-ERR unknown subcom',
      '-ERR syntax error',
      '-ERR syntax error',
    ]);
    // Processed letter by letter, each of them would take seconds and hundreds of megabytes.
    expect(upperCase(long).slice(0, 3)).toBe('nnn');
  });

  it('rejects a long client name, which CLIENT LIST would show to everyone', async () => {
    const host = await startHost();
    const client = await host.connect();
    const long = 'n'.repeat(1025);
    const refusal = '-ERR a client name may have at most 1024 bytes';
    expect(
      await client.ask(['CLIENT', 'SETNAME', long], ['HELLO', '2', 'SETNAME', long], 'CLIENT GETNAME'),
    ).toEqual([refusal, refusal, null]);
    expect(await client.ask(['CLIENT', 'SETNAME', long.slice(1)])).toEqual(['OK']);
  });

  it('limits the watched keys of a connection', async () => {
    const host = await startHost();
    const client = await host.connect();
    const tooMuch = '-ERR a connection may watch at most 1024 keys, with 1048576 bytes in total';
    const long = Array.from({ length: 16 }, (_, at) => `${at}`.padEnd(KEY_BYTES_MAX, 'k'));
    const many = Array.from({ length: 1024 }, (_, at) => `${at}`);
    for (const keys of [long, many]) {
      expect(await client.ask(['WATCH', ...keys], 'WATCH more', 'UNWATCH', 'WATCH more', 'UNWATCH')).toEqual([
        'OK',
        tooMuch,
        'OK',
        'OK',
        'OK',
      ]);
    }
  });

  it('does not keep a command name that is as long as a value', async () => {
    const host = await startHost();
    const client = await host.connect();
    expect(await client.call(['x'.repeat(MEBIBYTE)])).toContain("-ERR unknown command 'xxx");
    expect((await host.connect().then((other) => other.call('CLIENT LIST'))) as string).toContain(
      ' cmd=NULL ',
    );
  });

  it('rejects a request that is too large as soon as it is announced', async () => {
    const host = await startHost({ limits: { requestBytesMax: 1000 } });
    const client = await host.connect();
    client.raw('*3\r\n$3\r\nSET\r\n$1\r\nk\r\n$990\r\n');
    expect(await client.next(1)).toEqual(['-ERR Protocol error: a request may have at most 1000 bytes']);
    await until(() => client.ended);
  });

  it('allocates no memory for bytes that were only announced', async () => {
    const host = await startHost({ limits: { requestBytesMax: 512 * MEBIBYTE } });
    const before = process.memoryUsage().rss;
    const clients = await Promise.all(Array.from({ length: 50 }, () => host.connect()));
    for (const client of clients) client.raw('*3\r\n$3\r\nSET\r\n$1\r\nk\r\n$500000000\r\nx');
    await turns(100);
    expect(process.memoryUsage().rss - before).toBeLessThan(100 * MEBIBYTE);
  });
});

describe('pipeline depth', () => {
  it('stops taking requests, and eventually stops reading, when too many are unanswered', async () => {
    const host = await startHost({ engine: new LocalEngine('manually'), limits: { pipelineDepthMax: 10 } });
    const client = await host.connect();
    const requests = Array.from({ length: 400 }, (_, at) => `SET k${at} ${'v'.repeat(50_000)}`);
    client.send(...requests);
    await until(() => host.engine.open === 10);
    // 20 MB were sent. Socket buffers take a part of it; the rest stays on the client's side.
    let last = Number.POSITIVE_INFINITY;
    for (let now = client.socket.bytesWritten; now !== last; now = unsent(client)) {
      last = now;
      await new Promise((resolve) => setTimeout(resolve, 200));
    }
    expect(last).toBeGreaterThan(MEBIBYTE);
    expect(host.engine.asked).toHaveLength(10);
    host.engine.answers = 'soon';
    host.engine.release();
    expect(await client.next(400)).toEqual(Array(400).fill('OK'));
    expect(host.engine.openMax).toBe(10);
  });

  it('is lower for commands with many arguments', async () => {
    const host = await startHost({ engine: new LocalEngine('manually') });
    const client = await host.connect();
    const members = Array.from({ length: 8190 }, (_, at) => at).join(' ');
    client.send(...Array.from({ length: 10 }, (_, at) => `SADD k${at} ${members}`));
    await until(() => host.engine.open >= 4);
    await (await host.connect()).call('PING');
    host.engine.answers = 'soon';
    host.engine.release();
    expect(await client.next(10)).toEqual(Array(10).fill(8190));
    expect(host.engine.openMax).toBe(4);
  });

  it('takes more requests as soon as single answers arrive', async () => {
    const host = await startHost({ engine: new LocalEngine('manually'), limits: { pipelineDepthMax: 3 } });
    const client = await host.connect();
    client.send(...Array.from({ length: 9 }, (_, at) => `SET k ${at}`));
    for (let at = 0; at < 9; at += 1) {
      await until(() => host.engine.open === Math.min(3, 9 - at));
      host.engine.release(1);
    }
    expect(await client.next(9)).toEqual(Array(9).fill('OK'));
  });
});

describe('output', () => {
  it('disconnects a client that never reads its replies, with bounded memory', async () => {
    const host = await startHost({ limits: { halfRequestMs: 300 } });
    const other = await host.connect();
    // A long request would have to arrive within the same short limit.
    host.engine.apply({ kind: 'single', database: 0, arguments: ['SET', 'k', 'x'.repeat(MEBIBYTE)] });
    const client = await host.connect();
    client.socket.pause();
    const before = process.memoryUsage().rss;
    client.send(...Array.from({ length: 500 }, () => 'GET k'));
    await until(() => host.warnings.length === 1);
    expect(process.memoryUsage().rss - before).toBeLessThan(100 * MEBIBYTE);
    expect(host.warnings[0]).toContain('closed a client that does not read its replies');
    client.socket.resume();
    await until(() => client.ended || client.closed);
    expect(client.replies.length).toBeLessThan(20);
    expect(await other.call('PING')).toBe('PONG');
  });

  it('waits for a client that reads slowly, however much it requested', async () => {
    const host = await startHost({ limits: { outputBytesMax: 4 * MEBIBYTE, halfRequestMs: 30_000 } });
    const client = await host.connect();
    await client.call(['SET', 'k', 'x'.repeat(MEBIBYTE)]);
    client.send(...Array.from({ length: 60 }, () => 'GET k'));
    for (let pause = 0; pause < 10; pause += 1) {
      client.socket.pause();
      await new Promise((resolve) => setTimeout(resolve, 20));
      client.socket.resume();
      await turns(2);
    }
    const replies = await client.next(60);
    expect(replies.map((reply) => String(reply).length)).toEqual(Array(60).fill(MEBIBYTE));
    expect(host.warnings).toEqual([]);
  });

  it('rejects a reply that is too long without building it, and keeps the connection', async () => {
    const host = await startHost();
    const client = await host.connect();
    await client.call(['SET', 'k', 'x'.repeat(MEBIBYTE)]);
    // As a single buffer it would not fit into the process.
    const requests = [
      ['MGET', ...Array(10_000).fill('k')],
      'PING',
      'MULTI',
      ...Array(70).fill('GET k'),
      'EXEC',
    ];
    const replies = await client.ask(...requests);
    expect(replies.slice(0, 2)).toEqual([REPLY_TOO_LONG, 'PONG']);
    const values = replies.at(-1) as string[];
    expect(values.map((value) => value.length)).toEqual([
      ...Array(63).fill(MEBIBYTE),
      ...Array(7).fill(REPLY_TOO_LONG.length),
    ]);
    expect(values.at(-1)).toBe(REPLY_TOO_LONG);
    expect(host.warnings).toEqual([]);
  });

  it('changes nothing if the reply does not fit into the answer of the transaction', async () => {
    const host = await startHost();
    const client = await host.connect();
    const value = 'x'.repeat(VALUE_BYTES_MAX - 1000);
    for (const key of 'abcdef') await client.call(['SETRANGE', key, String(VALUE_BYTES_MAX - 1001), 'x']);
    const changes = ['GETDEL a', 'GETSET b 1', 'SET c 1 GET', 'GETEX d PERSIST', 'GETDEL e', 'SET f 1 GET'];
    const [, , , , , , , replies] = await client.ask('MULTI', ...changes, 'EXEC');
    const answers = replies as string[];
    expect(answers.slice(0, 4).map((answer) => answer.length)).toEqual(Array(4).fill(value.length));
    expect(answers.slice(4)).toEqual([REPLY_TOO_LONG, REPLY_TOO_LONG]);
    expect(await client.ask('EXISTS a', 'GET b', 'STRLEN c', 'STRLEN e', 'STRLEN f')).toEqual([
      0,
      '1',
      1,
      value.length,
      value.length,
    ]);
  });

  it('limits the replies of node commands in a transaction', async () => {
    const host = await startHost({
      limits: { requestBytesMax: 128 * MEBIBYTE, inputBytesTotalMax: 256 * MEBIBYTE },
    });
    const client = await host.connect();
    const echo = ['ECHO', 'x'.repeat(15 * MEBIBYTE)];
    await client.call('MULTI');
    for (let at = 0; at < 6; at += 1) expect(await client.call(echo)).toBe('QUEUED');
    const replies = (await client.call('EXEC')) as string[];
    expect(replies.map((reply) => reply.length)).toEqual([
      ...Array(5).fill(15 * MEBIBYTE),
      REPLY_TOO_LONG.length,
    ]);
    expect(replies.at(-1)).toBe(REPLY_TOO_LONG);
  });

  it('sends replies of any total size to a client that reads them', async () => {
    const host = await startHost({ limits: { outputBytesMax: 4 * MEBIBYTE } });
    const client = await host.connect();
    await client.call(['SET', 'k', 'x'.repeat(MEBIBYTE)]);
    const replies = (await client.ask(...Array(20).fill('MGET k k k k k k'))) as string[][];
    expect(replies.flat().map((value) => value.length)).toEqual(Array(120).fill(MEBIBYTE));
  });

  it('rejects only reads that cannot run again if too many earlier replies are unread', async () => {
    const host = await startHost({ limits: { outputBytesMax: MEBIBYTE, outputBytesTotalMax: 4 * MEBIBYTE } });
    const client = await host.connect();
    for (let at = 0; at < 100; at += 1) await client.call(`SET ${'k'.repeat(1000)}${at} v`);
    await client.ask('HELLO 3', 'CLIENT TRACKING ON', 'KEYS none');
    host.engine.answers = 'manually';
    client.socket.pause();
    client.send(...Array(200).fill('KEYS *'), 'SET a b', 'PING');
    await until(() => host.engine.open === 128);
    host.engine.answers = 'soon';
    host.engine.release();
    client.socket.resume();
    const replies = await client.next(202);
    const refused = replies.filter((reply) => String(reply).startsWith('-TRYAGAIN too many earlier replies'));
    expect(refused.length).toBeGreaterThan(50);
    expect(replies.filter(Array.isArray).length).toBe(200 - refused.length);
    expect(replies.slice(200)).toEqual(['OK', 'PONG']);
  });

  it('disconnects a client that follows events but does not read them', async () => {
    const host = await startHost({ limits: { outputBytesMax: 2 * MEBIBYTE } });
    const client = await host.connect();
    expect(await client.call('EVENTS FOLLOW')).toBe('OK');
    client.socket.pause();
    for (let round = 0; host.warnings.length === 0 && round < 20_000; round += 1) {
      for (let at = 0; at < 50; at += 1)
        host.events.record({ type: 'peerUp', term: 1, peer: 'n'.repeat(1000) });
      await turns(1);
    }
    expect(host.warnings[0]).toContain('has too many unread replies');
  });
});

describe('half requests', () => {
  it.each(['*2\r\n$4\r\nECH', '*3\r\n', 'PIN', '$'])(
    'closes a connection on which %j is not continued in time',
    async (half) => {
      const host = await startHost({ limits: { halfRequestMs: 100 } });
      const client = await host.connect();
      client.raw(half);
      expect(await client.next(1)).toEqual(['-ERR the rest of the request did not arrive within 100 ms']);
      await until(() => client.ended);
    },
  );

  it('keeps idle connections, and requests that wait for the engine', async () => {
    const host = await startHost({ limits: { halfRequestMs: 50 }, engine: new LocalEngine('manually') });
    const [idle, waiting] = [await host.connect(), await host.connect()];
    waiting.send('SET k 1', 'GET k', 'PING');
    await new Promise((resolve) => setTimeout(resolve, 400));
    expect([idle.ended, waiting.ended]).toEqual([false, false]);
    host.engine.answers = 'soon';
    host.engine.release();
    expect(await waiting.next(3)).toEqual(['OK', '1', 'PONG']);
    expect(await idle.call('PING')).toBe('PONG');
  });

  it('disconnects a client that keeps sending after a protocol error', async () => {
    const host = await startHost();
    const client = await host.connect();
    client.raw('*x\r\n');
    const timer = setInterval(() => client.raw('x'.repeat(1000)), 5);
    await until(() => client.closed).finally(() => clearInterval(timer));
    expect(client.received).toContain('Protocol error');
  });
});

describe('no quorum', () => {
  it('returns the errors of the engine, for reads and for writes', async () => {
    const host = await startHost();
    const client = await host.connect();
    host.engine.refusal = new ErrorReply('CLUSTERDOWN no leader was found within 3000 ms');
    expect(await client.ask('SET k 1', 'GET k', 'PING')).toEqual([
      '-CLUSTERDOWN no leader was found within 3000 ms',
      '-CLUSTERDOWN no leader was found within 3000 ms',
      'PONG',
    ]);
  });
});

/** Bytes passed to the client's socket that are still in this process. */
function unsent(client: TestClient): number {
  const { _handle: handle } = client.socket as unknown as { _handle: { writeQueueSize: number } | null };
  return handle?.writeQueueSize ?? 0;
}
