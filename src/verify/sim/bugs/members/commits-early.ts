/** A core whose leader commits by a wrong rule, in addition to the right one. */
import type { LogIndex } from '../../../../protocols/consensus/types.js';
import { stepDownIfRemoved } from '../../../../protocols/raft/membership/leaving.js';
import { commitTo } from '../../../../protocols/raft/replication/commit.js';
import { RecountingCore } from '../recounting-core.js';

export abstract class CommitsEarly extends RecountingCore {
  /** The last entry that the wrong rule commits, or 0. */
  protected abstract committedByMistake(): LogIndex;

  protected override count(): void {
    const { state } = this;
    if (state.role !== 'leader') return;
    const index = this.committedByMistake();
    if (index <= state.commitIndex || state.log.termAt(index) !== state.currentTerm) return;
    commitTo(state, index);
    state.sendsDue = true;
    stepDownIfRemoved(state);
  }
}
