/** Commands that read, write and replace whole values. */
import { upperCase } from '../upper-case.js';
import { COMMON_COMMANDS_VERSION, type CommandDescription } from './description.js';
import { type KeyUse, keyAt, keysFrom } from './key-specification.js';

export const stringCommands = [
  {
    name: 'DELEX',
    kind: 'write',
    arity: -2,
    flags: ['fast'],
    keys: [{ ...keyAt(1, 'RW delete'), useIn: useInDelex }],
    syntax: 'key [IFEQ old|IFNE old|IFDEQ digest|IFDNE digest]',
    group: 'string',
    since: '8.4.0',
    clusterVersion: COMMON_COMMANDS_VERSION,
    summary: 'Deletes a key if its value meets a condition',
  },
  {
    name: 'DIGEST',
    kind: 'read',
    arity: 2,
    flags: ['fast'],
    keys: [keyAt(1, 'RO access')],
    syntax: 'key',
    group: 'string',
    since: '8.4.0',
    clusterVersion: COMMON_COMMANDS_VERSION,
    summary: 'Returns the hash of a value, for the conditions IFDEQ and IFDNE',
  },
  {
    name: 'GET',
    kind: 'read',
    arity: 2,
    flags: ['fast'],
    keys: [keyAt(1, 'RO access')],
    syntax: 'key',
    group: 'string',
    since: '1.0.0',
    summary: 'Reads a value',
  },
  {
    name: 'GETDEL',
    kind: 'write',
    arity: 2,
    flags: ['fast'],
    keys: [keyAt(1, 'RW access delete')],
    syntax: 'key',
    group: 'string',
    since: '6.2.0',
    summary: 'Reads a value and deletes its key',
  },
  {
    name: 'GETEX',
    kind: 'write',
    arity: -2,
    flags: ['fast'],
    keys: [keyAt(1, 'RW access update')],
    syntax: 'key [EX seconds|PX milliseconds|EXAT unix-time|PXAT unix-time|PERSIST]',
    group: 'string',
    since: '6.2.0',
    summary: 'Reads a value and sets its time to live',
  },
  {
    name: 'GETSET',
    kind: 'write',
    arity: 3,
    flags: ['denyoom', 'fast'],
    keys: [keyAt(1, 'RW access update')],
    syntax: 'key value',
    group: 'string',
    since: '1.0.0',
    summary: 'Replaces a value and returns the old one',
  },
  {
    name: 'MGET',
    kind: 'read',
    arity: -2,
    flags: ['fast'],
    keys: [keysFrom(1, 'RO access')],
    tips: ['request_policy:multi_shard'],
    syntax: 'key …',
    group: 'string',
    since: '1.0.0',
    summary: 'Reads several values',
  },
  {
    name: 'MSET',
    kind: 'write',
    arity: -3,
    flags: ['denyoom'],
    keys: [keysFrom(1, 'OW update', { step: 2 })],
    tips: ['request_policy:multi_shard', 'response_policy:all_succeeded'],
    syntax: 'key value …',
    group: 'string',
    since: '1.0.1',
    summary: 'Writes several values atomically',
  },
  {
    name: 'MSETNX',
    kind: 'write',
    arity: -3,
    flags: ['denyoom'],
    keys: [keysFrom(1, 'OW insert', { step: 2 })],
    tips: ['request_policy:multi_shard', 'response_policy:agg_min'],
    syntax: 'key value …',
    group: 'string',
    since: '1.0.1',
    summary: 'Writes several values if none of the keys exists',
  },
  {
    name: 'PSETEX',
    kind: 'write',
    arity: 4,
    flags: ['denyoom'],
    keys: [keyAt(1, 'OW update')],
    syntax: 'key milliseconds value',
    group: 'string',
    since: '2.6.0',
    summary: 'Writes a value with a time to live in milliseconds',
  },
  {
    name: 'SET',
    kind: 'write',
    arity: -3,
    flags: ['denyoom'],
    keys: [{ ...keyAt(1, 'RW access update'), useIn: useInSet }],
    syntax:
      'key value [NX|XX|IFEQ old|IFNE old|IFDEQ digest|IFDNE digest] [GET] [EX seconds|PX milliseconds|EXAT unix-time|PXAT unix-time|KEEPTTL]',
    group: 'string',
    since: '1.0.0',
    summary: 'Writes a value',
  },
  {
    name: 'SETEX',
    kind: 'write',
    arity: 4,
    flags: ['denyoom'],
    keys: [keyAt(1, 'OW update')],
    syntax: 'key seconds value',
    group: 'string',
    since: '2.0.0',
    summary: 'Writes a value with a time to live in seconds',
  },
  {
    name: 'SETNX',
    kind: 'write',
    arity: 3,
    flags: ['denyoom', 'fast'],
    keys: [keyAt(1, 'OW insert')],
    syntax: 'key value',
    group: 'string',
    since: '1.0.0',
    summary: 'Writes a value if the key does not exist',
  },
] as const satisfies readonly CommandDescription[];

/** A condition reads the old value, but does not return it. */
function hasCondition(options: readonly string[]): boolean {
  return options.some((option) => /^IFD?(EQ|NE)$/i.test(option));
}

function useInDelex(words: readonly string[]): KeyUse {
  return hasCondition(words.slice(2)) ? 'RW delete' : 'RM delete';
}

function useInSet(words: readonly string[]): KeyUse {
  const options = words.slice(3);
  if (options.map(upperCase).includes('GET')) return 'RW access update';
  return hasCondition(options) ? 'RW update' : 'OW update';
}
