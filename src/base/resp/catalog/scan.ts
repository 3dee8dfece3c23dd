/** Commands that search all keys of a database. */
import type { CommandDescription } from './description.js';

export const scanCommands = [
  {
    name: 'KEYS',
    kind: 'read',
    arity: 2,
    flags: [],
    tips: ['request_policy:all_shards', 'nondeterministic_output_order'],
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
    tips: ['request_policy:all_shards', 'nondeterministic_output'],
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
    tips: ['nondeterministic_output', 'request_policy:special'],
    syntax: 'cursor [MATCH pattern] [COUNT number] [TYPE type]',
    group: 'generic',
    since: '2.8.0',
    summary: 'Lists keys page by page',
  },
] as const satisfies readonly CommandDescription[];
