/**
 * Writes without ids, for a cluster before version 10. Scenarios and saved simulation plans also rely on it.
 *
 * The proof in `receipt-protocol.ts` holds here too, but the log is searched for the command. One that is found may be this write or the same
 * command from another client, so its outcome stays unknown. A request with scripts is not in the log itself, but its effects are, with its
 * fingerprint. One without effects is never found, and running it again does no harm.
 *
 * Without receipts, a broken connection cannot be repaired by a reminder either. So later writes wait until the open ones are decided, and a
 * deposed leader answers its own overwritten writes with TRYAGAIN instead of sending them to the next leader.
 */

import { SLOW_MACHINE } from '../../../../../base/progress/timeouts.js';
import { EntryKind, type LogIndex } from '../../../../../protocols/consensus/types.js';
import { commandText } from '../../../../store/codec/command-codec.js';
import {
  encodesScripts,
  fingerprintIn,
  fingerprintOf,
} from '../../../../store/commands/scripts/script-entries.js';
import type { SenderRecord } from '../../../../store/receipts/receipt-table.js';
import { leaderLost } from '../../../contract/error-replies.js';
import { hasTimedOut } from '../../../contract/timeouts.js';
import type { CommittedLog, ForwardedWrites, Outcomes, WriteProtocol } from './forwarded-writes.js';

export class LegacyProtocol implements WriteProtocol {
  readonly wantsIds = false;
  readonly resendsOwnWrites = false;
  /** Since when a later term is known than that of the writes before `request`. */
  private superseded = { request: 0, sinceMs: 0 };

  constructor(private readonly forwarded: ForwardedWrites) {}

  connectionLost(): void {
    this.forwarded.isLost = true;
  }

  /** The leader of the open writes still leads, so only the next term would show what it received, and that may be far off. */
  connectionBack(): void {
    if (this.forwarded.isLost) this.giveUp();
  }

  /** The log may have only the first writes of a batch. */
  outcomesFrom(record: SenderRecord, log: CommittedLog): Outcomes {
    const { batches, leader, term } = this.forwarded;
    const from = batches.reduce((least, { afterIndex }) => Math.min(least, afterIndex), Infinity) + 1;
    const newest = new Map<string, LogIndex>();
    for (const entry of log.committedEntries(from))
      if (entry.kind === EntryKind.Command && entry.term === term)
        newest.set(fingerprintIn(entry.data) ?? commandText(entry.data), entry.index);
    return (open, write, at) => {
      // The cluster was upgraded while earlier writes were open.
      if (open.protocol !== this) return open.protocol.outcomesFrom(record, log)(open, write, at);
      const { payload } = write;
      const index = newest.get(encodesScripts(payload) ? fingerprintOf(payload) : commandText(payload)) ?? 0;
      const isInSnapshot = open.afterIndex + 1 < log.firstLogIndex;
      return index > open.afterIndex || isInSnapshot ? leaderLost(leader) : undefined;
    };
  }

  /** Only their leader can answer writes without ids. One that has handed over does so in a moment. */
  settleWithoutLog(): void {
    const { electionMs, host } = this.forwarded.group;
    const { isLost, nextRequest: request } = this.forwarded;
    if (this.superseded.request !== request) this.superseded = { request, sinceMs: host.nowMs() };
    if (isLost || hasTimedOut(host, this.superseded.sinceMs, electionMs, SLOW_MACHINE)) this.giveUp();
  }

  private giveUp(): void {
    const { leader } = this.forwarded;
    for (const { batch } of this.forwarded.takeAll()) batch.answerAll(leaderLost(leader));
  }
}
