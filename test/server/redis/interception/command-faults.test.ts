/** Faults for single commands, as a client sees them. */

import { createHash } from 'node:crypto';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, vi } from 'vitest';
import { NULL_ARRAY } from '../../../../src/base/resp/reply.js';
import { DRAIN_TIMES } from '../../../../src/contracts/draining/draining.js';
import { faultWordsOf } from '../../../../src/contracts/faults/fault-words.js';
import { planFault } from '../../../../src/contracts/faults/plan-fault.js';
import {
  decodeRecording,
  ORDER_FILE,
  RECORDING_FOLDER,
  recordingFileName,
} from '../../../../src/contracts/recording/recording.js';
import { eventually } from '../../../eventually.js';
import { temporaryFolder } from '../../../temporary-folder.js';
import { type Host, startHost, type TestClient, turns, until } from '../harness.js';

const READONLY = "-READONLY You can't write against a read only replica.";
const NOSCRIPT = '-NOSCRIPT No matching script. Please use EVAL.';

async function begin({ faults }: Host, text: string): Promise<void> {
  const plan = await planFault(faultWordsOf(`command ${text}`), { members: ['n1'], resolve: async () => [] });
  faults.begin([{ text, slot: plan.slot, parts: plan.parts.get('n1') ?? [] }], null);
}

async function hostWith(...faults: string[]): Promise<readonly [Host, TestClient]> {
  const host = await startHost();
  for (const fault of faults) await begin(host, fault);
  return [host, await host.connect()];
}

/** The bytes that arrive before the node closes the connection. */
async function untilClosed(client: TestClient, ...requests: string[]): Promise<string> {
  const before = client.received.length;
  client.send(...requests);
  await until(() => client.ended);
  return client.received.slice(before);
}

const stored = async (host: Host, key: string): Promise<unknown> => (await host.connect()).call(`GET ${key}`);

it.each([
  ['lose-later-replies', '3'],
  ['lose-request', '2'],
])(
  '%s answers the earlier commands of a pipeline, and neither runs nor counts the later ones',
  async (effect, value) => {
    const [host, client] = await hostWith(`incr ${effect} --key till:* --skip 2 --times 2`);
    const replies = await untilClosed(
      client,
      'INCR till:1',
      'INCR other',
      ...Array(4).fill('INCR till:1'),
      'SET late 1',
    );
    expect(replies).toBe(':1\r\n:1\r\n:2\r\n');
    expect([await stored(host, 'till:1'), await stored(host, 'late')]).toEqual([value, null]);
    expect(await untilClosed(await host.connect(), 'INCR till:2')).toBe('');
    expect(await (await host.connect()).call('INCR till:3')).toBe(1);
  },
);

it('a command that did nothing does not use up a lost reply', async () => {
  const [host, client] = await hostWith('@write lose-reply --key k --times 1');
  expect(await client.ask('INCR k k', 'INCRBY k x', 'WATCH w', 'SET w 1')).toEqual([
    expect.stringContaining('wrong number'),
    expect.stringContaining('not an integer'),
    'OK',
    'OK',
  ]);
  expect(await client.ask('MULTI', 'INCR k', 'EXEC')).toEqual(['OK', 'QUEUED', NULL_ARRAY]);
  expect(await untilClosed(client, 'INCR k')).toBe('');
  expect(await stored(host, 'k')).toBe('1');
});

it('a script is struck by its SHA1, whether it is sent whole or not', async () => {
  const sha = createHash('sha1').update('return 1').digest('hex');
  const [, client] = await hostWith(`script:${sha.slice(0, 6).toUpperCase()} error READONLY`);
  const replies = await client.ask(['EVAL', 'return 1', '0'], `EVALSHA ${sha} 0`, ['EVAL', 'return 2', '0']);
  expect(replies).toEqual([READONLY, READONLY, expect.not.stringContaining('READONLY')]);
});

it.each([
  ['lose-later-replies', '4'],
  ['lose-request', '2'],
])('%s counts the commands of transactions that run, and strikes at EXEC', async (effect, value) => {
  const [host, client] = await hostWith(`INCR ${effect} --skip 3 --times 1`);
  await client.ask('MULTI', 'INCR k', 'INCR k', 'DISCARD');
  expect((await client.ask('MULTI', 'INCR k', 'INCR k', 'EXEC')).at(-1)).toEqual([1, 2]);
  expect(await untilClosed(client, 'MULTI', 'INCR k', 'INCR k', 'EXEC')).toBe(
    '+OK\r\n+QUEUED\r\n+QUEUED\r\n',
  );
  expect(await stored(host, 'k')).toBe(value);
});

it('in a transaction, each error comes where Redis gives it', async () => {
  const [, client] = await hostWith(
    'SET error READONLY',
    'EVALSHA error NOSCRIPT',
    'EXEC error READONLY --key a',
    'EXEC error CLUSTERDOWN --key b',
  );
  const ask = async (...queued: string[]): Promise<unknown[]> =>
    (await client.ask('MULTI', ...queued, 'EXEC')).slice(1);
  expect(await ask('SET k 1', 'INCR k')).toEqual([
    READONLY,
    'QUEUED',
    '-EXECABORT Transaction discarded because of previous errors.',
  ]);
  const sha = await client.call(['SCRIPT', 'LOAD', 'return 1']);
  expect(await ask(`EVALSHA ${sha} 0`, 'INCR k')).toEqual(['QUEUED', 'QUEUED', [NOSCRIPT, 1]]);
  expect(await ask('INCR a')).toEqual([
    'QUEUED',
    `-EXECABORT Transaction discarded because of: ${READONLY.slice(1)}`,
  ]);
  expect(await ask('INCR b')).toEqual(['QUEUED', '-CLUSTERDOWN The cluster is down']);
  expect(await client.call('MGET a b')).toEqual([null, null]);
});

it('an error counts each command of a transaction once, whether it was queued before the fault began or after', async () => {
  const [host, client] = await hostWith();
  await client.ask('MULTI', 'INCR k');
  await begin(host, 'INCR error READONLY --skip 2 --times 1');
  expect(await client.ask('INCR k', 'EXEC', 'INCR k', 'INCR k')).toEqual(['QUEUED', [1, 2], READONLY, 3]);
});

it('a delay holds back later replies, but not later commands or other clients, and ends with its fault', async () => {
  const [host, client] = await hostWith('INCR delay 60s');
  client.send('PING', 'INCR k', 'SET later 1');
  await until(() => host.engine.asked.length === 2);
  expect([await stored(host, 'k'), await stored(host, 'later')]).toEqual(['1', '1']);
  expect(client.received).toBe('+PONG\r\n');
  host.faults.end(() => true);
  expect(await client.next(3)).toEqual(['PONG', 1, 'OK']);
});

it('a delayed reply arrives after its time', async () => {
  const [, client] = await hostWith('@read delay 40ms');
  const sentMs = performance.now();
  expect(await client.call('GET k')).toBeNull();
  expect(performance.now() - sentMs).toBeGreaterThanOrEqual(40);
});

it('the confirmation of a subscription is lost or delayed like a reply', async () => {
  const [host, client] = await hostWith('SUBSCRIBE lose-reply --times 1', 'SUBSCRIBE delay 60s');
  expect(await untilClosed(client, 'SUBSCRIBE news')).toBe('');
  const second = await host.connect();
  second.send('SUBSCRIBE news');
  const publisher = await host.connect();
  await expect.poll(() => publisher.call('PUBLISH news hello')).toBe(1);
  await turns();
  expect(second.received).toBe('');
  host.faults.end(() => true);
  await until(() => /subscribe.*hello/s.test(second.received));
});

it('a seed decides which commands are struck, and a probability of 0 strikes none', async () => {
  const struck = async (options: string): Promise<string> => {
    const [, client] = await hostWith(`GET error BUSY ${options}`);
    return (await client.ask(...Array(40).fill('GET k')))
      .map((reply) => (reply === null ? '.' : 'x'))
      .join('');
  };
  const first = await struck('--probability 0.5 --seed 7');
  expect(first).toMatch(/x\.|\.x/);
  expect(await struck('--probability 50% --seed 7')).toBe(first);
  expect(await struck('--probability 0.5 --seed 8')).not.toBe(first);
  expect(await struck('--probability 0')).not.toContain('x');
});

it('a node that starts again continues to count', async () => {
  const faultsFolder = join(temporaryFolder(), 'faults');
  const before = await startHost({ faultsFolder });
  await begin(before, 'INCR error READONLY --skip 1 --times 2');
  expect(await (await before.connect()).ask('INCR k', 'INCR k')).toEqual([1, READONLY]);
  const after = await startHost({ faultsFolder });
  after.faults.update();
  expect(await (await after.connect()).ask('INCR k', 'INCR k')).toEqual([READONLY, 1]);
});

it('a command that one fault strikes does not count for the others', async () => {
  const [, client] = await hostWith('INCR error READONLY --times 1', '@write error NOSCRIPT --times 1');
  expect(await client.ask('INCR k', 'INCR k', 'INCR k')).toEqual([READONLY, NOSCRIPT, 1]);
});

it('a pattern matches any key of a command, with any bytes', async () => {
  const [, client] = await hostWith(String.raw`MGET error READONLY --key 'a b\xff\x2aé*'`);
  const replies = await client.ask(['MGET', 'k', 'a b\xff*\xc3\xa9\n'], ['MGET', 'a b\xffx\xc3\xa9']);
  expect(replies).toEqual([READONLY, [null]]);
});

it("conclave's own connections are neither struck nor counted", async () => {
  const [host, client] = await hostWith('HELLO lose-request', 'INCR error READONLY --times 1');
  const tool = await host.connect();
  expect((await tool.ask('HELLO 3 SETNAME conclave-tool', 'INCR k', 'CLIENT GETNAME')).slice(1)).toEqual([
    1,
    null,
  ]);
  expect(await client.call('INCR k')).toBe(READONLY);
});

it('later commands wait while the cluster decides one whose reply may be lost', async () => {
  const [host, client] = await hostWith('GET lose-later-replies --key k');
  host.engine.answers = 'manually';
  client.send('GET k', 'GET late');
  await until(() => host.engine.open > 0);
  host.engine.answers = 'at once';
  host.engine.release();
  await until(() => client.ended);
  expect(host.engine.asked).toEqual([expect.stringMatching(/GET k$/)]);
});

it('a lost batch uses up one strike', async () => {
  const [host, client] = await hostWith('INCR lose-reply --times 2');
  expect(await untilClosed(client, 'PING', 'INCR k', 'INCR k', 'INCR k')).toBe('');
  expect(await untilClosed(await host.connect(), 'INCR k')).toBe('');
  expect(await (await host.connect()).call('INCR k')).toBe(5);
});

it('replies do not wait for a fault that spares their batch, or for half a request', async () => {
  const [, client] = await hostWith('INCR lose-reply --skip 1');
  client.socket.write('PING\r\nINCR k\r\nGET k\r\nINC');
  expect(await client.next(3)).toEqual(['PONG', 1, '1']);
});

it('a silent connection carries out nothing more, and closes when its fault ends', async () => {
  const [host, client] = await hostWith('INCR silence --times 1');
  client.send('PING', 'INCR k');
  await expect.poll(() => stored(host, 'k')).toBe('1');
  client.send('INCR k');
  await turns(20);
  expect(client.ended).toBe(false);
  host.faults.end(() => true);
  await until(() => client.ended);
  expect([client.received, await stored(host, 'k')]).toEqual(['', '1']);
});

it('a command that blocked before the fault and the recording began is struck and recorded', async () => {
  const [host, waiter] = await hostWith();
  const pusher = await host.connect();
  const received = untilClosed(waiter, 'BLPOP q 0');
  await eventually(async () => expect(await pusher.call('INFO clients')).toContain('blocked_clients:1'));
  const folder = recordingFolderOf(host);
  writeFileSync(
    join(folder, ORDER_FILE),
    JSON.stringify({ run: 1, notesRequests: true, keepsClients: true }),
  );
  host.server.updateRecording();
  await begin(host, 'BLPOP lose-reply');
  expect(await pusher.ask('RPUSH q a', 'LLEN q')).toEqual([1, 0]);
  expect(await received).toBe('');
  const { requests } = decodeRecording([
    readFileSync(join(folder, recordingFileName(1, process.pid)), 'utf8'),
  ]);
  expect(requests.filter(({ wasWaiting }) => wasWaiting)).toMatchObject([
    { commands: [{ name: 'BLPOP', keys: ['q'] }] },
  ]);
});

const CUT_OFF = '-ERR conclave has cut this client off';

it('cut-off refuses all later commands of one connection until the fault is healed', async () => {
  const [host, client] = await hostWith('EXPIRE cut-off --times 1');
  expect(await client.ask('INCR k', 'EXPIRE k 60', 'INCR k', 'PING', 'UNKNOWN')).toEqual([
    1,
    ...Array(4).fill(CUT_OFF),
  ]);
  expect(await (await host.connect()).ask('TTL k', 'EXPIRE k 60')).toEqual([-1, 1]);
  host.faults.end(() => true);
  expect(await client.call('INCR k')).toBe(2);
});

it.each([
  ['MULTI error BUSY', ['MULTI']],
  ['MULTI error TRYAGAIN', ['MULTI']],
  ['MULTI cut-off', ['MULTI']],
  ['GET cut-off', ['GET k', 'MULTI']],
  ['WATCH cut-off', ['MULTI', 'WATCH k']],
])('the rest of a transaction does not run once "%s" has ended', async (fault, start) => {
  const [host, client] = await hostWith(fault);
  await client.ask(...start, 'INCR k');
  host.faults.end(() => true);
  const [, ...replies] = await client.ask('INCR k', 'EXEC', 'GET k');
  expect(replies).toEqual([expect.stringMatching(/^-EXECABORT/), null]);
});

it.each([
  ['MULTI error BUSY', /^-BUSY/],
  ['MULTI cut-off', CUT_OFF],
  ['GET cut-off', CUT_OFF],
])('a client that waits for each reply learns of "%s" at EXEC, and can continue', async (fault, reason) => {
  const [host, client] = await hostWith(fault);
  await client.call('GET k');
  expect([await client.call('MULTI'), await client.call('INCR k')]).toEqual(['OK', 'QUEUED']);
  host.faults.end(() => true);
  // A second MULTI must not let the second half run.
  await client.ask('MULTI', 'INCR k');
  expect(await client.ask('EXEC', 'INCR k')).toEqual([Array(2).fill(expect.stringMatching(reason)), 1]);
});

it('a refused DISCARD ends its transaction', async () => {
  const [, client] = await hostWith('DISCARD error BUSY');
  await client.ask('MULTI', 'INCR k');
  expect(await client.ask('DISCARD', 'INCR k')).toEqual([expect.stringMatching(/^-BUSY/), 1]);
});

it('cut-off drops a transaction, and lets the client quit', async () => {
  const [host, client] = await hostWith('EXPIRE cut-off');
  const other = await host.connect();
  for (const each of [client, other])
    expect(await each.ask('MULTI', 'INCR k', 'EXPIRE k 60', 'EXEC')).toEqual([
      'OK',
      'QUEUED',
      'QUEUED',
      CUT_OFF,
    ]);
  expect(await untilClosed(other, 'QUIT')).toBe('+OK\r\n');
  host.faults.end(() => true);
  expect(await client.ask('EXEC', 'GET k')).toEqual(['-ERR EXEC without MULTI', null]);
});

it.each([
  ['expire', null],
  ['steal-lock', 'another-owner'],
])('%s changes only the matching keys that have a time to live', async (effect, value) => {
  const [, client] = await hostWith(`MGET ${effect} --key k*`);
  const writes = ['SET k1 a EX 600', 'SET k2 b', 'SET other c EX 600', 'RPUSH k3 d', 'EXPIRE k3 600'];
  const replies = await client.ask(...writes, 'MGET k1 k2 other k3 k4', 'LLEN k3');
  expect(replies.slice(-2)).toEqual([[value, 'b', 'c', null, null], effect === 'expire' ? 0 : 1]);
});

it('expire strikes one command of a transaction, in the database that it selects', async () => {
  const [, client] = await hostWith('INCR expire --skip 1 --times 1');
  await client.ask('SELECT 2', 'SET k 5 EX 600', 'SELECT 0', 'SET k 5 EX 600');
  expect((await client.ask('MULTI', 'INCR k', 'SELECT 2', 'INCR k', 'EXEC')).at(-1)).toEqual([6, 'OK', 1]);
});

it('steal-lock aborts a transaction that watches the lock', async () => {
  const [host, client] = await hostWith('EXEC steal-lock');
  expect((await client.ask('SET k me EX 600', 'WATCH k', 'MULTI', 'DEL k', 'EXEC')).at(-1)).toBe(NULL_ARRAY);
  expect(await stored(host, 'k')).toBe('another-owner');
});

it.each<[string, number, string, unknown]>([
  ['sees a missing key', 1, 'GET k, SET k 1, GET k', null],
  ['sees the latest other value', 3, 'GET k, SET k 1, GET k, SET k 2, GET k, EXPIRE k 600, GET k', '1'],
  ['uses its own arguments', 1, 'HSET k a 1 b 2, HGET k a, HSET k b 3, HGET k b', '2'],
  ['sees an earlier time to live', 1, 'SET k 1, TTL k, EXPIRE k 600, TTL k', -1],
  ['sees an earlier type', 1, 'SET k 1, GET k, DEL k, RPUSH k a, GET k', '1'],
  ['sees other keys as they are', 1, 'GET k, MSET k 1 other 2, MGET k other', [null, '2']],
  ['works in a transaction', 1, 'GET k, SET k 5, MULTI, PING, GET k, EXEC', ['PONG', null]],
  ['sees the writes of its transaction', 1, 'SCARD k, SADD k a b, MULTI, SADD k c, SCARD k, EXEC', [1, 1]],
  ['is fresh without an earlier read', 0, 'GET k, SET k 1, GET k', '1'],
  ['is fresh in another database', 1, 'GET k, SELECT 1, SET k 1, GET k', '1'],
  ['is fresh under WATCH', 1, 'GET k, SET k 1, WATCH k, GET k', '1'],
  ['is fresh in a transaction under WATCH', 1, 'GET k, SET k 1, WATCH k, MULTI, GET k, EXEC', ['1']],
  ['is stale again after UNWATCH', 1, 'WATCH k, GET k, SET k 1, UNWATCH, GET k', null],
])('a stale read %s', async (_, skip, requests, reply) => {
  const [, client] = await hostWith(`@read stale-read --skip ${skip}`);
  expect((await client.ask(...requests.split(', '))).at(-1)).toEqual(reply);
});

it('a drain does not tell a blocked command whose write is lost that its time is up', async () => {
  const host = await startHost({ drainTimes: { ...DRAIN_TIMES, patienceMs: 0 } });
  await begin(host, 'BLPOP lose-write');
  const [client, observer] = [await host.connect(), await host.connect()];
  client.send('BLPOP q 0');
  await eventually(async () => expect(await observer.call('INFO clients')).toContain('blocked_clients:1\r'));
  await host.server.drain();
  await until(() => client.ended);
  expect(client.received).toBe('');
});

it('refuses an effect that does not fit the command', async () => {
  const [host] = await hostWith('XINFO stale-read', 'XINFO|STREAM stale-read', 'EVAL_RO stale-read');
  for (const match of ['SET', 'GETEX', 'PING', 'EXEC', '@write', '@script', 'script:4e'])
    await expect(begin(host, `${match} stale-read`)).rejects.toMatchObject({ code: 'NOT_A_READ' });
  for (const match of ['GET', '@read', 'PING'])
    await expect(begin(host, `${match} lose-write`)).rejects.toMatchObject({ code: 'NOT_A_WRITE' });
});

it('records the library, watched keys, times to live, and what a client sends after it was cut off', async () => {
  const [host, client] = await hostWith('DEL cut-off');
  const folder = recordingFolderOf(host);
  writeFileSync(
    join(folder, ORDER_FILE),
    JSON.stringify({ run: 1, notesRequests: true, keepsClients: true }),
  );
  host.server.updateRecording();
  await client.ask(
    'SET k EX',
    'CLIENT SETINFO lib-name mine',
    'WATCH k',
    'GET k',
    'MULTI',
    'SET k 1 nx px 900',
    'EXEC',
  );
  await client.ask('GETEX k PERSIST', 'EXPIRE k 9', 'DEL k', ['EVAL', 'return 1', '0']);
  const { requests } = decodeRecording([
    readFileSync(join(folder, recordingFileName(1, process.pid)), 'utf8'),
  ]);
  expect(
    requests.map((each) => [each.client, each.isWatched, each.commands[0]?.setsExpiry, each.answer?.how]),
  ).toEqual([
    ['', false, false, 'served'],
    ['mine', true, false, 'served'],
    ['mine', true, true, 'served'],
    ['mine', false, false, 'served'],
    ['mine', false, true, 'served'],
    ['mine', false, false, 'refused'],
    ['mine', false, false, 'refused'],
  ]);
});

it('records which batch follows a check of the scripts on its connection', async () => {
  const [host, client] = await hostWith('DEL cut-off');
  const folder = recordingFolderOf(host);
  writeFileSync(
    join(folder, ORDER_FILE),
    JSON.stringify({ run: 1, notesRequests: true, keepsClients: true }),
  );
  host.server.updateRecording();
  await client.call('SCRIPT EXISTS ab');
  await client.call(['SCRIPT', 'LOAD', 'return 1']);
  await (await host.connect()).call('SET other 1');
  await client.ask('MULTI', 'SET checked 1', 'EXEC');
  await client.call('SET later 1');
  const { requests } = decodeRecording([
    readFileSync(join(folder, recordingFileName(1, process.pid)), 'utf8'),
  ]);
  expect(requests.map(({ followsScriptCheck }) => followsScriptCheck)).toEqual([undefined, true, undefined]);
});

it('forget-scripts hides every script from the engine until it is loaded again, and spares the connection', async () => {
  const [host, client] = await hostWith('EVALSHA forget-scripts --skip 1 --times 1');
  const write = vi.spyOn(host.engine, 'write');
  const isKnown = async (script: string): Promise<boolean> => {
    const sha = createHash('sha1').update(script).digest('hex');
    await client.call(`EVALSHA ${sha} 0`);
    return JSON.stringify({ ...write.mock.lastCall?.[0], requester: null }).includes(sha);
  };
  expect([await isKnown('return 1'), await isKnown('return 1')]).toEqual([true, false]);
  await client.call(['SCRIPT', 'LOAD', 'return 1']);
  expect([await isKnown('return 1'), await isKnown('return 2')]).toEqual([true, false]);
  expect(await client.call('SET k 1')).toBe('OK');
});

it('--skip-nil neither strikes nor counts a poll that finds nothing, and needs an effect on the reply', async () => {
  const [host, client] = await hostWith('LPOP lose-reply --skip-nil --skip 1');
  expect(await client.ask('LPOP q', 'LPOP q', 'RPUSH q a b', 'LPOP q')).toEqual([null, null, 2, 'a']);
  expect(await untilClosed(client, 'LPOP q')).toBe('');
  await expect(begin(host, 'LPOP lose-request --skip-nil')).rejects.toMatchObject({ code: 'USAGE' });
});

it('--skip-nil also passes over an empty list', async () => {
  const [, client] = await hostWith('ZPOPMIN lose-reply --skip-nil');
  expect(await client.ask('ZPOPMIN q', 'ZADD q 1 a')).toEqual([[], 1]);
  expect(await untilClosed(client, 'ZPOPMIN q')).toBe('');
});

it('an announced pipeline loses all its replies, however late its last piece comes', async () => {
  const [host, client] = await hostWith('INCR lose-reply --times 1');
  const folder = recordingFolderOf(host);
  const pipelines = [{ name: 'SET', skip: 1, length: 2 }];
  writeFileSync(join(folder, ORDER_FILE), JSON.stringify({ run: 1, notesRequests: true, pipelines }));
  host.server.updateRecording();
  await client.call('SET k 1');
  client.send('set k 5');
  expect(await stored(host, 'k')).toBe('1');
  await untilClosed(client, 'INCR k');
  expect([client.received, await stored(host, 'k')]).toEqual(['+OK\r\n', '6']);
});

function recordingFolderOf({ clusterFolder }: Host): string {
  const folder = join(clusterFolder, RECORDING_FOLDER);
  mkdirSync(folder);
  return folder;
}

it('a transaction runs alone while a fault may strike its connection', async () => {
  const [host, client] = await hostWith('DEL error READONLY');
  host.engine.answers = 'manually';
  client.send('MULTI', 'INCR a', 'EXEC', 'SET b 1');
  await until(() => host.engine.asked.length > 0);
  await turns();
  expect(host.engine.asked).toEqual(['write [INCR a]']);
});
