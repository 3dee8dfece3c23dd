/**
 * Reads for internal use by a node. Clients cannot send them, because their names are in no command table.
 */
import type { Handler } from './execution.js';
import { atOnce, COUNT_KEYS_IN_SLOT_READ, countKeysInSlot } from './long-handlers.js';
import { readSupply, SUPPLY_READ } from './supply.js';

/** Used by WATCH: the version of a key. */
export const VERSION_READ = '#VERSION';

/**
 * Used by INFO: the number of keys, how many of them expire, and their average time to live in milliseconds.
 */
export const KEYSPACE_READ = '#KEYSPACE';

/** Used by backups on engines that replicate each key separately: its value, expiry time and encoding, or null. */
export const RECORD_READ = '#RECORD';

const keyspaceFigures: Handler = ({ database, keyspace, nowMs }) => {
  const { expiry } = database.keys;
  return [
    keyspace.countAt(database, nowMs),
    expiry.size - expiry.countDue(nowMs),
    expiry.averageLeftMs(nowMs),
  ];
};

const version: Handler = (execution, [, key = '']) =>
  execution.keys.version(execution.databaseNumber, key, execution.nowMs);

const readRecord: Handler = (execution, [, key = '']) => {
  const found = execution.find(key);
  return found === null ? null : [found.value, found.expiresAtMs, found.encoding];
};

export const internalReads: ReadonlyMap<string, Handler> = new Map([
  [VERSION_READ, version],
  [COUNT_KEYS_IN_SLOT_READ, atOnce(countKeysInSlot)],
  [KEYSPACE_READ, keyspaceFigures],
  [RECORD_READ, readRecord],
  [SUPPLY_READ, readSupply],
]);
