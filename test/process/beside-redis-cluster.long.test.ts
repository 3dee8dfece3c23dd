/** A cluster with shards and redirects answers as a real Redis Cluster with the same masters and replicas does. */
import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { sha1Of } from '../../src/base/bytes/sha1.js';
import { eventually } from '../eventually.js';
import { Dialogue } from './beside-redis-cluster/dialogue.js';
import { DIFFERENCES } from './beside-redis-cluster/differences.js';
import { hasRedis, NEEDS_REDIS, Twins } from './beside-redis-cluster/twins.js';

/** With two shards, `a` and `d` are in different slots of one, and `b` is in the other. */
const OWN_KEYS = ['SET a 1', 'SET {a}2 2', 'SET d 3 EX 1000'];
const SLOT_OF_A = 15_495;
const READ = "return redis.call('get', KEYS[1])";
const WRITE = "return redis.call('set', 'a', 1)";

const ABOUT_THE_CLUSTER = [
  ...['ROLE', 'HELLO', 'INFO replication', 'INFO cluster'],
  ...['SLOTS', 'SHARDS', 'NODES', 'INFO', 'MYID', 'KEYSLOT a'].map((words) => `CLUSTER ${words}`),
  ...[1, 2, 3, 4, 5, 6].map((number) => `CLUSTER REPLICAS <n${number}>`),
  ...[`CLUSTER COUNTKEYSINSLOT ${SLOT_OF_A}`, `CLUSTER GETKEYSINSLOT ${SLOT_OF_A} 5`],
];
const WITHOUT_KEYS = [
  ...['DBSIZE', 'KEYS *', 'SCAN 0 COUNT 1000', 'INFO keyspace', 'PING', 'PUBLISH news 1', 'ASKING'],
  ...['WAIT 0 0', 'EVAL "return 1" 0', 'SELECT 1', 'SELECT 0'],
];
const WITH_KEYS = [
  ...['GET a', 'GET b', 'MGET a {a}2', 'MGET a d', 'MGET a b', 'EXISTS d', 'SET a 1', 'DEL {a}3'],
  ...[
    'SORT {a}3',
    'SORT_RO {a}3',
    'GETEX a',
    'PFCOUNT {a}3',
    'TOUCH a',
    'BLPOP {a}3 0.01',
    'XREAD STREAMS {a}3 0',
  ],
  ...['WATCH a', 'UNWATCH', 'WATCH a d', 'MULTI', 'GET a', 'GET {a}2', 'EXEC'],
  ...['MULTI', 'GET a', 'SET a 1', 'EXEC', 'MULTI', 'GET a', 'GET d', 'EXEC', 'MULTI', 'GET b', 'EXEC'],
];
const SCRIPTS = [
  ...[`SCRIPT LOAD "${READ}"`, `EVAL_RO "${READ}" 1 a`, `EVALSHA_RO ${sha1Of(READ)} 1 a`],
  ...[`EVAL "${READ}" 1 a`, `EVALSHA ${sha1Of(READ)} 1 a`, `EVAL_RO "${READ}" 2 a d`],
  ...[`EVAL "${WRITE}" 1 a`, `EVAL_RO "${WRITE}" 1 a`],
  ...[
    `EVAL "#!lua flags=no-writes\\n${READ}" 1 a`,
    `EVAL "#!lua\\n${READ}" 1 a`,
    'EVAL "#!lua\\nreturn 1" 0',
  ],
  ...['b', 'd'].flatMap((key) => [
    `EVAL "return redis.call('get', '${key}')" 1 a`,
    `EVAL "return redis.call('mget', 'a', '${key}')" 1 a`,
    `EVAL "#!lua flags=no-writes\\nreturn redis.call('get', '${key}')" 1 a`,
  ]),
  ...['MULTI', `EVAL_RO "${READ}" 1 a`, `EVAL "${WRITE}" 1 a`, 'EXEC'],
];
const CHANNELS = [
  ...[
    'SPUBLISH a 1',
    'SPUBLISH b 1',
    'SSUBSCRIBE a d',
    'SSUBSCRIBE a',
    'raw 2: SUNSUBSCRIBE a d\\r\\n',
    'SUNSUBSCRIBE b',
  ],
  ...[
    'SUNSUBSCRIBE a',
    'SUNSUBSCRIBE',
    'MULTI',
    'SPUBLISH a 1',
    'EXEC',
    'MULTI',
    'SPUBLISH a 1',
    'SET d 3 KEEPTTL',
    'EXEC',
  ],
];
const COMMANDS = [...WITHOUT_KEYS, ...WITH_KEYS, ...SCRIPTS, ...CHANNELS];
const EVERYTHING = [...ABOUT_THE_CLUSTER, ...COMMANDS, 'READONLY', ...COMMANDS, 'READWRITE', 'GET a'];
const FLUSHES = [
  ...['FLUSHALL', 'FLUSHDB ASYNC', 'SWAPDB 0 1', 'FUNCTION FLUSH', 'MULTI', 'FLUSHALL', 'EXEC'],
  ...[`EVAL "return redis.call('flushall')" 0`, `EVAL "${WRITE}" 0`, 'DBSIZE'],
];

test.skipIf(!hasRedis)(
  `masters and replicas answer as those of Redis Cluster do, also beside dead nodes (${NEEDS_REDIS})`,
  async () => {
    const twins = await Twins.start(6, ['--shards', '2']);
    const compare = async (id: string, lines: readonly string[]): Promise<void> => {
      for (const protocol of [2, 3] as const) {
        const found = await (await Dialogue.open(twins, id, protocol)).differences(...lines);
        expect.soft(found.join('\n'), `RESP${protocol}`).toBe('');
      }
    };
    const [master, other] = [twins.masterOf('a'), twins.masterOf('b')];
    const [replica = '', victim = ''] = twins.replicasOf(master);
    const [stranger = ''] = twins.replicasOf(other);
    await compare(master, OWN_KEYS);
    await twins.replicated(master);
    for (const id of [master, replica, other, stranger]) await compare(id, EVERYTHING);
    await compare(replica, [...FLUSHES, 'READONLY', ...FLUSHES]);

    await twins.kill(victim);
    for (const id of [master, replica, other]) await compare(id, EVERYTHING);

    await twins.kill(other);
    const winner = await twins.successorOf(other);
    for (const id of [master, winner]) {
      const observer = await Dialogue.open(twins, id);
      const questions = ['CLUSTER NODES', 'CLUSTER SLOTS', 'CLUSTER INFO', 'INFO replication'];
      await eventually(async () => expect(await observer.differences(...questions)).toEqual([]));
    }
    for (const id of [master, winner]) await compare(id, ['ROLE', 'HELLO', ...COMMANDS]);
  },
  300_000,
);

test('the manual gives the reason for each difference', () => {
  const page = readFileSync(new URL('../../docs/internals/redis-compatibility.md', import.meta.url), 'utf8');
  for (const { manual } of DIFFERENCES) expect(page.includes(manual ?? ''), `${manual}`).toBe(true);
});
