/** The limit on the memory that data takes. */
import { describe, expect, it } from 'vitest';
import { OUT_OF_MEMORY } from '../../../src/server/store/errors.js';
import { single, VirtualCluster } from './virtual-cluster.js';

const LIMIT = 100_000;
const VALUE = 'v'.repeat(5000);
const OOM = OUT_OF_MEMORY.message;

const many = (text: string): string[] => Array.from({ length: 60 }, (_, at) => text.replace('#', String(at)));

function start(engine: 'raft' | 'paxos'): Promise<VirtualCluster> {
  const cluster = new VirtualCluster(engine);
  cluster.dataBytesMax = LIMIT;
  return cluster.restart();
}

describe.each(['raft', 'paxos'] as const)('under %s', (engine) => {
  it.each([
    ['SET', VALUE],
    ['SETRANGE', '4999 v'],
    ['SETBIT', '39999 1'],
  ])('a pipeline of %s stops near the limit', async (name, rest) => {
    const cluster = await start(engine);
    const accepted = (await cluster.ask('n2', ...many(`${name} k# ${rest}`))).filter(
      (reply) => reply !== OOM,
    ).length;
    expect(accepted).toBeGreaterThan(17);
    expect(accepted).toBeLessThan(24);
    expect(await cluster.ask('n3', 'DBSIZE')).toEqual([accepted]);
  });

  it('data above the limit opens, can be read and deleted, and then grows again', async () => {
    const cluster = await start(engine);
    await cluster.ask('n1', 'SETRANGE big 90000 v', 'SET k v');
    cluster.dataBytesMax = 1000;
    await cluster.restart();
    expect(await cluster.ask('n2', 'APPEND k v', 'INCR n', 'STRLEN big', 'EXPIRE k 60')).toEqual([
      OOM,
      OOM,
      90_001,
      1,
    ]);
    expect(await cluster.ask('n2', 'DEL big')).toEqual([1]);
    expect(await cluster.ask('n2', 'APPEND k v')).toEqual([2]);
  });

  it('overwrites below the limit all succeed, in order', async () => {
    const cluster = await start(engine);
    expect(await cluster.ask('n1', ...many(`SET k #${VALUE}`))).toEqual(many('OK'));
    expect(await cluster.ask('n1', 'GETRANGE k 0 1')).toEqual(['59']);
  });
});

it('a pipeline of copies stops near the limit, even if their source is written just before', async () => {
  const cluster = await start('raft');
  const replies = await cluster.ask('n2', `SET k ${VALUE}`, ...many('COPY k k#'));
  const accepted = replies.filter((reply) => reply !== OOM).length;
  expect(accepted).toBeGreaterThan(17);
  expect(accepted).toBeLessThan(24);
});

it('a transaction is rejected as a whole, and only if it may grow', async () => {
  const cluster = await start('raft');
  await cluster.ask('n1', `SETRANGE big ${LIMIT} v`);
  const execute = (...texts: string[]) =>
    cluster.call('n2', (engine, done) =>
      engine.write({ kind: 'transaction', watched: [], commands: texts.map(single) }, done),
    );
  expect(await execute('DEL big', 'SET k v')).toEqual(OUT_OF_MEMORY);
  expect(await execute('DEL big', 'GET k')).toEqual([1, null]);
});

it('a write sees the room that an earlier one in its pipeline took or freed', async () => {
  const cluster = await start('raft');
  const replies = await cluster.ask('n1', 'SETRANGE a 60000 v', 'COPY a b', 'COPY a c', 'DEL b', 'COPY a c');
  expect(replies).toEqual([60_001, 1, OOM, 1, 1]);
});
