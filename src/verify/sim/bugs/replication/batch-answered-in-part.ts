/** Takes a batch for one entry: once a majority has its first write, the leader commits and answers all of them. */
import type { LogIndex } from '../../../../protocols/consensus/types.js';
import type { RaftCore } from '../../../../protocols/raft/core.js';
import { commitTo } from '../../../../protocols/raft/replication/commit.js';
import type { PlantedBug } from '../planted-bug.js';
import { RecountingCore } from '../recounting-core.js';

class CommitsWholeBatches extends RecountingCore {
  private batches: { readonly term: number; readonly first: LogIndex; readonly last: LogIndex }[] = [];

  override proposeRun(...run: Parameters<RaftCore['proposeRun']>): ReturnType<RaftCore['proposeRun']> {
    const proposed = super.proposeRun(...run);
    if ('index' in proposed)
      this.batches.push({ term: proposed.term, first: proposed.index, last: this.lastLogIndex });
    return proposed;
  }

  protected override count(): void {
    const { state } = this;
    this.batches = this.batches.filter(({ last, term }) => term === this.term && last > state.commitIndex);
    const [batch] = this.batches;
    if (state.role !== 'leader' || batch === undefined || batch.first > state.commitIndex) return;
    commitTo(state, batch.last);
    state.sendsDue = true;
  }
}

export const batchAnsweredInPart: PlantedBug = {
  name: 'batch-answered-in-part',
  title: 'a leader answers a whole batch of writes although a majority has only a part of it',
  story:
    'A batch does not fit into one message, so the followers get its first write before the others. The leader ' +
    'takes their acknowledgement for that of the whole batch, answers every client, and crashes. The next ' +
    'leader has only the first write, and the others are lost.',
  source: 'Raft, section 5.3: each entry is committed by its own index',
  makeCore: () => (options, recovered) => new CommitsWholeBatches(options, recovered),
};
