/** Faults for single commands, as a client sees them. */

import { createHash } from 'node:crypto';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { NULL_ARRAY } from '../../../../../src/base/resp/reply.js';
import { faultWordsOf } from '../../../../../src/contracts/faults/fault-words.js';
import { planFault } from '../../../../../src/contracts/faults/plan-fault.js';
import {
  decodeRecording,
  ORDER_FILE,
  recordingFileName,
} from '../../../../../src/contracts/recording/recording.js';
import { eventually } from '../../../../eventually.js';
import { temporaryFolder } from '../../../../temporary-folder.js';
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
  const folder = temporaryFolder();
  writeFileSync(
    join(folder, ORDER_FILE),
    JSON.stringify({ run: 1, notesRequests: true, keepsClients: true }),
  );
  host.server.updateRecording(folder);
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
