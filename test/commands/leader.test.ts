/** `leader transfer` with several nodes and all shards, on a computer in memory. */

import { expect, test } from 'vitest';
import type { ShardTransfer } from '../../src/cluster/api/status.js';
import { spreadLeaders } from '../../src/cluster/local/state/transfer-shards.js';
import { beginAction } from '../../src/cluster/schedule/real-executor.js';
import { type Desk, deskAfter } from '../cluster/local/memory/desk.js';

const leadersOf = async (desk: Desk) => (await desk.json('status')).shards.map(({ leader }) => leader);
const pass = (desk: Desk, ms: number) => desk.home.machine.sleep(ms);

test('leader transfer --shard all shares the shards among the nodes, and then has nothing to do', async () => {
  const desk = await deskAfter('up --shards 6');
  const text = await desk.output('leader transfer n1,n2 --shard all');
  expect(text).toMatch(/^n1 leads shards \d, \d, \d\nn2 leads shards \d, \d, \d\n/);
  expect(text).toContain('Transferred 2 of 6 shards; 4 needed no transfer.');
  await pass(desk, 3000);
  const { shards } = await desk.json<{ shards: ShardTransfer[] }>('leader transfer n1,n2 --shard ALL');
  expect(shards.map(({ outcome }) => outcome)).toEqual(Array(6).fill('unchanged'));
  expect(shards.map(({ leader }) => leader)).toEqual(await leadersOf(desk));
});

test('leader transfer keeps the shards with a node that led them only while another was down', async () => {
  const desk = await deskAfter('up --shards 3', 'node stop n3', 'wait --for leader');
  await desk.output('leader transfer n1,n2 --shard all', 'node start n3');
  await pass(desk, 5000);
  expect(await leadersOf(desk)).not.toContain('n3');
});

test('leader transfer --shard all moves what it can, names the rest, and exits with code 1', async () => {
  const desk = await deskAfter('up --nodes 4 --shards 4');
  const held = (await desk.json('status')).shards.map(({ replicas }) => replicas.includes('n1'));
  const { code, stderr } = await desk.type('leader transfer n1 --shard all');
  expect(code).toBe(1);
  expect(stderr).toContain(`Shard ${held.indexOf(false)} was not transferred: there is no replica on n1.`);
  expect((await leadersOf(desk)).map((leader) => leader === 'n1')).toEqual(held);
  await desk.output('node kill n2');
  const down = await desk.type('leader transfer n2 --shard all');
  expect([down.code, down.stderr]).toEqual([1, expect.stringContaining('n2 crashed')]);
});

test('one of several nodes takes over, unless one leads', async () => {
  const desk = await deskAfter('up --shards 1', 'leader transfer n1 --shard 0');
  expect(await desk.json('leader transfer n2,n1 --shard 0')).toMatchObject({ leader: 'n1' });
  await desk.output('node kill n2');
  expect(await desk.output('leader transfer n2,n3 --shard all')).toMatch(/^n3 leads/);
});

test('"all" is never taken for a key', async () => {
  const desk = await deskAfter('up --shards 4');
  for (const line of ['leader show --shard all', 'leader step-down --shard all', 'node kill leader:all'])
    expect((await desk.fails(line, 'UNKNOWN_SHARD', 2)).hint).toContain('key=all');
  await desk.fails('wait --for leader:all', 'UNKNOWN_SHARD', 2);
  await desk.output('leader show --shard key=all');
});

test('a step of a schedule transfers all shards, or one', async () => {
  const desk = await deskAfter('up --shards 3');
  const step = (line: string) =>
    beginAction(desk.clusters.open('default'), line.split(' '), { timeoutMs: 5000 });
  await step('transfer n2 --shard all');
  await step('transfer n1,n3 --shard 1');
  expect(await leadersOf(desk)).toEqual(['n2', expect.stringMatching(/n[13]/), 'n2']);
});

test('shards without a choice count before the others are shared out', () => {
  const shards = [['a', 'b'], ['a', 'b'], ['a'], ['a'], []].map((able, id) => ({ id, able, leader: 'c' }));
  expect(Object.fromEntries(spreadLeaders(shards))).toEqual({ 0: 'b', 1: 'b', 2: 'a', 3: 'a' });
});
