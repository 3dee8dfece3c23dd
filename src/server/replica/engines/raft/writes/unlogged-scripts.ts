/**
 * Scripts that have only read the store, and are answered without an entry. Such a script has run between two entries of its leader's term.
 *
 * Its reply holds if the node still led after it ran, which a read shows. If the term ends first, the log decides: the reply holds if the next
 * entry is of the same term. Otherwise no later write of that term was done either, so the script may run again without losing its place.
 *
 * A forwarding node cannot see that for itself. If it lost the reply while its next write was done, the script could not run again in its
 * order. So if that write comes before the reply has arrived, an entry with the reply goes ahead of it, unless the reply is too long for one.
 */
import { ErrorReply, type Reply } from '../../../../../base/resp/reply.js';
import type { LogIndex, Term } from '../../../../../protocols/consensus/types.js';
import type { RaftCore } from '../../../../../protocols/raft/core.js';
import { trailerOf } from '../../../../store/codec/entry-trailer.js';
import type { Answer } from '../../../contract/engine.js';
import { overwritten } from '../../../contract/error-replies.js';
import { type BatchWriter, NOT_DONE, type WriteBatch } from './write-batch.js';

interface UnloggedScript {
  readonly write: WriteBatch;
  readonly reply: Reply;
  readonly term: Term;
  /** The index after the last entry that the script has seen. */
  readonly nextIndex: LogIndex;
}

export class UnloggedScripts {
  private readonly unconfirmed = new Set<UnloggedScript>();
  /** For each forwarding process, its newest script and the entry that would record it. */
  private readonly unrecorded = new Map<number, { readonly write: WriteBatch; readonly entry: Uint8Array }>();

  constructor(
    private readonly core: Pick<RaftCore, 'lastLogIndex' | 'term' | 'termAt'>,
    /** Answers once this replica has applied every write that was acknowledged before the call. */
    private readonly confirm: (origin: string | null, answer: Answer) => void,
  ) {}

  /** The number of scripts that are not answered yet. */
  get size(): number {
    return this.unconfirmed.size;
  }

  /** The term of the oldest of them. */
  get oldestTerm(): Term {
    for (const { term } of this.unconfirmed) return term;
    return Number.POSITIVE_INFINITY;
  }

  /** `entry` is what the log would have got for the script. */
  add(write: WriteBatch, reply: Reply, entry: Uint8Array): void {
    const { order, origin } = write.waiters;
    const script: UnloggedScript = {
      write,
      reply,
      term: this.core.term,
      nextIndex: this.core.lastLogIndex + 1,
    };
    if (order?.wantsIds && trailerOf(entry) !== 0) this.unrecorded.set(order.incarnation, { write, entry });
    this.unconfirmed.add(script);
    // A read of a later term is answered only after `termBegan`.
    this.confirm(origin, (confirmed) => {
      if (this.unconfirmed.delete(script))
        write.answerAll(confirmed instanceof ErrorReply ? confirmed : reply);
    });
  }

  /** `batches`, after the entries that must be proposed ahead of them. */
  withRecords(batches: readonly WriteBatch[], writer: BatchWriter): readonly WriteBatch[] {
    if (this.unrecorded.size === 0) return batches;
    const records = batches.flatMap(({ waiters: { order } }) => {
      const script = order && this.unrecorded.get(order.incarnation);
      if (order === undefined || script === undefined) return [];
      this.unrecorded.delete(order.incarnation);
      const { first, waiters } = script.write;
      if (first < order.firstOpen) return [];
      return [
        writer.copy(script.entry, undefined, first, { ...waiters, origin: null, answer: () => undefined }),
      ];
    });
    return records.length === 0 ? batches : [...records, ...batches];
  }

  /** An entry of `term` was applied. Returns the scripts whose replies hold, for the caller to answer once nothing can be overtaken. */
  termBegan(term: Term): readonly Pick<UnloggedScript, 'reply' | 'write'>[] {
    for (const [sender, { write }] of this.unrecorded)
      if ((write.waiters.onlyInTerm ?? 0) < term) this.unrecorded.delete(sender);
    return [...this.unconfirmed].flatMap((script): UnloggedScript[] => {
      if (script.term >= term) return [];
      this.unconfirmed.delete(script);
      const nextTerm = this.core.termAt(script.nextIndex);
      if (nextTerm === script.term) return [script];
      // A snapshot hides whether later writes were done.
      if (nextTerm === null) return [{ ...script, reply: overwritten() }];
      script.write.answerAll(NOT_DONE);
      return [];
    });
  }
}
