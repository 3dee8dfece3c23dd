/** Commands for the bits of a value. */

import { VALUE_BYTES_MAX, valueBytes } from '../limits.js';
import { upperCase } from '../upper-case.js';
import { inGroup } from './description.js';
import { type KeyUse, keyAt, keysFrom } from './key-specification.js';

export const bitCommands = inGroup({ group: 'bitmap' }, [
  {
    name: 'BITCOUNT',
    kind: 'read',
    arity: -2,
    keys: [keyAt(1, 'RO access')],
    syntax: 'key [start end] [BYTE|BIT]',
    since: '2.6.0',
    summary: 'Counts the bits that are set',
  },
  {
    name: 'BITFIELD',
    kind: 'write',
    arity: -2,
    flags: ['denyoom'],
    keys: [{ ...keyAt(1, 'RW access update'), useIn: useInBitfield }],
    syntax: 'key [GET type offset] [SET type offset value] [INCRBY type offset increment] [OVERFLOW mode]',
    since: '3.2.0',
    summary: 'Reads and writes integers of any width within a value',
    effect: 'other',
    event: 'setbit',
    growth: (words) => words.reduce((most, word, at) => Math.max(most, fieldBytes(words[at - 1], word)), 0),
  },
  {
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
    name: 'BITOP',
    kind: 'write',
    arity: -4,
    flags: ['denyoom'],
    keys: [keyAt(2, 'OW update'), keysFrom(3, 'RO access')],
    syntax: 'AND|OR|XOR|NOT destination key …',
    since: '2.6.0',
    summary: 'Combines values bit by bit',
    effect: 'other',
    event: 'set',
    growth: () => VALUE_BYTES_MAX,
  },
  {
    name: 'BITPOS',
    kind: 'read',
    arity: -3,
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
    since: '2.2.0',
    summary: 'Writes a bit of a value',
    effect: 'updates',
    growth: ([, , offset]) => valueBytes(Number(offset) / 8),
  },
]);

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

/** An offset follows a type, and after `#` it counts fields of up to 8 bytes. */
function fieldBytes(previous: string | undefined, word: string): number {
  if (!/^[iu]\d+$/.test(previous ?? '')) return 0;
  return valueBytes(word.startsWith('#') ? 8 * Number(word.slice(1)) : Number(word) / 8);
}
