/** Commands that search all keys of a database. */
import type { CommandDescription } from './description.js';

export const scanCommands = [
  {
    name: 'KEYS',
    kind: 'read',
    arity: 2,
    flags: [],
    syntax: 'pattern',
    group: 'generic',
    categories: ['keyspace', 'dangerous'],
    since: '1.0.0',
    summary: 'Lists the keys that match a pattern',
  },
  {
    name: 'RANDOMKEY',
    kind: 'read',
    arity: 1,
    flags: [],
    syntax: '',
    group: 'generic',
    since: '1.0.0',
    summary: 'Returns a random key',
  },
  {
    name: 'SCAN',
    kind: 'read',
    arity: -2,
    flags: [],
    syntax: 'cursor [MATCH pattern] [COUNT number] [TYPE type]',
    group: 'generic',
    since: '2.8.0',
    summary: 'Lists keys page by page',
  },
] as const satisfies readonly CommandDescription[];
