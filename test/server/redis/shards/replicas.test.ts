/** A node that is listed as a replica is one, of one master. */
import { expect, test } from 'vitest';
import { keySlot } from '../../../../src/base/resp/key-slot.js';
import { TOOL_NAME } from '../../../../src/contracts/faults/tool-commands.js';
import { PLACEMENT_ALGORITHM, placeShards } from '../../../../src/contracts/shards/placement.js';
import { mastersOfReplicas } from '../../../../src/server/redis/shards/replica-masters.js';
import { type Ask, isOfMetadataGroup, portOf, ServedShards } from './served-shards.js';

const READ_ONLY = "-READONLY You can't write against a read only replica.";
const READ = "return redis.call('get', KEYS[1])";
const WRITE = "return redis.call('set', KEYS[1], 2)";

/** Each shard has one key. */
async function start(size: number, shards: number, redirects = true): Promise<ServedShards> {
  const nodes = new ServedShards(size, shards);
  nodes.redirects = redirects;
  await nodes.up();
  for (let shard = 0; shard < shards; shard += 1) await nodes.ask('n1', `SET ${nodes.keyOf(shard)} 1`);
  await nodes.pass(200);
  return nodes;
}

/** For each shard, its master and its replicas. */
async function listed(ask: Ask): Promise<string[][]> {
  const [ranges] = (await ask('CLUSTER SLOTS')) as [[number, number, ...[string, number][]][]];
  return ranges.map(([, , ...members]) => members.map(([, port]) => `n${port - portOf('n0')}`));
}

test.each([
  { size: 3, shards: 1, replicas: 2 },
  { size: 5, shards: 2, replicas: 3 },
  { size: 6, shards: 3, replicas: 3 },
  { size: 3, shards: 3, replicas: 0 },
])(
  'each of $size nodes with $shards shards is what the others list it as',
  async ({ replicas, shards, size }) => {
    const nodes = await start(size, shards);
    const groups = await listed(await nodes.connect('n1'));
    expect(new Set(groups.flatMap((group) => group.slice(1))).size).toBe(replicas);
    if (replicas >= shards) expect(groups.filter(({ length }) => length === 1)).toEqual([]);
    for (const id of nodes.ids) {
      const ask = await nodes.connect(id);
      expect(await listed(ask)).toEqual(groups);
      const own = groups.flatMap((group, shard) => (group.includes(id) ? [shard] : []));
      const [master = id, ...others] = new Set(own.map((shard) => groups[shard]![0]!));
      expect(others).toEqual([]);
      const [role, info, hello, size, keys, page] = await ask(
        ...['ROLE', 'INFO replication', 'HELLO', 'DBSIZE', 'KEYS *', 'SCAN 0'],
      );
      if (master === id)
        expect([(role as unknown[])[0], info]).toEqual(['master', expect.stringContaining('role:master')]);
      else {
        expect(role).toEqual(['slave', '127.0.0.1', portOf(master), 'connected', expect.any(Number)]);
        // Lettuce reads from no replica whose offset is 0.
        expect(info).toMatch(/master_repl_offset:[1-9]/);
        expect(info).toContain(`role:slave\r\nmaster_host:127.0.0.1\r\nmaster_port:${portOf(master)}\r\n`);
      }
      expect(hello).toContain(master === id ? 'master' : 'replica');
      const ownKeys = own.map((shard) => nodes.keyOf(shard));
      expect([size, keys, page]).toEqual([own.length, ownKeys, ['0', ownKeys]]);
      await ask('READONLY');
      for (const shard of groups.keys()) {
        const key = nodes.keyOf(shard);
        const reply = own.includes(shard) ? '1' : expect.stringMatching(/^-MOVED/);
        const count = `CLUSTER COUNTKEYSINSLOT ${keySlot(key)}`;
        expect(await ask(`GET ${key}`, ['EVAL_RO', READ, '1', key], count)).toEqual([
          ...[reply, reply, Number(own.includes(shard))],
        ]);
        if (own.length === 1)
          expect(await ask(['EVAL', "return redis.call('get', ARGV[1])", '0', key])).toEqual([
            own.includes(shard) ? '1' : expect.stringContaining('non local key'),
          ]);
      }
    }
  },
);

test.each([0, 1, 2])(
  'after a failover of shard %i, the former master is the replica of its successor',
  async (shard) => {
    const nodes = await start(6, 3);
    const master = nodes.leader(shard);
    const successor = nodes
      .followers(shard)
      .find((id) => nodes.states().every(({ leader }) => leader !== id))!;
    await nodes.handOver(shard, successor);
    const ask = await nodes.connect(successor);
    expect((await listed(ask))[shard]).toEqual([successor, master]);
    nodes.kill(master);
    expect((await listed(ask)).map(({ length }) => length)).toEqual([2, 2, 2].with(shard, 1));
  },
);

test('no master lacks a replica while another has two, whatever the nodes, shards and zones', () => {
  const lacking: string[] = [];
  for (const zones of [1, 2, 3])
    for (let size = 2; size <= 9; size += 1)
      for (let shards = 1; 2 * shards <= size; shards += 1) {
        const nodes = Array.from({ length: size }, (_, at) => ({
          name: `n${at + 1}`,
          weight: 1,
          zone: `z${at % zones}`,
        }));
        const placement = placeShards(nodes, { shards, replicas: 3 }, PLACEMENT_ALGORITHM);
        const masters = mastersOfReplicas(placement.map((holders) => ({ master: holders[0]!, holders })));
        if (new Set(masters.values()).size < shards)
          lacking.push(`${size} nodes, ${shards} shards, ${zones} zones`);
      }
  expect(lacking).toEqual([]);
});

test('with redirects, nothing that a client sends to a replica changes a key', async () => {
  const nodes = await start(3, 1);
  const [ask, key] = [await nodes.connect(nodes.followers(0)[0]!), nodes.keyOf(0)];
  const inScript = expect.stringContaining(READ_ONLY.slice(1));
  const moved = expect.stringMatching(/^-MOVED/);
  expect(await ask('FLUSHALL', 'FLUSHDB', 'SWAPDB 0 1', 'MULTI', 'FLUSHALL', 'DISCARD')).toEqual([
    ...[READ_ONLY, READ_ONLY, READ_ONLY, 'OK', READ_ONLY, 'OK'],
  ]);
  expect(await ask('FUNCTION FLUSH', 'SCRIPT FLUSH')).toEqual([READ_ONLY, 'OK']);
  const write = ['EVAL', WRITE, '1', key];
  expect(await ask(['EVAL', "return redis.call('flushall')", '0'], write, 'READONLY', write)).toEqual([
    ...[inScript, moved, 'OK', inScript],
  ]);
  expect(await ask(write.with(1, `#!lua\n${WRITE}`), 'MULTI', write, 'EXEC', 'WAIT 0 0')).toEqual([
    ...[moved, 'OK', 'QUEUED', [inScript], expect.stringMatching(/^-ERR WAIT cannot be used with replica/)],
  ]);
  expect(await nodes.ask('n1', `GET ${key}`)).toEqual(['1']);
  expect(await ask('SHARD SELECT ALL', write, 'FLUSHALL')).toEqual(['OK', 'OK', 'OK']);
});

test('a flush that was queued on a master is refused once that is a replica', async () => {
  const nodes = await start(3, 1);
  const ask = await nodes.connect(nodes.leader(0));
  await ask('MULTI', 'FLUSHALL');
  await nodes.handOver(0, nodes.followers(0)[0]!);
  expect(await ask('EXEC', 'DBSIZE')).toEqual([READ_ONLY, 1]);
});

test('without redirects, a replica forwards writes, and says that it is not read-only', async () => {
  const nodes = await start(3, 1, false);
  const ask = await nodes.connect(nodes.followers(0)[0]!);
  expect(await ask('INFO replication', 'SET a 1', 'DBSIZE')).toEqual([
    ...[expect.stringMatching(/role:slave.*slave_read_only:0/s), 'OK', 2],
  ]);
});

test('without redirects, a replica does not flush for an application', async () => {
  const nodes = await start(3, 1, false);
  const follower = await nodes.startServer(nodes.followers(0)[0]!);
  const ask = await nodes.connectTo(follower);
  expect(await ask('FLUSHALL', 'FLUSHDB', 'SWAPDB 0 1', 'MULTI', 'FLUSHALL', 'DISCARD', 'SET a 1')).toEqual([
    ...[READ_ONLY, READ_ONLY, READ_ONLY, 'OK', READ_ONLY, 'OK', 'OK'],
  ]);
  for (const first of [`CLIENT SETNAME ${TOOL_NAME}`, 'ENDPOINT CLUSTER 7000', 'SHARD SELECT ALL'])
    expect((await (await nodes.connectTo(follower))(first, 'FLUSHALL'))[1], first).toBe('OK');
  expect(await (await nodes.connect(nodes.leader(0)))('FLUSHALL')).toEqual(['OK']);
});

test('a replica does not call itself one to a client of the endpoint, for which it flushes', async () => {
  const nodes = await start(3, 1);
  const ask = await nodes.connect(nodes.followers(0)[0]!);
  expect(
    (await ask('ENDPOINT CLUSTER 7000', 'SHARD DEFAULT ALL', 'CLUSTER NODES', 'FLUSHALL')).slice(2),
  ).toEqual([...[expect.stringContaining('myself,master'), 'OK']]);
});

test('a node that follows several masters goes to the one that would have the fewest replicas', () => {
  const shards = [
    { master: 'a', holders: ['a', 'b', 'x', 'y'] },
    { master: 'b', holders: ['b', 'x'] },
  ];
  expect(Object.fromEntries(mastersOfReplicas(shards))).toEqual({ x: 'b', y: 'a' });
});

test.each([
  { replicas: 1, size: 2 },
  { replicas: 2, size: 3 },
])('after WAIT $replicas, all replicas of $size nodes show the write', async ({ replicas, size }) => {
  const nodes = await start(size, 1);
  const key = nodes.keyOf(0);
  const master = await nodes.connect(nodes.leader(0));
  const readers = [];
  for (const id of nodes.followers(0)) readers.push(await nodes.connect(id));
  for (const ask of readers) await ask('READONLY');
  // For a while, the followers get the entry, but not the news that it is committed.
  const untilMs = nodes.nowMs + 40;
  const committed = nodes.node(nodes.leader(0)).engine.shards.replicaOf(0)!.status().commitIndex;
  nodes.carries = ({ message }) =>
    nodes.nowMs >= untilMs ||
    isOfMetadataGroup(message) ||
    !(
      message.type === 'raft' &&
      message.message.type === 'appendEntries' &&
      message.message.leaderCommit > committed
    );
  expect(await master(`SET ${key} 2`, `WAIT ${replicas} 0`)).toEqual(['OK', replicas]);
  for (const ask of readers) expect(await ask(`GET ${key}`)).toEqual(['2']);
});

test('WAIT 1 waits for the one listed replica, although another follower has the write', async () => {
  const nodes = await start(6, 3);
  for (const shard of [0, 1, 2]) {
    const [key, master] = [nodes.keyOf(shard), await nodes.connect(nodes.leader(shard))];
    const replica = (await listed(master))[shard]![1]!;
    const reader = await nodes.connect(replica);
    const untilMs = nodes.nowMs + 40;
    nodes.carries = ({ message, to }) => nodes.nowMs >= untilMs || to !== replica || message.type !== 'raft';
    expect(await master(`SET ${key} 2`, 'WAIT 1 0')).toEqual(['OK', expect.any(Number)]);
    expect(await reader('READONLY', `GET ${key}`)).toEqual(['OK', '2']);
  }
});
