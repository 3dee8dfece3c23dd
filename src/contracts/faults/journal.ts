/**
 * The journal of a fault holds what must be the same for the whole cluster, such as the number of commands that have matched. It
 * has a line of JSON for each record. Nodes only append to it, so they agree on the order without locks, and also after a restart.
 * The tools read it.
 *
 * To stay small, a journal moves from one file, a _segment_, to the next:
 *
 * 1. A node that finds the segment full appends a seal. Records after the first seal do not count.
 * 2. Any node that reads the seal creates the next segment, unless that exists. Its first line is the summary of all records before the
 *    seal, which is the same on every node. Older segments are then deleted.
 * 3. A node reads back each record that it appends. If the record came after the seal, the node appends it to the next segment.
 *
 * No node waits for another, so any of them may be paused or killed at any step.
 */
import type { RepeatRecord, Repeats } from './repeats.js';
import type { SavedFault } from './saved-fault.js';

/** In the folder of the cluster, under a name that no node can have. */
export const JOURNALS_FOLDER = '_fault-journals';

/** The id of a fault is free again once it has ended, so its start is part of its identity. */
export type FaultIdentity = Pick<SavedFault, 'id' | 'sinceMs'>;

/** A command that a fault has struck. */
export interface Strike {
  /** Milliseconds since the epoch. */
  readonly atMs: number;
  /** The node that had the connection of the client. */
  readonly node: string;
  /** In upper case, such as `INCRBY` or `XGROUP|CREATE`. */
  readonly command: string;
  /** Its first keys, as readable text. Long ones are cut. */
  readonly keys: readonly string[];
}

/** What a fault has done so far. */
export interface FaultReport {
  readonly matched: number;
  readonly strikes: number;
  /** The first strikes. */
  readonly details: readonly Strike[];
  readonly repeats: Repeats;
}

export type JournalRecord =
  /** Since the last failover, the master has been sent the script with this SHA1. */
  | { readonly type: 'script'; readonly sha: string }
  /** A command has matched. */
  | { readonly type: 'match' }
  | { readonly type: 'seal' }
  | ({ readonly type: 'strike' } & Strike)
  | RepeatRecord;

/** The name of the first segment, with which those of the others begin. Names sort by the start of their faults. */
export function journalFileName({ id, sinceMs }: FaultIdentity): string {
  return `${sinceMs}-${id}.ndjson`;
}

/** `writer` is unique, so that a node finds its own record. */
export function encodeRecord(record: JournalRecord, writer: string): string {
  return `${JSON.stringify({ ...record, writer })}\n`;
}
