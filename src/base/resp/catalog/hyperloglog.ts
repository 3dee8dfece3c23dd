/** Commands that count distinct elements approximately. */
import { inGroup } from './description.js';
import { keyAt, keysFrom } from './key-specification.js';

const HYPERLOGLOG = {
  group: 'hyperloglog',
} as const;

/** A dense counter has a header of 16 bytes and 16,384 registers of 6 bits. */
const COUNTER_BYTES_MAX = 12_304;

export const hyperLogLogCommands = inGroup(HYPERLOGLOG, [
  {
    name: 'PFADD',
    kind: 'write',
    since: '2.8.9',
    arity: -2,
    flags: ['denyoom', 'fast'],
    keys: [keyAt(1, 'RW insert')],
    syntax: 'key [element …]',
    summary: 'Adds elements to a counter of distinct elements',
    effect: 'updates',
    growth: () => COUNTER_BYTES_MAX,
  },
  {
    name: 'PFCOUNT',
    kind: 'read',
    since: '2.8.9',
    arity: -2,
    keys: [keysFrom(1, 'RW access')],
    syntax: 'key …',
    summary: 'Estimates how many distinct elements were added to counters',
  },
  {
    name: 'PFDEBUG',
    kind: 'write',
    since: '2.8.9',
    arity: 3,
    flags: ['denyoom', 'admin'],
    keys: [keyAt(2, 'RW access')],
    syntax: 'DECODE|ENCODING|GETREG|TODENSE key',
    summary: 'Shows or changes the encoding of a counter',
    effect: 'other',
    event: null,
    growth: () => COUNTER_BYTES_MAX,
  },
  {
    name: 'PFMERGE',
    kind: 'write',
    since: '2.8.9',
    arity: -2,
    flags: ['denyoom'],
    keys: [keyAt(1, 'RW access insert'), keysFrom(2, 'RO access')],
    syntax: 'destination [source …]',
    summary: 'Adds the elements of counters to another one',
    effect: 'other',
    event: 'pfadd',
    growth: () => COUNTER_BYTES_MAX,
    isLong: true,
  },
]);
