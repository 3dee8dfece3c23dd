/** Commands that control transactions. The session runs them itself. */
import { onNode } from './description.js';
import { keysFrom } from './key-specification.js';

export const transactionCommands = onNode('transactions', [
  {
    name: 'DISCARD',
    arity: 1,
    flags: ['noscript', 'loading', 'stale', 'fast', 'allow_busy'],
    syntax: '',
    since: '2.0.0',
    summary: 'Discards the queued commands',
  },
  {
    name: 'EXEC',
    arity: 1,
    flags: ['noscript', 'loading', 'stale', 'skip_slowlog'],
    syntax: '',
    since: '1.2.0',
    summary: 'Runs the queued commands as one log entry',
  },
  {
    name: 'MULTI',
    arity: 1,
    flags: ['noscript', 'loading', 'stale', 'fast', 'allow_busy'],
    syntax: '',
    since: '1.2.0',
    summary: 'Queues the commands that follow',
  },
  {
    name: 'WATCH',
    arity: -2,
    flags: ['noscript', 'loading', 'stale', 'fast', 'allow_busy'],
    keys: [keysFrom(1, 'RO')],
    syntax: 'key …',
    since: '2.2.0',
    summary: 'Makes EXEC do nothing if one of the keys has changed',
  },
]);
