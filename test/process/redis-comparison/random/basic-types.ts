/** Random commands for lists, hashes, sets and bits. */
import type { Random } from '../../../../src/base/random/random.js';
import type { IntendedDifference } from '../meant-differences.js';
import type { Family } from './random-script.js';

const unique = (random: Random): string => String(random.integer(0, 1e9));

/** Mostly one of a few, so that they meet. Some are binary, and some longer than a page. */
function element(random: Random): string {
  if (random.chance(0.5)) return random.pick(['a', 'b', 'c', '', '1', '\0\xff']);
  if (random.chance(0.01)) return 'long'.repeat(random.pick([16, 17, 1500]));
  return `element ${random.integer(0, 2000)}`;
}

function unordered(line: RegExp, linesPerItem: number): IntendedDifference {
  const item = new RegExp(`(\\$\\d+\\r\\n[^\\r]*\\r\\n){${linesPerItem}}`, 'g');
  return {
    line,
    why: 'the order of a hash table is not defined',
    without: (answer) => {
      const start = answer.search(/[*%~]\d+\r\n(?!.*\n[*%~]\d)/s);
      return answer.slice(0, answer.indexOf('\n', start)) + answer.slice(start).match(item)?.sort().join('');
    },
  };
}

export const LISTS: Family = {
  name: 'lists',
  words: { key: ['l1', 'l2', 'l3'], element, page: ['long'.repeat(1500)] },
  templates: [
    'LPUSH|RPUSH <key> { <element> }',
    'LPUSH|RPUSH <key> { <element> }',
    'LPUSHX|RPUSHX <key> { <element> }',
    'LPOP|RPOP <key> [ <count> ]',
    'LINDEX <key> <index>',
    'LSET <key> <index> <element>',
    'LINSERT <key> BEFORE|after <element> <element>',
    'LLEN <key>',
    'LRANGE <key> <index> <index>',
    'LTRIM <key> <count>|<count>|<index> -1|-2|-3|<index>',
    'LREM <key> <index> <element>',
    '! LPOS <key> <element> [ RANK <index> ] [ COUNT <count> ] [ MAXLEN <count>|-1 ]',
    'LPOS <key> <element> [ COUNT <count> ] [ MAXLEN <count> ]',
    'LMOVE <key> <key> LEFT|right left|RIGHT',
    'RPOPLPUSH <key> <key>',
    'LMPOP 2 <key> <key> LEFT|RIGHT [ COUNT <count> ]',
    '! RPUSH l1 a ; BLPOP|BRPOP <key>|text l1 <timeout>|<badTimeout>',
    '! RPUSH l2 a ; BLMPOP <timeout>|<badTimeout> 2 <key> l2 LEFT|RIGHT|UP [ COUNT <count> ]',
    '! RPUSH l3 a ; BLMOVE l3 <key>|text LEFT|RIGHT LEFT|RIGHT|UP <timeout>|<badTimeout>',
    '! RPUSH l3 a ; BRPOPLPUSH l3 <key>|text <timeout>|<badTimeout>',
    '! DEL new ; RPUSH new <element> [ <page> <page> ] ; OBJECT ENCODING new',
  ],
  dumps: ['LRANGE <key> 0 -1'],
  // The rivals refuse this count, which earlier releases accept. As an index, it overflows in them.
  leftOut: /^L(REM|SET|INDEX) \S+ -9223372036854775808 /,
};

export const HASHES: Family = {
  name: 'hashes',
  words: {
    key: ['h1', 'h2', 'h3'],
    element,
    unique,
    float: ['1.5', '-0.25', '1e3', '0.1', 'inf', '1e4932', '3'],
  },
  templates: [
    'HSET|HMSET <key> { <element> <element>|<integer> }',
    'HSET <key> { <element> <element> }',
    'HSETNX <key> <element> <element>',
    'HDEL|HMGET <key> { <element> }',
    'HGET|HEXISTS|HSTRLEN <key> <element>',
    'HGETALL|HKEYS|HVALS|HLEN <key>',
    'HINCRBY <key> <element> <integer>',
    'HINCRBYFLOAT <key> <element> <float>',
    '! HRANDFIELD <key>|text 0|100000|x|-9223372036854775808 [ x ]',
    '! HRANDFIELD <key> 0|4611686018427387904|-4611686018427387904 WITHVALUES [ x ]',
    '! HSCAN <key>|text 0|0|0|x COUNT 10000|10000|0 [ MATCH *1*|?|* ] [ [ TYPE hash ] ]',
    '! HSCAN <key>|text 0 NOVALUES|novalues COUNT 10000 [ MATCH *1*|NOVALUES ] [ [ NOVALUES|x ] ]',
    '! DEL many ; HSET many { <unique> 1 } a <element> ; OBJECT ENCODING many',
  ],
  dumps: ['HGETALL <key>'],
  differences: [
    unordered(/^(HGETALL|HSCAN) (?!.*NOVALUES)/i, 2),
    unordered(/^HSCAN .*NOVALUES/i, 1),
    unordered(/^(HKEYS|HVALS|HRANDFIELD) /, 1),
  ],
};

export const SETS: Family = {
  name: 'sets',
  words: { key: ['s1', 's2', 's3', 's4'], element, unique },
  templates: [
    'SADD <key> { <element> }',
    'SADD <key> { <index>|<index>|<integer> }',
    'SADD <key> { <index> }',
    'SREM|SMISMEMBER <key> { <element>|<index> }',
    'SISMEMBER <key> <element>|<index>',
    'SCARD|SMEMBERS <key>',
    'SMOVE <key> <key> <element>|<index>',
    'SINTER|SUNION|SDIFF <key> [ <key> ] [ <key> ]',
    'SINTERSTORE|SUNIONSTORE|SDIFFSTORE <key> <key> <key> [ <key> ]',
    'SINTERCARD 2 <key> <key> [ LIMIT <count> ]',
    '! SPOP|SRANDMEMBER <key>|text 0|0|100000|x|-9223372036854775808 [ x ]',
    '! SSCAN <key>|text 0 COUNT 10000 [ MATCH *1*|? ] [ [ NOVALUES ] ]',
    // The rivals also choose an encoding by the number of arguments, even if many are the same.
    '! DEL s4 ; SADD s4 <index>|<integer> [ <element> ] ; OBJECT ENCODING s4',
    '! DEL many ; SADD many { <unique> } ; [ SADD many a ] ; OBJECT ENCODING many',
  ],
  dumps: ['SMEMBERS <key>'],
  differences: [unordered(/^(SMEMBERS|SINTER|SUNION|SDIFF|SPOP|SRANDMEMBER|SSCAN) /, 1)],
};

export const BITS: Family = {
  name: 'bits',
  words: {
    key: ['b1', 'b2', 'b3'],
    bytes: (random) =>
      Array.from({ length: random.integer(0, 12) }, () =>
        random.pick(['\0', '\xff', '\xff', 'a', '\x01']),
      ).join(''),
    bit: (random) => String(random.integer(-100, 100)),
    offset: (random) => (random.chance(0.3) ? `#${random.integer(0, 4)}` : String(random.integer(0, 100))),
    type: (random) => random.pick(['i', 'u']) + random.pick([1, 8, 63, 64, random.integer(0, 66)]),
    operand: [
      '0',
      '1',
      '-1',
      '100',
      '-129',
      '9007199254740993',
      '-4611686018427387904',
      '9223372036854775807',
    ],
  },
  templates: [
    '! SET <key> <bytes>',
    'SETBIT <key> <count> 0|1',
    'GETBIT <key> <count>',
    '! GET <key>',
    'BITCOUNT <key> [ <index>|<bit> <index>|<bit> [ BIT|byte ] ]',
    'BITPOS <key> 0|1 [ <index>|<bit> [ <index>|<bit> [ BIT|BYTE ] ] ]',
    'BITOP AND|or|XOR|NOT <key> <key> [ { <key> } ]',
    'BITFIELD <key> [ OVERFLOW WRAP|sat|FAIL ] SET|INCRBY <type> <offset> <operand> [ GET <type> <offset> ]',
    'BITFIELD <key> OVERFLOW SAT|FAIL INCRBY <type> <offset> <operand> SET <type> <offset> <operand>',
    'BITFIELD|BITFIELD_RO <key> [ GET <type> <offset> ] [ [ SET u8 0 1 ] ]',
  ],
  dumps: ['GET <key>'],
  differences: [
    {
      line: /^BIT(COUNT|POS) /,
      why: 'as in earlier releases, the key and an empty range are considered before the other arguments are checked',
      redis: /^-ERR (syntax error|value is not an integer)/,
      conclave: /^(:0\r|:-1\r|-WRONGTYPE)/,
    },
  ],
  // Its own arithmetic overflows for the most negative value, which it then saturates to the largest one.
  leftOut: /^BITFIELD .*SET i\d+ \S+ -9223372036854775808/,
};
