/** A shard whose slots migrate, as clients see it. `test/process/beside-redis-cluster` compares the replies with those of Redis. */
import { expect, test } from 'vitest';
import { keySlot } from '../../../../src/base/resp/key-slot.js';
import { movesAt } from '../../../../src/contracts/faults/migration-rule.js';
import { keyInShard, slotsOf } from '../../../../src/contracts/shards/slots.js';
import type { RaftEngine } from '../../../../src/server/replica/engines/raft/raft-engine.js';
import type { Host } from '../harness.js';
import { portOf, ServedShards } from './served-shards.js';

const SHARDS = 3;
/** So long that a test stays at the share of the time at which it began. */
const FOR_MS = 100 * 3_600_000;
const TRY_AGAIN = '-TRYAGAIN Multiple keys request during rehashing of slot';

const TAG = keyInShard(0, SHARDS, 'tag');
const KEYS = Array.from({ length: 100 }, (_, at) => `{${TAG}}${at}`);
/** Halfway, the early keys have moved and the late ones have not. */
const [early = '', early2 = ''] = KEYS.filter((key) => movesAt(key) < 0.4);
const [late = '', late2 = '', absent = ''] = KEYS.filter((key) => movesAt(key) > 0.6);
const redirection = (code: string, node: string): string =>
  `-${code} ${keySlot(TAG)} 127.0.0.1:${portOf(node)}`;

async function halfway(nodeCount = 3) {
  const nodes = new ServedShards(nodeCount, SHARDS);
  nodes.redirects = true;
  await nodes.up();
  const source = nodes.leader(0);
  const leads = (id: string): number => Number(nodes.states().some(({ leader }) => leader === id));
  const [target = '', third = ''] = nodes.followers(0).sort((one, other) => leads(one) - leads(other));
  const hosts = new Map<string, Host>();
  for (const id of nodes.ids) hosts.set(id, await nodes.startServer(id));
  const connect = (id: string) => nodes.connectTo(hosts.get(id)!);
  const [atSource, atTarget, atThird] = [await connect(source), await connect(target), await connect(third)];
  await atSource(...[early, early2, late, late2].map((key) => `SET ${key} old`));
  const heal = (): void => {
    for (const { server } of hosts.values()) server.setFaults([]);
  };
  const migrate = (share: number): void => {
    const rule = { shard: 0, target, forMs: FOR_MS };
    const fault = { of: 'slots', rule, id: 'f1', sinceMs: Date.now() - share * FOR_MS } as const;
    for (const { server } of hosts.values()) server.setFaults([fault]);
  };
  const endOfTime = (): void => {
    migrate(1);
    heal();
  };
  migrate(0.5);
  const moved = (node: string): string => redirection('MOVED', node);
  const ask = redirection('ASK', target);
  return {
    nodes,
    hosts,
    source,
    target,
    third,
    connect,
    atSource,
    atTarget,
    atThird,
    heal,
    migrate,
    endOfTime,
    ask,
    moved,
  };
}

test('the source answers ASK for more and more keys', async () => {
  const { ask, atSource, migrate } = await halfway();
  await atSource('SHARD SELECT ALL', ...KEYS.map((key) => `SET ${key} 1`), 'SHARD SELECT LED');
  const counts: number[] = [];
  for (const share of [0, 0.3, 0.6, 0.9]) {
    migrate(share);
    counts.push((await atSource(...KEYS.map((key) => `GET ${key}`))).filter((reply) => reply === ask).length);
  }
  expect(counts).toEqual([0, expect.closeTo(33, -1.5), expect.closeTo(67, -1.5), 100]);
});

test('ASKING admits one command at the target, and nothing at another node', async () => {
  const { atTarget, atThird, moved, source } = await halfway();
  const get = `GET ${early}`;
  expect(await atTarget(get, 'ASKING', get, get)).toEqual([moved(source), 'OK', 'old', moved(source)]);
  for (const between of ['PING', 'NONSENSE', 'GET'])
    expect((await atTarget('ASKING', between, get))[2], between).toBe(moved(source));
  expect(await atThird('ASKING', get)).toEqual(['OK', moved(source)]);
});

test('ASKING admits a whole transaction, but not from within one', async () => {
  const { atTarget, moved, source } = await halfway();
  const replies = await atTarget(
    'ASKING',
    'MULTI',
    `SET ${early} new`,
    `GET ${early2}`,
    'EXEC',
    `GET ${early}`,
  );
  expect(replies.slice(4)).toEqual([['OK', 'old'], moved(source)]);
  expect((await atTarget('MULTI', 'ASKING', 'EXEC', `GET ${early}`))[3]).toBe(moved(source));
});

test('a key that is missing at the source never returns to it, so its writes keep their order', async () => {
  const { ask, atSource, atTarget } = await halfway();
  expect(await atSource(`GET ${late}`, `SET ${absent} 1`)).toEqual(['old', ask]);
  const replies = await atTarget('ASKING', `SET ${absent} 1`, 'ASKING', `MGET ${absent} ${early}`);
  expect(replies).toEqual(['OK', 'OK', 'OK', ['1', 'old']]);
  expect(await atSource(`SET ${absent} 2`)).toEqual([ask]);
});

test('commands, scripts, WATCH and EXEC with keys on both sides get TRYAGAIN, and do nothing', async () => {
  const { ask, atSource, atTarget } = await halfway();
  const script = ['EVAL', "return redis.call('del', KEYS[1])", '2', late, early];
  for (const request of [`DEL ${late} ${early}`, script, `WATCH ${late} ${early}`]) {
    expect(await atSource(request)).toEqual([TRY_AGAIN]);
    expect(await atTarget('ASKING', request)).toEqual(['OK', TRY_AGAIN]);
  }
  expect((await atTarget('ASKING', 'MULTI', `DEL ${late}`, `DEL ${early}`, 'EXEC'))[4]).toBe(TRY_AGAIN);
  expect(await atSource(`MGET ${late} ${late2}`, `MGET ${early} ${early2}`)).toEqual([['old', 'old'], ask]);
});

test('a transaction whose key moves before EXEC is sent to the target as a whole', async () => {
  const { ask, atSource, atTarget, migrate } = await halfway();
  await atSource(`WATCH ${late}`, 'MULTI', `SET ${late} new`);
  migrate(0.95);
  expect(await atSource('EXEC', 'EXEC')).toEqual([ask, '-ERR EXEC without MULTI']);
  expect(await atTarget('ASKING', `GET ${late}`)).toEqual(['OK', 'old']);
});

test('the endpoint and the tools, which select their shards, get no ASK', async () => {
  const { connect, source } = await halfway();
  for (const greeting of ['SHARD DEFAULT ALL', 'SHARD SELECT 0']) {
    const replies = await (await connect(source))(greeting, `MGET ${early} ${late}`, `GET ${absent}`);
    expect(replies).toEqual(['OK', ['old', 'old'], null]);
  }
});

test('only the source and the target mark the slots, and a scan finds each key once', async () => {
  const { atSource, atTarget, atThird } = await halfway();
  const [[sourceId], [targetId]] = [await atSource('CLUSTER MYID'), await atTarget('CLUSTER MYID')];
  const marks: unknown[] = [];
  const keys: string[] = [];
  for (const ask of [atSource, atTarget, atThird]) {
    const [lines, own] = (await ask('CLUSTER NODES', 'KEYS *')) as [string, string[]];
    marks.push(lines.match(/\[.*?\]/g));
    keys.push(...own);
  }
  const slots = Array.from({ length: slotsOf(0, SHARDS)[1] + 1 }, (_, slot) => slot);
  expect(marks).toEqual([
    slots.map((slot) => `[${slot}->-${targetId}]`),
    slots.map((slot) => `[${slot}-<-${sourceId}]`),
    null,
  ]);
  expect(keys.sort()).toEqual([early, early2, late, late2].sort());
});

test('at the end, the target leads and stays the leader, and a blocked client gets MOVED', async () => {
  const { atSource, atTarget, atThird, endOfTime, heal, hosts, moved, nodes, source, target } =
    await halfway();
  heal();
  const blocked = await hosts.get(source)!.connect();
  blocked.send(`BLPOP ${absent} 0`);
  while (!String(await atSource('INFO clients')).includes('blocked_clients:1'));
  endOfTime();
  await nodes.until(() => nodes.leader(0) === target);
  await nodes.pass(10_000);
  expect(await blocked.next(1)).toEqual([moved(target)]);
  const get = `GET ${late}`;
  expect([await atSource(get), await atThird(get), await atTarget(get)].flat()).toEqual([
    moved(target),
    moved(target),
    'old',
  ]);
  expect(String(await atTarget('CLUSTER NODES'))).not.toContain('[');
});

test('the source takes no key back while it hands over', async () => {
  const { atSource, endOfTime, hosts, nodes, source, target } = await halfway();
  const client = await hosts.get(source)!.connect();
  endOfTime();
  const leaders = new Set<unknown>();
  while (!leaders.has(target)) {
    leaders.add(nodes.node(source).engine.shards?.all[0]?.leader);
    expect(await client.call(`SET ${late} new`)).toMatch(/^-(ASK|MOVED)/);
    await nodes.pass(1);
  }
  expect(await atSource('SHARD SELECT ALL', `GET ${late}`)).toEqual(['OK', 'old']);
});

test('healing leaves the source as the only owner, with what was written at the target', async () => {
  const { atSource, atTarget, heal, moved, nodes, source } = await halfway();
  await atTarget('ASKING', `SET ${absent} new`);
  heal();
  await nodes.pass(3000);
  expect(await atSource(`MGET ${absent} ${early} ${late}`)).toEqual([['new', 'old', 'old']]);
  expect(await atTarget('ASKING', `GET ${absent}`)).toEqual(['OK', moved(source)]);
});

test('while the target is down, the source serves all keys, and keeps them at the end', async () => {
  const { atSource, endOfTime, nodes, source, target } = await halfway();
  nodes.kill(target);
  expect(await atSource(`MGET ${early} ${late} ${absent}`)).toEqual([['old', 'old', null]]);
  endOfTime();
  await nodes.start(target);
  await nodes.pass(3000);
  expect([nodes.leader(0), ...(await atSource(`GET ${early}`))]).toEqual([source, 'old']);
});

test('another leader of the shard becomes the source', async () => {
  const { ask, atSource, atTarget, atThird, endOfTime, moved, nodes, source, target, third } =
    await halfway();
  nodes
    .node(source)
    .engine.shards?.replicaOf(0)
    ?.transferLeadership(third, () => {});
  await nodes.until(() => nodes.leader(0) === third);
  await nodes.pass(100);
  const get = `GET ${early}`;
  expect([await atSource(get), await atThird(get), await atTarget('ASKING', get)].flat()).toEqual([
    moved(third),
    ask,
    'OK',
    'old',
  ]);
  endOfTime();
  await nodes.until(() => nodes.leader(0) === target);
});

test('a target that has won an election meanwhile keeps the shard when the source is back', async () => {
  const { endOfTime, nodes, source, target } = await halfway();
  const engine = nodes.node(source).engine.shards?.replicaOf(0) as RaftEngine;
  engine.transferLeadership(target, () => {}, false);
  await nodes.until(() => nodes.leader(0) === target);
  endOfTime();
  await nodes.pass(10_000);
  expect(nodes.leader(0)).toBe(target);
});

test('a replica is a master without slots while it is the target', async () => {
  const { atSource, atTarget, heal } = await halfway(7);
  const [id] = await atTarget('CLUSTER MYID');
  const [role, count] = await atTarget('ROLE', 'DBSIZE');
  expect([role, count]).toEqual([expect.arrayContaining(['master']), 0]);
  expect(String(await atSource('CLUSTER NODES'))).toMatch(
    new RegExp(`^${id} \\S+ master - .* connected$`, 'm'),
  );
  heal();
  expect(await atTarget('ROLE')).toEqual([expect.arrayContaining(['slave'])]);
});
