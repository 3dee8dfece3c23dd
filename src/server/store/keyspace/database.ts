/**
 * A numbered database: its keys, and version numbers for deleted keys.
 *
 * WATCH must detect that a key was created and deleted again, so missing keys need a version too. One number
 * per deleted key would use more and more memory. Instead, keys share 4096 numbers, chosen by hash, each the
 * latest deletion of any of its keys. So a change is never missed. To keep the deletion of another key from
 * aborting a transaction, the client's node notes which watched keys are still missing, and renews their versions
 * at EXEC. These notes are not replicated, and do not affect how an entry is applied.
 *
 * A key of version v that expires leaves v + 1/2, not the index at which it was removed. So a key that had
 * already expired when it was watched has the same version before and after its removal. Redis does not abort
 * in that case either. A hash also has v + 1/2 while it has fields that are due but not swept.
 */
import type { BinaryString } from '../../../base/resp/reply.js';
import { KeyBytes } from './key-bytes.js';
import { isDue, type KeyRecord } from './key-record.js';
import { KeyTable } from './key-table.js';
import { type Address, NO_RECORD } from './slabs.js';
import { StoredRecord } from './stored-record.js';

export const DELETION_VERSION_COUNT = 4096;
const EXPIRED = 0.5;
const MARKED_ONE_BY_ONE_MAX = 16 * DELETION_VERSION_COUNT;
/** A watch whose note was dropped is not renewed. */
const NOTES_MAX = 65_536;
const NO_DELETIONS = new Float64Array(0);

export class Database {
  keys = new KeyTable();
  /** The latest deletion by `hash % 4096`; empty until the first deletion. */
  deletionVersions: Float64Array = NO_DELETIONS;
  /** The latest SWAPDB of this database; the version of every key is at least this. */
  swappedAtVersion = 0;
  /** By the hash of a missing key: its version when it was first watched. A deletion removes the note. */
  private readonly missingSince = new Map<number, number>();

  /** The record of a key that exists at `nowMs`, or null. */
  recordAt(key: BinaryString, nowMs: number): KeyRecord | null {
    const { keys } = this;
    const address = keys.find(KeyBytes.of(key));
    if (address === NO_RECORD || isDue(keys.memory.expiresAtMs(address), nowMs)) return null;
    return new StoredRecord(keys, address);
  }

  /** The memory that a key takes, even if it has expired; 0 if it is missing. */
  bytesOf(key: BinaryString): number {
    const address = this.keys.find(KeyBytes.of(key));
    return address === NO_RECORD ? 0 : this.keys.bytesAt(address);
  }

  /** The version that WATCH remembers, for comparison when the transaction is applied. */
  versionAt(key: BinaryString, nowMs: number): number {
    const bytes = KeyBytes.of(key);
    const address = this.keys.find(bytes);
    const deleted = this.deletionVersions[bytes.hash % DELETION_VERSION_COUNT] ?? 0;
    if (address === NO_RECORD) return deleted;
    const version = this.versionOf(address);
    return isDue(this.keys.memory.expiresAtMs(address), nowMs)
      ? Math.max(deleted, version + EXPIRED)
      : version + (this.keys.fields?.isDue(key, nowMs) ? EXPIRED : 0);
  }

  /** Like `versionAt`, and prepares `renew`. */
  watch(key: BinaryString, nowMs: number): number {
    const version = this.versionAt(key, nowMs);
    const bytes = KeyBytes.of(key);
    if (this.keys.find(bytes) !== NO_RECORD || this.missingSince.has(bytes.hash)) return version;
    if (this.missingSince.size === NOTES_MAX) this.missingSince.clear();
    this.missingSince.set(bytes.hash, version);
    return version;
  }

  /** The current version of a key that has been missing ever since it had `version`; else `version`. */
  renew(key: BinaryString, version: number): number {
    const bytes = KeyBytes.of(key);
    const since = this.missingSince.get(bytes.hash) ?? Number.POSITIVE_INFINITY;
    return since <= version && this.keys.find(bytes) === NO_RECORD ? this.versionAt(key, 0) : version;
  }

  /** Deletes a key, which then has the version `version` even if it did not exist. */
  delete(key: KeyBytes, version: number): void {
    const address = this.keys.find(key);
    if (address === NO_RECORD) this.markDeleted(key.hash, version);
    else this.remove(address, version);
  }

  private remove(address: Address, version: number): void {
    this.markDeleted(this.keys.memory.hash(address), version);
    this.keys.remove(address);
  }

  /** Deletes a record that has expired. */
  removeExpired(address: Address): void {
    this.remove(address, this.versionOf(address) + EXPIRED);
  }

  /**
   * Records that every key of `table` was deleted. With very many keys, nearly every number is affected, so all
   * are marked without visiting the keys. The choice depends only on the number of keys, so all replicas make
   * the same one.
   */
  markAllDeleted(table: KeyTable, version: number): void {
    if (table.size >= MARKED_ONE_BY_ONE_MAX) {
      this.makeDeletionVersions().fill(version);
      this.missingSince.clear();
    } else for (const address of table.inOrder(0)) this.markDeleted(table.memory.hash(address), version);
  }

  private markDeleted(hash: number, version: number): void {
    this.missingSince.delete(hash);
    const versions = this.makeDeletionVersions();
    const at = hash % DELETION_VERSION_COUNT;
    versions[at] = Math.max(version, versions[at] ?? 0);
  }

  private makeDeletionVersions(): Float64Array {
    if (this.deletionVersions.length === 0) this.deletionVersions = new Float64Array(DELETION_VERSION_COUNT);
    return this.deletionVersions;
  }

  private versionOf(address: Address): number {
    return Math.max(this.keys.memory.version(address), this.swappedAtVersion);
  }
}
