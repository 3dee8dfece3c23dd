/** The rules that let a Raft leader run scripts ahead of its log. */
import { expect, it, onTestFinished, vi } from 'vitest';
import { Random } from '../../../../../../src/base/random/random.js';
import type { RaftNodeEngine } from '../../../../../../src/server/replica/contract/engine.js';
import type { RaftReplica } from '../../../../../../src/server/replica/engines/raft/raft-replica.js';
import type { TransactionCommand } from '../../../../../../src/server/store/command.js';
import { Speculation } from '../../../../../../src/server/store/commands/scripts/speculation.js';
import { TEST_SEED } from '../../../../../seed.js';
import { COUNT, ScriptCluster, type Sent, script, UNTIMED, words } from '../../../script-cluster.js';
import { single } from '../../../virtual-cluster.js';

const start = (): Promise<ScriptCluster> => new ScriptCluster('raft').restart();
const engineOf = (cluster: ScriptCluster, id: string) => cluster.node(id).replica?.engine as RaftNodeEngine;
const viaScript = (text: string): Sent =>
  words('EVAL', 'return redis.pcall(unpack(ARGV))', '0', ...text.split(' '));

it('scripts and plain writes on one key share a batch, in order', async () => {
  const cluster = await start();
  await cluster.send('n1', script(COUNT, 'warm'));
  cluster.cutOff = 'n1';
  const before = engineOf(cluster, 'n1').status().lastLogIndex;
  const replies = cluster.post(
    'n1',
    'INCR k',
    script(COUNT, 'k'),
    'INCRBY k 10',
    script(COUNT, 'k'),
    'INCR k',
  );
  await cluster.pass(5);
  expect([engineOf(cluster, 'n1').status().lastLogIndex - before, replies]).toEqual([5, []]);
  cluster.cutOff = null;
  await cluster.pass(200);
  expect(replies).toEqual([1, 2, 12, 13, 14]);
});

it('a script does not run the effects of earlier batches again while they are in flight', async () => {
  const cluster = await start();
  await cluster.send('n1', script(COUNT, 'warm'));
  const follow = vi.spyOn(Speculation.prototype, 'follow');
  onTestFinished(() => follow.mockRestore());
  cluster.cutOff = 'n1';
  const before = engineOf(cluster, 'n1').status().lastLogIndex;
  const replies: unknown[][] = [];
  for (let batch = 1; batch <= 2; batch += 1) {
    replies.push(cluster.post('n1', script(COUNT, 'k')));
    await cluster.until(() => engineOf(cluster, 'n1').status().lastLogIndex === before + batch);
  }
  expect(replies.flat()).toEqual([]);
  cluster.cutOff = null;
  await cluster.until(() => replies.flat().length === 2);
  expect([replies.flat(), follow.mock.calls.length]).toEqual([[1, 2], 0]);
});

it('commands answer the same in scripts as by themselves, in any mix', async () => {
  const random = new Random(TEST_SEED, 'scripts');
  const templates = [
    ...[
      'SET # 1',
      'INCR #',
      'DEL # #',
      'RENAME # #',
      'COPY # # REPLACE',
      'MOVE # 1',
      'PEXPIREAT # 1',
      'EXISTS # #',
    ],
    ...[
      `RPUSH # ${'x'.repeat(3000)}`,
      'LTRIM # 1 -1',
      'LLEN #',
      'SADD # #',
      'SCARD #',
      'SWAPDB 0 1',
      'FLUSHDB',
    ],
    ...['DBSIZE', 'SCAN 0 COUNT 100'],
  ];
  const texts = Array.from({ length: 400 }, () =>
    (templates[random.integer(0, templates.length - 1)] ?? '').replaceAll(
      '#',
      () => `k${random.integer(0, 3)}`,
    ),
  );
  const [plain, mixed] = [await start(), await start()];
  const expected = await plain.send('n1', ...texts);
  expect(
    await mixed.send('n2', ...texts.map((text) => (random.next() < 0.7 ? viaScript(text) : text))),
  ).toEqual(expected);
  expect((await mixed.digests()).size).toBe(1);
});

it('a script sees the keys of whole databases with its own changes', async () => {
  const cluster = await start();
  await cluster.send('n1', 'MSET a 1 b 1', words('SCRIPT', 'LOAD', COUNT));
  const text = `redis.call('del', 'a'); redis.call('set', 'c', 1); local keys = redis.call('keys', '*'); table.sort(keys)
    redis.call('flushall'); redis.call('select', 2); redis.call('set', 'd', 1); return {keys, redis.call('randomkey')}`;
  expect(await cluster.send('n1', script(text), 'DBSIZE', `SCRIPT EXISTS ${UNTIMED.nameOf(COUNT)}`)).toEqual([
    [['b', 'c'], 'd'],
    0,
    [1],
  ]);
});

it('what a script draws at random is what every replica stores', async () => {
  const cluster = await start();
  const members = Array.from({ length: 60 }, (_, at) => `m${at}`);
  const move = `redis.call('srandmember', 's'); redis.call('set', 'r', math.random())
    return {redis.call('spop', 's'), redis.call('spop', 's')}`;
  await cluster.send('n1', `SADD s ${members.join(' ')}`);
  const popped = await cluster.send(
    'n2',
    ...Array(10)
      .fill([script(move), 'SPOP s'])
      .flat(),
  );
  const left = await cluster.ask('n3', 'SMEMBERS s');
  expect([...popped.flat(), ...(left[0] as { items: string[] }).items].sort()).toEqual(members.sort());
  expect((await cluster.digests()).size).toBe(1);
});

it('a script and its effects have the same time, also after the clock was set back', async () => {
  const cluster = await start();
  const text = `redis.call('set', 'k', 1, 'px', 5000); local now = redis.call('time'); return now[1] * 1000 + now[2] / 1000`;
  await cluster.send('n1', 'SET far 1 PX 1000000');
  cluster.node('n1').clock.jump(-60_000);
  const [nowMs] = await cluster.send('n1', script(text));
  expect(await cluster.ask('n1', 'PEXPIRETIME k')).toEqual([Number(nowMs) + 5000]);
});

it('a transaction with a script is dropped if a write of its own batch changes a watched key', async () => {
  const cluster = await start();
  const watching = async (): Promise<TransactionCommand> => {
    const [version] = await cluster.ask('n2', '#VERSION w');
    const watched = [{ database: 0, key: 'w', version: Number(version) }];
    return { kind: 'transaction', watched, commands: [single('INCR k'), script(COUNT, 'k')] };
  };
  expect(await cluster.send('n2', await watching())).toEqual([[1, 2]]);
  const [, dropped] = await cluster.send('n2', viaScript('SET w 1'), await watching());
  expect(typeof dropped).toBe('symbol');
  expect(await cluster.ask('n1', 'GET k')).toEqual(['2']);
});

it('an aborted script leaves no trace in the scripts and transactions around it', async () => {
  const cluster = await start();
  const aborted = script(
    "redis.call('incrby', 'k', 100); for i = 1, 9 do redis.call('setrange', i, 2^23, 'x') end",
  );
  const transaction: Sent = { kind: 'transaction', watched: [], commands: [single('INCR k'), aborted] };
  const stopped = expect.stringContaining('changed nothing');
  expect(await cluster.send('n2', script(COUNT, 'k'), transaction, script(COUNT, 'k'))).toEqual([
    1,
    stopped,
    2,
  ]);
  expect(await cluster.ask('n1', 'DBSIZE')).toEqual([1]);
});

it('a deposed leader does not answer a script from its old keys', async () => {
  const cluster = await start();
  await cluster.send('n1', script(COUNT, 'k'), viaScript('GET k'));
  cluster.cutOff = 'n1';
  const replies = cluster.post('n1', viaScript('GET k'));
  await cluster.pass(4000);
  expect(replies).toEqual([expect.stringMatching(/^CLUSTERDOWN/)]);
});

it('a deposed leader that hears of a newer write does not answer a script from its old keys', async () => {
  const cluster = await start();
  await cluster.send('n1', script(COUNT, 'k'), viaScript('GET k'));
  cluster.cutOff = 'n1';
  const replies = cluster.post('n1', viaScript('GET k'));
  await cluster.until(() => ['n2', 'n3'].some((id) => engineOf(cluster, id).status().role === 'leader'));
  await cluster.send('n2', 'SET k newer');
  cluster.cutOff = null;
  await cluster.until(() => replies.length > 0);
  expect(replies).toEqual(['newer']);
});

it.each(['n1', 'n2'])('a script that only reads gets no entry when it is sent to %s', async (id) => {
  const cluster = await start();
  await cluster.send('n1', viaScript('SET k 1'));
  const before = engineOf(cluster, 'n1').status().lastLogIndex;
  expect(await cluster.send(id, viaScript('GET k'))).toEqual(['1']);
  expect(engineOf(cluster, 'n1').status().lastLogIndex).toBe(before);
});

it('a script that has read a write of its batch is answered only after that write', async () => {
  const cluster = await start();
  await cluster.send('n1', viaScript('SET k 1'));
  const before = engineOf(cluster, 'n1').status().lastLogIndex;
  expect(await cluster.send('n1', 'SET k 2', viaScript('GET k'))).toEqual(['OK', '2']);
  expect(engineOf(cluster, 'n1').status().lastLogIndex).toBe(before + 2);
});

it('a script that finds a key expired moves the clock of the log', async () => {
  const cluster = await start();
  await cluster.send('n1', viaScript('SET k 1 PX 100000'));
  const { clock } = cluster.node('n1');
  const { proposer, router } = (cluster.node('n1').replica as RaftReplica).engine;
  clock.jump(200_000);
  const replies = cluster.post('n1', viaScript('GET k'));
  router.flush();
  proposer.flush();
  // The clock is right again before any read could notice the expiry.
  clock.jump(-200_000);
  await cluster.until(() => replies.length > 0);
  expect([replies, await cluster.ask('n2', 'GET k')]).toEqual([[null], [null]]);
});

it('a forwarded script runs again after a failover only if its effects are not in the log', async () => {
  const cluster = await start();
  await cluster.send('n1', script(COUNT, 'warm'));
  cluster.cutOff = 'n2';
  const committed = cluster.post('n2', script(COUNT, 'a'));
  await cluster.pass(20);
  cluster.node('n1').kill();
  const lost = cluster.post('n2', script(COUNT, 'b'));
  cluster.cutOff = null;
  await cluster.pass(2000);
  expect([committed, lost]).toEqual([[1], [1]]);
  expect(await cluster.ask('n3', 'MGET a b')).toEqual([['1', '1']]);
});

it('the cache is bounded, and keeps loaded scripts longer than evaluated ones', async () => {
  const cluster = await start();
  const share = UNTIMED.nameOf(COUNT).slice(0, 2);
  const padding = '-'.repeat(200_000);
  const texts: string[] = [];
  // Only names with the same beginning compete.
  for (let number = 0; texts.length < 3; number += 1) {
    const text = `return ${number} ${padding}`;
    if (Number.parseInt(UNTIMED.nameOf(text).slice(0, 2), 16) % 32 === Number.parseInt(share, 16) % 32)
      texts.push(text);
  }
  await cluster.send('n1', words('SCRIPT', 'LOAD', COUNT), ...texts.map((text) => script(text)));
  const names = [COUNT, ...texts].map((text) => UNTIMED.nameOf(text));
  expect(await cluster.send('n1', words('SCRIPT', 'EXISTS', ...names))).toEqual([[1, 0, 1, 1]]);
});

it.each(['n1', 'n2'])('small entries do not keep the long scripts in memory that %s was sent', async (id) => {
  const cluster = await start();
  const long = script(`${COUNT} --${'x'.repeat(20_000)}`, 'k');
  await cluster.send(id, long);
  const { core } = cluster.node('n1').replica as RaftReplica;
  const from = core.lastLogIndex + 1;
  for (let round = 1; round <= 30; round += 1) {
    expect(await cluster.send(id, 'INCR a', 'INCR b')).toEqual([round, round]);
    expect(await cluster.send(id, long)).toEqual([round + 1]);
  }
  const buffers = new Set(core.entries(from, core.lastLogIndex).map(({ bytes }) => bytes.buffer));
  expect([...buffers].reduce((sum, { byteLength }) => sum + byteLength, 0)).toBeLessThan(150_000);
  expect((await cluster.digests()).size).toBe(1);
});
