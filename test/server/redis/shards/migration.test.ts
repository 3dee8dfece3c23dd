/** A shard whose slots migrate, as clients see it. `test/process/beside-redis-cluster` compares the replies with those of Redis. */
import { expect, onTestFinished, test, vi } from 'vitest';
import { keySlot } from '../../../../src/base/resp/key-slot.js';
import { movesAt } from '../../../../src/contracts/faults/migration-rule.js';
import { keyInShard, slotsOf } from '../../../../src/contracts/shards/slots.js';
import { Topology } from '../../../../src/server/redis/shards/topology.js';
import type { RaftEngine } from '../../../../src/server/replica/engines/raft/raft-engine.js';
import { type Host, until } from '../harness.js';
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

const NOT_LOCAL = expect.stringContaining('-ERR Script attempted to access a non local key');
const SPLIT = expect.stringContaining("-ERR Unable to execute command 'mget' in script because undeclared");
/** A script that declares `key` unless that is null, and makes the calls. */
function calling(key: string | null, ...calls: string[]): string[] {
  const lines = calls.map((call) => `reply = redis.call('${call.replaceAll(' ', "', '")}')`);
  return ['EVAL', `local reply ${lines.join(' ')} return reply`, ...(key === null ? ['0'] : ['1', key])];
}

async function halfway(nodeCount = 3) {
  const nodes = new ServedShards(nodeCount, SHARDS);
  nodes.redirects = true;
  const hosts = new Map<string, Host>();
  nodes.interpreter = {
    ...nodes.interpreter,
    movingKeysOf: (shard) => hosts.get(nodes.leader(shard))?.server.movingKeysOf(shard),
  };
  await nodes.up();
  const source = nodes.leader(0);
  const leads = (id: string): number => Number(nodes.states().some(({ leader }) => leader === id));
  const [target = '', third = ''] = nodes.followers(0).sort((one, other) => leads(one) - leads(other));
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

test('at the source, a script can use only the keys that are still there', async () => {
  const { ask, atSource } = await halfway();
  const calls = [
    `get ${late2}`,
    `get ${early}`,
    `set ${absent} 1`,
    `mget ${late} ${early}`,
    `spublish ${absent} 1`,
  ];
  for (const declared of [late, null])
    expect(await atSource(...calls.map((call) => calling(declared, call)))).toEqual([
      ...['old', NOT_LOCAL, NOT_LOCAL, SPLIT, 0],
    ]);
  const read = calling(late, `get ${early}`);
  expect(await atSource(read.with(0, 'EVAL_RO'), 'MULTI', read, 'EXEC')).toEqual([
    ...[NOT_LOCAL, 'OK', 'QUEUED', [NOT_LOCAL]],
  ]);
  expect(await atSource(calling(late, `del ${late}`, `set ${late} new`), `GET ${late}`)).toEqual([
    NOT_LOCAL,
    ask,
  ]);
  expect((await atSource('MULTI', `DEL ${late2}`, calling(late2, `get ${late2}`), 'EXEC'))[3]).toEqual([
    1,
    NOT_LOCAL,
  ]);
});

test('at the target, a script can create keys, but combines only those that have arrived', async () => {
  const { ask, atSource, atTarget, moved, source } = await halfway();
  expect(await atTarget(calling(early, `get ${early}`))).toEqual([moved(source)]);
  const asking = async (...calls: string[]) => (await atTarget('ASKING', calling(early, ...calls)))[1];
  expect(await asking(`mget ${early} ${absent}`)).toEqual(SPLIT);
  expect(await asking(`mget ${early} ${late}`)).toEqual(SPLIT);
  expect(await asking(`set ${absent} 1`, `mget ${early2} ${absent}`)).toEqual(['old', '1']);
  expect(await atSource(`GET ${absent}`)).toEqual([ask]);
  const keyless = calling(null, `get ${early}`);
  expect(await atTarget(keyless, 'ASKING', keyless)).toEqual([NOT_LOCAL, 'OK', 'old']);
});

test('a script that the source has admitted may use its keys, even if they leave before it runs', async () => {
  const { atSource, hosts, migrate, nodes, source } = await halfway();
  expect(await atSource(`DEL ${late}`, calling(late, `get ${late}`))).toEqual([1, null]);
  const client = await hosts.get(source)!.connect();
  client.send(calling(late2, `get ${late2}`));
  while (!String(await (await hosts.get(source)!.connect()).call('CLIENT LIST')).includes('cmd=eval'));
  migrate(0.95);
  while (client.replies.length === 0) await nodes.pass(1);
  expect(await client.next(1)).toEqual(['old']);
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
    const replies = await (await connect(source))(
      greeting,
      `MGET ${early} ${late}`,
      `GET ${absent}`,
      calling(late, `get ${early}`),
    );
    expect(replies).toEqual(['OK', ['old', 'old'], null, 'old']);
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

test('a replica that is the target has one slot from the start, so that clients know it as a master', async () => {
  const { atSource, atTarget, atThird, heal, target } = await halfway(7);
  const [id] = await atTarget('CLUSTER MYID');
  const [role, count] = await atTarget('ROLE', 'DBSIZE');
  expect([role, count]).toEqual([expect.arrayContaining(['master']), 0]);
  for (const ask of [atSource, atTarget, atThird]) {
    const [lines, ranges] = (await ask('CLUSTER NODES', 'CLUSTER SLOTS')) as [string, unknown[][]];
    expect(lines).toMatch(new RegExp(`^${id} \\S+ \\S*master - .* connected 0( \\[1-<-.*)?$`, 'm'));
    expect(ranges[0]).toEqual([0, 0, ['127.0.0.1', portOf(target), id, []]]);
    expect(ranges[1]?.slice(0, 2)).toEqual([1, slotsOf(0, SHARDS)[1]]);
  }
  // The empty key is in slot 0, like the tag `06S`.
  const toTarget = `-MOVED 0 127.0.0.1:${portOf(target)}`;
  for (const ask of [atSource, atThird]) expect(await ask(['GET', ''])).toEqual([toTarget]);
  const script = calling('', 'mset {06S}a 1 {06S}b 2');
  expect(await atTarget(['SET', '', '1'], script)).toEqual(['OK', 'OK']);
  heal();
  expect(await atSource(['GET', ''])).toEqual(['1']);
  expect(await atTarget('ROLE')).toEqual([expect.arrayContaining(['slave'])]);
});

test('the target keeps the subscribers of its first slot', async () => {
  const { atTarget, hosts, nodes, target } = await halfway(7);
  const client = await hosts.get(target)!.connect();
  const pushesReach = async (count: number): Promise<void> => {
    while (client.pushes.length < count) await nodes.pass(1);
  };
  client.send('HELLO 3', 'SSUBSCRIBE 06S');
  await pushesReach(1);
  const checks = vi.spyOn(Topology.prototype, 'served');
  onTestFinished(() => checks.mockRestore());
  await until(() => checks.mock.calls.length > 0);
  await nodes.pass(100);
  await atTarget('SPUBLISH 06S news');
  await pushesReach(2);
  expect(client.pushes[1]).toEqual(['smessage', '06S', 'news']);
});
