/** A core whose leader commits by a wrong rule, in addition to the right one. */
import type { LogIndex, NodeId } from '../../../../protocols/consensus/types.js';
import { RaftCore } from '../../../../protocols/raft/core.js';
import { stepDownIfRemoved } from '../../../../protocols/raft/membership/leaving.js';
import type { RaftMessage } from '../../../../protocols/raft/messages.js';
import { commitTo } from '../../../../protocols/raft/replication/commit.js';

export abstract class CommitsEarly extends RaftCore {
  /** The last entry that the wrong rule commits, or 0. */
  protected abstract committedByMistake(): LogIndex;

  override step(message: RaftMessage): void {
    super.step(message);
    this.count();
  }

  override persisted(sequence: number): void {
    super.persisted(sequence);
    this.count();
  }

  /** The entries that a node has on disk, as far as this leader knows. */
  protected reachedBy(id: NodeId): LogIndex {
    const { state } = this;
    return id === state.id ? state.durability.durableIndex : (state.progress.get(id)?.matchIndex ?? 0);
  }

  private count(): void {
    const { state } = this;
    if (state.role !== 'leader') return;
    const index = this.committedByMistake();
    if (index <= state.commitIndex || state.log.termAt(index) !== state.currentTerm) return;
    commitTo(state, index);
    state.sendsDue = true;
    stepDownIfRemoved(state);
  }
}
