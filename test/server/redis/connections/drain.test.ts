/** A node that drains ends each connection so that a command is either answered, or has done nothing. */

import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { encodeRequest } from '../../../../src/base/resp/encode-request.js';
import { Deadline } from '../../../../src/base/system/poll.js';
import { processHost } from '../../../../src/base/system/process-host.js';
import { timeouts } from '../../../../src/base/system/process-timeouts.js';
import { NodeConnection } from '../../../../src/cluster/client/node-connection.js';
import { DRAINING, type DrainTimes } from '../../../../src/contracts/draining/draining.js';
import type { DrainClock } from '../../../../src/server/redis/connections/connection-drain.js';
import { eventually } from '../../../eventually.js';
import { type Host, startHost, type TestClient, turns, until } from '../harness.js';
import { LocalEngine } from '../local-engine.js';

const NEVER = 3_600_000;
const OVER = -1;
const AS_TOOL = 'HELLO 3 SETNAME conclave-tool';

/** A time ends only if the test names it. Clients count as silent at once. */
function start(
  times: Partial<DrainTimes> = {},
  engine = new LocalEngine(),
  drainClock: DrainClock = timeouts,
): Promise<Host> {
  const endless = { patienceMs: NEVER, midwayMs: NEVER, inputMs: NEVER, readMs: NEVER, totalMs: NEVER };
  return startHost({ engine, drainClock, drainTimes: { silenceMs: 0, ...endless, ...times } });
}

/** The machine is so slow that no timeout ever ends, unless it is `OVER`. */
function startSlowly(times: Partial<DrainTimes>, engine?: LocalEngine): Promise<Host> {
  return start(times, engine, {
    nowMs: () => performance.now(),
    leftMs: (_, timeoutMs) => (timeoutMs === OVER ? 0 : 1),
  });
}

async function served(host: Host, greeting = 'PING'): Promise<TestClient> {
  const client = await host.connect();
  await client.call(greeting);
  return client;
}

/** Begins a drain, and resolves once that has looked at all connections. */
async function beginDrain(host: Host): Promise<{ readonly done: Promise<void> }> {
  const idle = await served(host);
  const done = host.server.drain();
  await until(() => idle.ended);
  return { done };
}

function untilBlocked(observer: TestClient): Promise<void> {
  return eventually(async () => expect(await observer.call('INFO clients')).toContain('blocked_clients:1\r'));
}

describe('the connection of an application', () => {
  it('gets the replies to what runs, and what it sends afterwards is dropped without a reset', async () => {
    const host = await start({}, new LocalEngine('manually'));
    const client = await host.connect();
    client.send('INCR n');
    await until(() => host.engine.open === 1);
    const { done } = await beginDrain(host);
    expect(await Promise.race([done.then(() => 'done'), turns()])).toBeUndefined();
    client.send('INCR n');
    host.engine.release();
    await done;
    await until(() => client.ended);
    await new Promise((resolve) => client.socket.write(Buffer.alloc(8_000_000), resolve));
    expect([client.replies, client.closed]).toEqual([[1], false]);
    expect(host.engine.asked).toEqual(['write INCR n']);
  });

  it('finishes a pipeline of which only a part has started', async () => {
    const host = await start({}, new LocalEngine('manually'));
    const client = await host.connect();
    client.send('INCR n', 'GET n', 'MULTI', 'INCR n', 'EXEC');
    await until(() => host.engine.open === 1);
    await beginDrain(host);
    host.engine.answers = 'soon';
    host.engine.release();
    expect(await client.next(6)).toEqual([1, '1', 'OK', 'QUEUED', [2]]);
  });

  it('finishes a request of which only a part has arrived', async () => {
    const host = await start();
    const client = await host.connect();
    const request = encodeRequest(['INCR', 'n']).toString('latin1');
    client.raw(request + request.slice(0, 9));
    await client.next(1);
    await beginDrain(host);
    client.raw(request.slice(9));
    expect(await client.next(2)).toEqual([2]);
  });

  it('gets no reply until it is silent, since more of its pipeline may be on its way', async () => {
    const host = await start({ silenceMs: NEVER }, new LocalEngine('at once'));
    const client = await served(host);
    void host.server.drain();
    for (const count of [1, 2]) {
      await turns();
      client.send('INCR n');
      await until(() => host.engine.asked.length === count);
    }
    await turns();
    expect(client.replies).toHaveLength(1);
    client.socket.end();
    void host.server.close();
    expect(await client.next(3)).toEqual([1, 2]);
  });

  it('ends although it never falls silent', async () => {
    const host = await start({ silenceMs: NEVER, patienceMs: 1 });
    const client = await served(host);
    await host.server.drain();
    await until(() => client.ended);
  });

  it.each(['MULTI', 'WATCH n'])('may finish the transaction that %s has opened', async (opening) => {
    const host = await start();
    const client = await served(host, opening);
    await beginDrain(host);
    if (opening !== 'MULTI') expect(await client.call('MULTI')).toBe('OK');
    expect(await client.call('INCR n')).toBe('QUEUED');
    client.send('EXEC');
    expect(await client.next(2)).toEqual([[1]]);
  });

  it.each(['midwayMs', 'inputMs'])(
    'loses a transaction that stays open for %s, which does nothing',
    async (time) => {
      const host = await start({ [time]: 1 });
      const client = await host.connect();
      await client.ask('MULTI', 'INCR n');
      await host.server.drain();
      expect(await client.ask('EXEC')).toEqual([]);
      expect(host.engine.asked).toEqual([]);
    },
  );

  it('does not hold up the drain for ever by reading nothing', async () => {
    const host = await start({ totalMs: 50 });
    const client = await host.connect();
    await client.call(['SET', 'k', 'x'.repeat(1_000_000)]);
    client.socket.pause();
    client.send(...Array<string>(100).fill('GET k'));
    await until(() => host.engine.asked.length > 1);
    await host.server.drain();
    expect(client.replies).toHaveLength(1);
  });
});

describe('a client that has not closed its side', () => {
  /** Returns a function that ends the timeouts of this process which are shorter than an hour. */
  function holdTimeouts(): () => void {
    const start = vi.spyOn(timeouts, 'start').mockReturnValue({ cancel: () => {}, restart: () => {} });
    onTestFinished(() => start.mockRestore());
    return () => {
      for (const [timeoutMs, expired] of start.mock.calls) if (timeoutMs < NEVER) expired();
    };
  }

  async function closeBeside(host: Host, client: TestClient): Promise<void> {
    const endTimeouts = holdTimeouts();
    await host.server.drain();
    const closed = host.server.close();
    await until(() => client.ended);
    await turns();
    endTimeouts();
    await closed;
  }

  it.each(['PING', AS_TOOL])('may write after %s without a reset, until it closes', async (greeting) => {
    const host = await start();
    const client = await served(host, greeting);
    await closeBeside(host, client);
    const done = host.server.awaitReaders(new Deadline(NEVER));
    expect(await new Promise((resolve) => client.socket.write(Buffer.alloc(8_000_000), resolve))).toBeFalsy();
    expect(await Promise.race([done.then(() => 'done'), turns()])).toBeUndefined();
    client.socket.end();
    await done;
  });

  it('is not awaited if its last reply is old, however slow the machine is', async () => {
    const host = await startSlowly({ readMs: 0 });
    await closeBeside(host, await served(host));
    await host.server.awaitReaders(new Deadline(NEVER));
  });
});

describe('on a slow machine', () => {
  it.each([{ silenceMs: 1 }, { silenceMs: NEVER, patienceMs: 1 }])(
    'a client gets its reply after %o',
    async (times) => {
      const host = await startSlowly(times, new LocalEngine('manually'));
      const client = await host.connect();
      client.send('INCR n');
      await until(() => host.engine.open === 1);
      const done = host.server.drain();
      host.engine.release();
      expect(await client.next(2)).toEqual([1]);
      await done;
    },
  );

  /** The first INCR is answered, the GET runs, and the other requests have not started. */
  async function midPipeline(times: Partial<DrainTimes>, ...rest: readonly string[]) {
    const host = await startSlowly({ patienceMs: 0, ...times }, new LocalEngine('manually'));
    const client = await host.connect();
    client.send('INCR n', 'GET n', 'INCR n', ...rest);
    await until(() => host.engine.open === 1);
    await beginDrain(host);
    host.engine.release();
    expect(await client.next(1)).toEqual([1]);
    const sendMore = async (...requests: readonly string[]): Promise<void> => {
      await new Promise((resolve) => client.socket.write(`${requests.join('\r\n')}\r\n`, resolve));
      await turns();
    };
    const finish = (): void => {
      host.engine.answers = 'soon';
      host.engine.release();
    };
    return { client, finish, sendMore };
  }

  it.each([
    ['has fallen silent', {}],
    ['is never silent', { silenceMs: NEVER, inputMs: 0 }],
  ])('a client that %s gets its pipeline finished, but not what it sends meanwhile', async (_, times) => {
    const { client, finish, sendMore } = await midPipeline(times);
    await sendMore('INCR n');
    finish();
    expect(await client.next(3)).toEqual(['1', 2]);
  });

  it('a pipeline that ends within a transaction may still be continued', async () => {
    const { client, finish, sendMore } = await midPipeline({}, 'MULTI');
    await sendMore('INCR n', 'EXEC', 'INCR n');
    finish();
    expect(await client.next(6)).toEqual(['1', 2, 'OK', 'QUEUED', [3]]);
  });

  it('a client that answers its last reply with the next request cannot go on', async () => {
    // The drain looks only once, so it cannot find the gap by chance.
    const { client, finish } = await midPipeline({ silenceMs: NEVER, totalMs: OVER }, 'PING');
    client.socket.on('data', () => client.received.endsWith('PONG\r\n') && client.send('PING'));
    finish();
    expect(await client.next(4)).toEqual(['1', 2, 'PONG']);
  });

  it('a transaction that stays open does not prolong the drain', async () => {
    const host = await startSlowly({ inputMs: 1 });
    const client = await served(host, 'WATCH n');
    await host.server.drain();
    await until(() => client.ended);
  });

  it('a client that reads nothing does not prolong the drain', async () => {
    const host = await startSlowly({ readMs: 1 });
    const client = await host.connect();
    await client.call(['SET', 'k', 'x'.repeat(1_000_000)]);
    client.socket.pause();
    client.send(...Array<string>(100).fill('GET k'));
    await until(() => host.engine.asked.length > 1);
    await host.server.drain();
    expect(client.replies).toHaveLength(1);
  });
});

describe('a client that waits', () => {
  it('for an element gets no reply, and takes none', async () => {
    const host = await start();
    const [waiter, observer] = [await host.connect(), await host.connect()];
    waiter.send('BLPOP q 0', 'INCR n');
    await untilBlocked(observer);
    await observer.call('MULTI');
    await beginDrain(host);
    await until(() => waiter.ended);
    expect(await observer.ask('RPUSH q a', 'EXEC', 'LLEN q', 'EXISTS n')).toEqual(['QUEUED', [1], 1, 0]);
    expect(waiter.received).toBe('');
  });

  it('gets the element that it is taking', async () => {
    const host = await start();
    const [waiter, pusher] = [await host.connect(), await host.connect()];
    waiter.send('BLPOP q 0');
    await untilBlocked(pusher);
    host.engine.answers = 'manually';
    pusher.send('RPUSH q a');
    await until(() => host.engine.open === 1);
    host.engine.release();
    await until(() => host.engine.asked.includes('write BLPOP q 0'));
    await beginDrain(host);
    host.engine.release();
    expect(await waiter.next(2)).toEqual([['q', 'a']]);
  });

  it.each([
    ['WAIT 5 0', 'PING'],
    ['WAITAOF 0 5 0', 'PING'],
    [`LOCK ACQUIRE job second 90000 WAIT ${NEVER}`, 'PING'],
    [`LOCK ACQUIRE job second 90000 WAIT ${NEVER}`, AS_TOOL],
    [`LOCK OBSERVE job TOKEN ${NEVER}`, 'PING'],
  ])('in %s after %s is not told that its time is up', async (request, greeting) => {
    const host = await startSlowly({ patienceMs: 1 });
    const [waiter, observer] = [await served(host, greeting), await host.connect()];
    const token = await observer.call('LOCK ACQUIRE job first 90000');
    waiter.send(request.replace('TOKEN', `${token}`), 'PING');
    await untilBlocked(observer);
    await host.server.drain();
    expect(await waiter.next(1)).toEqual([]);
  });

  it('for a lock gets the token that it is just taking', async () => {
    const host = await start({ patienceMs: 0 }, new LocalEngine('manually'));
    const waiter = await host.connect();
    waiter.send(`LOCK ACQUIRE job first 90000 WAIT ${NEVER}`);
    await until(() => host.engine.open === 1);
    await beginDrain(host);
    host.engine.release();
    expect(await waiter.next(2)).toEqual([expect.any(Number)]);
  });

  it('for a majority to subscribe gets no error', async () => {
    const host = await start({ patienceMs: 1 });
    host.engine.refusal = DRAINING;
    const [waiter, observer] = [await host.connect(), await host.connect()];
    waiter.send('SUBSCRIBE news');
    await untilBlocked(observer);
    await host.server.drain();
    await until(() => waiter.ended);
    expect(waiter.received).toBe('');
  });

  it('for a pause to end has done nothing', async () => {
    const host = await start();
    const client = await host.connect();
    await client.call(`CLIENT PAUSE ${NEVER} WRITE`);
    client.send('PING', 'INCR n');
    await client.next(1);
    await host.server.drain();
    expect(await client.next(1)).toEqual([]);
    await host.server.close();
    expect(host.engine.asked).toEqual([]);
  });

  it('for a reply that a fault withholds neither gets it, nor holds up the drain', async () => {
    const host = await start({}, new LocalEngine('manually'));
    const client = await host.connect();
    client.send('INCR n');
    await until(() => host.engine.open === 1);
    host.faults.begin(
      [{ text: 'cut', slot: 'cut', parts: [{ of: 'clients', rule: { type: 'cut' } }] }],
      null,
    );
    host.engine.release();
    await host.server.drain();
    await host.server.close();
    expect(await client.next(1)).toEqual([]);
  });
});

describe("conclave's own client", () => {
  it('need not fall silent', async () => {
    const host = await start({ silenceMs: NEVER });
    const tool = await served(host, AS_TOOL);
    await host.server.drain();
    expect(await tool.ask('INCR n')).toEqual([`-${DRAINING.message}`]);
  });

  it('still sees the node, and is told to ask another one for keys', async () => {
    const host = await start();
    const tool = await served(host, AS_TOOL);
    await host.server.drain();
    expect(await tool.ask('INCR n', 'RAFT STATUS')).toMatchObject([`-${DRAINING.message}`, { id: 'n1' }]);
    expect(host.engine.asked).toEqual([]);
  });

  it('knows that a write which has crossed the close did nothing', async () => {
    const host = await start();
    const address = { id: 'n1', host: '127.0.0.1', clientPort: host.port };
    const connection = await NodeConnection.open(address, { host: processHost, timeoutMs: NEVER }, {});
    onTestFinished(() => connection.close());
    await connection.call(AS_TOOL.split(' '), NEVER);
    await host.server.drain();
    void host.server.close();
    await expect(connection.call(['INCR', 'n'], NEVER)).rejects.toMatchObject({ code: 'UNREACHABLE' });
  });
});

describe('DRAIN', () => {
  it('turns applications away until its connection closes', async () => {
    const host = await start();
    const [before, holder, tool] = [await served(host), await host.connect(), await served(host, AS_TOOL)];
    expect(await holder.ask('DRAIN SOON', 'DRAIN')).toEqual(['-ERR syntax error', 'OK']);
    await until(() => before.ended);
    expect(await (await host.connect()).ask('INCR n')).toEqual([]);
    holder.destroy();
    await eventually(async () => expect(await tool.call('INCR n')).toBe(1));
    expect(await (await host.connect()).call('INCR n')).toBe(2);
  });

  it('does not end the drain of a stopping node when its connection closes', async () => {
    const host = await start();
    const [holder, tool] = [await host.connect(), await served(host, AS_TOOL)];
    expect(await holder.call('DRAIN')).toBe('OK');
    await host.server.drain();
    holder.socket.end();
    await until(() => holder.closed);
    await turns();
    expect(await tool.call('INCR n')).toBe(`-${DRAINING.message}`);
  });

  it('ENDPOINT ends only the connections that have come through the endpoint', async () => {
    const host = await start();
    const [direct, relayed] = [await served(host), await served(host, 'ENDPOINT CLUSTER 7400')];
    await relayed.call(AS_TOOL);
    expect(await (await host.connect()).call('DRAIN ENDPOINT')).toBe('OK');
    await until(() => relayed.ended);
    expect(await direct.call('INCR n')).toBe(1);
  });
});
