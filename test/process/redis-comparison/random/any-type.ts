/** Random commands for strings, expiry, databases, transactions and scripts. Time passes in them, so they need a real server. */
import type { Random } from '../../../../src/base/random/random.js';
import type { IntendedDifference } from '../meant-differences.js';
import type { Family } from './random-script.js';

const WORDS = {
  key: ['k1', 'k2', 'k3'],
  value: ['a', 'abc', 'a*c', '', '10', '-7', '1.5', '\0\xff', 'long'.repeat(20)],
  // All are so far ahead that nothing expires by chance.
  seconds: ['100000', '4000000000'],
  time: ['4000000000', '4100000000', '1', '-1'],
  timeMs: ['4000000000123', '4100000000999', '1'],
};

/** Makes a key expire. Nothing looks at it before that is certain. */
const EXPIRING = '! SET <key> <value> PX 1 ; PAUSE';

const TIME_PASSES: IntendedDifference = {
  line: /^P?TTL /,
  why: 'the two servers do not receive the command at the same moment',
  without: (answer) => answer.replace(/^:\d+/, ':'),
};

function pattern(random: Random): string {
  const parts = ['*', '*', '*', '?', 'k', '1', '[12]', '[^2]', '[a-z]', '\\k', '}', '[3'];
  return Array.from({ length: random.integer(1, 4) }, () => random.pick(parts)).join('');
}

export const STRINGS: Family = {
  name: 'strings and expiry',
  words: { ...WORDS, pattern },
  templates: [
    '! SET <key> <value> [ NX|XX ] [ GET ] [ KEEPTTL ]',
    '! SET <key> <value> [ NX|XX ] EXAT <time>',
    '! SETEX|PSETEX <key> <seconds> <value> ; TTL|PTTL k1 ; PERSIST k1 ; PERSIST k2 ; PERSIST k3',
    '! EXPIRE|PEXPIRE k1 <seconds>|0 ; TTL|PTTL k1 ; PERSIST k1',
    EXPIRING,
    '! RPUSH <key> a ; PEXPIRE <key> 1 ; PAUSE',
    '! EXPIREAT <key> <time> [ NX|XX|GT|LT ]',
    '! PEXPIREAT <key> <timeMs> [ NX|XX|GT|LT ]',
    'EXPIRETIME|PEXPIRETIME|PERSIST <key>',
    '! PEXPIREAT far 9223372036854775807 ; SET far 1 PXAT 9007199254740993 ; TTL|PTTL far',
    'GET|GETDEL|STRLEN|TYPE <key>',
    '! GETEX <key> [ PXAT <timeMs> ]',
    'GETSET|SETNX|APPEND <key> <value>',
    'MSETEX 1 <key> <value> [ NX|xx ] [ KEEPTTL ]',
    '! MSETEX 2 <key> <value> <key> <value> [ NX|XX ] EXAT 0|4000000000|4000000001 [ [ KEEPTTL|GET ] ] ; EXPIRETIME <key>',
    'MSET|MSETNX <key> <value> [ <key> <value> ]',
    'MGET|EXISTS|TOUCH|UNLINK <key> [ <key> ]',
    'INCR|DECR <key>',
    'INCRBY|DECRBY <key> <integer>',
    'INCRBYFLOAT <key> 1.5|-0.25|1e3',
    'GETRANGE|SUBSTR <key> <index> <index>',
    '! SETRANGE <key> <count> <value>',
    '! LCS <key> <key> [ IDX|LEN ]',
    '! KEYS <pattern>',
    '! SCAN 0 COUNT 1000 MATCH <pattern> [ TYPE string ]',
    // Redis counts an expired key until something looks at it.
    '! TYPE k1 ; TYPE k2 ; TYPE k3 ; DBSIZE',
    '! MOVE <key> 1 ; SELECT 1 ; GET <key> ; DBSIZE ; [ FLUSHDB ] ; SELECT 0',
    '! PUBLISH|SPUBLISH news <value>',
  ],
  dumps: ['GET <key>'],
  differences: [TIME_PASSES],
};

const QUEUED = 'INCR|GET|DEL|LLEN|EXPIRETIME <key> + SET|APPEND|RPUSH <key> <value>';
const TRANSACTION = `MULTI + ${QUEUED} + EXEC`;

export const TRANSACTIONS: Family = {
  name: 'transactions',
  words: { ...WORDS, script: ['return redis.call("incr",KEYS[1])', 'return {redis.pcall("get",KEYS[1])}'] },
  templates: [
    `! ${TRANSACTION}`,
    `! WATCH <key> [ <key> ] ; ${TRANSACTION}`,
    `! WATCH <key> <key> ; SET <key> <value> ; [ UNWATCH ] ; ${TRANSACTION}`,
    `! WATCH <key> ; DEL|GET|INCR <key> ; ${TRANSACTION}`,
    `${EXPIRING} ; WATCH k1 k2 k3 ; ${TRANSACTION}`,
    `${EXPIRING} ; WATCH <key> ; SET <key> <value> ; ${TRANSACTION}`,
    `${EXPIRING} ; WATCH <key> ; MULTI + EVAL <script> 1 <key> + EXEC`,
    `! SET k1 1 ; WATCH k1 ; PEXPIRE k1 1 ; PAUSE ; ${TRANSACTION}`,
    `! WATCH <key> ; MULTI + ${QUEUED} + DISCARD`,
    `! MULTI + ${QUEUED} + GET|NOTHING + EXEC`,
    '! MULTI + ZADD z 1.5 a + ZRANGE z 0 -1 WITHSCORES + HSET h a 1 + HGETALL h + BLPOP none 0 + PING + EXEC',
    '! MULTI + INCRBY <key> <integer> + EVAL <script> 1 <key> + GET <key> + EXEC',
  ],
  dumps: ['GET <key>'],
};

const CALL = 'return redis.pcall(ARGV[1],KEYS[1],unpack(ARGV,2))';
/** The name of `return 1`. */
const SHA = 'e0e1f9fabfc9d4800c877a703b823ac0578ff8db';

export const SCRIPTS: Family = {
  name: 'scripts',
  words: {
    ...WORDS,
    one: ['return 1'],
    call: [CALL, `redis.setresp(3) ${CALL}`],
    result: [
      ...['2.5', '-2.5', '2^53', '-2^63', '1e300', '0/0', '1/0', 'true', 'false', 'nil', '{1,nil,2}', '{}'],
      ...['{ok="fine"}', '{err="MY error"}', '{double=2.5}', '{double=1/0}', '{map={a=2.5}}', '{set={a=1}}'],
      ...[
        '"\\0\\255"',
        `${'{'.repeat(12)}1${'}'.repeat(12)}`,
        'redis.call("incrby",KEYS[1],"9007199254740993")',
      ],
    ].map((result) => `redis.call("del",KEYS[1]) return ${result}`),
  },
  templates: [
    '! EVAL <result> 1 <key>',
    '! EVAL <result> 1 <key>',
    '! EVAL|EVAL_RO <call> 1 <key> GET|TYPE|EXPIRETIME|LLEN|HGETALL',
    '! EVAL <call> 1 <key> INCR|DEL|LPOP',
    '! EVAL <call> 1 <key> SET|APPEND|RPUSH <value>',
    '! EVAL <call> 1 <key> PEXPIREAT <timeMs>',
    '! EVAL <call> 1 <key> ZINCRBY 1.5 a',
    '! EVAL <call> 1 <key> SET a PX 1 ; PAUSE',
    `! SCRIPT LOAD <one> ; SCRIPT EXISTS ${SHA} ; EVALSHA|EVALSHA_RO ${SHA} 1 <key>`,
    EXPIRING,
  ],
  dumps: ['TYPE <key>'],
};
