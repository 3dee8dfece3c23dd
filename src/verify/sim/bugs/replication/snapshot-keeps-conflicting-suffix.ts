/** Ignores the term when a follower checks whether it already has the last entry of a snapshot. */
import { RaftCore } from '../../../../protocols/raft/core.js';
import type { RaftMessage } from '../../../../protocols/raft/messages.js';
import type { PlantedBug } from '../planted-bug.js';

class ComparesIndexesOnly extends RaftCore {
  override step(message: RaftMessage): void {
    if (message.type !== 'installSnapshot' || message.to !== this.id || message.term < this.term) {
      super.step(message);
      return;
    }
    const { metadata } = message;
    const term = this.termAt(metadata.index) ?? metadata.term;
    super.step({ ...message, metadata: { ...metadata, term } });
  }
}

export const snapshotKeepsConflictingSuffix: PlantedBug = {
  name: 'snapshot-keeps-conflicting-suffix',
  title: "a follower keeps its log if it has an entry at the snapshot's index, whatever its term",
  story:
    'An old leader has entries that were never replicated. The other nodes move on without it and later ' +
    'send it a snapshot. Its log is long enough, so it keeps its own entries and considers them ' +
    'committed. It applies writes that never happened.',
  source:
    'dissertation, section 5.3: only an "existing log entry [with the] same index and term"; hashicorp/raft #704',
  // Bursts of writes and small messages leave a deposed leader with many entries of its own.
  workload: 'order',
  exposedBy: ['partition', 'one-way-partition'],
  isLikelyIn: ({ messageBytesMax, snapshotLogBytes }) => messageBytesMax === 1 && snapshotLogBytes <= 300,
  makeCore: () => (options, recovered) => new ComparesIndexesOnly(options, recovered),
};
