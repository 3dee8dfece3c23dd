/**
 * The journal of a fault holds what must be the same for the whole cluster, such as the number of commands that have matched. It
 * is one file with a line of JSON for each record. Nodes only append to it, so they agree on the order without locks, and also
 * after a restart. The tools read it.
 */
import type { RepeatRecord } from './repeats.js';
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

export type JournalRecord =
  /** Since the last failover, the master has been sent the script with this SHA1. */
  | { readonly type: 'script'; readonly sha: string }
  /** A command has matched. `by` is unique, so that the node finds its own record. */
  | { readonly type: 'match'; readonly by: string }
  | ({ readonly type: 'strike' } & Strike)
  | RepeatRecord;

/** Names sort by the start of their faults. */
export function journalFileName({ id, sinceMs }: FaultIdentity): string {
  return `${sinceMs}-${id}.ndjson`;
}

export function encodeRecord(record: JournalRecord): string {
  return `${JSON.stringify(record)}\n`;
}

/** Leaves out a line that is still being written, or that a full disk has cut short. */
export function decodeRecords(text: string): readonly JournalRecord[] {
  return text
    .split('\n')
    .slice(0, -1)
    .flatMap((line): JournalRecord[] => {
      try {
        return [Object(JSON.parse(line))];
      } catch {
        return [];
      }
    });
}

export function strikesIn(records: readonly JournalRecord[]): readonly Strike[] {
  return records
    .filter((record) => record.type === 'strike')
    .map(({ atMs, command, keys, node }) => ({ atMs, node, command, keys }));
}
