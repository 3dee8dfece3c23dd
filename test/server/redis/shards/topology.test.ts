/** What cluster clients learn about the shards, and when they are redirected. */
import { beforeAll, expect, test } from 'vitest';
import { keySlot } from '../../../../src/base/resp/key-slot.js';
import { slotsOf } from '../../../../src/contracts/shards/slots.js';
import { type Ask, portOf, ServedShards } from './served-shards.js';

const SHARDS = 3;

let nodes: ServedShards;
let key: string;

beforeAll(async () => {
  nodes = new ServedShards(5, SHARDS);
  nodes.redirects = true;
  await nodes.up();
  key = nodes.keyOf(0);
});

const moved = (): string => `-MOVED ${keySlot(key)} 127.0.0.1:${portOf(nodes.leader(0))}`;

/** For each shard, the ports of its master and its replicas. */
async function ports(ask: Ask): Promise<number[][]> {
  const [ranges] = (await ask('CLUSTER SLOTS')) as [[number, number, ...[string, number][]][]];
  expect(ranges.map((range) => range.slice(0, 2))).toEqual([0, 1, 2].map((id) => slotsOf(id, SHARDS)));
  return ranges.map(([, , ...members]) => members.map(([, port]) => port));
}

test('every node names the leaders as masters, and each other node as the replica of one', async () => {
  const leaders = nodes.states().map(({ leader }) => leader);
  const expected = await ports(await nodes.connect('n1'));
  expect(expected.map(([master]) => master)).toEqual(leaders.map(portOf));
  const replicas = [...new Map(expected.map(([master, ...others]) => [master, others])).values()].flat();
  expect(replicas.sort()).toEqual(nodes.ids.filter((id) => !leaders.includes(id)).map(portOf));
  for (const id of nodes.ids) expect(await ports(await nodes.connect(id))).toEqual(expected);
  const ask = await nodes.connect('n1');
  const [lines, shards, info] = await ask('CLUSTER NODES', 'CLUSTER SHARDS', 'CLUSTER INFO');
  const port = portOf(leaders[0]);
  expect(lines).toMatch(new RegExp(`:${port}@\\d+ (myself,)?master - .* connected 0-5461\\b`));
  expect(shards).toContainEqual(
    expect.arrayContaining([
      expect.arrayContaining([0, 5461]),
      expect.arrayContaining([expect.arrayContaining([port, 'master'])]),
    ]),
  );
  expect(info).toContain('cluster_slots_ok:16384');
});

test('a node redirects reads, writes, blocking commands, scripts and transactions to the leader', async () => {
  const ask = await nodes.connect(nodes.stranger(0));
  const requests = [`GET ${key}`, `SET ${key} 1`, `BLPOP ${key} 0`, `EVAL x 1 ${key}`, `WATCH ${key}`];
  expect(await ask(...requests)).toEqual(requests.map(moved));
  expect(await ask('MULTI', `SET ${key} 1`, 'EXEC')).toEqual([
    'OK',
    moved(),
    expect.stringMatching(/^-EXECABORT/),
  ]);
  expect(await ask('SHARD SELECT ALL', `GET ${key}`, `SET ${key} 2`)).toEqual(['OK', null, 'OK']);
});

test('after READONLY a replica answers reads, and still redirects writes', async () => {
  const [[, replica] = []] = await ports(await nodes.connect('n1'));
  const ask = await nodes.connect(nodes.ids.find((id) => portOf(id) === replica)!);
  const replies = await ask(`GET {${key}}a`, 'READONLY', `GET {${key}}a`, `DEL {${key}}a`);
  expect(replies).toEqual([moved(), 'OK', null, moved()]);
});

test('EXEC is redirected if the leader has changed since its commands were queued', async () => {
  const [former, next] = [nodes.leader(0), nodes.followers(0)[0]!];
  const ask = await nodes.connect(former);
  expect(await ask('MULTI', `SET ${key} 3`)).toEqual(['OK', 'QUEUED']);
  const { shards } = nodes.node(former).engine;
  shards.replicaOf(0)?.transferLeadership(next, () => {});
  await nodes.until(() => shards.all[0]?.leader === next);
  expect(await ask('EXEC', 'EXEC')).toEqual([moved(), '-ERR EXEC without MULTI']);
});

test('a shard without a majority has a running master, and its error instead of a redirection', async () => {
  const stranger = nodes.stranger(0);
  const survivor = await nodes.breakShard(0);
  const ask = await nodes.connect(stranger);
  expect((await ports(ask))[0]?.[0]).toBe(portOf(survivor));
  const [read, info] = await ask(`GET ${key}`, 'CLUSTER INFO');
  expect(read).toMatch(/^-CLUSTERDOWN shard 0 \(n/);
  expect(info).not.toContain('cluster_slots_fail:0');
});
