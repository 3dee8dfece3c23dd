/** Commands that count distinct elements approximately. */
import { COMMON_COMMANDS_VERSION, type CommandDescription } from './description.js';
import { keyAt, keysFrom } from './key-specification.js';

const HYPERLOGLOG = {
  group: 'hyperloglog',
  since: '2.8.9',
  clusterVersion: COMMON_COMMANDS_VERSION,
} as const;

export const hyperLogLogCommands = [
  {
    ...HYPERLOGLOG,
    name: 'PFADD',
    kind: 'write',
    arity: -2,
    flags: ['denyoom', 'fast'],
    keys: [keyAt(1, 'RW insert')],
    syntax: 'key [element …]',
    summary: 'Adds elements to a counter of distinct elements',
  },
  {
    ...HYPERLOGLOG,
    name: 'PFCOUNT',
    kind: 'read',
    arity: -2,
    flags: [],
    keys: [keysFrom(1, 'RW access')],
    syntax: 'key …',
    summary: 'Estimates how many distinct elements were added to counters',
  },
  {
    ...HYPERLOGLOG,
    name: 'PFDEBUG',
    kind: 'write',
    arity: 3,
    flags: ['denyoom', 'admin'],
    keys: [keyAt(2, 'RW access')],
    syntax: 'DECODE|ENCODING|GETREG|TODENSE key',
    summary: 'Shows or changes the encoding of a counter',
  },
  {
    ...HYPERLOGLOG,
    name: 'PFMERGE',
    kind: 'write',
    arity: -2,
    flags: ['denyoom'],
    keys: [keyAt(1, 'RW access insert'), keysFrom(2, 'RO access')],
    syntax: 'destination [source …]',
    summary: 'Adds the elements of counters to another one',
  },
] as const satisfies readonly CommandDescription[];
