/** A shard that migrates answers as a slot of a real Redis Cluster does, between CLUSTER SETSLOT and the last MIGRATE. */
import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { keySlot } from '../../src/base/resp/key-slot.js';
import { movesAt } from '../../src/contracts/faults/migration-rule.js';
import { HOST } from '../cluster/transfer/redis/redis-servers.js';
import { eventually } from '../eventually.js';
import { Dialogue } from './beside-redis-cluster/dialogue.js';
import { hasRedis, NEEDS_REDIS, Twins } from './beside-redis-cluster/twins.js';

const SLOT = String(keySlot('t'));
const KEYS = Array.from({ length: 200_000 }, (_, at) => `{t}${at}`);
/** In a migration of an hour, the first move within 200 ms, and the others long after the test. */
const [gone, gone2, goneList, watched] = KEYS.filter((key) => movesAt(key) < 1 / 18_000) as [
  string,
  ...string[],
];
const [kept, kept2, deleted, fresh, fresh2, absent, made, dropped] = KEYS.filter((key) => movesAt(key) > 0.5);
const READ = `"return redis.call('get', KEYS[1])"`;
const EMPTY_SHA = 'da39a3ee5e6b4b0d3255bfef95601890afd80709';

const COMMANDS = [
  ...[gone, kept, absent].flatMap((key) => [
    `GET ${key}`,
    `TTL ${key}`,
    `EXISTS ${key} ${key}`,
    `EVAL ${READ} 1 ${key}`,
    `EVAL_RO ${READ} 1 ${key}`,
    `EVALSHA ${EMPTY_SHA} 1 ${key}`,
  ]),
  `SET ${gone} new`,
  `LRANGE ${goneList} 0 -1`,
  `BLPOP ${absent} 0.01`,
  `MGET ${gone} ${gone2}`,
  `MGET ${gone} ${kept}`,
  `MGET ${gone} ${absent}`,
  `MGET ${kept} ${absent}`,
  `MGET ${kept} ${kept2}`,
  `MGET ${gone} {other}`,
  `MSET ${fresh2} 1 ${absent} 1`,
  `RENAME ${kept} ${absent}`,
  `EVAL ${READ} 2 ${kept} ${gone}`,
  `WATCH ${gone}`,
  `WATCH ${gone} ${kept}`,
  'UNWATCH',
  'SPUBLISH {t} message',
  'PING',
  'GET',
  'NONSENSE x',
];
const TRANSACTIONS = [
  [kept, kept2],
  [gone, gone2],
  [gone, gone],
  [gone, kept],
  [gone, absent],
].map(([one, other]) => ['MULTI', `APPEND ${one} x`, `STRLEN ${other}`, 'EXEC']);

/** Scripts that declare `key`, and use others. */
const scriptsWith = (key: string | undefined): string[] =>
  [
    `redis.call('get', '${gone2}')`,
    `redis.call('get', '${absent}')`,
    `redis.call('mget', KEYS[1], '${gone2}')`,
    `redis.call('mget', KEYS[1], '${kept2}')`,
    `redis.call('mget', '${absent}', '${absent}')`,
    `redis.call('mget', '${absent}', '${gone2}')`,
    `redis.pcall('exists', '${absent}')`,
    `redis.call('spublish', '${absent}', 1)`,
    `redis.call('set', '${made}', 1) and redis.call('rename', '${made}', KEYS[1])`,
  ].flatMap((call) => ['EVAL', 'EVAL_RO'].map((name) => `${name} "return ${call}" 1 ${key}`));

/** Redis serves a key at the target although it is still at the source, and then finds nothing or makes a second copy. */
const isAboutKept = (line: string): boolean =>
  /^(GET|TTL|EXISTS|EVAL|EVAL_RO) /.test(line) && line.includes(kept!) && !line.includes(gone);

test.skipIf(!hasRedis)(
  `a migration gets the replies of one in Redis Cluster (${NEEDS_REDIS})`,
  async () => {
    const twins = await Twins.start(3, ['--shards', '3']);
    const sourceId = twins.masterOf('t');
    const [targetId = '', thirdId = ''] = twins.cluster.others(sourceId);
    const open = (id: string) => Dialogue.open(twins, id);
    const [source, target, third] = [await open(sourceId), await open(targetId), await open(thirdId)];
    const [from, to] = [twins.redis.get(sourceId)!, twins.redis.get(targetId)!];
    const moveInRedis = (keys: unknown) =>
      from.send(['MIGRATE', HOST, String(to.port), '', '0', '30000', 'KEYS', ...(keys as string[])]);
    const migrate = (time: string) =>
      twins.cluster.command('fault', 'migrate', time, '--shard', 'key=t', '--to', targetId);
    const found: string[] = [];
    const compare = async (dialogue: Dialogue, ...lines: string[]): Promise<void> => {
      found.push(...(await dialogue.differences(...lines)));
    };
    const expectDifference = async (
      manual: string,
      dialogue: Dialogue,
      ...lines: string[]
    ): Promise<void> => {
      expect(await dialogue.differences(...lines), lines.join()).toHaveLength(1);
      expect(readFileSync('docs/reference/command-faults.md', 'utf8').replaceAll('\n', ' ')).toContain(
        manual,
      );
    };

    const strings = [gone, gone2, watched, kept, kept2, deleted, dropped];
    await compare(source, ...strings.map((key) => `SET ${key} old`), `RPUSH ${goneList} a b`);
    const [watching, queueing] = [await open(sourceId), await open(sourceId)];
    await compare(watching, `WATCH ${watched}`);
    await compare(queueing, 'MULTI', `SET ${gone} queued`);

    await to.send(['CLUSTER', 'SETSLOT', SLOT, 'IMPORTING', from.hash]);
    await from.send(['CLUSTER', 'SETSLOT', SLOT, 'MIGRATING', to.hash]);
    const moved = [gone, gone2!, goneList!, watched!];
    await moveInRedis(moved);
    await migrate('1h');
    await eventually(() =>
      expect(twins.conclave.get(sourceId)!.send(['EXISTS', ...moved])).rejects.toThrow('ASK '),
    );

    await compare(queueing, 'EXEC', 'EXEC');
    for (const dialogue of [source, target, third]) {
      await compare(dialogue, ...COMMANDS, ...TRANSACTIONS.flat());
      for (const line of COMMANDS)
        if (dialogue !== target || !isAboutKept(line)) await compare(dialogue, 'ASKING', line, `GET ${gone}`);
      for (const lines of TRANSACTIONS.filter((each) => dialogue !== target || !each.join().includes(kept!)))
        await compare(dialogue, 'ASKING', ...lines, `GET ${gone}`);
      await compare(
        dialogue,
        'MULTI',
        'ASKING',
        `GET ${gone}`,
        'EXEC',
        'ASKING',
        'MULTI',
        'DISCARD',
        `GET ${gone}`,
      );
      await compare(dialogue, 'READONLY', `GET ${gone}`, 'READWRITE');
    }
    for (const line of scriptsWith(kept)) await compare(source, line, 'MULTI', line, 'EXEC');
    for (const line of scriptsWith(gone))
      await compare(target, line, 'ASKING', line, 'ASKING', 'MULTI', line, 'EXEC');
    const keyless = `EVAL "return redis.call('get', '${gone}')" 0`;
    for (const dialogue of [source, target, third]) await compare(dialogue, keyless, 'ASKING', keyless);
    await compare(source, `EVAL "redis.call('del', KEYS[1]) redis.call('set', KEYS[1], 1)" 1 ${dropped}`);
    await compare(source, `DEL ${deleted}`, `SET ${deleted} again`, `SET ${fresh} 1`);
    await compare(target, 'ASKING', `SET ${fresh} 1`, 'ASKING', `MGET ${fresh} ${gone}`);
    await compare(source, `GET ${fresh}`, `MGET ${fresh} ${kept}`);
    for (const id of [sourceId, targetId, thirdId]) {
      const marks = [twins.redis, twins.conclave].map(async (side) => {
        const lines = String(await side.get(id)!.send(['CLUSTER', 'NODES']));
        const [, arrow, hash] = new RegExp(`myself.* \\[${SLOT}(-[<>]-)(\\w+)\\]`).exec(lines) ?? [];
        return [arrow, [...side].find(([, server]) => server.hash === hash)?.[0]];
      });
      expect(await marks[1]).toEqual(await marks[0]);
    }

    const atOldMaster = 'scans and counts find all keys at the old master';
    for (const dialogue of [source, target]) await expectDifference(atOldMaster, dialogue, 'DBSIZE');
    await expectDifference('return values where Redis would find none', target, 'ASKING', `GET ${kept}`);
    await expectDifference('does not abort a `WATCH`', watching, 'MULTI', `GET ${kept}`, 'EXEC');

    await moveInRedis(await from.send(['CLUSTER', 'GETKEYSINSLOT', SLOT, '100']));
    for (const { send } of [to, from, twins.redis.get(thirdId)!])
      await send(['CLUSTER', 'SETSLOT', SLOT, 'NODE', to.hash]);
    await migrate('100ms');
    for (const id of [sourceId, thirdId]) {
      const atTarget = `MOVED ${SLOT} ${HOST}:${twins.conclave.get(targetId)!.port}`;
      await eventually(() => expect(twins.conclave.get(id)!.send(['GET', gone])).rejects.toThrow(atTarget));
    }
    for (const dialogue of [source, third, target])
      await compare(dialogue, ...COMMANDS, ...TRANSACTIONS.flat());
    expect(found).toEqual([]);
  },
  240_000,
);
