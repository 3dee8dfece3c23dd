/**
 * Raft for nodes that acknowledge entries before they have synced them. All nodes share one machine. So either the page cache survives, and
 * a written entry is as good as a synced one, or the power fails, and all nodes lose their memory and an arbitrary end of their logs at once.
 *
 * Call an entry _safe_ if Raft would call it committed when only acknowledgements that followed a sync are counted. After a power failure,
 * the nodes are ordinary Raft nodes whose other acknowledgements were never sent, and every leader has the safe entries. They need no
 * special recovery, provided that nothing which outlives the failure depends on an entry that is committed but not safe.
 *
 * A _barrier_ is an entry that every node syncs, with all entries before it, before it acknowledges it. A committed barrier is therefore
 * safe, and so is every entry before it. These things outlive a power failure:
 * - Terms and votes. The log always syncs them.
 * - Changes of the members, and the end of a recovery. They depend on a configuration or an empty entry, and both are barriers. So is the
 *   first entry of a term, which keeps entries that an earlier leader left behind from coming back.
 * - Fencing tokens, which a client may have shown to another system. The commands of locks are barriers.
 * - A rewind, which its user has seen finish. Its commit is a barrier.
 * - Snapshots. One that had a lost entry would make its node differ from the others for good. So a node keeps a snapshot only once a later
 *   barrier is committed, and proposes one for that purpose.
 */

import { ErrorReply } from '../../../../base/resp/reply.js';
import { EntryKind, type LogEntry } from '../../../../protocols/consensus/types.js';
import { nameBeginsWith } from '../../../store/codec/command-codec.js';
import { BARRIER } from '../../../store/locks/handlers.js';
import { RewindCommand } from '../../../store/rewind/names.js';
import type { Engine } from '../../contract/engine.js';
import { stopping } from '../../contract/error-replies.js';

const LOCK_PREFIX = '#LOCK';
/** A barrier fails when the leader changes. Without it, a finished snapshot is thrown away. */
const ATTEMPTS_MAX = 3;

export function isBarrier({ bytes, dataBytes, end, kind }: LogEntry): boolean {
  if (kind !== EntryKind.Command) return true;
  const start = end - dataBytes;
  return nameBeginsWith(bytes, start, LOCK_PREFIX) || nameBeginsWith(bytes, start, RewindCommand.Commit);
}

export class Barriers {
  private readonly waiting = new Set<(refusal: ErrorReply | null) => void>();

  constructor(private readonly write: Engine['write']) {}

  /** Resolves to null once all entries that are committed now are safe, or else to the error of the last attempt. */
  commit(): Promise<ErrorReply | null> {
    return new Promise((resolve) => {
      const attempt = (attemptsLeft: number): void =>
        this.write(BARRIER, (reply) => {
          const refusal = reply instanceof ErrorReply ? reply : null;
          if (refusal !== null && attemptsLeft > 1 && this.waiting.has(resolve)) attempt(attemptsLeft - 1);
          else if (this.waiting.delete(resolve)) resolve(refusal);
        });
      this.waiting.add(resolve);
      attempt(ATTEMPTS_MAX);
    });
  }

  /** A replica that has stopped answers no more writes. */
  stop(): void {
    for (const resolve of this.waiting) resolve(stopping());
    this.waiting.clear();
  }
}
