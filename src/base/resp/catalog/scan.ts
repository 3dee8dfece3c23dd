/** Commands that search all keys of a database. */
import { inGroup } from './description.js';

export const scanCommands = inGroup({ group: 'generic' }, [
  {
    name: 'KEYS',
    kind: 'read',
    arity: 2,
    tips: ['request_policy:all_shards', 'nondeterministic_output_order'],
    syntax: 'pattern',
    categories: ['keyspace', 'dangerous'],
    since: '1.0.0',
    summary: 'Lists the keys that match a pattern',
  },
  {
    name: 'RANDOMKEY',
    kind: 'read',
    arity: 1,
    tips: ['request_policy:all_shards', 'response_policy:special', 'nondeterministic_output'],
    syntax: '',
    since: '1.0.0',
    summary: 'Returns a random key',
  },
  {
    name: 'SCAN',
    kind: 'read',
    arity: -2,
    tips: ['nondeterministic_output', 'request_policy:special', 'response_policy:special'],
    syntax: 'cursor [MATCH pattern] [COUNT number] [TYPE type]',
    since: '2.8.0',
    summary: 'Lists keys page by page',
  },
]);
