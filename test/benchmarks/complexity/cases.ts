/**
 * At least one request for each command that reads or writes keys, by the complexity that Redis documents for it.
 *
 * The keys are those of `sized-store.ts`. `%` is half the size, and `<...>` is repeated as often as the size says, with `#`
 * counting from 1. Requests before a semicolon prepare the last one, and are not measured.
 */

export interface Case {
  readonly text: string;
  /** The cost may grow with this power of the size. Logarithms do not count. */
  readonly exponent: number;
}

const CONSTANT = `
  APPEND string x | SETRANGE string % x | GETRANGE string -9 -1 | SUBSTR string 0 9 | STRLEN string
  APPEND string x; GETRANGE string -9 -1 | APPEND string x; SET string v NX
  SETBIT string % 1 | SETBIT new %00 1 | GETBIT string % | BITCOUNT string -9 -1 | BITPOS string 1 -9 -1
  BITPOS string 1 | BITFIELD string INCRBY u8 % 1 | BITFIELD_RO string GET u8 %
  SET string v | SETEX string 9 v | PSETEX string 9 v | SETNX string v | DELEX string IFEQ v | GET key%
  MSETEX 2 string v new v EX 9 | MSETEX 1 new v NX
  INCR new | INCRBY new 2 | INCRBYFLOAT new 0.5 | DECR new | DECRBY new 2
  PFADD counter new | PFCOUNT counter | PFCOUNT counter new | PFMERGE new counter | PFDEBUG ENCODING counter
  DBSIZE | RANDOMKEY | SCAN 0 | PUBLISH channel message | SPUBLISH channel message | FUNCTION FLUSH
  HSET hash new v | HSETNX hash new v | HMSET hash m% v | HDEL hash m% | HGET hash m% | HMGET hash m%
  HEXISTS hash m% | HSTRLEN hash m% | HLEN hash | HINCRBY hash m% 1 | HINCRBYFLOAT hash m% 0.5
  HRANDFIELD hash | HRANDFIELD hash 5 | HRANDFIELD hash -5 | HSCAN hash 0
  HEXPIRE hash 9 FIELDS 1 m% | HPEXPIRE hash 9 FIELDS 1 m% | HEXPIREAT hash 4000000000 FIELDS 1 m%
  HPEXPIREAT hash 4000000000000 FIELDS 1 m% | HEXPIRE hash 9 FIELDS 1 m%; HPERSIST hash FIELDS 1 m%
  HTTL hash FIELDS 1 m% | HPTTL hash FIELDS 1 m% | HEXPIRETIME hash FIELDS 1 m% | HPEXPIRETIME hash FIELDS 1 m%
  HSETEX hash EX 9 FIELDS 1 new v | HGETEX hash EX 9 FIELDS 1 m% | HGETDEL hash FIELDS 1 m%
  LPUSH list v | LPUSHX list v | RPUSH list v | RPUSHX list v | LPOP list | RPOP list 5 | LLEN list
  BLPOP list 0 | BRPOP list 0 | LMPOP 1 list LEFT | BLMPOP 0 1 list LEFT | LMOVE list list LEFT RIGHT
  BLMOVE list new LEFT RIGHT 0 | RPOPLPUSH list new | BRPOPLPUSH list list 0 | LINDEX list -1 | LSET list 0 v
  LRANGE list 0 9 | LTRIM list 1 -2 | LPOS list m1 | LPOS list new MAXLEN 9 | LREM list 1 m1 | LINSERT list AFTER m1 v
  SADD set new | SREM set m% | SCARD set | SISMEMBER set m% | SMISMEMBER set m% | SMOVE set new m% | SPOP set
  SPOP set 5 | SRANDMEMBER set | SRANDMEMBER set 5 | SRANDMEMBER set -5 | SSCAN set 0
  SADD new m1; SINTER set new | SADD new m1; SDIFF new set | SINTERCARD 2 set set LIMIT 5
  ZADD zset % new | ZINCRBY zset 1 m% | ZREM zset m% | ZCARD zset | ZSCORE zset m% | ZMSCORE zset m%
  ZRANK zset m% | ZREVRANK zset m% | ZCOUNT zset 0 % | ZLEXCOUNT words - + | ZRANDMEMBER zset 5 | ZSCAN zset 0
  ZPOPMIN zset | ZPOPMAX zset | BZPOPMIN zset 0 | BZPOPMAX zset 0 | ZMPOP 1 zset MIN | BZMPOP 0 1 zset MAX
  ZRANGE zset % % | ZREVRANGE zset 0 9 | ZRANGESTORE new zset 0 9 | ZRANGEBYSCORE zset % +inf LIMIT 0 9
  ZREVRANGEBYSCORE zset % 0 LIMIT 0 9 | ZRANGEBYLEX words [m% + LIMIT 0 9 | ZREVRANGEBYLEX words + - LIMIT 0 9
  ZREMRANGEBYRANK zset % % | ZREMRANGEBYSCORE zset % % | ZREMRANGEBYLEX words [m% [m%
  ZADD new 1 m1; ZINTER 2 zset new | ZADD new 1 m1; ZINTER 2 set new | ZADD new 1 m1; ZDIFF 2 new zset
  ZINTERCARD 2 zset words LIMIT 5
  GEOADD zset 13 52 new | GEODIST zset m1 m% | GEOHASH zset m% | GEOPOS zset m%
  GEOSEARCH zset FROMMEMBER m% BYRADIUS 9 km COUNT 9 | GEOSEARCHSTORE new words FROMMEMBER m% BYBOX 9 9 km COUNT 9
  GEORADIUS zset -180 -85 99 km COUNT 9 ANY STORE new | GEORADIUS_RO zset 0 0 9 km
  GEORADIUSBYMEMBER zset m% 0.1 m STOREDIST new | GEORADIUSBYMEMBER_RO zset m% 0.1 m
  XADD stream * f v | XADD stream MINID 2 * f v | XADD stream MAXLEN ~ % LIMIT 100 * f v | XTRIM stream MINID 5
  XDEL stream % | XLEN stream | XSETID stream 9999999 | XRANGE stream % + COUNT 9 | XREVRANGE stream % - COUNT 9
  XREAD COUNT 9 STREAMS stream % | XREADGROUP GROUP fresh c COUNT 9 STREAMS stream >
  XREADGROUP GROUP busy c COUNT 9 STREAMS stream % | XREADGROUP GROUP busy other STREAMS stream 0
  XACK stream busy % | XCLAIM stream busy other 0 % | XAUTOCLAIM stream busy other 0 % COUNT 9
  XAUTOCLAIM stream busy other 99999 0 COUNT 9 | XPENDING stream busy | XPENDING stream busy % + 9
  XGROUP CREATECONSUMER stream busy other; XPENDING stream busy - + 9 other
  XGROUP CREATECONSUMER stream busy other; XGROUP DELCONSUMER stream busy other
  XGROUP CREATE stream other % | XGROUP SETID stream busy % | XGROUP DESTROY stream fresh
  XINFO STREAM stream | XINFO STREAM stream FULL | XINFO GROUPS stream | XINFO CONSUMERS stream busy
  EVAL return 1 string | EVAL_RO return 1 string | SCRIPT LOAD return
  SCRIPT LOAD return; EVALSHA 63143b6f8007b98c53ca2149822777b3566f9241 0
  SCRIPT LOAD return; EVALSHA_RO 63143b6f8007b98c53ca2149822777b3566f9241 0`;

const CONSTANT_FOR_EACH_TYPE = `
  EXISTS @ | TOUCH @ | TYPE @ | OBJECT ENCODING @ | MEMORY USAGE @ | UNLINK @ | RENAME @ new | RENAMENX @ new
  COPY @ new; MOVE new 1 | EXPIRE @ 9 | PEXPIRE @ 9 | EXPIREAT @ 9999999999 | PEXPIREAT @ 9999999999999
  EXPIRE @ 9; PERSIST @ | TTL @ | PTTL @ | EXPIRETIME @ | PEXPIRETIME @`;

const LINEAR = `
  APPEND string x; GET string | GETDEL string | GETEX string EX 9 | GETSET string v | APPEND string x; DIGEST string
  BITCOUNT string | BITOP NOT new string | BITFIELD string <SET u8 #00 1> | PFADD new <m#>
  MGET <key#> | MSET <key# v> | DEL <key#>; MSETNX <key# v> | EXISTS <key#> | DEL zset | COPY zset new | KEYS *
  HSET new <m# v> | HDEL hash <m#> | HMGET hash <m#> | HGETALL hash | HKEYS hash | HVALS hash | HRANDFIELD hash %
  LPUSH new <m#> | LPOP list % | LRANGE list 0 -1 | LINSERT list BEFORE m% v | LPOS list m% | LTRIM list 0 %
  RPUSH new <a b>; LREM new 0 a | SORT list ALPHA STORE new | SORT_RO set BY key* GET key*
  SADD new <#> | SREM set <m#> | SMEMBERS set | SPOP set % | SRANDMEMBER set % | SINTER set set | SUNION set set
  SDIFF set new | SINTERSTORE new set set | SUNIONSTORE new set set | SDIFFSTORE new set new
  ZADD new <# m#> | ZREM zset <m#> | ZRANGE zset 0 -1 WITHSCORES | ZPOPMIN zset % | ZREMRANGEBYRANK zset 0 %
  ZRANDMEMBER zset % | ZUNION 2 zset set | ZINTER 2 zset words | ZDIFF 2 zset words | ZUNIONSTORE new 2 zset words
  ZINTERSTORE new 2 zset words | ZDIFFSTORE new 2 zset new
  GEOADD new <1.# 2.# m#> | GEOSEARCH zset FROMMEMBER m% BYRADIUS 9 km ASC
  XRANGE stream - + | XTRIM stream MAXLEN % | XDEL stream <#> | XACK stream busy <#> | XCLAIM stream busy other 0 <#>
  XREADGROUP GROUP fresh c STREAMS stream > | XGROUP DELCONSUMER stream busy c | XGROUP DESTROY stream busy`;

const QUADRATIC = 'LCS line line';

/** They remove the keys that the others need, so they come last. */
const LINEAR_ON_DATABASES = 'SWAPDB 0 1 | MSET <key# v>; FLUSHDB | MSET <key# v>; FLUSHALL';

export const CASES: readonly Case[] = [
  ...casesIn(CONSTANT, 0),
  ...['string', 'hash', 'list', 'set', 'zset', 'stream'].flatMap((key) =>
    casesIn(CONSTANT_FOR_EACH_TYPE.replaceAll('@', key), 0),
  ),
  ...casesIn(LINEAR, 1),
  ...casesIn(QUADRATIC, 2),
  ...casesIn(LINEAR_ON_DATABASES, 1),
];

function casesIn(table: string, exponent: number): readonly Case[] {
  return table
    .trim()
    .split(/\s*[|\n]\s*/)
    .map((text) => ({ text, exponent }));
}

/** The words of each request. */
export function requestsIn(text: string, size: number): string[][] {
  const repeat = (_: string, part: string): string =>
    Array.from({ length: size }, (_, at) => part.replaceAll('#', `${at + 1}`)).join(' ');
  const expanded = text.replaceAll('%', `${size / 2}`).replace(/<(.*?)>/g, repeat);
  return expanded.split('; ').map((request) => request.split(' '));
}

/** The name of the command that a case measures. */
export function commandOf({ text }: Case): string {
  return requestsIn(text, 2).at(-1)?.[0] ?? '';
}
