/** Commands that control transactions. The session runs them itself. */
import type { CommandDescription } from './description.js';
import { keysFrom } from './key-specification.js';

export const transactionCommands = [
  {
    name: 'DISCARD',
    kind: 'node',
    arity: 1,
    flags: ['noscript', 'loading', 'stale', 'fast', 'allow_busy'],
    syntax: '',
    group: 'transactions',
    since: '2.0.0',
    summary: 'Discards the queued commands',
  },
  {
    name: 'EXEC',
    kind: 'node',
    arity: 1,
    flags: ['noscript', 'loading', 'stale', 'skip_slowlog'],
    syntax: '',
    group: 'transactions',
    since: '1.2.0',
    summary: 'Runs the queued commands as one log entry',
  },
  {
    name: 'MULTI',
    kind: 'node',
    arity: 1,
    flags: ['noscript', 'loading', 'stale', 'fast', 'allow_busy'],
    syntax: '',
    group: 'transactions',
    since: '1.2.0',
    summary: 'Queues the commands that follow',
  },
  {
    name: 'WATCH',
    kind: 'node',
    arity: -2,
    flags: ['noscript', 'loading', 'stale', 'fast', 'allow_busy'],
    keys: [keysFrom(1, 'RO')],
    syntax: 'key …',
    group: 'transactions',
    since: '2.2.0',
    summary: 'Makes EXEC do nothing if one of the keys has changed',
  },
] as const satisfies readonly CommandDescription[];
