/** Waits until nodes that were just started can answer reads: they must have applied what their groups have committed. */

import type { StartPatience } from '../../api/control.js';
import type { ClusterStatus } from '../../api/status.js';
import type { ClusterRecord } from '../registry/cluster-record.js';
import type { Home } from '../registry/home.js';
import { CommitTracker } from './commit-tracker.js';
import { awaitNodes } from './node-progress.js';
import { shardGroups } from './shard-status.js';
import { findLeader, hasQuorum, ledReportOf, type ObservedNode, settledAmong, summarize } from './status.js';

/**
 * Resolves with the last status. The timeout counts only the time without progress, and then the wait just ends: the nodes run, and
 * the status says what they lack. Nothing is awaited from a group without a quorum. Only for Raft.
 */
export async function awaitApplied(
  home: Home,
  record: ClusterRecord,
  ids: readonly string[],
  { onProgress, signal, timeoutMs }: StartPatience,
): Promise<ClusterStatus> {
  const trackers: AppliedTracker[] = [];
  return awaitNodes(home, record, { signal, timeoutMs }, (nodes, deadline) => {
    const status = summarize(record, nodes);
    const hasFaults = status.nodes.some(({ faults }) => faults.length > 0);
    const groups = [
      { nodes: settledAmong(nodes), quorum: hasQuorum(nodes, nodes) },
      ...shardGroups(record, nodes),
    ];
    const pending = groups.filter((group, place) => {
      trackers[place] ??= new AppliedTracker(ids, (id, index) => deadline.advance(`${id} ${place}`, index));
      return !trackers[place].isDone(group.nodes, group.quorum && !hasFaults);
    });
    if (pending.length === 0 || deadline.isOver) return status;
    onProgress?.(status);
    return undefined;
  });
}

/** Follows one group. Its goal is fixed once, so that clients that keep writing do not prolong the wait. */
class AppliedTracker {
  private readonly commits = new CommitTracker();
  private goal: number | null = null;
  private behind: readonly string[] = [];

  constructor(
    private readonly ids: readonly string[],
    private readonly advanced: (id: string, index: number) => void,
  ) {}

  /** `isSound`: entries will reach every node. Otherwise a node is awaited only for those that it knows to be committed. */
  isDone(nodes: readonly ObservedNode[], isSound: boolean): boolean {
    if (this.commits.hasLeaderCommitted(nodes))
      this.goal ??= ledReportOf(findLeader(nodes)?.report ?? null)?.commitIndex ?? null;
    this.behind = nodes
      .filter((node) => this.ids.includes(node.member.id) && this.isBehind(node, isSound))
      .map(({ member }) => member.id);
    return this.behind.length === 0;
  }

  private isBehind({ member: { id }, process, report }: ObservedNode, isSound: boolean): boolean {
    const led = ledReportOf(report);
    // A node that is busy applying may miss a question.
    if (led === null) return process === 'running' && this.behind.includes(id);
    const goal = this.goal ?? Number.POSITIVE_INFINITY;
    this.advanced(id, Math.min(led.lastApplied, goal));
    return led.lastApplied < (isSound ? goal : Math.min(goal, led.commitIndex));
  }
}
