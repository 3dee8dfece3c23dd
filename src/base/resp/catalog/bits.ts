/** Commands for single bits of a value. */
import { type CommandDescription, FIRST_ARGUMENT } from './description.js';

export const bitCommands = [
  {
    name: 'GETBIT',
    kind: 'read',
    arity: 3,
    flags: ['fast'],
    keys: FIRST_ARGUMENT,
    syntax: 'key offset',
    group: 'bitmap',
    since: '2.2.0',
    summary: 'Reads a bit of a value',
  },
  {
    name: 'SETBIT',
    kind: 'write',
    arity: 4,
    flags: ['denyoom'],
    keys: FIRST_ARGUMENT,
    syntax: 'key offset value',
    group: 'bitmap',
    since: '2.2.0',
    summary: 'Writes a bit of a value',
  },
] as const satisfies readonly CommandDescription[];
