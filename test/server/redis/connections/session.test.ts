import { Socket } from 'node:net';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { useFakeClock } from '../../../steady-clock.js';
import { startHost, turns, until } from '../harness.js';
import { LocalEngine } from '../local-engine.js';

describe('order', () => {
  it('answers a pipeline in the order of its requests, whatever their type', async () => {
    const client = await (await startHost()).connect();
    expect(
      await client.ask('SET k 1', 'PING', 'GET k', 'INCR k', 'ECHO x', 'GET k', 'NOPE', 'PING y'),
    ).toEqual([
      'OK',
      'PONG',
      '1',
      2,
      'x',
      '2',
      "-ERR unknown command 'NOPE', with args beginning with: ",
      'y',
    ]);
  });

  it('keeps most of a long pipeline of scripts back, where it cannot time out', async () => {
    const { engine, connect } = bind(await startHost({ engine: new LocalEngine('manually') }));
    const client = await connect();
    engine.refusal = 1;
    client.send(...Array<string>(300).fill('EVAL return 0'));
    // The first four show how long their replies are.
    for (const count of [4, 128, 128, 40]) {
      await until(() => engine.open >= count);
      engine.release();
    }
    expect([await client.next(300), engine.openMax]).toEqual([Array(300).fill(1), 128]);
  });

  it('passes consecutive writes, or reads, to the engine together, and waits before switching', async () => {
    const { engine, connect } = bind(await startHost({ engine: new LocalEngine('manually') }));
    const client = await connect();
    client.send('SET a 1', 'SET b 2', 'GET a', 'GET b', 'PING', 'SET c 3');
    await until(() => engine.open === 2);
    expect(engine.asked).toEqual(['write SET a 1', 'write SET b 2']);
    engine.release();
    await until(() => engine.open === 2);
    expect(engine.asked.slice(2)).toEqual(['read GET a', 'read GET b']);
    engine.release();
    await until(() => engine.open === 1);
    engine.release();
    expect(await client.next(6)).toEqual(['OK', 'OK', '1', '2', 'PONG', 'OK']);
  });

  it('does not switch while an earlier request is unanswered', async () => {
    const { engine, connect } = bind(await startHost({ engine: new LocalEngine('manually') }));
    const client = await connect();
    client.send('SET a 1', 'SET a 2', 'GET a');
    await until(() => engine.open === 2);
    engine.release(1);
    expect(await client.next(1)).toEqual(['OK']);
    await turns();
    expect(engine.asked).toHaveLength(2);
    engine.release(1);
    await until(() => engine.open === 1);
    engine.release();
    expect(await client.next(2)).toEqual(['OK', '2']);
  });

  it('sends fast reads through the log after writes if the log keeps their order', async () => {
    const { engine, connect } = bind(await startHost({ engine: new LocalEngine('manually') }));
    engine.orderedTerm = 3;
    const client = await connect();
    client.send('SET a 1', 'GET a', 'INCR a', 'STRLEN a', 'KEYS *');
    await until(() => engine.open === 4);
    await turns();
    expect(engine.asked).toEqual([
      'write SET a 1',
      'read in order GET a',
      'write INCR a',
      'read in order STRLEN a',
    ]);
    engine.release();
    await until(() => engine.open === 1);
    expect(engine.asked.at(-1)).toBe('read KEYS *');
    engine.release();
    expect(await client.next(5)).toEqual(['OK', '1', 2, 1, ['a']]);
  });

  it.each([
    ['leads in another term', 4],
    ['no longer leads', null],
  ])('makes reads wait for writes if the node %s than when these began', async (_, later) => {
    const { engine, connect } = bind(await startHost({ engine: new LocalEngine('manually') }));
    engine.orderedTerm = 3;
    const client = await connect();
    client.send('SET a 1');
    await until(() => engine.open === 1);
    engine.orderedTerm = later;
    client.send('SET a 2');
    await until(() => engine.open === 2);
    engine.orderedTerm = 3;
    client.send('GET a');
    await turns();
    expect(engine.open).toBe(2);
    engine.release();
    await until(() => engine.open === 1);
    expect(engine.asked.at(-1)).toBe('read GET a');
    engine.release();
    expect(await client.next(3)).toEqual(['OK', 'OK', '2']);
  });

  it('makes a read wait for writes of an earlier term, which the log may order after it', async () => {
    const { engine, connect } = bind(await startHost({ engine: new LocalEngine('manually') }));
    engine.orderedTerm = 3;
    const client = await connect();
    client.send('SET a 1');
    await until(() => engine.open === 1);
    engine.orderedTerm = 4;
    client.send('GET a');
    await turns();
    expect(engine.asked).toEqual(['write SET a 1']);
    engine.release();
    await until(() => engine.open === 1);
    expect(engine.asked.at(-1)).toBe('read GET a');
    engine.release();
    expect(await client.next(2)).toEqual(['OK', '1']);
  });

  it('limits how many reads may follow writes through the log', async () => {
    const { engine, connect } = bind(
      await startHost({ engine: new LocalEngine('manually'), limits: { pipelineDepthMax: 10_000 } }),
    );
    engine.orderedTerm = 3;
    const client = await connect();
    client.send('GET a');
    await until(() => engine.open === 1);
    engine.release();
    await client.next(1);
    client.send('SET a 1', ...Array.from({ length: 1500 }, () => 'GET a'));
    await until(() => engine.open === 1000);
    await turns();
    expect(engine.open).toBe(1000);
    engine.release();
    await until(() => engine.open === 501);
    expect(engine.asked.at(-1)).toBe('read GET a');
    engine.release();
    expect(await client.next(1501)).toEqual(['OK', ...Array(1500).fill('1')]);
  });

  it('makes stale reads wait for writes', async () => {
    const { engine, connect } = bind(await startHost({ engine: new LocalEngine('manually') }));
    engine.orderedTerm = 3;
    const client = await connect();
    client.send('READONLY', 'SET a 1', 'GET a');
    await until(() => engine.open === 1);
    await turns();
    engine.release();
    expect(await client.next(3)).toEqual(['OK', 'OK', '1']);
    expect(engine.asked.at(-1)).toBe('stale GET a');
  });

  it('holds back early replies until the earlier ones are known', async () => {
    const { engine, connect } = bind(await startHost({ engine: new LocalEngine('manually') }));
    const client = await connect();
    client.send('SET a 1', 'PING', 'NOPE', 'ECHO z');
    await until(() => engine.open === 1);
    await turns();
    expect(client.replies).toEqual([]);
    engine.release();
    expect((await client.next(4))[3]).toBe('z');
  });

  it('selects the database for later requests, not for running ones', async () => {
    const client = await (await startHost()).connect();
    expect(await client.ask('SET k 0', 'SELECT 1', 'GET k', 'SET k 1', 'SELECT 0', 'GET k')).toEqual([
      'OK',
      'OK',
      null,
      'OK',
      'OK',
      '0',
    ]);
  });

  it('sends the replies of one turn in one write', async () => {
    const client = await (await startHost()).connect();
    // On a busy machine, the requests would use up the time of several turns.
    const clock = vi.spyOn(performance, 'now').mockReturnValue(performance.now());
    onTestFinished(() => clock.mockRestore());
    let chunks = 0;
    client.socket.on('data', () => {
      chunks += 1;
    });
    const replies = await client.ask(...Array.from({ length: 200 }, (_, at) => `SET k${at} v`));
    expect(replies.every((reply) => reply === 'OK')).toBe(true);
    expect(chunks).toBeLessThan(4);
  });

  it('answers requests that arrive byte by byte', async () => {
    const client = await (await startHost()).connect();
    for (const byte of '*2\r\n$4\r\nECHO\r\n$2\r\nhi\r\n') {
      client.raw(byte);
      await turns(2);
    }
    expect(await client.next(1)).toEqual(['hi']);
  });

  it('serves lines typed by hand', async () => {
    const client = await (await startHost()).connect();
    client.raw('set k "a b"\r\nget k\n');
    expect(await client.next(2)).toEqual(['OK', 'a b']);
  });
});

describe('a half request', () => {
  it('is not charged with the time in which the node did not read', async () => {
    useFakeClock();
    const host = await startHost({ engine: new LocalEngine('manually'), limits: { halfRequestMs: 5000 } });
    // The server needs real timers to close.
    onTestFinished(() => void vi.useRealTimers());
    const client = await host.connect();
    client.send('SET a 1', 'GET a');
    await until(() => host.engine.open === 1);
    const pause = vi.spyOn(Socket.prototype, 'pause');
    onTestFinished(() => pause.mockRestore());
    // The last byte makes the node stop reading, so nothing arrives when it reads again.
    client.raw('*3\r\n$3\r\nSET\r\n$1\r\nb\r\n$70000\r\n'.padEnd(64 * 1024 + 1, 'x'));
    await until(() => pause.mock.calls.length > 0);
    vi.advanceTimersByTime(6000);
    host.engine.answers = 'at once';
    host.engine.release();
    expect(await client.next(2)).toEqual(['OK', '1']);
    vi.advanceTimersByTime(4000);
    expect(host.warnings).toEqual([]);
    vi.advanceTimersByTime(6000);
    expect(host.warnings).toEqual([expect.stringContaining('did not finish a request')]);
  });
});

describe('clients that leave', () => {
  it('answers a client that has closed its side, and then closes', async () => {
    const host = await startHost({ engine: new LocalEngine('manually') });
    const client = await host.connect();
    client.send('SET k 1', 'GET k');
    client.socket.end();
    await until(() => host.engine.open === 1);
    host.engine.release();
    await until(() => host.engine.open === 1);
    expect(client.ended).toBe(false);
    host.engine.release();
    expect(await client.next(2)).toEqual(['OK', '1']);
    await until(() => client.closed);
  });

  it('drops an incomplete request when the client closes its side', async () => {
    const client = await (await startHost()).connect();
    client.raw('PING\r\n*1\r\n$4\r\nPI');
    client.socket.end();
    expect(await client.next(1)).toEqual(['PONG']);
    await until(() => client.closed);
  });

  it('forgets a client that disconnects, and drops its answers', async () => {
    const host = await startHost({ engine: new LocalEngine('manually') });
    const leaving = await host.connect();
    leaving.send('SET k 1', 'GET k');
    await until(() => host.engine.open === 1);
    leaving.socket.resetAndDestroy();
    const other = await host.connect();
    for (let list = ''; list.split('\n').length !== 2;) list = String(await other.call('CLIENT LIST'));
    host.engine.release();
    await turns();
    expect(host.engine.asked).toEqual(['write SET k 1']);
    expect(await other.call('PING')).toBe('PONG');
  });

  it('answers QUIT after all earlier requests, and ignores later ones', async () => {
    const host = await startHost({ engine: new LocalEngine('manually') });
    const client = await host.connect();
    client.send('SET k 1', 'QUIT', 'SET k 2');
    await until(() => host.engine.open === 1);
    host.engine.release();
    await until(() => client.ended);
    expect(await client.next(3)).toEqual(['OK', 'OK']);
    expect(host.engine.asked).toEqual(['write SET k 1']);
  });
});

describe('the port', () => {
  it('rejects with EADDRINUSE if the port is in use', async () => {
    const host = await startHost();
    await expect(startHost({ port: host.port })).rejects.toMatchObject({ code: 'EADDRINUSE' });
  });

  it('keeps serving open connections after it stopped listening, and accepts no new ones', async () => {
    const host = await startHost();
    const client = await host.connect();
    expect(await client.call('PING')).toBe('PONG');
    host.server.stopListening();
    expect(await client.call('PING')).toBe('PONG');
    await expect(host.connect()).rejects.toMatchObject({ code: 'ECONNREFUSED' });
  });

  it('answers running requests before it closes', async () => {
    const host = await startHost({ engine: new LocalEngine('manually') });
    const client = await host.connect();
    client.send('SET k 1');
    await until(() => host.engine.open === 1);
    const closed = host.server.close();
    await turns();
    host.engine.release();
    expect(await client.next(1)).toEqual(['OK']);
    client.socket.end();
    await closed;
  });

  it('does not wait forever for an unanswered request when it closes', async () => {
    const host = await startHost({ engine: new LocalEngine('manually') });
    const client = await host.connect();
    client.send('SET k 1');
    await until(() => host.engine.open === 1);
    await host.server.close();
    await until(() => client.closed || client.ended);
  });
});

function bind(host: Awaited<ReturnType<typeof startHost>>) {
  return { engine: host.engine, connect: () => host.connect() };
}

it('a link that arrives after the server has closed gets no session', async () => {
  const { server } = await startHost();
  await server.close();
  const link = new Socket();
  server.accept(link);
  expect([link.destroyed, server.connections]).toEqual([true, 0]);
});
