/** Random commands for HyperLogLogs, for SORT, and for the approximate trimming of streams. */
import type { Random } from '../../../../src/base/random/random.js';
import { type Family, HASH_TAG } from './random-script.js';

/** Only Redis caches a count in the bytes 8 to 15, so they are not read. */
const COUNTER_DUMPS = ['GETRANGE <key> 0 7', 'GETRANGE <key> 16 -1'];

export const HYPERLOGLOGS: Family = {
  name: 'HyperLogLogs',
  words: {
    key: ['p1', 'p2', 'p3'],
    element: (random) => '\xff\0e'.repeat(random.integer(0, 6)) + random.integer(0, 5000),
    damage: ['\0', '\x02', 'x', '\x7f', '\xff\xff'],
  },
  templates: [
    'PFADD <key> [ { <element> } ]',
    'PFADD <key> { <element> <element> }',
    'PFADD <key> { <element> <element> <element> }',
    'PFCOUNT <key>',
    'PFCOUNT <key> <key>|none|text [ <key> ]',
    'PFMERGE <key> [ <key>|none|list [ <key> ] ]',
    'PFDEBUG ENCODING|encoding|DECODE|other <key>',
    '! DEL dense ; PFADD dense <element> ; PFDEBUG TODENSE|TODENSE|TODENSE|GETREG dense ; PFCOUNT dense',
    '! DEL <key> ; [ PFMERGE <key> dense ]',
    `! ${COUNTER_DUMPS.join(' ; ')} ; OBJECT ENCODING <key>`,
    '! DEL bad ; PFADD bad a b c ; SETRANGE bad 0|4|16|17|18|20 <damage> ; PFCOUNT bad [ <key> ]',
  ],
  dumps: [...COUNTER_DUMPS, 'PFCOUNT <key>'],
};

const ELEMENTS = ['1', '2', '10', '-3', '1.0', '2.5', '1e1', 'inf', '-inf', '-0'];
const ORDER = '[ ASC|desc ] [ LIMIT <index> <index> ]';
const GETS = '[ GET #|<weights>|<fields>|none [ GET <weights>|# ] ]';

export const SORTING: Family = {
  name: 'sorting',
  words: {
    key: ['l1', 'l2'],
    element: (random) =>
      random.chance(0.3) ? random.pick(ELEMENTS) : `${random.integer(0, random.pick([9, 900]))}`,
    // Redis leaves the order of elements open that are the same up to a zero byte.
    member: (random) => `${random.integer(-9, 900)}`,
    weighted: (random) => `w${random.integer(0, 9)}`,
    hash: (random) => `h${random.integer(0, 9)}`,
    weights: [`${HASH_TAG}w*`, `${HASH_TAG}w*`, `${HASH_TAG}h*`, `${HASH_TAG}w*->`],
    fields: [`${HASH_TAG}h*->f`, `${HASH_TAG}h*->g`, `${HASH_TAG}w*->f`],
  },
  templates: [
    'RPUSH <key> { <element> }',
    '! SADD set { <member> } ; ZADD sorted { <index> <member> }',
    '! SET <weighted> <element>|<element>|<element>|<element>|word ; HSET <hash> f <element>',
    `SORT|SORT_RO <key> ${ORDER} [ ALPHA ]`,
    `! SORT|SORT_RO <key>|set|sorted|text|none [ BY <weights>|<fields> ] ${ORDER} ${GETS}`,
    `! SORT <key> BY <weights>|<fields> ALPHA [ DESC ] ${GETS}`,
    `! SORT_RO <key>|sorted BY nosort ${ORDER} ${GETS} [ [ [ STORE out ] ] ]`,
    `! SORT <key>|set|sorted [ BY nosort|<weights> ] ${ORDER} ${GETS} STORE out ; LRANGE out 0 -1`,
    `! SORT set|sorted|<key> ALPHA ${ORDER} STORE <key> ; LTRIM <key> 0 40`,
  ],
  dumps: ['LRANGE <key> 0 -1'],
  // The rivals do not take these elements for numbers, or only one of them does. See scripts/collections.txt.
  leftOut: /^RPUSH.* ( |$)/,
};

/** Texts and integers of each size that Redis distinguishes. */
function value(random: Random): string {
  if (random.chance(0.5))
    return `${random.pick([1, -1]) * (2 ** random.integer(0, 40) - random.integer(0, 1))}`;
  return 'v'.repeat(random.integer(0, random.chance(0.97) ? 140 : 5000));
}

const EVENT = 'event waiting|active|completed jobId <count>';
const TRIM = '[ MAXLEN ~ 0|10|10|150 [ [ LIMIT <count> ] ] ]';

/** Its IDs keep rising, also from one script to the next. */
export function trimming(): Family {
  let time = 1;
  return {
    name: 'trimming',
    words: {
      key: ['t1'],
      value,
      id: (random) => {
        time += random.chance(0.5) ? 0 : random.integer(1, random.chance(0.99) ? 3 : 100_000);
        return `${time}-*`;
      },
      old: (random) => `${Math.max(time - random.integer(0, random.pick([2, 40, 200])), 0)}-0`,
    },
    templates: [
      ...Array.from(
        { length: 4 },
        () => `! XADD t1 ${TRIM} <id> ${EVENT} [ prev waiting [ returnvalue <value> ] ] ; XLEN t1`,
      ),
      `! XADD t1 <id> event added jobId <count> name <value> ; XADD t1 <id> ${EVENT} ; XADD t1 <id> event drained`,
      `! XADD t1 [ MINID ~ <old> ] <id> f <value> ; XLEN t1`,
      `! XADD t1 <id> [ [ [ { <value> <value> } ] ] ] 1 1 ; XADD t1 <id> 1 1 ; XADD t1 <id> 1 1`,
      '! XTRIM t1 MINID ~ <old> [ LIMIT <count> ] ; XDEL t1 <old> <old> ; [ [ [ XTRIM t1 MAXLEN|MINID 0|30|<count> ] ] ]',
    ],
    dumps: ['XRANGE <key> - +'],
  };
}
