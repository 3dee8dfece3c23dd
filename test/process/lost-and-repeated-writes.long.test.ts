/** The effects that need an engine, such as `lose-write`, and writes that are applied twice, on real nodes of each engine. */

import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, onTestFinished, test } from 'vitest';
import { sha1Of } from '../../src/base/bytes/sha1.js';
import { controlOf } from '../../src/cluster/api/backend.js';
import { beginFault } from '../../src/cluster/api/faults/begin-fault.js';
import type { Repeats } from '../../src/contracts/faults/repeats.js';
import { hasEtcd } from '../server/etcd/etcd-cluster.js';
import { TestClient, until } from '../server/redis/harness.js';
import { Cluster } from './cluster.js';

type Requests = readonly (string | readonly string[])[];

const INCREMENT = `return redis.call('INCR', KEYS[1])`;
const ADD_JOB = `
  local id = redis.call('INCR', KEYS[1])
  redis.call('HSET', KEYS[1] .. ':job:' .. id, 'data', 'x')
  return id`;
/** Like the scripts of BullMQ, it counts and announces a duplicate. */
const ADD_JOB_ONCE = `
  redis.call('INCR', KEYS[1])
  if redis.call('HSETNX', KEYS[1] .. ':job', 'data', 'x') == 1 then redis.call('RPUSH', KEYS[1] .. ':wait', 'job') end
  return 'job'`;
const CHARGE_ONCE = `return redis.call('HSETNX', KEYS[1], 'seen', 1) == 1 and redis.call('HINCRBY', KEYS[1], 'total', 5)`;

const evaluate = (text: string): readonly string[] => ['EVAL', text, '1', 'K'];
const byName = (text: string): readonly string[] => ['EVALSHA', sha1Of(text), '1', 'K'];
const load = (text: string): readonly string[] => ['SCRIPT', 'LOAD', text];

let keys = 0;

/** Puts a new key, with a hash tag, in the place of each K. */
function withNewKey(): (requests: Requests) => Requests {
  keys += 1;
  const key = `{key${keys}}`;
  return (requests) =>
    requests.map((request) =>
      (typeof request === 'string' ? request.split(' ') : request).map((word) =>
        word.replace(/^K(?=\d?$)/, key),
      ),
    );
}

describe.each([
  ['Raft', []],
  ['shards', ['--shards', '2', '--replicas', '1']],
  ['Paxos', ['--engine', 'paxos']],
  ...(hasEtcd ? [['etcd', ['--engine', 'etcd']] as const] : []),
] as const)('with %s', (way, flags) => {
  /** Paxos has no transactions, messages or blocking commands. */
  const hasLog = way !== 'Paxos';
  let cluster: Cluster;
  let keyed: (requests: Requests) => Requests;

  beforeAll(async () => {
    cluster = await Cluster.upForAll({ nodes: 3, flags });
    await cluster.healthy();
  });
  beforeEach(() => {
    keyed = withNewKey();
  });
  afterEach(() => heal());
  afterAll(() => cluster.close());

  async function connect(node: number): Promise<TestClient> {
    const client = await TestClient.open(cluster.members[node % 3]!.clientPort);
    onTestFinished(() => client.destroy());
    return client;
  }

  async function ask(node: number, requests: Requests): Promise<unknown[]> {
    return (await connect(node)).ask(...requests);
  }

  async function fault(words: string): Promise<void> {
    await beginFault(cluster.backend, ['command', ...words.split(' ')], 20_000);
  }

  async function heal(): Promise<void> {
    await controlOf(cluster.backend).faults.heal({ ids: null, nodes: null });
  }

  async function repeats(): Promise<Repeats | undefined> {
    return (await controlOf(cluster.backend).faults.list())[0]?.repeats;
  }

  test('a lost write gets the reply that it gets when it is sent again without the fault, through any node', async () => {
    const cases: (readonly [before: Requests, lost: Requests])[] = [
      [['SET K 41'], ['INCR K']],
      [[], ['SET K owner NX PX 60000']],
      [['SET K text'], ['INCR K']],
      [[['RPUSH', 'K', ...Array.from({ length: 5000 }, (_, at) => `${at}`)]], ['LINSERT K BEFORE 4999 a']],
      [['RPUSH K a b'], ['BLPOP K 0']],
      [['RPUSH K a b'], ['LMOVE K K2 LEFT LEFT']],
      [['ZADD K 1.5 a 2 b'], ['ZPOPMIN K']],
      [['XADD K 1-1 f v', 'XGROUP CREATE K g 0'], ['XREADGROUP GROUP g c STREAMS K >']],
      [['SET K 6'], [evaluate(INCREMENT)]],
      [['SET K 6', load(`${INCREMENT} + 0`)], [byName(`${INCREMENT} + 0`)]],
      [['SET K 6'], [evaluate(ADD_JOB)]],
      [[], [byName('unknown')]],
      [[], [evaluate(`redis.call('PUBLISH', 'c', 'm') return redis.call('INCR', KEYS[1])`)]],
      [['SET K 6'], [evaluate(`return redis.call('KEYS', KEYS[1] .. '*')`)]],
    ];
    if (hasLog)
      cases.push([['SET K 1'], ['WATCH K', 'MULTI', 'INCR K', 'PING', evaluate(INCREMENT), 'GET K', 'EXEC']]);
    const runs = [0, 1, 2].flatMap((node) =>
      cases.map((requests) => {
        const [before = [], lost = []] = requests.map(withNewKey());
        return { node, before, lost };
      }),
    );
    await Promise.all(runs.map(({ before, node }) => ask(node + 1, before)));
    await fault('@write lose-write');
    const replies = await Promise.all(runs.map(({ lost, node }) => ask(node, lost)));
    await heal();
    for (const [at, { lost, node }] of runs.entries())
      expect(replies[at], JSON.stringify(lost)).toEqual(await ask(node, lost));
  });

  test('a lost write sees earlier commands of its pipeline, and closes the connection before later ones', async () => {
    await fault('INCRBY lose-write --skip 1 --times 1');
    const client = await connect(1);
    expect(await client.ask(...keyed(['SET K 1', 'INCRBY K 1', 'INCRBY K 10', 'INCR K']))).toEqual([
      'OK',
      2,
      12,
    ]);
    expect(client.ended).toBe(true);
    expect(await ask(2, keyed(['GET K', 'INCRBY K 1']))).toEqual(['2', 3]);
  });

  test('keys expire, locks are stolen and reads are stale, through any node', async () => {
    await fault('@script expire');
    await fault('GET steal-lock');
    await fault('HGET stale-read --skip 3');
    const expiresAtMs = Date.now() + 600_000;
    const nodes = [0, 1, 2].map((node) => {
      const own = withNewKey();
      return async (step: number, ...requests: Requests) =>
        (await ask(node + step, own(['SELECT 3', ...requests]))).slice(1);
    });
    await Promise.all(nodes.map((send) => send(0, 'HSET K3 f old', 'HGET K3 f', 'HSET K3 f new')));
    await Promise.all(
      nodes.map(async (send) => {
        const replies = await send(
          0,
          'SET K 5 EX 600',
          evaluate(INCREMENT),
          `SET K2 me PXAT ${expiresAtMs}`,
          'GET K2',
          'HGET K3 f',
        );
        expect(replies).toEqual(['OK', 1, 'OK', 'another-owner', 'old']);
        expect(await send(1, 'TTL K', 'GETRANGE K2 0 -1', 'PEXPIRETIME K2', 'HVALS K3')).toEqual([
          -1,
          'another-owner',
          expiresAtMs,
          ['new'],
        ]);
      }),
    );
  });

  test('a refusal uses up no strike of lose-write', async () => {
    await fault('@script lose-write --times 1');
    const replies = await ask(0, keyed([byName('unknown'), evaluate(INCREMENT)]));
    expect(replies).toEqual([expect.stringMatching(/^-NOSCRIPT/), 1]);
    expect(await ask(1, keyed(['EXISTS K']))).toEqual([0]);
  });

  if (hasLog)
    test('a lost pop waits for an element, and leaves it in the list', async () => {
      await fault('BLPOP lose-write');
      const popped = ask(0, keyed(['BLPOP K 0']));
      await expect.poll(async () => (await controlOf(cluster.backend).faults.list())[0]?.strikes).toBe(1);
      await ask(1, keyed(['RPUSH K a']));
      expect(await popped).toEqual([[expect.any(String), 'a']]);
      expect(await ask(2, keyed(['LLEN K']))).toEqual([1]);
    });

  if (hasLog)
    test('a transaction whose watched key has changed is aborted, not lost', async () => {
      await fault('EXEC lose-write');
      const client = await connect(0);
      await client.ask(...keyed(['WATCH K']));
      await ask(1, keyed(['SET K 1']));
      const replies = await client.ask(...keyed(['MULTI', 'INCR K', 'EXEC', 'GET K']));
      expect(replies).toEqual(['OK', 'QUEUED', expect.not.arrayContaining([2]), '1']);
    });

  if (hasLog)
    test('a lost write reaches no subscriber, cache or blocked client', async () => {
      const [listener, waiter] = [await connect(0), await connect(0)];
      await listener.ask(...keyed(['HELLO 3', 'SET K2 v', 'CONFIG SET notify-keyspace-events KA']));
      await listener.ask('CLIENT TRACKING ON BCAST');
      listener.send('PSUBSCRIBE *');
      await until(() => listener.pushes.some(([kind]) => kind === 'psubscribe'));
      waiter.send(...keyed(['BLPOP K 0']));
      await fault('RPUSH lose-write');
      await fault('FLUSHALL lose-write');
      await fault('PUBLISH lose-write --times 1');
      const lost = keyed(['RPUSH K lost', 'PUBLISH news lost', 'FLUSHALL']);
      expect(await Promise.all(lost.map((request) => ask(0, [request])))).toEqual([[1], [1], ['OK']]);
      await ask(0, ['PUBLISH news last']);
      await until(() => listener.pushes.some((push) => push.includes('last')));
      const since = listener.pushes.findIndex(([kind]) => kind === 'psubscribe') + 1;
      expect(listener.pushes.slice(since).filter((push) => !/key\d+}2/.test(String(push)))).toEqual([
        ['pmessage', '*', 'news', 'last'],
      ]);
      expect(await ask(1, keyed(['GET K2', 'LPUSH K real']))).toEqual(['v', 1]);
      expect(await waiter.next(1)).toEqual([[expect.any(String), 'real']]);
    });

  type Retry = readonly [name: string, applied: number, before: Requests, first: Requests, again?: Requests];
  const retries: Retry[] = [
    ['INCRBY', 1, [], ['INCRBY K 5']],
    ['SET with a time to live', 0, [], ['SET K v PX 60000']],
    [
      'EVAL after EVALSHA',
      1,
      [load(INCREMENT)],
      [byName(INCREMENT)],
      [byName('unknown'), evaluate(INCREMENT)],
    ],
    ['a script that recognises its duplicate', 0, [], [evaluate(CHARGE_ONCE)]],
  ];
  if (hasLog) retries.push(['a transaction', 1, [], ['MULTI', 'SET K2 v', 'INCR K', 'EXEC']]);
  if (way === 'Raft') {
    retries.push(
      ['DECR to 0', 1, ['SET K 2'], ['DECR K']],
      ['RPUSH', 1, [], ['RPUSH K a']],
      ['XADD *', 1, [], ['XADD K * f v']],
      ['XADD with an ID', 0, [], ['XADD K 1-1 f v']],
      ['BLPOP of a second element', 1, ['RPUSH K a b'], ['BLPOP K 1']],
      ['LPOP of the only element', 0, ['RPUSH K a'], ['LPOP K']],
      ['SADD', 0, [], ['SADD K a']],
      ['HSET', 0, [], ['HSET K f v']],
      ['SET NX', 0, [], ['SET K v NX']],
      ['SET IFEQ', 0, ['SET K old'], ['SET K new IFEQ old']],
      ['a write that changed nothing at first', 0, [], ['LPOP K'], ['RPUSH K a', 'LPOP K']],
      ['a script that adds a job', 1, [], [evaluate(ADD_JOB)]],
      ['a script that notes its duplicate', 0, [], [evaluate(ADD_JOB_ONCE)]],
      ['a script that only publishes', 0, [], [evaluate(`return redis.call('PUBLISH', 'c', 'm')`)]],
      ['a transaction that replaces a list', 0, [], ['MULTI', 'DEL K', 'RPUSH K a b', 'EXPIRE K 60', 'EXEC']],
      ['a pipeline', 1, [], ['GET K', 'HINCRBY K2 f 1', 'SET K v'], ['GET K', 'SET K v', 'HINCRBY K2 f 1']],
    );
  }

  for (const [name, applied, ...requests] of retries)
    test(`${name}, sent again to another node, is ${applied === 0 ? 'not ' : ''}applied twice`, async () => {
      const [before = [], first = [], again = first] = requests.map((each) => keyed(each ?? []));
      await ask(0, before);
      await fault('@write lose-reply --times 1');
      expect((await ask(0, first)).length).toBeLessThan(first.length);
      expect(await repeats()).toEqual({ sent: 0, applied: 0, identical: 1 });
      await ask(1, again);
      expect(await repeats()).toEqual({ sent: 1, applied, identical: 2 });
    });

  if (way === 'Raft')
    test('a strike has one repeat, and all identical requests are counted', async () => {
      await fault('INCR lose-reply --skip 1 --times 1');
      await ask(0, keyed(['INCR K', 'INCR K']));
      await ask(1, keyed(['INCR K2', 'SELECT 1', 'INCR K']));
      expect(await repeats()).toEqual({ sent: 0, applied: 0, identical: 2 });
      await ask(2, keyed(['INCR K', 'INCR K']));
      expect(await repeats()).toEqual({ sent: 1, applied: 1, identical: 4 });
      expect(await cluster.command('fault', 'list')).toMatch(
        /^f\d+: 1 struck write was sent again; 1 applied twice\./m,
      );
    });

  if (way === 'Raft')
    test('after a delay, only a client that did not wait has sent a write again', async () => {
      await fault('INCR delay 20ms');
      const patient = await connect(0);
      await patient.ask(...keyed(['INCR K', 'INCR K']));
      await patient.ask(...keyed(['INCR K']));
      expect(await repeats()).toEqual({ sent: 0, applied: 0, identical: 3 });
      await heal();
      await fault('INCR delay 60s --times 1');
      const impatient = await connect(0);
      impatient.send(...keyed(['INCR K']));
      await expect.poll(repeats).toMatchObject({ identical: 1 });
      impatient.send(...keyed(['INCR K']));
      await expect.poll(repeats).toEqual({ sent: 1, applied: 1, identical: 2 });
    });
});
