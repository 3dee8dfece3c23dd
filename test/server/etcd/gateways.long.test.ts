/** What gateways promise, each tested where leaving out a rule would break it. */

import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { ErrorReply, PushReply, type Reply } from '../../../src/base/resp/reply.js';
import { followCommand } from '../../../src/cluster/client/follow-command.js';
import type { NodeConnection } from '../../../src/cluster/client/node-connection.js';
import { eventually } from '../../eventually.js';
import { plain } from '../store/machine.js';
import { EtcdCluster, type EtcdNode, hasEtcd, STEADY } from './etcd-cluster.js';
import { connectTo, portsFor, ready } from './ready-gateways.js';

const ANSWER_MS_MAX = 20_000;

describe.skipIf(!hasEtcd)('gateways of one etcd cluster (needs etcd)', () => {
  let cluster: EtcdCluster;
  let first: NodeConnection;
  let second: NodeConnection;

  beforeAll(async () => {
    cluster = EtcdCluster.start(await portsFor(3), STEADY);
    cluster.startGateways();
    await ready(cluster);
    [first, second] = (await Promise.all(cluster.nodes.map(connectTo))) as [NodeConnection, NodeConnection];
  });

  afterAll(async () => {
    first.close();
    second.close();
    await cluster.stop();
  });

  async function ask(connection: NodeConnection, text: string): Promise<unknown> {
    return plain(await connection.call(text.split(' '), ANSWER_MS_MAX));
  }

  async function revisionOf(key: string): Promise<number> {
    const { kvs } = (await callEtcd('kv/range', { key })) as { kvs: { mod_revision: string }[] };
    return Number(kvs[0]?.mod_revision);
  }

  it('count every increment once, whichever gateway it is sent to', async () => {
    const count = 200;
    const replies = await Promise.all(
      Array.from({ length: count }, (_, number) => ask(number % 2 === 0 ? first : second, 'INCR shared')),
    );
    expect(new Set(replies).size).toBe(count);
    expect(await ask(first, 'GET shared')).toBe(String(count));
  });

  it('show the second write of a pipeline only with the first, which has to wait for a lease', async () => {
    for (let round = 0; round < 10; round += 1) {
      const [data, flag] = [`data:${round}`, `flag:${round}`];
      const slow = ask(first, `SET ${data} 1 EX 600`);
      await ask(first, `SET ${flag} 1`);
      await slow;
      expect(await revisionOf(`conclave/0/${flag}`)).toBeGreaterThanOrEqual(
        await revisionOf(`conclave/0/${data}`),
      );
    }
  });

  it('deliver committed messages of all gateways, in the order of each, from SUBSCRIBE on', async () => {
    const subscribe = async (): Promise<Reply[]> => {
      const payloads: Reply[] = [];
      const connection = await connectTo(cluster.nodes[2] as EtcdNode);
      onTestFinished(() => connection.close());
      await followCommand(connection, ['SUBSCRIBE', 'news'], ANSWER_MS_MAX, (reply) => {
        if (reply instanceof PushReply && reply.items[0] === 'message') payloads.push(reply.items[2] ?? null);
      });
      return payloads;
    };
    await ask(first, 'PUBLISH news old');
    const early = await subscribe();
    const numbered = (name: string): string[] => Array.from({ length: 100 }, (_, at) => `${name}:${at}`);
    await Promise.all([
      ...numbered('first').map((text) => ask(first, `PUBLISH news ${text}`)),
      ...numbered('second').map((text) => ask(second, `PUBLISH news ${text}`)),
    ]);
    const late = await subscribe();
    // The first gateway runs this transaction twice, because what it knows of the key is out of date.
    await ask(first, 'SET edition 1');
    await ask(second, 'SET edition 2');
    for (const text of ['MULTI', 'INCR edition', 'PUBLISH news once', 'EXEC']) await ask(first, text);
    for (const text of ['WATCH edition', 'DEL edition', 'MULTI', 'PUBLISH news never', 'EXEC'])
      await ask(first, text);
    await first.call(['EVAL', 'redis.call("PUBLISH", "news", "script")', '0'], ANSWER_MS_MAX);
    await eventually(async () => expect(late).toEqual(['once', 'script']));
    await eventually(async () => expect(early).toHaveLength(202));
    for (const name of ['first', 'second'])
      expect(early.filter((text) => String(text).startsWith(name))).toEqual(numbered(name));
  });

  async function evaluate(connection: NodeConnection, ...words: string[]): Promise<unknown> {
    return plain(await connection.call(['EVAL', ...words], ANSWER_MS_MAX));
  }

  it('run scripts that build the names of keys, each once, whichever gateway has loaded them', async () => {
    const add =
      "local id = redis.call('incr', KEYS[1]); return {id, redis.call('hsetnx', 'job:' .. id, 'f', 1)}";
    const name = await first.call(['SCRIPT', 'LOAD', add], ANSWER_MS_MAX);
    await ask(first, 'HSET job:7 f 1');
    const replies = await Promise.all(
      Array.from({ length: 20 }, (_, at) =>
        ask(at % 2 === 0 ? first : second, `EVALSHA ${String(name)} 1 id`),
      ),
    );
    const expected = Array.from({ length: 20 }, (_, at) => [at + 1, at + 1 === 7 ? 0 : 1]);
    expect(new Set(replies)).toEqual(new Set(expected));
  });

  it('keep a script in order with commands on keys that it does not declare', async () => {
    const replies = await Promise.all([
      evaluate(second, "redis.call('get', 'a1'); return redis.call('set', 'undeclared', 1)", '0'),
      ask(second, 'APPEND undeclared 2'),
    ]);
    expect(replies).toEqual(['OK', 2]);
  });

  it.each([
    ["redis.pcall('dbsize')", /^NOTSUPPORTED/],
    ["for i = 1, 200 do redis.call('get', i) end", /^NOTSUPPORTED/],
    ["for i = 1, 1e9 do redis.call('get', i) end", /^NOTSUPPORTED the script reads more than/],
  ])('store nothing of a script that etcd cannot run: %s', async (text, error) => {
    expect(await evaluate(first, `redis.call('set', 'dropped', 1); ${text}`, '0')).toMatch(error);
    expect(await ask(second, 'EXISTS dropped')).toBe(0);
  });

  it('share collections, with their types and expiry times, also beyond the size of a request', async () => {
    const pushes = Array.from({ length: 40 }, (_, number) =>
      ask(number % 2 ? first : second, 'RPUSH jobs job'),
    );
    expect(new Set(await Promise.all(pushes)).size).toBe(40);
    await ask(first, 'PEXPIREAT jobs 4102444800123');
    await ask(first, 'WATCH jobs');
    expect(await ask(second, 'LPOP jobs')).toBe('job');
    for (const text of ['MULTI', 'DEL jobs', 'EXEC']) await ask(first, text);
    expect(await ask(first, `RPUSH jobs ${'x'.repeat(2_000_000)}`)).toBe(40);
    const asked = ['TYPE', 'LLEN', 'PEXPIRETIME'].map((name) => ask(second, `${name} jobs`));
    expect(await Promise.all(asked)).toEqual(['list', 40, 4102444800123]);
    await ask(second, 'SET jobs text');
    expect(await ask(first, 'RPUSH jobs job')).toMatch(/^WRONGTYPE/);
    await ask(first, 'DEL jobs');
  });

  it('keep the order of the writes that a client sends without waiting', async () => {
    const sent = ['SET order 1', 'SETNX order 2', 'APPEND order 3', 'SET order 4 PX 60000', 'APPEND order 5'];
    const replies = await Promise.all(sent.map((text) => ask(first, text)));
    expect(replies).toEqual(['OK', 0, 2, 'OK', 2]);
    expect(await ask(second, 'GET order')).toBe('45');
    // The first write has to read the key, which this gateway has not seen. The second does not depend on it.
    await ask(second, 'SET unseen x');
    expect(await Promise.all(['APPEND unseen 1', 'SET unseen 2'].map((text) => ask(first, text)))).toEqual([
      2,
      'OK',
    ]);
    expect(await ask(second, 'GET unseen')).toBe('2');
  });

  // The gateway has not seen the source, so at first it takes it for missing, and the command does not touch the target.
  it.each([
    ['RPUSH source a', 'RPOPLPUSH source target'],
    ['SADD source a', 'SMOVE source target a'],
    ['SET source a', 'RENAME source target'],
    ['SET source a', 'COPY source target'],
    ['SET target a', 'MOVE target 1; SELECT 1'],
  ])(
    'keep a write in order with later ones on a key that depends on its data: %s; %s',
    async (before, write) => {
      const connection = await connectTo(cluster.nodes[0] as EtcdNode);
      onTestFinished(() => connection.close());
      await ask(connection, 'FLUSHALL');
      await ask(second, before);
      const sent = [...write.split('; '), 'SET target later'];
      const replies = await Promise.all(sent.map((text) => ask(connection, text)));
      expect(replies[0]).toSatisfy((reply) => Boolean(reply) && !/^(ERR|WRONGTYPE)/.test(String(reply)));
      expect(await ask(connection, 'GET target')).toBe('later');
    },
  );

  it('publish a message only after the write that it announces', async () => {
    await ask(second, 'SET announced 1');
    // This gateway has to read the key first, while the message could leave at once.
    await Promise.all(['INCR announced', 'PUBLISH announcements announced'].map((text) => ask(first, text)));
    expect(await revisionOf('conclave/pubsub/messages')).toBeGreaterThanOrEqual(
      await revisionOf('conclave/0/announced'),
    );
  });

  it('carry out a transaction as a whole, or not at all if a watched key has changed', async () => {
    await ask(first, 'MSET a 1 b 1');
    await ask(first, 'WATCH a');
    await ask(second, 'INCR a');
    await ask(first, 'MULTI');
    await ask(first, 'SET b 2');
    expect(await first.call(['EXEC'], ANSWER_MS_MAX)).toBeNull();
    expect(await ask(second, 'MGET a b')).toEqual(['2', '1']);
    await ask(first, 'WATCH a missing');
    await ask(first, 'MULTI');
    await ask(first, 'INCR a');
    await ask(first, 'RENAME b c');
    await ask(first, 'GET c');
    expect(await ask(first, 'EXEC')).toEqual([3, 'OK', '1']);
    expect(await ask(second, 'MGET a b c')).toEqual(['3', null, '1']);
  });

  /** Calls etcd as another program would. Keys and values are texts. */
  async function callEtcd(
    method: string,
    { key, value, ...others }: Record<string, string | number>,
  ): Promise<Record<string, unknown>> {
    const binary = Object.entries({ key, value }).flatMap(([name, text]) =>
      text === undefined ? [] : [[name, Buffer.from(String(text)).toString('base64')]],
    );
    const response = await fetch(`${cluster.nodes[0]!.endpoint}/v3/${method}`, {
      method: 'POST',
      body: JSON.stringify({ ...Object.fromEntries(binary), ...others }),
    });
    return (await response.json()) as Record<string, unknown>;
  }

  it('respect the leases of other programs', async () => {
    await callEtcd('lease/grant', { TTL: 1000, ID: 77 });
    await callEtcd('kv/put', { key: 'conclave/0/leased', value: '5', lease: 77 });
    const isLeft = (seconds: unknown): boolean => Number(seconds) > 900 && Number(seconds) <= 1000;
    expect(await ask(first, 'TTL leased')).toSatisfy(isLeft);
    expect(await ask(first, 'INCR leased')).toBe(6);
    expect(await callEtcd('kv/range', { key: 'conclave/0/leased' })).toMatchObject({
      kvs: [{ lease: '77' }],
    });
    await callEtcd('kv/lease/revoke', { ID: 77 });
    await expect.poll(() => ask(second, 'GET leased')).toBeNull();
    expect(await ask(first, 'SETNX leased mine')).toBe(1);
    expect(await ask(second, 'TTL leased')).toBe(-1);
  });

  it('neither see nor change keys outside their prefix', async () => {
    await callEtcd('kv/put', { key: 'conclav', value: 'before' });
    await callEtcd('kv/put', { key: 'conclave0', value: 'after' });
    await ask(first, 'SET mine 1');
    expect(await ask(first, 'KEYS *')).toContain('mine');
    expect(await ask(first, 'KEYS *')).not.toContain('conclave0');
    expect(await callEtcd('kv/range', { key: 'conclave/0/mine' })).toMatchObject({
      kvs: [{ value: Buffer.from('1').toString('base64') }],
    });
    await ask(first, 'FLUSHALL');
    expect(await ask(second, 'DBSIZE')).toBe(0);
    expect(await callEtcd('kv/range', { key: 'conclav' })).toMatchObject({ count: '1' });
    expect(await callEtcd('kv/range', { key: 'conclave0' })).toMatchObject({ count: '1' });
  });

  it('scan every key once, also if the scan continues at another gateway', async () => {
    const count = 500;
    await Promise.all(Array.from({ length: count }, (_, number) => ask(first, `SET scanned:${number} x`)));
    const found: string[] = [];
    let cursor = '0';
    do {
      const reply: Reply = await (found.length % 2 === 0 ? first : second).call(
        ['SCAN', cursor, 'COUNT', '37', 'MATCH', 'scanned:*'],
        ANSWER_MS_MAX,
      );
      const [next, keys] = reply as [string, string[]];
      found.push(...keys);
      cursor = next;
    } while (cursor !== '0');
    expect(found).toHaveLength(count);
    expect(new Set(found).size).toBe(count);
  });

  it('list more keys than one answer of etcd has', async () => {
    await ask(first, 'SELECT 3');
    const count = 10_100;
    const numbers = Array.from({ length: count }, (_, number) => number);
    for (let start = 0; start < count; start += 1000) {
      const part = numbers.slice(start, start + 1000);
      await Promise.all(part.map((number) => ask(first, `SET many:${number} x`)));
    }
    expect(await ask(first, 'DBSIZE')).toBe(count);
    expect(new Set((await ask(first, 'KEYS *')) as string[]).size).toBe(count);
    // The second one is chosen from names that the first has listed.
    expect(await ask(first, 'RANDOMKEY')).toMatch(/^many:/);
    expect(await ask(first, 'RANDOMKEY')).toMatch(/^many:/);
    expect(await ask(first, 'FLUSHDB')).toBe('OK');
    expect(await ask(first, 'RANDOMKEY')).toBeNull();
    await ask(first, 'SELECT 0');
  });

  it('say why etcd cannot do something', async () => {
    const many = Array.from({ length: 129 }, (_, number) => [`many:${number}`, 'x']).flat();
    const tooMany = await first.call(['MSET', ...many], ANSWER_MS_MAX);
    expect(tooMany).toBeInstanceOf(ErrorReply);
    expect(plain(tooMany)).toMatch(
      /^NOTSUPPORTED etcd is configured to use fewer keys at once, and this needs 129/,
    );
    expect(await ask(first, 'EXISTS many:0')).toBe(0);
    expect(plain(await first.call(['MSET', ...many.slice(2)], ANSWER_MS_MAX))).toBe('OK');
    const tooLong = await first.call(['SET', 'long', 'x'.repeat(2_000_000)], ANSWER_MS_MAX);
    expect(plain(tooLong)).toMatch(/^ERR the value is too large for etcd/);
    expect(await ask(first, 'SWAPDB 0 1')).toMatch(/^NOTSUPPORTED /);
  });

  it('refuse only the write that is too large, not others of the same moment', async () => {
    const replies = await Promise.all([
      ask(first, 'SET small:1 x'),
      first.call(['SET', 'large', 'x'.repeat(2_000_000)], ANSWER_MS_MAX).then(plain),
      ask(first, 'SET small:2 x'),
    ]);
    expect(replies).toEqual(['OK', expect.stringMatching(/^ERR the value is too large/), 'OK']);
  });

  it('transfer the leadership of etcd, and report every member', async () => {
    const status = async (): Promise<ReadonlyMap<string, unknown>> =>
      new Map(plain(await first.call(['ETCD', 'STATUS'], ANSWER_MS_MAX)) as [string, unknown][]);
    const leader = (await status()).get('leader');
    const target = cluster.nodes.find(({ id }) => id !== leader)!.id;
    expect(await ask(first, `ETCD TRANSFER ${target}`)).toBe('OK');
    await expect.poll(async () => (await status()).get('leader')).toBe(target);
    const members = (await status()).get('etcdmembers') as [string, unknown][][];
    expect(members.map((member) => new Map(member).get('name'))).toEqual(['n1', 'n2', 'n3']);
    expect(await ask(first, 'ETCD TRANSFER n9')).toBe('ERR n9 is not a member of etcd');
  });
});
