/** Random commands for hash fields that expire. Their times are long past or far away, so the replies do not depend on the clock. */
import { HASHES } from './basic-types.js';
import type { Family } from './random-script.js';

const withFields = (start: string, each = '<field>') =>
  [1, 3].map((count) => `${start} FIELDS ${count}${` ${each}`.repeat(count)}`);

export const EXPIRING_FIELDS: Family = {
  ...HASHES,
  name: 'expiring fields',
  words: {
    ...HASHES.words,
    key: ['e1', 'e2'],
    field: ['a', 'b', 'c', '', '1', '\0\xff', '\xfd', 'FIELDS', 'long'.repeat(17)],
    seconds: ['1', '3900000000', '4000000000', '4100000000'],
    milliseconds: ['1', '3900000000000', '4000000000000', '4100000000000'],
  },
  templates: [
    'HSET <key> { <field>|<element> <integer> }',
    'HSETNX|HINCRBY|HINCRBYFLOAT <key> <field> 1',
    'HDEL|HMGET <key> { <field> }',
    'HGETALL|HLEN|EXPIRETIME <key>',
    ...withFields('HEXPIREAT <key> <seconds> [ NX|XX|GT|lt ]'),
    ...withFields('HPEXPIREAT <key> <milliseconds> [ NX|XX|GT|LT ]'),
    ...withFields('! HEXPIRE|HPEXPIRE <key> 0|x|9223372036854775807 [ NX|XX|GT|LT ]'),
    ...withFields('HEXPIRETIME|HPEXPIRETIME <key>'),
    ...withFields('HPERSIST|HGETDEL <key>'),
    ...withFields('HGETEX <key> [ EXAT <seconds> ] [ [ PERSIST ] ]'),
    ...withFields('HSETEX <key> [ FNX|FXX ] PXAT <milliseconds>', '<field> <integer>'),
    ...withFields('HSETEX <key> [ KEEPTTL ] [ FNX|FXX ]', '<field> <integer>'),
    '! HEXPIRE|HPEXPIRE e1 900000 FIELDS 1 a ; HGETEX e1 PERSIST FIELDS 1 a ; HTTL|HPTTL e1 FIELDS 1 a',
  ],
  dumps: ['HGETALL <key>', 'HPEXPIRETIME <key> FIELDS 4 a b c 1'],
};
