/** The machine at one moment, to be read in slices while entries are applied. */

import type { FrozenTable } from '../keyspace/frozen-table.js';
import { INTERNAL_DATABASE, type Keyspace } from '../keyspace/keyspace.js';

export interface FrozenDatabase {
  readonly number: number;
  readonly swappedAtVersion: number;
  readonly deletionVersions: Float64Array;
  readonly records: FrozenTable;
}

export interface FrozenMachine {
  readonly lastApplied: number;
  readonly timeMs: number;
  /** Those that were ever used. */
  readonly databases: readonly FrozenDatabase[];
}

/**
 * Freezes the machine at index `lastApplied`; later changes do not affect the copy. Does not visit any keys. Call
 * `end` for the records of each database that is not read to the end.
 */
export function freeze(
  keyspace: Keyspace,
  timeMs: number,
  lastApplied: number,
  lastDatabase: number = INTERNAL_DATABASE,
): FrozenMachine {
  const databases: FrozenDatabase[] = [];
  for (const [number, { deletionVersions, keys, swappedAtVersion }] of keyspace.databases.entries()) {
    if (number > lastDatabase || keys.size + deletionVersions.length + swappedAtVersion === 0) continue;
    const records = keys.freeze(lastApplied);
    databases.push({ number, swappedAtVersion, deletionVersions: deletionVersions.slice(), records });
  }
  return { lastApplied, timeMs, databases };
}

/** The keys of a database that were deleted, as pairs of a position and a version. */
export function* deletionsOf({
  deletionVersions,
}: FrozenDatabase): Generator<readonly [at: number, version: number], void, undefined> {
  for (let at = 0; at < deletionVersions.length; at += 1) {
    const version = deletionVersions[at] ?? 0;
    if (version !== 0) yield [at, version];
  }
}
