import { describe, expect, it } from 'vitest';
import { ErrorReply, NULL_ARRAY } from '../../../src/base/resp/reply.js';
import { startHost, turns, until } from './harness.js';
import { LocalEngine } from './local-engine.js';

const ABORTED = '-EXECABORT Transaction discarded because of previous errors.';

it('passes a transaction to the engine as one command', async () => {
  const host = await startHost();
  const client = await host.connect();
  expect(await client.ask('MULTI', 'SET a 1', 'INCR a', 'GET a', 'EXEC')).toEqual([
    'OK',
    'QUEUED',
    'QUEUED',
    'QUEUED',
    ['OK', 2, '2'],
  ]);
  expect(host.engine.asked).toEqual(['write [SET a 1; INCR a; GET a]']);
});

it('sends a transaction of reads through the log too', async () => {
  const host = await startHost();
  const client = await host.connect();
  expect((await client.ask('MULTI', 'GET a', 'EXEC'))[2]).toEqual([null]);
  expect(host.engine.asked).toEqual(['write [GET a]']);
});

it('answers an empty transaction without the engine', async () => {
  const host = await startHost({ engine: new LocalEngine('manually') });
  const client = await host.connect();
  expect(await client.ask('MULTI', 'EXEC')).toEqual(['OK', []]);
  expect(host.engine.asked).toEqual([]);
});

it('continues after a command that fails when it runs', async () => {
  const client = await (await startHost()).connect();
  const [, , , , replies] = await client.ask('MULTI', 'SET a x', 'INCR a', 'SET b 1', 'EXEC');
  expect(replies).toEqual(['OK', '-ERR value is not an integer or out of range', 'OK']);
});

it('returns the error of the cluster if the transaction cannot be replicated', async () => {
  const host = await startHost();
  const client = await host.connect();
  host.engine.refusal = new ErrorReply('CLUSTERDOWN no leader');
  expect((await client.ask('MULTI', 'SET a 1', 'EXEC', 'PING')).slice(2)).toEqual([
    '-CLUSTERDOWN no leader',
    'PONG',
  ]);
});

describe('commands of the node in a transaction', () => {
  it('are answered in their position', async () => {
    const client = await (await startHost()).connect();
    const replies = await client.ask('MULTI', 'PING', 'SET a 1', 'ECHO x', 'CLIENT GETNAME', 'GET a', 'EXEC');
    expect(replies.at(-1)).toEqual(['PONG', 'OK', 'x', null, '1']);
  });

  it('SELECT applies to the commands after it, and to the connection if the transaction runs', async () => {
    const client = await (await startHost()).connect();
    await client.ask('SET k zero', 'MULTI', 'SELECT 2', 'SET k two', 'SELECT 99', 'GET k');
    expect(await client.ask('GET k')).toEqual(['QUEUED']);
    expect((await client.ask('EXEC'))[0]).toEqual([
      'OK',
      'OK',
      '-ERR DB index is out of range',
      'two',
      'two',
    ]);
    expect(await client.ask('GET k', 'SELECT 0', 'GET k')).toEqual(['two', 'OK', 'zero']);
  });

  it('SELECT changes nothing if the transaction does not run', async () => {
    const client = await (await startHost()).connect();
    await client.ask('SET k zero', 'WATCH k', 'SET k changed', 'MULTI', 'SELECT 2');
    expect(await client.ask('EXEC', 'GET k')).toEqual([NULL_ARRAY, 'changed']);
  });

  it('are rejected together with the transaction if they cannot answer at once', async () => {
    const client = await (await startHost()).connect();
    expect(await client.ask('MULTI', 'RAFT STATUS', 'EXEC')).toEqual([
      'OK',
      '-ERR Command not allowed inside a transaction',
      ABORTED,
    ]);
  });
});

describe('errors as in Redis', () => {
  it('rejects EXEC and DISCARD without MULTI, and MULTI and WATCH inside MULTI', async () => {
    const client = await (await startHost()).connect();
    expect(await client.ask('EXEC', 'DISCARD', 'MULTI', 'MULTI', 'WATCH k', 'SET a 1', 'EXEC')).toEqual([
      '-ERR EXEC without MULTI',
      '-ERR DISCARD without MULTI',
      'OK',
      '-ERR MULTI calls can not be nested',
      '-ERR WATCH inside MULTI is not allowed',
      'QUEUED',
      ['OK'],
    ]);
  });

  it.each(['NOPE', 'GET', 'SET k', 'CLIENT NOPE'])(
    '%s aborts the transaction when it is queued',
    async (bad) => {
      const host = await startHost();
      const client = await host.connect();
      const replies = await client.ask('MULTI', 'SET a 1', bad, 'SET b 1', 'EXEC', 'EXISTS a b');
      expect(replies[2]).toMatch(/^-ERR /);
      expect(replies.slice(3)).toEqual(['QUEUED', ABORTED, 0]);
    },
  );

  it('DISCARD drops the queued commands', async () => {
    const client = await (await startHost()).connect();
    expect(await client.ask('MULTI', 'SET a 1', 'DISCARD', 'GET a', 'EXEC')).toEqual([
      'OK',
      'QUEUED',
      'OK',
      null,
      '-ERR EXEC without MULTI',
    ]);
  });
});

describe('WATCH', () => {
  it('prevents a transaction from running if a watched key has changed', async () => {
    const host = await startHost();
    const [one, other] = [await host.connect(), await host.connect()];
    await one.call('WATCH k');
    await other.call('SET k 1');
    expect(await one.ask('MULTI', 'SET k 2', 'EXEC', 'GET k')).toEqual(['OK', 'QUEUED', NULL_ARRAY, '1']);
    expect((await one.ask('MULTI', 'SET k 3', 'EXEC'))[2]).toEqual(['OK']);
  });

  it('watches missing keys, and distinguishes databases', async () => {
    const host = await startHost();
    const [one, other] = [await host.connect(), await host.connect()];
    await one.ask('WATCH k', 'SELECT 5');
    await other.ask('SELECT 5', 'SET k 1');
    expect((await one.ask('MULTI', 'GET k', 'EXEC'))[2]).toEqual(['1']);
    await one.ask('WATCH k', 'SELECT 0');
    await other.call('DEL k');
    expect((await one.ask('MULTI', 'PING', 'EXEC'))[2]).toBe(NULL_ARRAY);
  });

  it('works if it is sent together with its transaction', async () => {
    const host = await startHost({ engine: new LocalEngine('manually') });
    const client = await host.connect();
    client.send('WATCH k', 'MULTI', 'SET k 2', 'EXEC');
    await until(() => host.engine.open === 1);
    host.engine.release();
    await until(() => host.engine.open === 1);
    host.engine.apply({ kind: 'single', database: 0, arguments: ['SET', 'k', '1'] });
    host.engine.release();
    expect((await client.next(4))[3]).toBe(NULL_ARRAY);
  });

  it('is undone by an UNWATCH right after it', async () => {
    const host = await startHost({ engine: new LocalEngine('manually') });
    const client = await host.connect();
    client.send('WATCH k', 'UNWATCH', 'MULTI', 'SET k 2', 'EXEC');
    await until(() => host.engine.open === 1);
    await turns();
    host.engine.release();
    await until(() => host.engine.open === 1);
    host.engine.apply({ kind: 'single', database: 0, arguments: ['SET', 'k', '1'] });
    host.engine.release();
    expect((await client.next(5))[4]).toEqual(['OK']);
  });

  it('keeps the first version if a key is watched twice', async () => {
    const host = await startHost();
    const client = await host.connect();
    expect((await client.ask('WATCH k', 'SET k 1', 'WATCH k', 'MULTI', 'PING', 'EXEC'))[5]).toBe(NULL_ARRAY);
  });

  it('returns the error of the cluster if the version cannot be read', async () => {
    const host = await startHost();
    const client = await host.connect();
    host.engine.refusal = new ErrorReply('CLUSTERDOWN no quorum');
    expect(await client.call('WATCH a b')).toBe('-CLUSTERDOWN no quorum');
  });

  it('ends with EXEC, DISCARD, UNWATCH and RESET', async () => {
    const host = await startHost();
    const client = await host.connect();
    for (const end of [['MULTI', 'EXEC'], ['MULTI', 'DISCARD'], ['UNWATCH'], ['RESET']]) {
      await client.ask('WATCH k', ...end);
      await client.call('INCR k');
      expect((await client.ask('MULTI', 'GET k', 'EXEC'))[2]).toEqual([expect.any(String)]);
    }
  });
});

describe('bounds', () => {
  it('rejects a transaction that grows too large, and forgets it', async () => {
    const host = await startHost({ limits: { requestBytesMax: 10_000 } });
    const client = await host.connect();
    await client.call('MULTI');
    const value = 'x'.repeat(4000);
    expect(await client.ask(`SET a ${value}`, `SET b ${value}`, `SET c ${value}`)).toEqual([
      'QUEUED',
      'QUEUED',
      '-ERR a transaction may have at most 10000 bytes',
    ]);
    expect(await client.ask('EXEC', 'EXISTS a b c')).toEqual([ABORTED, 0]);
    expect((await client.ask('MULTI', 'SET a 1', 'EXEC'))[2]).toEqual(['OK']);
  });

  it('rejects more than 1024 watched keys', async () => {
    const client = await (await startHost()).connect();
    const keys = Array.from({ length: 1025 }, (_, at) => `k${at}`);
    expect(await client.call(['WATCH', ...keys])).toContain('-ERR a connection may watch at most 1024 keys');
    expect(await client.call(['WATCH', ...keys.slice(1)])).toBe('OK');
  });
});

describe('commands of the node inside MULTI', () => {
  it('runs UNWATCH, which has no effect there', async () => {
    const host = await startHost();
    const [client, other] = [await host.connect(), await host.connect()];
    expect((await client.ask('MULTI', 'UNWATCH', 'SET k 1', 'EXEC'))[3]).toEqual(['OK', 'OK']);
    await client.call('WATCH k');
    await other.call('SET k 2');
    expect((await client.ask('MULTI', 'UNWATCH', 'SET k 3', 'EXEC'))[3]).toBe(NULL_ARRAY);
    expect((await client.ask('MULTI', 'UNWATCH', 'SET k 3', 'EXEC'))[3]).toEqual(['OK', 'OK']);
  });

  it('ends the transaction after an EXEC with arguments', async () => {
    const client = await (await startHost()).connect();
    const reason = "wrong number of arguments for 'exec' command";
    expect(await client.ask('MULTI', 'SET k 1', 'EXEC x', 'EXEC', 'GET k')).toEqual([
      'OK',
      'QUEUED',
      `-EXECABORT Transaction discarded because of: ${reason}`,
      '-ERR EXEC without MULTI',
      null,
    ]);
  });

  it('queues HELLO and AUTH', async () => {
    const client = await (await startHost()).connect();
    const replies = await client.ask('MULTI', 'HELLO 2', 'AUTH x', 'EXEC');
    expect(replies[3]).toEqual([expect.arrayContaining(['proto', 2]), expect.stringMatching(/^-ERR AUTH /)]);
  });

  it('waits for those that do not answer at once', async () => {
    const client = await (await startHost()).connect();
    const replies = await client.ask(
      'SET k 1',
      'MULTI',
      'CLUSTER COUNTKEYSINSLOT 7629',
      'INFO keyspace',
      'PING',
      'EXEC',
    );
    expect(replies[5]).toEqual([1, expect.stringContaining('db0:keys=1'), 'PONG']);
  });

  it('never allows SAVE and SHUTDOWN', async () => {
    const client = await (await startHost()).connect();
    for (const name of ['SAVE', 'SHUTDOWN']) {
      expect(await client.ask('MULTI', name, 'EXEC')).toEqual([
        'OK',
        '-ERR Command not allowed inside a transaction',
        '-EXECABORT Transaction discarded because of previous errors.',
      ]);
    }
  });
});

it('discards a transaction for which there is no memory, in the words of Redis', async () => {
  const host = await startHost();
  host.engine.refusal = new ErrorReply('OOM full');
  const replies = await (await host.connect()).ask('MULTI', 'SET k 1', 'EXEC');
  expect(replies.at(-1)).toBe('-EXECABORT Transaction discarded because of: OOM full');
});

describe('after a refused MULTI', () => {
  const NOT_RUN = expect.stringMatching(/^-ERR MULTI was refused.*DISCARD/);
  const NOT_SUPPORTED = expect.stringMatching(/^-NOTSUPPORTED/);

  it.each([
    ['EXEC', NOT_SUPPORTED],
    ['DISCARD', 'OK'],
    ['RESET', 'RESET'],
  ])('an engine without transactions runs nothing until %s', async (end, reply) => {
    const engine = Object.assign(new LocalEngine(), { hasTransactions: false as boolean });
    const client = await (await startHost({ engine })).connect();
    expect(await client.ask('SET k 1', 'MULTI', 'INCR k', 'UNWATCH', 'SELECT 1', end, 'GET k')).toEqual([
      ...['OK', NOT_SUPPORTED, NOT_RUN, NOT_SUPPORTED, NOT_RUN, reply, '1'],
    ]);
  });

  it.each([
    ['wrong number', ['AUTH secret', 'MULTI now', 'UNWATCH', 'DISCARD now']],
    ['NOAUTH', ['MULTI', 'AUTH secret']],
  ])('nothing runs, and EXEC names the cause: %s', async (cause, start) => {
    const client = await (await startHost({ password: 'secret' })).connect();
    await client.ask(...start);
    const aborted = expect.stringMatching(`^-EXECABORT .*${cause}`);
    expect(await client.ask('INCR k', 'EXEC', 'GET k')).toEqual([NOT_RUN, aborted, null]);
  });

  it.each([
    [['INCR k', 'UNKNOWN'], 'EXEC', [NOT_SUPPORTED, NOT_SUPPORTED]],
    [[], 'EXEC', NOT_SUPPORTED],
    [['INCR k'], 'DISCARD', 'OK'],
    [['INCR k'], 'RESET', 'RESET'],
  ])('a client that waits for each reply gets no error for %j before %s', async (commands, end, reply) => {
    const engine = Object.assign(new LocalEngine(), { hasTransactions: false as boolean });
    const client = await (await startHost({ engine })).connect();
    expect(await client.call('MULTI')).toBe('OK');
    for (const command of commands) expect(await client.call(command)).toBe('QUEUED');
    expect(await client.ask(end, 'INCR k')).toEqual([reply, 1]);
  });

  it.each(['names its library', 'sends inline commands'])(
    'a client that %s gets a single error at EXEC',
    async (kind) => {
      const engine = Object.assign(new LocalEngine(), { hasTransactions: false as boolean });
      const client = await (await startHost({ engine })).connect();
      if (kind === 'names its library') client.send('CLIENT SETINFO LIB-NAME ioredis');
      else client.socket.write('PING\r\n');
      await client.next(1);
      await client.call('MULTI');
      expect(await client.ask('INCR k', 'EXEC', 'INCR k')).toEqual(['QUEUED', NOT_SUPPORTED, 1]);
    },
  );

  it('a client that has waited for an error that Redis gives too can continue', async () => {
    const client = await (await startHost({ password: 'secret' })).connect();
    expect(await client.call('MULTI')).toMatch(/^-NOAUTH/);
    expect(await client.ask('INCR k', 'AUTH secret', 'INCR k')).toEqual([
      expect.stringMatching(/^-NOAUTH/),
      'OK',
      1,
    ]);
    expect(await client.call('MULTI now')).toMatch(/wrong number/);
    expect(await client.call('GET k')).toBe('1');
    await client.call('SUBSCRIBE a');
    expect(await client.call('MULTI')).toMatch(/Can't execute/);
    expect((await client.ask('UNSUBSCRIBE', 'GET k')).at(-1)).toBe('1');
  });

  it('a subscriber cannot leave its mode and write', async () => {
    const host = await startHost();
    const client = await host.connect();
    client.send('SUBSCRIBE a', 'MULTI', 'UNSUBSCRIBE', 'INCR k', 'EXEC', 'QUIT');
    await until(() => client.ended);
    expect(await (await host.connect()).call('GET k')).toBeNull();
  });

  it('a client may log in and begin again', async () => {
    const client = await (await startHost({ password: 'secret' })).connect();
    expect((await client.ask('MULTI', 'AUTH secret', 'MULTI', 'INCR k', 'EXEC')).at(-1)).toEqual([1]);
    expect((await client.ask('RESET', 'MULTI', 'DISCARD', 'AUTH secret', 'INCR k')).at(-1)).toBe(2);
  });
});

describe('pipelined transactions', () => {
  /** How many of the requests reach the engine before it answers any. */
  async function started(...requests: string[]): Promise<number> {
    const host = await startHost({ engine: new LocalEngine('manually') });
    (await host.connect()).send(...requests);
    await until(() => host.engine.asked.length > 0);
    await turns();
    return host.engine.asked.length;
  }
  const around = (...commands: string[]) => ['MULTI', ...commands, 'EXEC'];

  it('of plain writes share a commit with each other and with single writes', async () => {
    expect(await started(...around('INCR a', 'EXPIRE a 9'), 'SET b 1', ...around('INCR a'))).toBe(3);
  });

  it.each([
    ['a read, whose reply may be long', 'GET a'],
    ['a pop', 'LPOP a'],
    ['a message', 'PUBLISH a b'],
    ['a command on consumers, whose reply the node follows', 'XGROUP CREATECONSUMER s g c'],
    ['a change of the database', 'SELECT 1'],
    ['a long value', `SET a ${'x'.repeat(20_000)}`],
  ])('run alone if they have %s', async (_, command) => {
    expect(await started(...around('INCR a', command), ...around('INCR a'))).toBe(1);
  });

  it.each([
    ['caches keys', ['HELLO 3', 'CLIENT TRACKING ON']],
    ['watches a key', ['WATCH a']],
  ])('run alone if their client %s', async (_, setup) => {
    const host = await startHost();
    const client = await host.connect();
    await client.ask(...setup);
    host.engine.answers = 'manually';
    host.engine.asked.length = 0;
    client.send(...around('INCR a'), 'SET b 1');
    await until(() => host.engine.asked.length > 0);
    await turns();
    expect(host.engine.asked).toEqual(['write [INCR a]']);
  });

  it('run alone on an engine that does not order them in one log', async () => {
    const engine = Object.assign(new LocalEngine('manually'), { hasOwnLog: false });
    (await (await startHost({ engine })).connect()).send(...around('INCR a'), ...around('INCR b'));
    await until(() => engine.asked.length > 0);
    await turns();
    expect(engine.asked).toHaveLength(1);
  });

  it('let a read follow them through the log only in the term that orders them', async () => {
    const engine = new LocalEngine();
    const client = await (await startHost({ engine })).connect();
    engine.orderedTerm = 1;
    await client.call('SET a 1');
    [engine.answers, engine.orderedTerm] = ['manually', null];
    client.send(...around('INCR a'));
    await until(() => engine.open === 1);
    engine.orderedTerm = 1;
    client.send('GET a');
    await turns();
    expect(engine.open).toBe(1);
  });

  it('are bounded in number', async () => {
    expect(await started(...Array.from({ length: 200 }, () => around('INCR a')).flat())).toBeLessThanOrEqual(
      128,
    );
  });

  it('keep their order, also with a read between them', async () => {
    const client = await (await startHost()).connect();
    const replies = await client.ask(...around('INCR a'), 'GET a', ...around('INCR a'), 'INCR a');
    expect(replies).toEqual(['OK', 'QUEUED', [1], '1', 'OK', 'QUEUED', [2], 3]);
  });
});
