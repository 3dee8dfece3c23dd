/** Ignores that an AppendEntries may be stale: truncates the log where the message ends. */
import { RaftCore } from '../../../../protocols/raft/core.js';
import type { AppendEntries, RaftMessage } from '../../../../protocols/raft/messages.js';
import type { PlantedBug } from '../planted-bug.js';

class TruncatesAfterMessage extends RaftCore {
  override step(message: RaftMessage): void {
    const isAccepted = message.type === 'appendEntries' && this.willAccept(message);
    super.step(message);
    if (isAccepted) this.cutAfter(message.prevLogIndex + message.entries.length);
  }

  private willAccept(message: AppendEntries): boolean {
    const { log, installing } = this.state;
    const isFromLeader = message.to === this.id && message.term >= this.term && installing === null;
    return isFromLeader && log.termAt(message.prevLogIndex) === message.prevLogTerm;
  }

  /** Keeps every entry that it knows to be committed. */
  private cutAfter(lastNewIndex: number): void {
    const { state } = this;
    const fromIndex = Math.max(lastNewIndex, state.commitIndex) + 1;
    if (fromIndex > state.log.lastIndex) return;
    const count = state.log.truncateFrom(fromIndex);
    state.durability.truncated(fromIndex);
    state.configurations.truncateFrom(fromIndex);
    state.events.push({ type: 'entriesDiscarded', term: state.currentTerm, fromIndex, count });
  }
}

export const truncateOnStaleAppend: PlantedBug = {
  name: 'truncate-on-stale-append',
  title: 'a follower truncates its log after the last entry of every AppendEntries',
  story:
    'A follower has already acknowledged newer entries when a delayed AppendEntries arrives. It ' +
    'truncates the newer entries, but the leader still counts its acknowledgement and commits entries ' +
    'that too few nodes hold.',
  source: 'Raft, Figure 2, AppendEntries rule 3: only "if an existing entry conflicts with a new one"',
  makeCore: () => (options, recovered) => new TruncatesAfterMessage(options, recovered),
};
