/** A Raft core that counts votes or acknowledgements once more, by a wrong rule, whenever they may have changed. */
import type { LogIndex, NodeId } from '../../../protocols/consensus/types.js';
import { RaftCore } from '../../../protocols/raft/core.js';
import type { RaftMessage } from '../../../protocols/raft/messages.js';

export abstract class RecountingCore extends RaftCore {
  protected abstract count(): void;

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
}
