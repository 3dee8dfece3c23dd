/** Random commands for sorted sets and streams. */
import type { Random } from '../../../../src/base/random/random.js';
import type { Family } from './random-script.js';

/** Mostly one of a few, so that they meet. Some are binary, and some longer than a page. */
function member(random: Random): string {
  if (random.chance(0.5)) return random.pick(['a', 'b', 'c', '', 'a\0', '\xff']);
  return random.chance(0.005) ? 'long'.repeat(1500) : `m${random.integer(0, 2000)}`;
}

const ODD_SCORES = '-inf +inf Infinity 0.1 -2.5 .5 1. 1e21 1e17 1E-5 5e-324 1125899906842624.25 -0'.split(
  ' ',
);
const BAD_SCORES = [
  'nan',
  '1e999',
  '1e-999',
  '0x',
  '1e',
  '.',
  ' 1',
  '1 ',
  '1\0',
  '(1',
  '0b1',
  '1_0',
  '',
  '0x1.8p3',
];

function score(random: Random): string {
  if (random.chance(0.7)) return String(random.integer(-5, 5));
  if (random.chance(0.6)) return random.pick(ODD_SCORES);
  return `${random.integer(-1e9, 1e9)}e${random.integer(-30, 30)}`;
}

const COMBINED = '<key>|set <key>|set <key>|set|set|none';
const WEIGHTED = '[ WEIGHTS <score> <score> <score> ] [ AGGREGATE sum|MIN|MAX ]';

export const SORTED_SETS: Family = {
  name: 'sorted sets',
  words: {
    key: ['z1', 'z2', 'z3'],
    member,
    score,
    bad: BAD_SCORES,
    min: (random) =>
      random.pick(['', '', '(']) + (random.chance(0.05) ? random.pick(BAD_SCORES) : score(random)),
    lex: (random) =>
      random.chance(0.2) ? random.pick(['-', '+']) : random.pick(['[', '(']) + member(random),
  },
  templates: [
    'ZADD <key> { <score> <member> }',
    'ZADD <key> { <score> <member> }',
    'ZADD <key> [ NX|xx ] [ GT|lt ] [ CH ] { <score> <member> }',
    'ZADD <key> [ NX|XX|GT|LT ] [ GT|LT|XX|CH ] INCR <score> <member>',
    'ZINCRBY <key> <score>|<score>|<bad> <member>',
    'ZREM|ZMSCORE <key> { <member> }',
    'ZSCORE|ZRANK|ZREVRANK <key> <member>',
    'ZRANK|ZREVRANK <key> <member> WITHSCORE|withscore',
    'ZCARD <key>',
    'ZCOUNT|ZCOUNT|ZREMRANGEBYSCORE <key> <min> <min>',
    'ZREMRANGEBYRANK <key> <index> <index>',
    'ZRANGE|ZREVRANGE <key> <index> <index> [ WITHSCORES ] [ [ REV|rev|LIMIT ] ] [ [ [ LIMIT 1 -1|1 ] ] ]',
    'ZRANGE <key> <min> <min> BYSCORE [ REV ] [ LIMIT <index> <index> ] [ WITHSCORES ]',
    'ZRANGEBYSCORE|ZREVRANGEBYSCORE <key> <min> <min> [ WITHSCORES ] [ LIMIT <count> <index> ]',
    'ZRANGESTORE <key>|copy <key> <index> <index> [ BYSCORE [ LIMIT <count> <index> ] ] [ REV ]',
    'ZPOPMIN|ZPOPMAX <key> [ <count> ]',
    'ZMPOP 2 <key> <key> MIN|max [ COUNT <count> ]',
    '! ZADD z1 1 a ; BZPOPMIN|BZPOPMAX <key>|text z1 <timeout>|<badTimeout>',
    '! ZADD z2 1 a ; BZMPOP <timeout>|<badTimeout> 2 <key> z2 MIN|MAX|MID [ COUNT <count> ]',
    '! SADD set { <member> } ; SREM set <member>',
    `ZUNION|ZINTER 3 ${COMBINED} ${WEIGHTED} [ WITHSCORES ]`,
    `ZUNIONSTORE|ZINTERSTORE <key> 3 ${COMBINED} ${WEIGHTED}`,
    'ZDIFF 2 <key>|set <key>|set [ WITHSCORES ]',
    `ZDIFFSTORE <key> 3 ${COMBINED}`,
    'ZINTERCARD 2 <key> <key>|set [ LIMIT <count> ]',
    // A range of members is only defined if all have the same score.
    '! ZADD lex { 0 <member> }',
    'ZLEXCOUNT|ZLEXCOUNT|ZREMRANGEBYLEX lex <lex> <lex>',
    'ZRANGEBYLEX|ZREVRANGEBYLEX lex <lex> <lex> [ LIMIT <index> <index> ]',
    'ZRANGE lex <lex> <lex> BYLEX [ REV ] [ LIMIT <count> <index> ] [ [ WITHSCORES ] ]',
    '! ZRANGESTORE copy lex <lex> <lex> BYLEX [ REV ] ; ZRANGE copy 0 -1 WITHSCORES',
    '! SET string 1 ; ZLEXCOUNT|ZRANGEBYLEX|ZREVRANGEBYLEX|ZREMRANGEBYLEX string|none <lex> <lex>',
    '! ZRANDMEMBER <key>|text 0|x|-9223372036854775808 [ WITHSCORES|x ]',
    // Only the scan of a small set has a defined order and cursor.
    '! DEL few ; ZADD few <score> a <score> b ; ZSCAN few 0|x [ MATCH a ] [ COUNT 1|0 ] ; OBJECT ENCODING few',
    '! SET string 1 ; ZSCAN string|none 0|x [ MATCH a ] [ COUNT 1|0 ]',
  ],
  dumps: ['ZRANGE <key> 0 -1 WITHSCORES'],
  // A spoiled range of members may name a set whose scores differ.
  leftOut: /^(?!\S+ (lex|string|none) |ZRANGESTORE copy lex ).*(BYLEX|ZLEXCOUNT)/s,
  differences: [
    {
      line: /^B?Z/,
      why: 'a score of minus zero is stored as zero, which Redis only does in small sorted sets',
      without: (answer) => answer.replaceAll('$2\r\n-0\r\n', '$1\r\n0\r\n').replaceAll(',-0\r\n', ',0\r\n'),
    },
  ],
};

const LARGEST = '18446744073709551615';
const PARTS = ['0', '1', '10', '255', '256', '010', '+3', '281474976710655', '9007199254740993', LARGEST];

function id(random: Random): string {
  return `10-${random.integer(0, random.chance(0.8) ? 12 : 60)}`;
}

function oddId(random: Random): string {
  if (random.chance(0.1))
    return random.pick(['-', '+', '1-', '-1', '1--1', '1-2-3', '18446744073709551616', '(']);
  return random.pick(PARTS) + (random.chance(0.2) ? '' : `-${random.pick([...PARTS, '*', '*'])}`);
}

export const STREAMS: Family = {
  name: 'streams',
  words: {
    key: ['x1', 'x2'],
    member,
    id,
    oddId,
    bound: (random) => random.pick(['', '', '(']) + (random.chance(0.8) ? id(random) : oddId(random)),
    group: ['g', 'g', 'g', 'h'],
    consumer: ['c', 'c', 'd', ''],
    // Far from any time that passes in a test.
    idle: ['0', '0', '-1', '1000000', 'x'],
  },
  templates: [
    'XADD <key> 10-* f <member>',
    'XADD <key> 10-* f <member> ; XADD <key> 10-* f <member> g <member> ; XADD <key> 10-* <member> 1',
    'XADD <key> [ NOMKSTREAM ] 10-*|<id> { <member> <member> }',
    'XADD <key> MAXLEN [ = ] 5|20|50 [ [ [ LIMIT 1 ] ] ] 10-* f v',
    'XADD <key> minid <id> 10-* f v',
    'XTRIM <key> MAXLEN|MINID [ = ] 3|20|<id>',
    '! XTRIM <key> MAXLEN ~ 1000 [ LIMIT <index> ] [ [ MINID 0 ] ]',
    'XDEL <key> <id> [ <id> ]',
    'XLEN <key>',
    'XRANGE|XREVRANGE <key> <bound>|-|+ <bound>|+|- [ COUNT <index> ]',
    'XREAD [ COUNT <index> ] STREAMS <key> <key> <id>|0|$|+ <id>|<id>|>',
    '! XADD ready 1-* f v ; XREAD BLOCK 0|5|-1|1.5 COUNT 1 [ [ NOACK ] ] STREAMS ready 0|+',
    'XSETID <key> <id> [ ENTRIESADDED <count>|-1|100 ] [ MAXDELETEDID <id> ]',
    '! DEL odd ; XADD odd <oddId> f v ; XADD odd <oddId> f v ; XADD odd <oddId> f v ; XRANGE odd <bound> +',
    'XGROUP CREATE <key> <group> 0|$|<id> [ MKSTREAM ] [ [ ENTRIESREAD <index> ] ]',
    'XGROUP CREATE <key> g 0',
    'XGROUP SETID <key> <group> 0|-|$|<id> [ ENTRIESREAD <index> ]',
    'XGROUP DESTROY <key> h',
    'XGROUP CREATECONSUMER|CREATECONSUMER|DELCONSUMER <key> <group> <consumer>',
    'XREADGROUP GROUP <group> <consumer> [ COUNT <count> ] [ [ NOACK ] ] STREAMS <key> >',
    'XREADGROUP GROUP g <consumer> [ COUNT <count> ] STREAMS <key> >|0|<id>',
    'XREADGROUP GROUP g <consumer> COUNT <count> STREAMS <key> <key> >|0 >|>|>|0|$|+',
    'XACK <key> <group> <id> [ <id> ]',
    'XPENDING <key> <group> [ <bound>|- <bound>|+ <count> [ <consumer> ] ]',
    '! XPENDING <key> <group> IDLE <idle> - + [ 9 [ <consumer> ] ]',
    '! XCLAIM <key> <group> <consumer> <idle> <id> <id> [ IDLE 5000000|x ] [ FORCE ] [ JUSTID ]',
    '! XCLAIM <key> g <consumer> <idle> <id> [ TIME 1000|-1 ] [ RETRYCOUNT <index> ] [ LASTID <id> ] [ [ x ] ]',
    '! XAUTOCLAIM <key> <group> <consumer> <idle> <bound>|- [ COUNT <count> ] [ JUSTID ] [ [ [ x ] ] ]',
    'XINFO STREAM <key> [ FULL [ COUNT <index> ] ]',
    'XINFO GROUPS <key>',
    'XINFO CONSUMERS <key> <group>',
  ],
  dumps: ['XINFO STREAM <key> FULL COUNT 0'],
  differences: [
    {
      line: /^XADD odd \S+-\* /,
      why: 'once the sequence numbers of a millisecond are used up, the error of Redis depends on earlier commands',
      without: (answer) => answer.replace(/^-ERR (Elements are too large|The ID .* is equal).*/, 'too small'),
    },
    {
      line: /^XSETID /,
      why: 'the last ID may be lowered below that of a deleted entry, as in earlier releases',
      redis: /current max_deleted_entry_id/,
      conclave: /^\+OK/,
      divertsData: true,
    },
    {
      line: /^(XINFO|XPENDING) /,
      why: 'times differ, a stream has no radix tree, and only Redis has the fields of IDMP and XNACK',
      without: (answer) =>
        answer
          .replace(/\$\d+\r\n(idmp-\w+|[pi]ids-\w+|nacked-count)\r\n:\d+\r\n/g, '')
          .replace(/([*%])\d+(?=\r\n\$\d\r\n(length|name)\r\n)/g, '$1')
          .replace(/(idle|inactive|radix-tree-keys|radix-tree-nodes)\r\n:\d+/g, '$1')
          .replace(/:\d{13}\r\n/g, 'time')
          .replace(/(\*4\r\n\$\d+\r\n\d+-\d+\r\n\$\d+\r\n[^\r]*\r\n):\d+/g, '$1'),
    },
  ],
};
