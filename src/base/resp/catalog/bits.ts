/** Commands for the bits of a value. */
import { upperCase } from '../upper-case.js';
import { APPLICATIONS_VERSION, type CommandDescription } from './description.js';
import { type KeyUse, keyAt, keysFrom } from './key-specification.js';

const BITMAP = { group: 'bitmap', clusterVersion: APPLICATIONS_VERSION } as const;

export const bitCommands = [
  {
    ...BITMAP,
    name: 'BITCOUNT',
    kind: 'read',
    arity: -2,
    flags: [],
    keys: [keyAt(1, 'RO access')],
    syntax: 'key [start end] [BYTE|BIT]',
    since: '2.6.0',
    summary: 'Counts the bits that are set',
  },
  {
    ...BITMAP,
    name: 'BITFIELD',
    kind: 'write',
    arity: -2,
    flags: ['denyoom'],
    keys: [{ ...keyAt(1, 'RW access update'), useIn: useInBitfield }],
    syntax: 'key [GET type offset] [SET type offset value] [INCRBY type offset increment] [OVERFLOW mode]',
    since: '3.2.0',
    summary: 'Reads and writes integers of any width within a value',
  },
  {
    ...BITMAP,
    name: 'BITFIELD_RO',
    kind: 'read',
    arity: -2,
    flags: ['fast'],
    keys: [keyAt(1, 'RO access')],
    syntax: 'key [GET type offset]',
    since: '6.0.0',
    summary: 'Reads integers of any width within a value',
  },
  {
    ...BITMAP,
    name: 'BITOP',
    kind: 'write',
    arity: -4,
    flags: ['denyoom'],
    keys: [keyAt(2, 'OW update'), keysFrom(3, 'RO access')],
    syntax: 'AND|OR|XOR|NOT destination key …',
    since: '2.6.0',
    summary: 'Combines values bit by bit',
  },
  {
    ...BITMAP,
    name: 'BITPOS',
    kind: 'read',
    arity: -3,
    flags: [],
    keys: [keyAt(1, 'RO access')],
    syntax: 'key bit [start] [end] [BYTE|BIT]',
    since: '2.8.7',
    summary: 'Finds the first bit that is set or clear',
  },
  {
    name: 'GETBIT',
    kind: 'read',
    arity: 3,
    flags: ['fast'],
    keys: [keyAt(1, 'RO access')],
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
    keys: [keyAt(1, 'RW access update')],
    syntax: 'key offset value',
    group: 'bitmap',
    since: '2.2.0',
    summary: 'Writes a bit of a value',
  },
] as const satisfies readonly CommandDescription[];

/** A malformed call counts as a write. */
function useInBitfield(words: readonly string[]): KeyUse {
  let at = 2;
  while (at < words.length) {
    const operation = upperCase(words[at] ?? '');
    if (operation !== 'GET' && operation !== 'OVERFLOW') break;
    at += operation === 'GET' ? 3 : 2;
  }
  return at === words.length ? 'RO access' : 'RW access update';
}
