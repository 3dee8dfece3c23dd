/** A move deletes only what it knows to be absent from its source, and names the real cause if it cannot finish. */

import { setTimeout as sleep } from 'node:timers/promises';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { keySlot } from '../../src/base/resp/key-slot.js';
import { findProgram } from '../../src/base/system/programs.js';
import type { ClusterStatus } from '../../src/cluster/api/status.js';
import { freePort } from '../cluster/local/free-ports.js';
import { type Answer, startProxy } from '../cluster/transfer/redis/changed-replies.js';
import {
  HOST,
  senderTo,
  startProgram,
  startRedisCluster,
  startServer,
} from '../cluster/transfer/redis/redis-servers.js';
import type { Send } from '../cluster/transfer/sample-keys.js';
import { eventually } from '../eventually.js';
import { hasRivals, NEEDS_RIVALS } from '../process/redis-comparison/rivals.js';
import { EtcdCluster, hasEtcd } from '../server/etcd/etcd-cluster.js';
import { Conclave, type Failure, type Outcome } from './conclave.js';

const hasRedis = findProgram('redis-server', process.env) !== null;
const CURRENT_REDIS = process.env.CONCLAVE_CURRENT_REDIS ?? '';
let conclave: Conclave;

beforeEach(() => {
  conclave = new Conclave();
});

afterEach(() => conclave.remove());

interface Server {
  readonly port: number;
  readonly send: Send;
}

const urlOf = (port: number): string => `redis://${HOST}:${port}`;
const serverAt = (port: number): Server => ({ port, send: senderTo(port) });

/** Each of the keys has its name as its value. */
async function start(keys: readonly string[], ...options: readonly string[]): Promise<Server> {
  const server = serverAt(await startServer('--repl-diskless-sync-delay', '0', ...options));
  for (const key of keys) await server.send(['SET', key, key]);
  return server;
}

async function startReplica({ port }: Server): Promise<Server> {
  const replica = await start([], '--replicaof', HOST, String(port));
  await eventually(async () => expect(await replica.send(['INFO'])).toContain('master_link_status:up'));
  return replica;
}

function wipeArguments(from: number, to: number): string[] {
  return ['move', '--from', urlOf(from), '--to', urlOf(to), '--wipe', '--yes'];
}

function wipe(from: number, to: number, ...flags: readonly string[]): Promise<Outcome> {
  return conclave.run([...wipeArguments(from, to), ...flags]);
}

async function keysOf({ send }: Server): Promise<readonly string[]> {
  return ((await send(['KEYS', '*'])) as string[]).sort();
}

/** Fails unless the move ends with an error and the target keeps the key `k`. */
async function refusal(from: number, ...flags: readonly string[]): Promise<Failure> {
  const target = await start(['k']);
  const failure = await conclave.failure(...wipeArguments(from, target.port), ...flags);
  expect([await keysOf(target), failure.exit]).toEqual([['k'], 1]);
  return failure;
}

describe.skipIf(!hasRedis)('a replica as the source (needs redis-server)', () => {
  test('is refused if it has never synced', async () => {
    const replica = await start([], '--replicaof', HOST, String(await freePort()));
    expect((await refusal(replica.port)).message).toContain('link to its master is down');
  });

  test('is refused if its link is down, and so is its own replica', async () => {
    const master = await start(['old']);
    const replica = await startReplica(master);
    const second = await startReplica(replica);
    await master.send(['ACL', 'SETUSER', 'default', '-psync', '-sync']);
    await master.send(['CLIENT', 'KILL', 'TYPE', 'replica']);
    await master.send(['SET', 'k', 'k']);
    await eventually(async () => expect(await replica.send(['INFO'])).toContain('master_link_status:down'));
    for (const { port } of [replica, second]) {
      const target = await start(['k']);
      expect((await wipe(port, target.port)).stderr).toContain('link to its master is down');
      expect(await keysOf(target)).toContain('k');
    }
  });

  test('loses no key that it has not received yet, and works once it has caught up', async () => {
    const master = await start(['old']);
    const [replica, target] = [await startReplica(master), await start(['k', 'surplus'])];
    await master.send(['SET', 'k', 'k']);
    const stalled = await startProxy(replica.port, async (command, send) => {
      if (command[0] === 'SCAN') return ['0', ['old']];
      return command[1] === 'k' ? 'none' : send(command);
    });
    expect((await wipe(stalled, target.port)).code).toBe(1);
    expect(await keysOf(target)).toEqual(['k', 'old']);
    await eventually(async () => expect(await keysOf(replica)).toContain('k'));
    expect((await wipe(replica.port, target.port)).code).toBe(0);
  });

  test('deletes nothing if its master cannot be asked', async () => {
    const master = await start([]);
    const replica = await startReplica(master);
    await master.send(['CONFIG', 'SET', 'requirepass', 'other']);
    expect((await refusal(replica.port)).message).toContain('must confirm that a key does not exist');
  });
});

describe.skipIf(!hasRedis)('a server as the source (needs redis-server)', () => {
  test('is refused while it loads its keys', async () => {
    const slowly = ['--key-load-delay', '100000', '--loading-process-events-interval-bytes', '1024'];
    const source = await start([], '--enable-debug-command', 'yes', '--rdbcompression', 'no', ...slowly);
    await source.send(['DEBUG', 'POPULATE', '2000', 'key', '2000']);
    const watcher = senderTo(source.port, { enableReadyCheck: false });
    source.send(['DEBUG', 'RELOAD']).catch(() => undefined);
    await eventually(async () => expect(await watcher(['INFO'])).toMatch(/^loading:1/m));
    expect((await refusal(source.port)).message).toContain('is loading');
  });

  test('loses no key that a scan hides', async () => {
    const [source, target] = [await start(['k']), await start(['k', 'surplus'])];
    const hiding: Answer = async (command, send) => (command[0] === 'SCAN' ? ['0', []] : send(command));
    expect((await wipe(await startProxy(source.port, hiding), target.port)).code).toBe(1);
    expect(await keysOf(target)).toEqual(['k']);
  });

  test('stops the move if it comes back empty from a restart', async () => {
    const [source, restarted, target] = [await start(['k']), await start([]), await start([])];
    let hasRestarted = false;
    const restarting: Answer = async (command, send) => {
      if ((await target.send(['DBSIZE'])) === 0 && !hasRestarted) return send(command);
      // It happens between two passes, each of which begins with this command.
      hasRestarted ||= command.join(' ') === 'INFO server';
      return (hasRestarted ? restarted.send : send)(command);
    };
    const port = await startProxy(source.port, restarting);
    expect(await conclave.failure(...wipeArguments(port, target.port))).toMatchObject({
      code: 'SOURCE_RESTARTED',
    });
    expect(await keysOf(target)).toEqual(['k']);
  });

  test('leaves the target its keys of a type that cannot be copied, unless the source lacks them', async () => {
    const withModule: Answer = async (command, send) => {
      const reply = await send(command);
      return command[0] === 'TYPE' && command[1]!.startsWith('json') && reply !== 'none'
        ? 'ReJSON-RL'
        : reply;
    };
    const source = await start(['json:both', 'json:new', 'plain']);
    const from = await startProxy(source.port, withModule);
    for (const hasModule of [true, false]) {
      const target = await start(['json:both', 'json:surplus']);
      const to = hasModule ? await startProxy(target.port, withModule) : target.port;
      const { code, stdout } = await wipe(from, to, '--json');
      expect(await keysOf(target)).toEqual(['json:both', 'plain']);
      const result = JSON.parse(stdout);
      expect(result).toMatchObject({ copied: 1, deleted: 1, unsupported: [{ type: 'ReJSON-RL', keys: 2 }] });
      expect([code, result.to.digest]).toEqual([1, result.from.digest]);
    }
  });

  test('leaves out and names only the hashes whose fields really expire, if the target cannot hold them', async () => {
    const [source, target] = [await start([]), await start([])];
    for (const key of ['a:persisted', 'b:expiring', 'b:too'])
      await source.send(['HSET', key, 'field', 'value']);
    const likeRedis8 = await startProxy(source.port, async (command, send) => {
      if (command[0] === 'HPEXPIRETIME') return [command[1]!.startsWith('b:') ? 4_000_000_000_000 : -1];
      const reply = await send(command);
      return command[0] === 'INFO' ? String(reply).replace(/^db0:.*/m, '$&,subexpiry=2') : reply;
    });
    const other = await start(['b:too']);
    const likeRedis7 = await startProxy(other.port, (command, send) =>
      send(command[0] === 'HPEXPIREAT' ? ['NOSUCHCOMMAND'] : command),
    );
    const { code, hint, message } = await conclave.failure(...wipeArguments(likeRedis8, likeRedis7));
    expect([code, hint]).toEqual(['NOT_SUPPORTED', expect.stringContaining('HPERSIST')]);
    expect(message.match(/(?<=^ {2}).*/gm)?.sort()).toEqual(['b:expiring', 'b:too']);
    expect(await keysOf(other)).toEqual(['a:persisted']);
    expect((await wipe(likeRedis8, target.port, '--prefix', 'a:')).code).toBe(0);
    expect(await keysOf(target)).toEqual(['a:persisted']);
  });
});

describe.skipIf(!hasRedis)('a Redis Cluster (needs redis-server)', () => {
  test('is refused at every stage of a migration to a node without slots', async () => {
    const ports = await startRedisCluster([], 1);
    const [owner, empty] = ports.map(serverAt) as [Server, Server];
    const [ownerId, emptyId] = [await owner.send(['CLUSTER', 'MYID']), await empty.send(['CLUSTER', 'MYID'])];
    const setSlot = ['CLUSTER', 'SETSLOT', String(keySlot('k'))];
    await owner.send(['SET', 'k', 'k']);
    await empty.send([...setSlot, 'IMPORTING', String(ownerId)]);
    await owner.send([...setSlot, 'MIGRATING', String(emptyId)]);
    await owner.send(['MIGRATE', HOST, String(empty.port), 'k', '0', '30000']);
    expect((await refusal(owner.port)).message).toContain('is being moved');
    await owner.send([...setSlot, 'STABLE']);
    expect((await refusal(owner.port)).message).toContain('is being moved');
    await empty.send([...setSlot, 'STABLE']);
    expect((await refusal(owner.port)).message).toContain('has the key k, but not its slot');
    await owner.send(['CLUSTER', 'DELSLOTS', '0']);
    expect((await refusal(owner.port)).message).toContain('does not serve all its slots');
  });

  test.each(['unknown-endpoint', 'hostname'])(
    'is source and target if it prefers the endpoint %s',
    async (type) => {
      const [port = 0] = await startRedisCluster(['--cluster-preferred-endpoint-type', type]);
      const [first, last] = [await start(['a', 'b', 'c']), await start([])];
      for (const [from, to] of [
        [first.port, port],
        [port, last.port],
      ] as const)
        expect(await conclave.start(wipeArguments(from, to)).outcome).toMatchObject({ code: 0 });
      expect(await keysOf(last)).toEqual(['a', 'b', 'c']);
    },
  );

  test('with several databases, as in Valkey, is target and source, and needs hash tags', async () => {
    const [first, node, last] = [await start([]), await start([]), await start([])];
    const port: number = await startProxy(node.port, async (command, send) => {
      if (command[0] === 'INFO')
        return String(await send(command)).replace('mode:standalone', 'mode:cluster');
      if (command[0] !== 'CLUSTER') return send(command);
      if (command[1] === 'INFO') return 'cluster_state:ok cluster_slots_ok:16384';
      return command[1] === 'NODES' ? `id ${HOST}:${port}@1 myself,master - 0 0 1 connected 0-16383` : [];
    });
    await senderTo(first.port, { db: 1 })(['SET', 'k', 'one']);
    expect((await wipe(first.port, port)).stdout.match(/hash tags/g)).toHaveLength(1);
    expect((await wipe(port, last.port)).stdout).not.toContain('hash tags');
    expect(await senderTo(last.port, { db: 1 })(['GET', 'k'])).toBe('one');
  });

  test('of one node, which does not know its own address, is a source', async () => {
    const node = await start([], '--cluster-enabled', 'yes', '--cluster-port', String(await freePort()));
    await node.send(['CLUSTER', 'ADDSLOTSRANGE', '0', '16383']);
    await eventually(() => node.send(['SET', 'k', 'k']));
    const target = await start([]);
    expect(await conclave.start(wipeArguments(node.port, target.port)).outcome).toMatchObject({ code: 0 });
    expect(await keysOf(target)).toEqual(['k']);
  });
});

describe.skipIf(!hasRedis)('a node of conclave as the source (needs redis-server)', () => {
  test.skipIf(!hasEtcd)(
    'is refused if it is a gateway whose etcd is stopped (needs etcd)',
    async ({ onTestFinished }) => {
      const etcd = EtcdCluster.start([
        await freePort(),
        await freePort(),
        await freePort(),
        await freePort(),
      ]);
      onTestFinished(() => etcd.stop());
      etcd.startGateways();
      const { member, port } = etcd.nodes[0]!;
      const send = senderTo(port);
      await eventually(() => send(['SET', 'k', 'k']));
      await member.kill();
      await refusal(port);
    },
  );

  test.each(['raft', 'paxos'])(
    'is refused if it is cut off and has missed the keys, under %s',
    async (engine) => {
      const { nodes }: ClusterStatus = await conclave.json('up', '--engine', engine);
      await conclave.output('fault', 'isolate', 'n3');
      await eventually(() => conclave.output('put', 'k', 'k', '--at', 'n1'));
      await refusal(nodes[2]!.port);
    },
  );
});

describe.skipIf(!hasRedis)('a move finishes, or says why not (needs redis-server)', () => {
  test('although Redis closes idle connections', async () => {
    const [source, target] = [await start(['k']), await start([], '--timeout', '1')];
    const slow = await startProxy(source.port, async (command, send) => {
      if (command[0] === 'GETRANGE') await sleep(2500);
      return send(command);
    });
    expect(await wipe(slow, target.port)).toMatchObject({ code: 0 });
  });

  test('for users who have only the keys of the prefix', async () => {
    const [source, target] = [await start(['app:1', 'other']), await start(['app:2', 'foreign'])];
    for (const { send } of [source, target])
      await send(['ACL', 'SETUSER', 'app', 'on', '>word', '~app:*', '+@read', '+@write', '+info']);
    const [from = '', to = ''] = [source, target].map(({ port }) => `redis://app:word@${HOST}:${port}`);
    const move = ['move', '--from', from, '--to', to, '--wipe', '--yes'];
    expect((await conclave.failure(...move)).hint).toContain('--prefix');
    await conclave.output(...move, '--prefix', 'app:');
    expect(await keysOf(target)).toEqual(['app:1', 'foreign']);
  });

  test('with the latest expiry times, through conclave and back', async () => {
    const [source, target] = [await start([]), await start([])];
    const times = ['9223372036854775807', '9223372036854775000', '1234567890123456789', '9007199254740993'];
    for (const time of times) await source.send(['SET', time, 'v', 'PXAT', time]);
    const { nodes }: ClusterStatus = await conclave.json('up', '--nodes', '1');
    await conclave.output('move', '--from', urlOf(source.port), '--to', 'default');
    for (const port of [source.port, nodes[0]!.port])
      expect(await wipe(port, target.port)).toMatchObject({ code: 0 });
    expect(await senderTo(target.port, { stringNumbers: true })(['PEXPIRETIME', times[0]!])).toBe(times[0]);
  });

  test('if the target is full, and leaves no part of a collection there', async () => {
    const [source, target] = [await start([]), await start([], '--maxmemory', '3mb')];
    await source.send(['RPUSH', 'list', ...Array.from({ length: 5000 }, () => 'x'.repeat(1000))]);
    expect((await conclave.failure(...wipeArguments(source.port, target.port))).hint).toContain('maxmemory');
    expect(await keysOf(target)).toEqual([]);
  });

  test('if a value is too long for Redis, and leaves no outdated one there', async () => {
    const [source, target] = [await start(['k']), await start(['film'], '--proto-max-bulk-len', '1mb')];
    await source.send(['SETRANGE', 'film', '2000000', 'x']);
    expect((await wipe(source.port, target.port)).stderr).toContain('\n  film\n');
    expect(await keysOf(target)).toEqual(['k']);
  });

  test('if the target evicts keys', async () => {
    const source = await start([], '--enable-debug-command', 'yes');
    await source.send(['DEBUG', 'POPULATE', '5000', 'key', '1000']);
    const target = await start([], '--maxmemory', '4mb', '--maxmemory-policy', 'allkeys-random');
    const { code, stdout } = await wipe(source.port, target.port);
    expect([code, stdout]).toEqual([1, expect.stringContaining('evicts keys')]);
  });

  test('if it is the target that keeps changing', async () => {
    const [source, target] = [await start(['k']), await start([])];
    const changing = await startProxy(target.port, async (command, send) => {
      if (command[0] === 'SCAN') await send(['APPEND', 'k', '!']);
      return send(command);
    });
    const { stdout } = await wipe(source.port, changing, '--json');
    expect(JSON.parse(stdout)).toMatchObject({ complete: false, obstacle: 'target' });
  });
});

test.skipIf(!hasRedis)(
  'all keys that are too large are named in one run and left out whole, and the move continues later (needs redis-server)',
  async () => {
    const { port, send } = await start(['short']);
    const { nodes }: ClusterStatus = await conclave.json('up', '--nodes', '1', '--engine', 'paxos');
    const move = ['move', '--from', urlOf(port), '--to', 'default'];
    const longKey = 'query:'.padEnd(70_000, 'x');
    await send(['SETRANGE', 'film', '70000000', 'x']);
    await send(['SADD', longKey, 'member']);
    await send(['RPUSH', 'list', ...Array.from({ length: 40 }, () => 'x'.repeat(100_000))]);
    const { hint, message } = await conclave.failure(...move);
    expect(message.match(/(?<=^ {2})\w+/gm)?.sort()).toEqual(['film', 'list', 'query']);
    expect(hint).toContain('Split');
    expect(await keysOf(serverAt(nodes[0]!.port))).toEqual(['short']);
    await send(['DEL', 'film', longKey]);
    await send(['LTRIM', 'list', '0', '0']);
    expect(await conclave.json(...move)).toMatchObject({ complete: true });
  },
);

describe.skipIf(!hasRedis || CURRENT_REDIS === '')(
  'Redis 8.8 or later (needs CONCLAVE_CURRENT_REDIS)',
  () => {
    async function filled(program: string, ...lines: readonly string[]): Promise<Server> {
      const server = serverAt(await startProgram(program));
      for (const line of lines) await server.send(line.split(' '));
      return server;
    }

    test('a count that it lowers is named, with a correction that lets the move finish', async () => {
      const source = await filled('redis-server', 'XADD s 1-1 a b', 'XGROUP CREATE s g 0 ENTRIESREAD 1000');
      const move = ['move', '--from', urlOf(source.port), '--to', urlOf((await filled(CURRENT_REDIS)).port)];
      const { hint, message } = await conclave.failure(...move);
      expect(message).toContain('group g of the stream s has ENTRIESREAD 1000');
      await source.send(/XGROUP.*/.exec(String(hint))![0].replaceAll('"', '').split(' '));
      expect(await conclave.json(...move)).toMatchObject({ complete: true });
    });

    test('streams are copied, and the state that they lose is named', async () => {
      const source = await filled(
        CURRENT_REDIS,
        'CONFIG SET stream-idmp-duration 3600',
        ...['plain', 'released', 'tuned'].map((key) => `XADD ${key} 1-1 a b`),
        'XGROUP CREATE released g 0',
        'XREADGROUP GROUP g c STREAMS released >',
        'XNACK released g FAIL IDS 1 1-1',
        'XCFGSET tuned IDMP-MAXSIZE 5',
        'XADD once IDMP producer 1 * a b',
      );
      const target = await start([]);
      const { code, stdout } = await wipe(source.port, target.port, '--json');
      const { complete, lost } = JSON.parse(stdout);
      expect([code, complete]).toEqual([1, false]);
      expect(new Set(lost)).toEqual(
        new Set(
          Object.entries({ XNACK: 'released', XCFGSET: 'tuned', IDMP: 'once' }).map(([state, key]) => ({
            state,
            keys: 1,
            names: [key],
          })),
        ),
      );
      expect(await keysOf(target)).toEqual(await keysOf(source));
      expect(await target.send(['XCLAIM', 'released', 'g', 'c', '3600000', '1-1', 'JUSTID'])).toEqual([
        '1-1',
      ]);
    });

    test('--wipe deletes or replaces the hashes of a target whose fields expire', async () => {
      const source = await filled('redis-server', 'HSET same a 1');
      const target = await filled(
        CURRENT_REDIS,
        ...['same', 'surplus'].map((key) => `HSETEX ${key} EX 3600 FIELDS 1 a 1`),
      );
      expect((await wipe(source.port, target.port)).code).toBe(0);
      expect(await keysOf(target)).toEqual(['same']);
      expect(await target.send(['HTTL', 'same', 'FIELDS', '1', 'a'])).toEqual([-1]);
    });
  },
);

test.skipIf(!hasRivals)(
  `the times of fields move from Valkey to Redis, unless they are too late (${NEEDS_RIVALS})`,
  async () => {
    const valkey = serverAt(await startProgram(process.env.CONCLAVE_VALKEY ?? ''));
    const redis = serverAt(await startProgram(CURRENT_REDIS));
    for (const [key, timeMs] of Object.entries({ early: 4e12, late: 4e15 }))
      await valkey.send(['HSETEX', key, 'PXAT', String(timeMs), 'FIELDS', '1', 'f', 'v']);
    const { message } = await conclave.failure(...wipeArguments(valkey.port, redis.port));
    expect(message).toMatch(/expires later than the target allows.* {2}late$/ms);
    expect(await keysOf(redis)).toEqual(['early']);
    expect(await redis.send(['HPEXPIRETIME', 'early', 'FIELDS', '1', 'f'])).toEqual([4e12]);
  },
);
