/**
 * How the nodes of scenarios and lessons forward writes: without ids. As in the paper, a write that is lost with its leader stays lost, and
 * the logs that scenario files expect have no second attempt.
 *
 * The proof in `receipt-protocol.ts` holds here too, but the log is searched for the command. One that is found may be this write or the same
 * command from another client, so its outcome stays unknown. Scenarios have no scripts, whose entries hold only their effects.
 *
 * Without receipts, a broken connection cannot be repaired by a reminder either. So later writes wait until the open ones are decided, and a
 * deposed leader answers its own overwritten writes with TRYAGAIN instead of sending them to the next leader.
 */

import { EntryKind, type LogIndex } from '../../../../protocols/consensus/types.js';
import { leaderLost } from '../../../../server/replica/contract/error-replies.js';
import type {
  CommittedLog,
  ForwardedWrites,
  Outcomes,
  WriteProtocol,
} from '../../../../server/replica/engines/raft/writes/forwarded-writes.js';
import { commandHash } from '../../../../server/store/codec/command-codec.js';
import type { SenderRecord } from '../../../../server/store/receipts/receipt-table.js';

export class LogSearchProtocol implements WriteProtocol {
  readonly wantsIds = false;
  readonly resendsOwnWrites = false;

  constructor(private readonly forwarded: ForwardedWrites) {}

  connectionLost(): void {
    this.forwarded.isLost = true;
  }

  /** The leader of the open writes still leads, so only the next term would show what it received, and that may be far off. */
  connectionBack(): void {
    const { isLost, leader } = this.forwarded;
    if (isLost) for (const { batch } of this.forwarded.takeAll()) batch.answerAll(leaderLost(leader));
  }

  /** The log may have only the first writes of a batch. */
  outcomesFrom(_record: SenderRecord, log: CommittedLog): Outcomes {
    const { batches, leader, term } = this.forwarded;
    const from = batches.reduce((least, { afterIndex }) => Math.min(least, afterIndex), Infinity) + 1;
    const newest = new Map<number, LogIndex>();
    for (const entry of log.committedEntries(from))
      if (entry.kind === EntryKind.Command && entry.term === term)
        newest.set(commandHash(entry.data), entry.index);
    return (open, write) => {
      const index = newest.get(commandHash(write.payload)) ?? 0;
      const isInSnapshot = open.afterIndex + 1 < log.firstLogIndex;
      return index > open.afterIndex || isInSnapshot ? leaderLost(leader) : undefined;
    };
  }
}
