/**
 * Ignores that an entry in the log needs no second proposal: a node that restarts and becomes leader proposes
 * the entries again that it does not know to be committed.
 */
import type { Effects } from '../../../../protocols/consensus/effects.js';
import { EntryKind, type LogEntry } from '../../../../protocols/consensus/types.js';
import { RaftCore } from '../../../../protocols/raft/core.js';
import type { RaftMessage } from '../../../../protocols/raft/messages.js';
import type { RaftOptions, RecoveredState } from '../../../../protocols/raft/options.js';
import type { PlantedBug } from '../planted-bug.js';

class ProposesAgain extends RaftCore {
  private inDoubt: readonly LogEntry[];

  constructor(options: RaftOptions, recovered: RecoveredState) {
    super(options, recovered);
    this.inDoubt = this.entries(this.commitIndex + 1, this.lastLogIndex);
  }

  override takeEffects(): Effects<RaftMessage> {
    if (this.role === 'leader') this.proposeInDoubt();
    return super.takeEffects();
  }

  private proposeInDoubt(): void {
    const { inDoubt, commitIndex } = this;
    this.inDoubt = [];
    for (const { index, kind, data } of inDoubt) {
      if (kind === EntryKind.Command && index > commitIndex) this.propose(kind, data);
    }
  }
}

export const doubleApplyAfterRestart: PlantedBug = {
  name: 'double-apply-after-restart',
  title: 'a node that restarts and becomes leader proposes the uncommitted end of its log again',
  story:
    'After a restart, a node does not know which of its last entries are committed. To be safe, it ' +
    'proposes them again once it leads, although they are still in its log and most of them were ' +
    'committed. A counter is incremented twice, or an overwritten value comes back.',
  source: 'dissertation, section 6.3; redisraft #13 (a write replayed by a proxy)',
  makeCore: () => (options, recovered) => new ProposesAgain(options, recovered),
};
