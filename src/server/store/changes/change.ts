/** The committed changes of keys, as blocking commands and notifications see them on every engine that has them. */

import type { ChangeType } from '../../../base/resp/changes.js';
import type { BinaryString } from '../../../base/resp/reply.js';
import type { SingleCommand } from '../command.js';
import { SweptRecord } from '../commands/hashes/field-times.js';
import type { ByteRange } from '../keyspace/key-bytes.js';
import { isCollection, type KeyRecord } from '../keyspace/key-record.js';

interface AboutKey {
  readonly database: number;
  readonly key: BinaryString;
}

interface Caused {
  /** The same object for all changes of one command, also within a transaction. Null on etcd, which does not keep it, and for a sweep of fields. */
  readonly cause: SingleCommand | null;
  /** When the command ran, by the machine's clock. */
  readonly nowMs?: number;
}

interface Put extends AboutKey, Caused {
  readonly kind: 'put';
  /** Read it at once: a large collection changes in place, and may already show later changes of the same commit. */
  readonly record: KeyRecord;
  readonly isNew: boolean;
}

interface Delete extends AboutKey, Caused {
  readonly kind: 'delete';
}

/** Reported when the key is removed, which may be a little after it has ceased to exist for commands. */
interface Expire extends AboutKey {
  readonly kind: 'expire';
  /** Set for a hash that has ended with its last field. */
  readonly isByFields?: true;
}

/** All keys of a database that had any. etcd reports the deletion of each key instead. */
interface Flush {
  readonly kind: 'flush';
  readonly database: number;
}

interface Swap {
  readonly kind: 'swap';
  readonly database: number;
  readonly other: number;
}

/** On etcd, a change under the prefix but outside the databases. The name is without the prefix; a deletion has an empty value. */
interface Note {
  readonly kind: 'note';
  readonly name: string;
  readonly value: BinaryString;
  /** If it lists changes that later writes of the same revision have replaced: their keys. */
  readonly overwritten?: readonly BinaryString[];
}

export type Change = Put | Delete | Expire | Flush | Swap | Note;

/** The changes of one log entry, or of one revision of etcd, in their order. There is at least one. */
export interface Commit {
  /** It rises from commit to commit, except across `missed`. */
  readonly revision: number;
  readonly changes: readonly Change[];
}

/** Is told of each change while an entry is applied. */
export interface Recorder {
  add(change: Change): void;
  /** A record that is due is about to be removed. */
  expired(database: number, key: BinaryString, record: KeyRecord): void;
  /** A command is about to replace `old`, which may have expired without being removed. Null is no record. */
  replacing(database: number, key: BinaryString, old: KeyRecord | null, record: KeyRecord | null): void;
  /** A short way to report a string that replaces no expired key. It does nothing and returns false if listeners need more than bytes. */
  addBytes(database: number, key: ByteRange, value: ByteRange): boolean;
}

/** A change as a watcher gets it. */
export interface WatchedChange {
  readonly type: ChangeType;
  readonly database: number;
  /** Null if the change is about the whole database. */
  readonly key: BinaryString | null;
  /** Null unless a string was put. */
  readonly value: BinaryString | null;
}

export interface WatchedCommit {
  readonly revision: number;
  readonly changes: readonly WatchedChange[];
}

/** Whether a key or some of its fields have expired. On etcd, a sweep of fields looks like any write. */
export function isExpiry(change: Change): boolean {
  return change.kind === 'expire' || (change.kind === 'put' && change.record instanceof SweptRecord);
}

/** The value for a watcher. */
export function stringIn(record: KeyRecord): BinaryString | null {
  return isCollection(record.encoding) ? null : record.value;
}

export interface ChangeListener {
  changed(commit: Commit): void;
  /** Any key may have changed unreported: a snapshot was installed, or etcd was compacted or restored. */
  missed(): void;
  /** Every change from now on will be reported. On etcd, this is called whenever the watch stream has opened. */
  live?(): void;
  /** On etcd, keys may have changed while the watch stream does not deliver. The feed may still report those changes later. */
  poll?(): void;
}

export interface ChangeFeed {
  /** Whether changes are arriving. On etcd, false while the watch stream is not open. */
  readonly isLive: boolean;
  /** Whether the listeners are told to `poll` after every change, so that they can wait although the feed is not live. */
  readonly isPolled?: boolean;
  /** On etcd, moves the stream to the member that answers reads. Another one may be cut off, and would say so only after seconds. */
  followReads?(): void;
  /** The returned function ends the subscription. A feed without listeners costs nothing. */
  subscribe(listener: ChangeListener): () => void;
}
