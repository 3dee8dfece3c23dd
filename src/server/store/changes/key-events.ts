/** The events that Redis announces for a change of a key, derived from the command that has caused it. */

import type { BinaryString } from '../../../base/resp/reply.js';
import { upperCase } from '../../../base/resp/upper-case.js';
import { EVICTION_TIME } from '../../../contracts/faults/redis-rule.js';
import { commandTable } from '../commands/command-table.js';
import { DATABASE_COUNT } from '../keyspace/keyspace.js';
import type { Change } from './change.js';

/** The letter of its class in `notify-keyspace-events`, and its name. */
type KeyEvent = readonly [eventClass: string, name: string];
export type KeyNotice = readonly [database: number, key: BinaryString, ...KeyEvent];

type Words = readonly BinaryString[];
type Write = Extract<Change, { readonly kind: 'put' | 'delete' }>;

const MOVING: ReadonlySet<string> = new Set(['MOVE', 'RENAME', 'RENAMENX']);
const EXPIRED: readonly KeyEvent[] = [['x', 'expired']];
const EVICTED: readonly KeyEvent[] = [['e', 'evicted']];
const DELETED: KeyEvent = ['g', 'del'];
const COLLECTION_CLASSES: Readonly<Record<string, string>> = {
  list: 'l',
  set: 's',
  hash: 'h',
  'sorted-set': 'z',
  stream: 't',
};

/** The commands of each event that is not simply named after its command. Those of '' have none. */
const RENAMED: Readonly<Record<string, string>> = {
  '': 'PFDEBUG XACK XAUTOCLAIM XCLAIM XREADGROUP',
  copy_to: 'COPY',
  expire: 'EXPIREAT PEXPIRE PEXPIREAT',
  hset: 'HMSET HSETNX',
  incrby: 'DECR DECRBY INCR',
  lpop: 'BLPOP',
  lpush: 'LPUSHX',
  pfadd: 'PFMERGE',
  rpop: 'BRPOP',
  rpush: 'RPUSHX',
  set: 'BITOP GETSET MSET MSETNX PSETEX SETEX SETNX',
  setbit: 'BITFIELD',
  sortstore: 'SORT',
  zincr: 'ZINCRBY',
  zpopmax: 'BZPOPMAX',
  zpopmin: 'BZPOPMIN',
};
const EVENT_OF: ReadonlyMap<string, string> = new Map(
  Object.entries(RENAMED).flatMap(([event, names]) => names.split(' ').map((name) => [name, event] as const)),
);

/** The events of one commit, of all classes, in the order in which Redis announces them. */
export function noticesOf(changes: readonly Change[]): readonly KeyNotice[] {
  return inAnnouncedOrder(changes).flatMap((change) => {
    if (!('key' in change) || change.database >= DATABASE_COUNT) return [];
    const events = change.kind === 'expire' ? EXPIRED : eventsOf(change);
    return events.map((event): KeyNotice => [change.database, change.key, ...event]);
  });
}

/** Redis announces the old name of a moved key before its new one. */
function inAnnouncedOrder(changes: readonly Change[]): readonly Change[] {
  const ordered = [...changes];
  for (const [at, change] of changes.entries()) {
    const before = changes[at - 1];
    if (change.kind !== 'delete' || before?.kind !== 'put' || before.cause !== change.cause) continue;
    if (MOVING.has(change.cause?.arguments[0] ?? '')) ordered.splice(at - 1, 2, change, before);
  }
  return ordered;
}

function eventsOf(change: Write): readonly KeyEvent[] {
  const words = change.cause?.arguments ?? [];
  const [name = ''] = words;
  if (name === 'PEXPIREAT' && words[2] === EVICTION_TIME) return EVICTED;
  const group = commandTable.get(name)?.specification.description.group;
  if (group === undefined) return [];
  const collectionClass = COLLECTION_CLASSES[name === 'SORT' ? 'list' : group];
  const eventClass = collectionClass ?? (group === 'generic' || name === 'GETEX' ? 'g' : '$');
  const own = namesOf(words, change).map((event): KeyEvent => [eventClass, event]);
  if (change.kind === 'put') {
    const expires = change.record.expiresAtMs !== null && setsExpiry(words);
    return [
      ...(change.isNew ? [['n', 'new'] as const] : []),
      ...own,
      ...(expires ? [['g', 'expire'] as const] : []),
    ];
  }
  if (MOVING.has(name)) return own;
  // The last element was removed, unless the key was to be replaced by an empty result.
  const isReplaced = name.endsWith('STORE') || name === 'SORT';
  return collectionClass === undefined || isReplaced ? [DELETED] : [...own, DELETED];
}

function namesOf(words: Words, change: Write): readonly string[] {
  const [name = '', first = ''] = words;
  const end = change.kind === 'put' ? 'to' : 'from';
  switch (name) {
    case 'RENAME':
    case 'RENAMENX':
      return [`rename_${end}`];
    case 'MOVE':
      return [`move_${end}`];
    case 'GETEX':
      return [upperCase(words[2] ?? '') === 'PERSIST' ? 'persist' : 'expire'];
    case 'SMOVE':
      return [change.key === first ? 'srem' : 'sadd'];
    case 'RPOPLPUSH':
    case 'BRPOPLPUSH':
      return moved(words, change.key, 'r', 'l');
    case 'LMOVE':
    case 'BLMOVE':
      return moved(words, change.key, sideOf(words[3]), sideOf(words[4]));
    case 'LMPOP':
    case 'BLMPOP':
      return [`${sideOf(poppedEnd(words))}pop`];
    case 'ZMPOP':
    case 'BZMPOP':
      return [`zpop${poppedEnd(words).toLowerCase()}`];
    case 'ZADD':
      return [isIncrement(words) ? 'zincr' : 'zadd'];
    case 'XGROUP':
      return [`xgroup-${first.toLowerCase()}`];
    default:
      return [EVENT_OF.get(name) ?? name.toLowerCase()].filter((event) => event !== '');
  }
}

function moved(
  [, source, destination]: Words,
  key: BinaryString,
  from: string,
  to: string,
): readonly string[] {
  return [...(key === destination ? [`${to}push`] : []), ...(key === source ? [`${from}pop`] : [])];
}

/** `l` for LEFT, `r` for RIGHT. */
function sideOf(word = ''): string {
  return word.charAt(0).toLowerCase();
}

/** The word after the keys of LMPOP and its relatives, which only COUNT may follow. */
function poppedEnd(words: Words): BinaryString {
  return words.at(/^\d+$/.test(words.at(-1) ?? '') ? -3 : -1) ?? '';
}

/** ZADD with INCR has one member, so all before its score are options. */
function isIncrement(words: Words): boolean {
  const options = words.slice(2, Math.min(8, words.length - 2)).map(upperCase);
  return options.includes('INCR') && options.every((option) => /^(NX|XX|GT|LT|CH|INCR)$/.test(option));
}

function setsExpiry(words: Words): boolean {
  const [name] = words;
  if (name === 'SET') return !words.slice(3).some((word) => /^KEEPTTL$/i.test(word));
  return name === 'SETEX' || name === 'PSETEX';
}
