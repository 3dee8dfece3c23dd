/**
 * Keeps out of the log a write whose client has already asked about it, and was told that it was not done. Such a write comes from a node that
 * was paused or cut off. The receipts show that only once the inquiry is applied, so writes with ids wait while one may be in the log.
 */
import type { ErrorReply } from '../../../../../base/resp/reply.js';
import type { LogIndex } from '../../../../../protocols/consensus/types.js';
import { clientIdIn, Trailer, trailerOf } from '../../../../store/codec/entry-trailer.js';
import type { RaftParts } from '../raft-parts.js';

export class InquiryGate {
  private inquiryIndex: LogIndex = 0;

  constructor(private readonly parts: Pick<RaftParts, 'core' | 'store'>) {}

  /** Call it on the leader, right before the encoded command would be proposed. */
  decide(payload: Uint8Array): 'admit' | 'wait' | ErrorReply {
    const id = clientIdIn(payload, 0, payload.length);
    if (id === null) return 'admit';
    const { core, store } = this.parts;
    if (trailerOf(payload) & Trailer.Inquiry) return 'admit';
    // Any entry of an earlier leader may be an inquiry.
    if (core.termAt(store.lastApplied) !== core.term) return 'wait';
    // An index from an earlier term of this node may be beyond the log.
    if (store.lastApplied < Math.min(this.inquiryIndex, core.lastLogIndex)) return 'wait';
    return store.receipts.refusalOf(id) ?? 'admit';
  }

  /** The entry at `index` is the command that begins at `start`. */
  appended(bytes: Uint8Array, start: number, index: LogIndex): void {
    if (trailerOf(bytes, start) & Trailer.Inquiry) this.inquiryIndex = index;
  }
}
