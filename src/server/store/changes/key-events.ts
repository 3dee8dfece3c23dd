/** The events that Redis announces for a change of a key, derived from the command that has caused it. */

import { describedWrite } from '../../../base/resp/catalog/catalog.js';
import type { BinaryString } from '../../../base/resp/reply.js';
import { EVICTION_TIME } from '../../../contracts/faults/redis-rule.js';
import { isCollection } from '../keyspace/key-record.js';
import { DATABASE_COUNT } from '../keyspace/keyspace.js';
import { RecordWithEvent } from '../keyspace/single-record.js';
import { RewindCommand } from '../rewind/names.js';
import { type Change, isExpiry } from './change.js';

/** The letter of its class in `notify-keyspace-events`, and its name. */
type KeyEvent = readonly [eventClass: string, name: string];
export type KeyNotice = readonly [database: number, key: BinaryString, ...KeyEvent];

type Write = Extract<Change, { readonly kind: 'put' | 'delete' }>;

const EXPIRED: readonly KeyEvent[] = [['x', 'expired']];
const EVICTED: readonly KeyEvent[] = [['e', 'evicted']];
const DELETED: KeyEvent = ['g', 'del'];
const FIELDS_EXPIRED: KeyEvent = ['h', 'hexpired'];
const COLLECTION_CLASSES: Readonly<Record<string, string>> = {
  list: 'l',
  set: 's',
  hash: 'h',
  'sorted-set': 'z',
  geo: 'z',
  stream: 't',
};

/** The events of one commit, of all classes, in the order in which Redis announces them. */
export function noticesOf(changes: readonly Change[]): readonly KeyNotice[] {
  return inAnnouncedOrder(changes).flatMap((change) => {
    if (!('key' in change) || change.database >= DATABASE_COUNT) return [];
    const events =
      change.kind !== 'expire' ? eventsOf(change) : change.isByFields ? [FIELDS_EXPIRED, DELETED] : EXPIRED;
    return events.map((event): KeyNotice => [change.database, change.key, ...event]);
  });
}

/** Redis announces the old name of a moved key before its new one. */
function inAnnouncedOrder(changes: readonly Change[]): readonly Change[] {
  const ordered = [...changes];
  for (const [at, change] of changes.entries()) {
    const before = changes[at - 1];
    if (change.kind !== 'delete' || before?.kind !== 'put' || before.cause !== change.cause) continue;
    if (isMovedAway(change)) ordered.splice(at - 1, 2, change, before);
  }
  return ordered;
}

function eventsOf(change: Write): readonly KeyEvent[] {
  if (isExpiry(change)) return [FIELDS_EXPIRED];
  const words = change.cause?.arguments ?? [];
  const [name = ''] = words;
  if (name === 'PEXPIREAT' && words[2] === EVICTION_TIME) return EVICTED;
  if (name === RewindCommand.Commit) return rewindEventsOf(change);
  const command = describedWrite(name);
  if (command === undefined) return [];
  const collectionClass = COLLECTION_CLASSES[command.group];
  const eventClass = command.eventClass ?? collectionClass ?? (command.group === 'generic' ? 'g' : '$');
  const own = withSideEvent(namesOf(change), change).map((event): KeyEvent => [eventClass, event]);
  if (change.kind === 'put') {
    const expires =
      change.record.expiresAtMs !== null &&
      command.setsExpiry &&
      !command.optionsIn?.(words).some((word) => /^KEEPTTL$/i.test(word));
    return [
      ...(change.isNew ? [['n', 'new'] as const] : []),
      ...own,
      ...(expires ? [['g', 'expire'] as const] : []),
    ];
  }
  if (isMovedAway(change)) return own;
  // The last element was removed, unless the key was to be replaced by an empty result.
  return collectionClass === undefined || command.effect === 'combines' ? [DELETED] : [...own, DELETED];
}

/** A rewind is announced like the DEL, SET or RESTORE that would have the same effect on the key. */
function rewindEventsOf(change: Write): readonly KeyEvent[] {
  if (change.kind === 'delete') return [DELETED];
  const { encoding, expiresAtMs } = change.record;
  const created: KeyEvent[] = change.isNew ? [['n', 'new']] : [];
  if (isCollection(encoding)) return [...created, ['g', 'restore']];
  return [...created, ['$', 'set'], ...(expiresAtMs === null ? [] : [['g', 'expire'] as const])];
}

function namesOf({ cause, key, kind, nowMs = 0 }: Write): readonly string[] {
  const words = cause?.arguments ?? [];
  const [name = ''] = words;
  const event = describedWrite(name)?.event;
  if (typeof event === 'function') return event(words, key, kind === 'delete', nowMs);
  return event === null ? [] : [event ?? name.toLowerCase()];
}

function withSideEvent(names: readonly string[], change: Write): readonly string[] {
  if (change.kind !== 'put' || !(change.record instanceof RecordWithEvent)) return names;
  return names.includes(change.record.event) ? names : [...names, change.record.event];
}

function isMovedAway(change: Write): boolean {
  return namesOf(change).some((event) => event.endsWith('_from'));
}
