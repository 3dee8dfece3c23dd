/** Tells a node that is busy from one that hangs, so that a wait can continue while there is progress. */

import type { Deadline, PollOptions } from '../../../base/system/poll.js';
import { isLedReport } from '../../../contracts/report/engines.js';
import type { ClusterRecord } from '../registry/cluster-record.js';
import type { Home } from '../registry/home.js';
import type { ObservedNode } from './observed-node.js';
import { observeNodes } from './status.js';

/**
 * Extends one wait while nodes load their data or apply their logs. Only the entries that existed when it began count, so clients
 * that keep the nodes busy do not prolong it for ever.
 */
export class NodeProgress {
  /** By group. */
  private readonly goals = new Map<string, number>();
  private readonly firstAmounts = new Map<string, number>();
  /** The nodes whose further work is for clients, and so is no progress. */
  private readonly finished = new Set<string>();
  private readonly beganAtMs: number = Date.now();

  extend(deadline: Deadline, nodes: readonly ObservedNode[]): void {
    const logs = nodes.flatMap(logsOf).sort((one, other) => other.lastLogIndex - one.lastLogIndex);
    for (const { group, lastLogIndex } of logs)
      if (!this.goals.get(group)) this.goals.set(group, lastLogIndex);
    for (const node of nodes) {
      const { id } = node.member;
      const behind = logsOf(node).filter(
        ({ group, lastApplied }) => lastApplied < (this.goals.get(group) ?? 0),
      );
      if (!this.finished.has(id))
        deadline.advance(`${id} works`, (node.progressedAtMs ?? 0) - this.beganAtMs);
      if (behind.length > 0) this.finished.delete(id);
      else if (node.report !== null) this.finished.add(id);
      for (const { group, lastApplied } of behind)
        this.advance(deadline, `${id} applies ${group}`, lastApplied);
      for (const { sentBytes, to } of node.report?.engine === 'raft' ? node.report.snapshotsSent : [])
        this.advance(deadline, `${to} receives`, sentBytes);
    }
  }

  /** The first amount shows no progress yet. */
  private advance(deadline: Deadline, part: string, amount: number): void {
    const first = this.firstAmounts.get(part) ?? amount;
    this.firstAmounts.set(part, first);
    deadline.advance(part, amount - first);
  }
}

interface LogPosition {
  readonly group: string;
  readonly lastApplied: number;
  readonly lastLogIndex: number;
}

function logsOf({ report }: ObservedNode): readonly LogPosition[] {
  if (!isLedReport(report)) return [];
  const held = report.engine === 'raft' ? (report.sharding?.held ?? []) : [];
  return [
    { ...report, group: 'all nodes' },
    ...held.map((each) => ({ ...each, group: `shard ${each.shard}` })),
  ];
}

/** Observes the nodes until `check` returns something other than undefined, as in `poll`. Only the time without progress counts. */
export function awaitNodes<T>(
  home: Home,
  record: ClusterRecord,
  options: PollOptions & { readonly observe?: typeof observeNodes },
  check: (nodes: readonly ObservedNode[], deadline: Deadline) => T | undefined,
): Promise<T> {
  const progress = new NodeProgress();
  return home.machine.poll(options, async (deadline) => {
    const nodes = await (options.observe ?? observeNodes)(home, record);
    progress.extend(deadline, nodes);
    return check(nodes, deadline);
  });
}
