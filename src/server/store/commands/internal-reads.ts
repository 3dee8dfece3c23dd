/**
 * Reads for internal use by a node. Clients cannot send them, because their names are in no command table.
 */

import { type BinaryString, DoubleReply } from '../../../base/resp/reply.js';
import type { Encoding } from '../keyspace/key-record.js';
import type { Handler } from './execution.js';
import { hasDueFields } from './hashes/field-times.js';
import { atOnce, COUNT_KEYS_IN_SLOT_READ, countKeysInSlot } from './long-handlers.js';
import { POLL_READ, readPoll } from './streams/polls.js';
import { readSupply, SUPPLY_READ } from './supply.js';

/**
 * Used by WATCH: the version of a key. It may have a fraction (see `Database`), which an integer reply cannot carry. With `EXACT_VERSION`
 * after the key, the reply is a double. Without it, the version is rounded down.
 */
export const VERSION_READ = '#VERSION';
export const EXACT_VERSION = 'EXACT';
/** With this after the key, a store answers with the index of its newest entry. */
export const APPLIED_REVISION = 'APPLIED';
/** Likewise, for `Store.lastPublished`. */
export const PUBLISHED_REVISION = 'PUBLISHED';

/**
 * Used by INFO: the number of keys, how many of them expire, their average time to live in milliseconds, and how many hashes have
 * fields that expire.
 */
export const KEYSPACE_READ = '#KEYSPACE';

/** Used by backups on engines that replicate each key separately: its value, expiry time and encoding, or null. */
export const RECORD_READ = '#RECORD';
export type RecordReply = [value: BinaryString, expiresAtMs: number | null, encoding: Encoding] | null;

const keyspaceFigures: Handler = ({ database, keyspace, nowMs }) => {
  const { expiry, fields } = database.keys;
  return [
    keyspace.countAt(database, nowMs),
    Math.max(0, expiry.size - expiry.countDue(nowMs) - (fields?.onlyByFieldsCount ?? 0)),
    expiry.averageLeftMs(nowMs),
    fields?.size ?? 0,
  ];
};

const version: Handler = (execution, [, key = '', option]) => {
  const current = execution.keys.version(execution.databaseNumber, key, execution.nowMs);
  const record = Number.isInteger(current) ? null : execution.find(key);
  // Further fields could become due without a new version. So the watch gets the version from before the first, which never returns.
  const exact = record !== null && hasDueFields(record, execution.nowMs) ? Math.floor(current) : current;
  return option === EXACT_VERSION ? new DoubleReply(exact) : Math.floor(exact);
};

const readRecord: Handler = (execution, [, key = '']) => {
  const found = execution.find(key);
  return found === null ? null : [found.value, found.expiresAtMs, found.encoding];
};

export const internalReads: ReadonlyMap<string, Handler> = new Map([
  [VERSION_READ, version],
  [COUNT_KEYS_IN_SLOT_READ, atOnce(countKeysInSlot)],
  [KEYSPACE_READ, keyspaceFigures],
  [POLL_READ, readPoll],
  [RECORD_READ, readRecord],
  [SUPPLY_READ, readSupply],
]);
