/** Commands for hash fields that expire, and the others that name their fields after FIELDS. */

import type { Words } from '../reply.js';
import { upperCase } from '../upper-case.js';
import { inGroup } from './description.js';
import { keyAt } from './key-specification.js';

const TIMES = 'EX seconds|PX milliseconds|EXAT unix-time-seconds|PXAT unix-time-milliseconds';
const TIME_OPTION = /^[EP]X(?:AT)?$/;

const SETS_TIME = {
  kind: 'write',
  arity: -6,
  flags: ['fast'],
  keys: [keyAt(1, 'RW update')],
  since: '7.4.0',
  effect: 'expires',
} as const;
const READS_TIME = {
  kind: 'read',
  arity: -5,
  flags: ['fast'],
  keys: [keyAt(1, 'RO access')],
  syntax: 'key FIELDS numfields field …',
  since: '7.4.0',
} as const;

export const fieldExpiryCommands = inGroup({ group: 'hash' }, [
  {
    name: 'HEXPIRE',
    ...SETS_TIME,
    syntax: 'key seconds [NX|XX|GT|LT] FIELDS numfields field …',
    summary: 'Lets fields expire after some seconds',
    event: eventsLike('EX'),
  },
  {
    name: 'HEXPIREAT',
    ...SETS_TIME,
    syntax: 'key unix-time-seconds [NX|XX|GT|LT] FIELDS numfields field …',
    summary: 'Lets fields expire at a Unix time',
    event: eventsLike('EXAT'),
  },
  { name: 'HEXPIRETIME', ...READS_TIME, summary: 'Shows when fields expire, as a Unix time' },
  {
    name: 'HGETDEL',
    kind: 'write',
    arity: -5,
    flags: ['fast'],
    keys: [keyAt(1, 'RW access delete')],
    syntax: 'key FIELDS numfields field …',
    since: '8.0.0',
    summary: 'Reads fields and removes them',
    effect: 'takes',
    event: 'hdel',
  },
  {
    name: 'HGETEX',
    kind: 'write',
    arity: -5,
    flags: ['fast'],
    keys: [keyAt(1, 'RW access update')],
    syntax: `key [${TIMES}|PERSIST] FIELDS numfields field …`,
    since: '8.0.0',
    summary: 'Reads fields and changes when they expire',
    effect: 'expires',
    event: (words, _key, _isDeleted, nowMs) => timeEvents(optionsAround(words, 1), nowMs) ?? ['hpersist'],
  },
  {
    name: 'HPERSIST',
    ...SETS_TIME,
    arity: -5,
    syntax: 'key FIELDS numfields field …',
    summary: 'Removes the expiry time of fields',
  },
  {
    name: 'HPEXPIRE',
    ...SETS_TIME,
    syntax: 'key milliseconds [NX|XX|GT|LT] FIELDS numfields field …',
    summary: 'Lets fields expire after some milliseconds',
    event: eventsLike('PX'),
  },
  {
    name: 'HPEXPIREAT',
    ...SETS_TIME,
    syntax: 'key unix-time-milliseconds [NX|XX|GT|LT] FIELDS numfields field …',
    summary: 'Lets fields expire at a Unix time in milliseconds',
    event: eventsLike('PXAT'),
  },
  {
    name: 'HPEXPIRETIME',
    ...READS_TIME,
    summary: 'Shows when fields expire, as a Unix time in milliseconds',
  },
  {
    name: 'HPTTL',
    ...READS_TIME,
    tips: ['nondeterministic_output'],
    summary: 'Shows the milliseconds until fields expire',
  },
  {
    name: 'HSETEX',
    kind: 'write',
    arity: -6,
    flags: ['denyoom', 'fast'],
    keys: [keyAt(1, 'RW update')],
    syntax: `key [FNX|FXX] [${TIMES}|KEEPTTL] FIELDS numfields field value …`,
    since: '8.0.0',
    summary: 'Sets fields, and when they expire',
    effect: 'sets-members',
    optionsIn: (words) => optionsAround(words, 2).map((option) => (option === 'FNX' ? 'NX' : option)),
    event: (words, _key, _isDeleted, nowMs) => [
      'hset',
      ...(timeEvents(optionsAround(words, 2), nowMs) ?? []),
    ],
  },
  {
    name: 'HTTL',
    ...READS_TIME,
    tips: ['nondeterministic_output'],
    summary: 'Shows the seconds until fields expire',
  },
]);

/** The words before and after the fields, in upper case. Each field has `width` words. */
function optionsAround(words: Words, width: number): Words {
  const start = words.findIndex((word, at) => at >= 2 && upperCase(word) === 'FIELDS');
  return [...words.slice(2, start), ...words.slice(start + 2 + width * Number(words[start + 1]))].map(
    upperCase,
  );
}

function eventsLike(option: string): (words: Words, key: string, isDeleted: boolean, nowMs: number) => Words {
  return ([, , time = ''], _key, _isDeleted, nowMs) => timeEvents([option, time], nowMs) ?? [];
}

/** Null if the options have no time. One that has come already deletes the fields. */
function timeEvents(options: Words, nowMs: number): Words | null {
  const at = options.findIndex((word) => TIME_OPTION.test(word));
  const option = options[at];
  if (option === undefined) return null;
  const timeMs = Number(options[at + 1]) * (option.startsWith('E') ? 1000 : 1);
  return [timeMs > (option.endsWith('AT') ? nowMs : 0) ? 'hexpire' : 'hdel'];
}
