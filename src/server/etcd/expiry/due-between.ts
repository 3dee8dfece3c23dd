/** Whether a key is the same to two commands that run at different times. */

import { countDueFields, hasFieldTimes } from '../../store/commands/hashes/field-times.js';
import { isDue } from '../../store/keyspace/key-record.js';
import type { HeldKey } from '../keys/held-key.js';
import { expiryOf } from '../keys/lease-ids.js';
import { PartedRecord } from '../keys/parted-record.js';

/** Whether the key, or one of its fields, is alive at `earlierMs` and has expired at `laterMs`. */
export function isDueBetween({ lease, record }: HeldKey, earlierMs: number, laterMs: number): boolean {
  if (record === null || earlierMs >= laterMs) return false;
  // `ExpiryClock.view` gives an expired key the time 0.
  const expiresAtMs = record.expiresAtMs || expiryOf(lease);
  if (isDue(expiresAtMs, laterMs)) return !isDue(expiresAtMs, earlierMs);
  // A command that has not loaded a hash has seen none of its fields.
  if (!hasFieldTimes(record) || (record instanceof PartedRecord && !record.isLoaded)) return false;
  const hash = record.read();
  return countDueFields(hash, laterMs) > countDueFields(hash, earlierMs);
}
