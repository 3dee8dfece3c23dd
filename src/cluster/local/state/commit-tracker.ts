/**
 * Detects when the leader has committed an entry of its own term. A status shows only the term of the last
 * entry, so this remembers the last entry of that term until the commit index reaches it.
 */
import { findLeader, ledReportOf, type ObservedNode } from './status.js';

export class CommitTracker {
  private seen: { readonly leader: string; readonly term: number; readonly index: number } | null = null;

  hasLeaderCommitted(nodes: readonly ObservedNode[]): boolean {
    const leader = findLeader(nodes);
    const report = ledReportOf(leader?.report ?? null);
    if (leader === null || report === null) return false;
    // A gateway answers commands only once the leader of etcd has committed an entry.
    if (report.engine === 'etcd') return true;
    const { member } = leader;
    const known = this.seen?.leader === member.id && this.seen.term === report.term;
    if (!known) {
      if (report.lastLogTerm !== report.term) return false;
      this.seen = { leader: member.id, term: report.term, index: report.lastLogIndex };
    }
    return this.seen !== null && report.commitIndex >= this.seen.index;
  }
}
