import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { eventually } from '../../../eventually.js';
import { startHost, until } from '../harness.js';

async function client() {
  return (await startHost()).connect();
}

it('answers PING, ECHO and TIME', async () => {
  const one = await client();
  expect(await one.ask('PING', 'PING x', 'PING x y', 'ECHO x', 'ECHO')).toEqual([
    'PONG',
    'x',
    "-ERR wrong number of arguments for 'ping' command",
    'x',
    "-ERR wrong number of arguments for 'echo' command",
  ]);
  const before = Math.floor(Date.now() / 1000);
  const [seconds, microseconds] = (await one.call('TIME')) as [string, string];
  expect(Number(seconds)).toBeGreaterThanOrEqual(before);
  expect(Number(seconds)).toBeLessThanOrEqual(Date.now() / 1000);
  expect(Number(microseconds)).toBeLessThan(1_000_000);
});

it('answers unknown commands with the errors of Redis', async () => {
  expect(
    await (await client()).ask('foo a b', 'CLIENT nope', 'SELECT x', 'SELECT 16', 'SELECT 99999999999'),
  ).toEqual([
    "-ERR unknown command 'foo', with args beginning with: 'a' 'b' ",
    "-ERR unknown subcommand 'nope'. Try CLIENT HELP.",
    '-ERR value is not an integer or out of range',
    '-ERR DB index is out of range',
    '-ERR value is out of range, value must between -2147483648 and 2147483647',
  ]);
});

describe('CLIENT', () => {
  it('kills only the connections that have reached MAXAGE', async () => {
    const host = await startHost();
    const old = await host.connect();
    await old.call('PING');
    const now = performance.now.bind(performance);
    const clock = vi.spyOn(performance, 'now').mockImplementation(() => now() + 100_000);
    onTestFinished(() => clock.mockRestore());
    const young = await host.connect();
    expect(await young.ask('CLIENT KILL MAXAGE 200', 'CLIENT KILL MAXAGE 100 SKIPME no', 'PING')).toEqual([
      0,
      1,
      'PONG',
    ]);
  });

  it('shows the flags and the watched keys of a connection until RESET', async () => {
    const one = await client();
    await one.ask('CLIENT NO-TOUCH on', 'CLIENT NO-EVICT ON', 'WATCH a b', 'WATCH a');
    expect(await one.call('CLIENT INFO')).toMatch(/flags=eT .* watch=2 .* tot-cmds=4/);
    expect(await one.call('INFO clients')).toMatch(/watching_clients:1\s+total_watched_keys:2/);
    await one.call('RESET');
    expect(await one.call('CLIENT INFO')).toMatch(/flags=N .* watch=0 /);
  });

  it('names, describes and lists connections', async () => {
    const host = await startHost();
    const [one, other] = [await host.connect(), await host.connect()];
    expect(await one.ask('CLIENT SETNAME me', 'CLIENT GETNAME', ['CLIENT', 'SETNAME', 'a b'])).toEqual([
      'OK',
      'me',
      '-ERR Client names cannot contain spaces, newlines or special characters.',
    ]);
    const id = await other.call('CLIENT ID');
    const description = String(await one.call('CLIENT INFO'));
    expect(description).toMatch(
      /^id=\d+ addr=127\.0\.0\.1:\d+ laddr=127\.0\.0\.1:\d+ fd=-1 name=me .* qbuf=26 .* cmd=client\|info user=default redir=-1 resp=2 lib-name= lib-ver= tot-net-in=\d+ tot-net-out=\d+ tot-cmds=\d+\n$/,
    );
    expect(String(await other.call('CLIENT LIST')).split('\n')).toHaveLength(3);
    expect(await one.call(`CLIENT LIST ID ${id} 999`)).toMatch(new RegExp(`^id=${id} [^\n]*\n$`));
    expect(
      await one.ask('CLIENT LIST TYPE pubsub', 'CLIENT LIST TYPE x', 'CLIENT LIST ID x', 'CLIENT LIST x'),
    ).toEqual(['', "-ERR Unknown client type 'x'", '-ERR Invalid client ID', '-ERR syntax error']);
  });

  it('keeps the library of a connection through RESET, and has the errors of Redis 7.2', async () => {
    const client = await (await startHost()).connect();
    await client.ask('CLIENT SETINFO lib-name ioredis', 'CLIENT SETINFO LIB-VER 5.11.1', 'RESET');
    expect(await client.call('INFO stats')).toContain('total_error_replies:0');
    expect(
      await client.ask(
        'CLIENT SETINFO LIB-NAME',
        ['CLIENT', 'SETINFO', 'a\nb\0c', 'x'],
        ['CLIENT', 'SETINFO', 'Lib-Name', 'a b'],
        ['CLIENT', 'SETINFO', 'LIB-VER', '1'.repeat(1025)],
      ),
    ).toEqual([
      "-ERR wrong number of arguments for 'client|setinfo' command",
      "-ERR Unrecognized option 'a b'",
      '-ERR Lib-Name cannot contain spaces, newlines or special characters.',
      '-ERR LIB-VER may have at most 1024 bytes',
    ]);
    expect(await client.call('CLIENT LIST')).toMatch(/ lib-name=ioredis lib-ver=5\.11\.1 /);
    await client.call(['CLIENT', 'SETINFO', 'LIB-NAME', '']);
    expect(await client.call('CLIENT INFO')).toMatch(/ lib-name= lib-ver=5\.11\.1 /);
  });

  it('kills clients by id and by address, and the caller only if requested', async () => {
    const host = await startHost();
    const [one, other, third] = [await host.connect(), await host.connect(), await host.connect()];
    const id = await other.call('CLIENT ID');
    expect(await one.call(`CLIENT KILL ID ${id}`)).toBe(1);
    expect(await other.next(1)).toEqual([]);
    const address = `127.0.0.1:${third.socket.localPort}`;
    expect(await one.ask('CLIENT KILL 1.2.3.4:5', `CLIENT KILL ${address}`)).toEqual([
      '-ERR No such client',
      'OK',
    ]);
    expect(await third.next(1)).toEqual([]);
    const own = await one.call('CLIENT ID');
    expect(
      await one.ask(`CLIENT KILL ID ${own}`, 'CLIENT KILL ID 0', 'CLIENT KILL ID', 'CLIENT KILL FOO x'),
    ).toEqual([0, '-ERR client-id should be greater than 0', '-ERR No such client', '-ERR syntax error']);
    expect(await one.ask(`CLIENT KILL ID ${own} SKIPME no`, 'PING')).toEqual([1]);
    const last = await host.connect();
    expect(await last.ask(`CLIENT KILL 127.0.0.1:${last.socket.localPort}`, 'PING')).toEqual(['OK']);
  });

  it('accepts options that change nothing', async () => {
    expect(
      await (await client()).ask('CLIENT NO-EVICT on', 'CLIENT TRACKING off', 'CLIENT NO-EVICT x'),
    ).toEqual(['OK', 'OK', '-ERR syntax error']);
  });

  it('sends no replies between REPLY OFF and REPLY ON, and skips the replies it should skip', async () => {
    const one = await client();
    one.send('CLIENT REPLY OFF', 'SET k 1', 'GET k', 'NOSUCH', 'CLIENT REPLY SKIP', 'PING');
    expect(await one.ask('CLIENT REPLY ON', 'GET k')).toEqual(['OK', '1']);
    one.send('CLIENT REPLY SKIP', 'GET k', 'CLIENT REPLY SKIP', 'CLIENT REPLY SKIP', 'PING');
    expect(await one.ask('ECHO visible', 'CLIENT REPLY MAYBE')).toEqual(['visible', '-ERR syntax error']);
    expect(one.received).toBe('+OK\r\n$1\r\n1\r\n$7\r\nvisible\r\n-ERR syntax error\r\n');
  });

  it('never leaves elements out of the array of EXEC', async () => {
    const one = await client();
    const replies = await one.ask('MULTI', 'CLIENT REPLY OFF', 'CLIENT REPLY SKIP', 'PING', 'EXEC', 'PING');
    expect(replies.slice(4)).toEqual([
      [expect.stringMatching(/^-ERR /), expect.stringMatching(/^-ERR /), 'PONG'],
      'PONG',
    ]);
  });

  it('pauses writes until the pause ends, and still answers reads', async () => {
    const host = await startHost();
    const [one, other, third] = [await host.connect(), await host.connect(), await host.connect()];
    await third.ask('MULTI', 'INCR n');
    expect(await one.ask('SET k 1', 'CLIENT PAUSE 1000000 WRITE')).toEqual(['OK', 'OK']);
    other.send('SET k 2', 'GET k');
    third.send('EXEC');
    expect(await one.ask('MULTI', 'GET k', 'EXISTS n', 'EXEC')).toContainEqual(['1', 0]);
    expect([...other.replies, ...third.replies]).toHaveLength(2);
    expect(await one.call('CLIENT UNPAUSE')).toBe('OK');
    expect(await other.next(2)).toEqual(['OK', '2']);
    expect(await third.next(1)).toEqual([[1]]);
  });

  it('pauses everything except commands that can end the pause and those of our tools', async () => {
    const host = await startHost();
    const [one, other] = [await host.connect(), await host.connect()];
    // If pauses overlap, the later end and the stricter mode apply.
    expect(await one.ask('CLIENT PAUSE 1000000', 'CLIENT PAUSE 0 WRITE')).toEqual(['OK', 'OK']);
    other.send('PING', 'GET k');
    expect((await one.ask('RAFT LEADER', 'CLIENT ID', 'INFO server')).map(String)).not.toContain('');
    expect(other.replies).toEqual([]);
    expect(await one.ask('CLIENT PAUSE 1', 'CLIENT UNPAUSE', 'PING')).toEqual(['OK', 'OK', 'PONG']);
    expect(await other.next(2)).toEqual(['PONG', null]);
  });

  it('lets a probe read but not write during a pause, and tells only a probe of it', async () => {
    const host = await startHost();
    const [one, probe] = [await host.connect(), await host.connect()];
    expect(await probe.call('HELLO 3 SETNAME conclave-probe')).not.toHaveProperty('paused');
    await one.call('CLIENT PAUSE 1000000');
    expect(await probe.ask('HELLO 3', 'GET k')).toMatchObject([{ paused: 1 }, null]);
    probe.send('SET k 1');
    expect(await one.call('HELLO 3')).not.toHaveProperty('paused');
    expect(host.engine.asked).toEqual(['read GET k']);
  });

  it('ends a pause when its time is up', async () => {
    const one = await client();
    expect(await one.ask('CLIENT PAUSE 20', 'PING', 'SET k 1')).toEqual(['OK', 'PONG', 'OK']);
  });

  it('unblocks another client', async () => {
    const host = await startHost();
    const [one, other] = [await host.connect(), await host.connect()];
    const id = await other.call('CLIENT ID');
    expect(await one.call(`CLIENT UNBLOCK ${id}`)).toBe(0);
    for (const [reason, reply] of [
      ['TIMEOUT', host.engine.replicas],
      ['ERROR', '-UNBLOCKED client unblocked via CLIENT UNBLOCK'],
    ]) {
      other.send('WAIT 99 0');
      await eventually(async () => expect(await one.call('INFO clients')).toContain('blocked_clients:1'));
      expect(await one.call(`CLIENT UNBLOCK ${id} ${reason}`)).toBe(1);
      expect(await other.next(1)).toEqual([reply]);
    }
  });

  it('answers HELP', async () => {
    const one = await client();
    expect((await one.call('CLIENT HELP')) as string[]).toContain('KILL');
    expect((await one.call('RAFT HELP')) as string[]).not.toHaveLength(0);
  });
});

describe('INFO', () => {
  it('has the sections that clients expect', async () => {
    const host = await startHost();
    const one = await host.connect();
    await one.ask('SET a 1', 'SELECT 3', 'SET a 1', 'SET b 1 EX 100');
    const text = String(await one.call('INFO'));
    for (const line of [
      '# Server',
      'redis_version:7.4',
      'role:master',
      'loading:0',
      'cluster_enabled:1',
      '# Raft',
    ]) {
      expect(text).toContain(line);
    }
    expect(text).toMatch(/db0:keys=1,expires=0,avg_ttl=0\r\ndb3:keys=2,expires=1,avg_ttl=[1-9]\d+\r\n/);
    expect(text).toContain('raft_commit_index:3\r\n');
    const part = String(await one.call('INFO replication RAFT'));
    expect(part.match(/^# \w+/gm)).toEqual(['# Replication', '# Raft']);
  });

  it('counts messages and syncs of replication', async () => {
    const text = String(await (await client()).call('INFO persistence peers'));
    expect(text).toContain('fsyncs:7\r\n');
    expect(text).toContain('peers_connected:1\r\npeer_messages_sent:3\r\npeer_messages_received:2\r\n');
  });

  it('shows the longest recent pause of the event loop', async () => {
    expect(await (await client()).call('INFO stats')).toContain('eventloop_longest_pause_ms:120\r\n');
  });

  it('shows the leader on a follower', async () => {
    const host = await startHost();
    host.engine.statusChanges = { role: 'follower', leader: 'n2' };
    const text = String(await (await host.connect()).call('INFO replication'));
    expect(text).toContain(
      'role:slave\r\nmaster_host:127.0.0.1\r\nmaster_port:7402\r\nmaster_link_status:up',
    );
    host.engine.statusChanges = { role: 'candidate', leader: null };
    expect(await (await host.connect()).call('INFO replication')).toContain('master_link_status:down');
  });
});

it('ROLE reports the leader and its replicas in the format of Redis', async () => {
  const host = await startHost();
  const follower = { state: 'replicate' as const, nextIndex: 6, inflightMessages: 0, recentlyActive: true };
  host.engine.statusChanges = { followers: [{ ...follower, id: 'n2', matchIndex: 5 }], commitIndex: 6 };
  const one = await host.connect();
  expect(await one.call('ROLE')).toEqual(['master', 6, [['127.0.0.1', '7402', '5']]]);
  host.engine.statusChanges = { role: 'follower', leader: 'n3', lastApplied: 4 };
  expect(await one.call('ROLE')).toEqual(['slave', '127.0.0.1', 7403, 'connected', 4]);
  host.engine.statusChanges = { role: 'candidate', leader: null, lastApplied: 4 };
  expect(await one.call('ROLE')).toEqual(['slave', '', 0, 'connect', 4]);
});

describe('CONFIG', () => {
  it('shows settings by pattern, and rejects what Redis rejects', async () => {
    const one = await client();
    await one.call('HELLO 3');
    expect(await one.ask('CONFIG GET maxm*y', 'CONFIG GET appendonly save', 'CONFIG GET nope')).toEqual([
      { maxmemory: '0', 'maxmemory-eviction-tenacity': '10', 'maxmemory-policy': 'noeviction' },
      { appendonly: 'yes', save: '' },
      {},
    ]);
    expect(
      await one.ask(
        ['CONFIG', 'SET', 'save', ''],
        'CONFIG SET databases 1',
        'CONFIG SET maxmemory 0 maxmemory 0',
        'CONFIG SET nope 1',
      ),
    ).toEqual([
      'OK',
      "-ERR CONFIG SET failed (possibly related to argument 'databases') - can't set immutable config",
      "-ERR CONFIG SET failed (possibly related to argument 'maxmemory') - duplicate parameter",
      "-ERR Unknown option or number of arguments for CONFIG SET - 'nope'",
    ]);
  });

  it('never shows the password', async () => {
    const one = await (await startHost({ password: 'secret' })).connect();
    const [, settings] = await one.ask('AUTH secret', 'CONFIG GET *');
    expect(settings).not.toContain('secret');
  });

  it('starts counting from zero after RESETSTAT', async () => {
    const one = await client();
    await one.ask('PING', 'PING', 'PING');
    await one.call('CONFIG RESETSTAT');
    expect(await one.call('INFO stats')).toContain('total_commands_processed:1\r\n');
  });
});

describe('COMMAND', () => {
  it('lists all available commands', async () => {
    const one = await client();
    const names = (await one.call('COMMAND LIST')) as string[];
    expect(names).toEqual(expect.arrayContaining(['get', 'multi', 'raft', 'cluster']));
    expect(new Set(names).size).toBe(names.length);
    const commands = names.filter((name) => !name.includes('|'));
    expect(await one.call('COMMAND COUNT')).toBe(commands.length);
    expect(names).toContain('client|pause');
    expect(await one.call('COMMAND INFO get nope')).toEqual([
      ['get', 2, ['readonly', 'fast'], 1, 1, 1, ...Array(4).fill(expect.anything())],
      null,
    ]);
    expect((await one.call('COMMAND')) as unknown[]).toHaveLength(commands.length);
  });

  it('documents commands with their arguments', async () => {
    const one = await client();
    expect(await one.call('COMMAND DOCS setex nope')).toEqual([
      'setex',
      [
        ...['summary', 'Writes a value with a time to live in seconds', 'since', '2.0.0', 'group', 'string'],
        'arguments',
        [
          ['name', 'key', 'type', 'key'],
          ['name', 'seconds', 'type', 'integer'],
          ['name', 'value', 'type', 'string'],
        ],
      ],
    ]);
    const all = (await one.call('COMMAND DOCS')) as unknown[];
    expect(all).toHaveLength(2 * Number(await one.call('COMMAND COUNT')));
  });

  it('filters the list by pattern and by category', async () => {
    const lists = await (await client()).ask(
      'COMMAND LIST FILTERBY PATTERN *nx',
      'COMMAND LIST FILTERBY ACLCAT transaction',
      'COMMAND LIST FILTERBY MODULE none',
      'COMMAND LIST FILTERBY PATTERN',
    );
    expect(lists).toEqual([
      ['hsetnx', 'msetnx', 'renamenx', 'setnx'],
      ['discard', 'exec', 'multi', 'watch', 'unwatch'],
      [],
      '-ERR syntax error',
    ]);
  });

  it('returns the keys of a request', async () => {
    expect(
      await (await client()).ask(
        'COMMAND GETKEYS MSET a 1 b 2',
        'COMMAND GETKEYS OBJECT ENCODING a',
        'COMMAND GETKEYS GET a b',
        'COMMAND GETKEYS CLIENT LIST',
        'COMMAND GETKEYS nope x',
      ),
    ).toEqual([
      ['a', 'b'],
      ['a'],
      '-ERR Invalid number of arguments specified for command',
      '-ERR The command has no key arguments',
      '-ERR Invalid command specified',
    ]);
  });
});

describe('commands of monitoring tools', () => {
  it('are answered as by a Redis that measures nothing', async () => {
    const one = await client();
    expect(await one.call('CONFIG GET slowlog-log-slower-than')).toEqual([
      'slowlog-log-slower-than',
      '10000',
    ]);
    await one.ask('CONFIG SET slowlog-log-slower-than -1', 'SLOWLOG RESET');
    expect(await one.ask('SLOWLOG GET', 'SLOWLOG LEN', 'LATENCY LATEST', 'ACL WHOAMI')).toEqual([
      [],
      0,
      [],
      'default',
    ]);
  });
});

describe('SAVE and SHUTDOWN', () => {
  it('are rejected with the alternative', async () => {
    expect(await (await client()).ask('SAVE', 'SHUTDOWN', 'SHUTDOWN ABORT', 'SHUTDOWN x')).toEqual([
      expect.stringMatching(/^-NOTSUPPORTED SAVE /),
      expect.stringMatching(/^-NOTSUPPORTED SHUTDOWN .*conclave node stop/),
      '-ERR No shutdown in progress.',
      '-ERR syntax error',
    ]);
  });
});

describe('READONLY', () => {
  it('reads from this node until READWRITE', async () => {
    const host = await startHost();
    const one = await host.connect();
    await one.ask('GET k', 'READONLY', 'GET k', 'READWRITE', 'GET k');
    expect(host.engine.asked).toEqual(['read GET k', 'stale GET k', 'read GET k']);
  });

  it('still waits for earlier writes of its own connection', async () => {
    const one = await client();
    expect((await one.ask('READONLY', 'SET k 1', 'GET k'))[2]).toBe('1');
  });
});

it('TIME and INFO follow a step of the wall clock', async () => {
  const one = await client();
  const now = vi.spyOn(Date, 'now').mockReturnValue(4_000_000_000_000);
  const [time, info] = await one.ask('TIME', 'INFO server').finally(() => now.mockRestore());
  expect(time).toEqual(['4000000000', '0']);
  expect(info).toContain('server_time_usec:4000000000000000');
});

describe('WAIT', () => {
  it('on a follower gives the count of the leader, or its own if the leader is silent', async () => {
    const host = await startHost();
    const one = await host.connect();
    host.engine.statusChanges = { role: 'follower', leader: 'n2' };
    host.engine.replicas = 1;
    expect(await one.call('WAIT 0 0')).toBe(1);
    host.engine.replicasAtLeader = 2;
    expect(await one.ask('WAIT 0 0', 'WAIT 1 0')).toEqual([2, 2]);
  });

  it('counts followers that have all earlier writes, up to its timeout', async () => {
    const host = await startHost();
    const one = await host.connect();
    host.engine.replicas = 1;
    expect(await one.ask('SET k 1', 'WAIT 1 0', 'WAIT 2 30', 'WAIT 0 0')).toEqual(['OK', 1, 1, 1]);
    one.send('WAIT 2 0');
    await new Promise((resolve) => setTimeout(resolve, 30));
    host.engine.replicas = 2;
    expect(await one.next(1)).toEqual([2]);
    expect(await one.ask('WAIT x 0', 'WAIT 1 -1', 'WAIT 9223372036854775807 1')).toEqual([
      '-ERR value is not an integer or out of range',
      '-ERR timeout is negative',
      2,
    ]);
  });

  it('ends when the client closes its side', async () => {
    const host = await startHost();
    const [one, other] = [await host.connect(), await host.connect()];
    one.send('WAIT 99 0');
    one.socket.end();
    await until(() => one.closed);
    expect(await one.next(1)).toEqual([0]);
    expect(await other.call('INFO clients')).toContain('blocked_clients:0');
    expect(host.engine.openCounts).toBe(0);
  });

  it('ends when the connection of the client breaks', async () => {
    const host = await startHost();
    const client = await host.connect();
    client.send('WAIT 99 0');
    await until(() => host.engine.openCounts === 1);
    client.socket.resetAndDestroy();
    await until(() => host.engine.openCounts === 0);
  });

  it('stops counting once it is answered, and does not start if enough replicas are already known', async () => {
    const host = await startHost();
    const [one, other] = [await host.connect(), await host.connect()];
    host.engine.replicas = 1;
    const id = await one.call('CLIENT ID');
    await one.ask('WAITAOF 1 1 0', 'MULTI', 'WAIT 99 0', 'EXEC');
    expect(host.engine.countsBegun).toBe(0);
    expect(await one.call('WAIT 2 10')).toBe(1);
    one.send('WAIT 2 0');
    await eventually(async () => expect(host.engine.openCounts).toBe(1));
    expect(await other.call(`CLIENT UNBLOCK ${id} ERROR`)).toBe(1);
    expect(await one.next(1)).toEqual(['-UNBLOCKED client unblocked via CLIENT UNBLOCK']);
    expect([host.engine.countsBegun, host.engine.openCounts]).toEqual([2, 0]);
  });

  it('asks the followers even if the client wants none', async () => {
    const host = await startHost();
    Object.assign(host.engine, { replicas: 2, replicasAtLeader: 1 });
    expect(await (await host.connect()).call('WAIT 0 0')).toBe(1);
  });

  it('answers at once inside MULTI', async () => {
    const host = await startHost();
    const one = await host.connect();
    host.engine.replicas = 1;
    expect((await one.ask('MULTI', 'SET k 1', 'WAIT 99 0', 'EXEC'))[3]).toEqual(['OK', 1]);
  });
});
