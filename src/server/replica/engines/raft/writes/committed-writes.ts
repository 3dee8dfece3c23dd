/**
 * Finds out from the committed log what happened to writes that were forwarded to a lost leader.
 *
 * A forwarded write names the term T in which its sender considered the receiver the leader, and a node
 * proposes it only while it leads T. So if it ever gets an entry, that entry has term T, no matter when the
 * message is read. Now let an entry of a later term be committed at index i. Terms never decrease along a
 * log, so a log with this entry has entries of T only before i; the log of every later leader has it (Leader
 * Completeness, dissertation section 3.6.3); and all logs agree on the entries before it (Log Matching,
 * section 3.5). An entry of T that is not among the first i entries can therefore never be committed. So a
 * write that is not found there was not done, will not be done, and may be sent to another leader.
 *
 * From cluster version 10, the entry of a forwarded write has an id, and the receipts show which writes are among
 * those entries, and their replies (`store/receipts/receipts.ts`). The rest of this file serves a cluster that is
 * still being upgraded. It searches the log for the command. One that is found may be this write or the same
 * command from another client, so its outcome stays unknown.
 *
 * A request with scripts is not in the log itself, but its effects are, with its fingerprint. One without effects is
 * never found, and running it again does no harm.
 */

import { EntryKind, type LogEntry, type LogIndex } from '../../../../../protocols/consensus/types.js';
import { commandText } from '../../../../store/codec/command-codec.js';
import {
  encodesScripts,
  fingerprintIn,
  fingerprintOf,
} from '../../../../store/commands/scripts/script-entries.js';
import type { ForwardedBatch } from './forwarded-writes.js';

/** The part of a log to search, for example that of a `RaftCore`. */
export interface CommittedLog {
  /** Earlier entries are no longer in the log. */
  readonly firstLogIndex: LogIndex;
  committedEntries(from: LogIndex): readonly LogEntry[];
}

export class CommittedWrites {
  /** The newest index of each command, by term and text. */
  private readonly newest = new Map<string, LogIndex>();

  /** `log` must have a committed entry of a later term than any of `writes`. */
  constructor(
    private readonly log: CommittedLog,
    writes: readonly ForwardedBatch[],
  ) {
    const from = writes.reduce((least, { afterIndex }) => Math.min(least, afterIndex), Infinity) + 1;
    for (const entry of log.committedEntries(from)) {
      if (entry.kind !== EntryKind.Command) continue;
      this.newest.set(`${entry.term} ${fingerprintIn(entry.data) ?? commandText(entry.data)}`, entry.index);
    }
  }

  /** False if this command of the batch is not committed and never will be. The log may have only the first ones of a batch. */
  mayHold({ afterIndex, term }: ForwardedBatch, payload: Uint8Array): boolean {
    if (afterIndex + 1 < this.log.firstLogIndex) return true;
    const text = encodesScripts(payload) ? fingerprintOf(payload) : commandText(payload);
    return (this.newest.get(`${term} ${text}`) ?? 0) > afterIndex;
  }
}
