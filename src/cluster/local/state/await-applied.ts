/** Waits until nodes that were just started can answer reads: they must have applied what their groups have committed. */

import type { StartPatience } from '../../api/control.js';
import type { ClusterStatus } from '../../api/status.js';
import type { ClusterRecord } from '../registry/cluster-record.js';
import type { Home } from '../registry/home.js';
import { CatchUpGoal } from './catch-up-goal.js';
import { awaitNodes } from './node-progress.js';
import { shardGroups } from './shard-status.js';
import { hasQuorum, ledReportOf, type ObservedNode, settledAmong, summarize } from './status.js';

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

/** Follows one group. */
class AppliedTracker {
  private readonly goal = new CatchUpGoal();
  private behind: readonly string[] = [];

  constructor(
    private readonly ids: readonly string[],
    private readonly advanced: (id: string, index: number) => void,
  ) {}

  /** `isSound`: entries will reach every node. Otherwise a node is awaited only for those that it knows to be committed. */
  isDone(nodes: readonly ObservedNode[], isSound: boolean): boolean {
    this.goal.update(nodes);
    this.behind = nodes
      .filter((node) => this.ids.includes(node.member.id) && this.isBehind(node, isSound))
      .map(({ member }) => member.id);
    return this.behind.length === 0;
  }

  private isBehind({ member: { id }, process, report }: ObservedNode, isSound: boolean): boolean {
    const led = ledReportOf(report);
    // A node that is busy applying may miss a question.
    if (led === null) return process === 'running' && this.behind.includes(id);
    const goal = this.goal.index ?? Number.POSITIVE_INFINITY;
    this.advanced(id, Math.min(led.lastApplied, goal));
    return isSound ? this.goal.lackOf(led) !== null : led.lastApplied < Math.min(goal, led.commitIndex);
  }
}
