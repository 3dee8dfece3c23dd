/** Commands that read, write and compare parts of values. */

import { valueBytes } from '../limits.js';
import { inGroup } from './description.js';
import { keyAt, keysFrom } from './key-specification.js';

export const rangeCommands = inGroup({ group: 'string' }, [
  {
    name: 'APPEND',
    kind: 'write',
    arity: 3,
    flags: ['denyoom', 'fast'],
    keys: [keyAt(1, 'RW insert')],
    syntax: 'key value',
    since: '2.0.0',
    summary: 'Appends text to a value',
    effect: 'adds',
  },
  {
    name: 'GETRANGE',
    kind: 'read',
    arity: 4,
    keys: [keyAt(1, 'RO access')],
    syntax: 'key start end',
    since: '2.4.0',
    summary: 'Reads part of a value',
  },
  {
    name: 'LCS',
    kind: 'read',
    arity: -3,
    keys: [keysFrom(1, 'RO access', { last: 2 })],
    syntax: 'key key [LEN] [IDX] [MINMATCHLEN length] [WITHMATCHLEN]',
    since: '7.0.0',
    summary: 'Finds the longest common subsequence of two values',
  },
  {
    name: 'SETRANGE',
    kind: 'write',
    arity: 4,
    flags: ['denyoom'],
    keys: [keyAt(1, 'RW update')],
    syntax: 'key offset value',
    since: '2.2.0',
    summary: 'Overwrites part of a value',
    effect: 'updates',
    growth: ([, , offset]) => valueBytes(Number(offset)),
  },
  {
    name: 'STRLEN',
    kind: 'read',
    arity: 2,
    flags: ['fast'],
    keys: [keyAt(1, 'RO')],
    syntax: 'key',
    since: '2.2.0',
    summary: 'Returns the length of a value',
  },
  {
    name: 'SUBSTR',
    kind: 'read',
    arity: 4,
    keys: [keyAt(1, 'RO access')],
    syntax: 'key start end',
    since: '1.0.0',
    summary: 'Reads part of a value',
  },
]);
