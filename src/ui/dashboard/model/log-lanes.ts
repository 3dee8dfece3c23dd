/** The newest entries of every log as a grid: one lane per node, one column per index. */
import type { EntryPosition } from '../../../cluster/api/observation.js';
import type { TermRun } from '../../../contracts/report/raft-report.js';
import type { ShardId } from '../../../contracts/shards/slots.js';
import { type ClusterState, isUnknown, type NodeState, raftReport } from './cluster-state.js';
import type { RaftReport } from './observation.js';

/**
 * `applied` implies committed. `overwritten`: an uncommitted entry was just discarded here and has not been
 * replaced yet. `snapshot`: the entry was compacted into the snapshot.
 */
type CellKind = 'applied' | 'committed' | 'uncommitted' | 'absent' | 'snapshot' | 'overwritten';

export interface Cell {
  readonly kind: CellKind;
  /** Null if there is no entry, or if the node did not report its term. */
  readonly term: number | null;
  /** Whether the entry just replaced another one. */
  readonly isReplaced: boolean;
}

export interface Lane {
  readonly node: string;
  /** Null before the first report. */
  readonly report: RaftReport | null;
  /** Whether the node is down or does not answer, so that the lane shows its last known state. */
  readonly isPast: boolean;
  readonly cells: readonly Cell[];
  /** How many entries it has fewer than the longest log. */
  readonly missing: number;
}

export interface LogLanes {
  /** The index of the first column. */
  readonly firstIndex: number;
  readonly lanes: readonly Lane[];
}

/** The entry of a write that the user has made, and the log that it belongs to. */
export interface OwnEntry extends EntryPosition {
  readonly identity: ClusterState['identity'];
  readonly shard: ShardId | undefined;
}

/** Null unless the entry belongs to the logs of `state`, and a node has reported a log of that length. */
export function entryIn(state: ClusterState, entry: OwnEntry | null): OwnEntry | null {
  if (entry === null || entry.identity !== state.identity || entry.shard !== state.shard?.id) return null;
  return state.nodes.some((node) => (raftReport(node)?.lastLogIndex ?? 0) >= entry.index) ? entry : null;
}

/** Whether the log ends before the entry, or has another one in its place. */
export function lacksEntry(report: RaftReport, { index, term }: EntryPosition): boolean {
  return index > report.lastLogIndex || (runAt(report, index)?.term ?? term) !== term;
}

/** How long an overwritten suffix stays marked. */
export const OVERWRITTEN_MS = 5000;

/** The last `width` columns, ending with the newest entry of any node. */
export function logLanes(state: ClusterState, width: number): LogLanes {
  const newest = Math.max(0, ...state.nodes.map((node) => raftReport(node)?.lastLogIndex ?? 0));
  const firstIndex = Math.max(1, newest - width + 1);
  return {
    firstIndex,
    lanes: state.nodes.map((node) => ({
      node: node.id,
      report: raftReport(node),
      isPast: !node.isReachable,
      cells: Array.from({ length: Math.min(width, newest) }, (_, column) =>
        cellAt(node, firstIndex + column, state),
      ),
      missing: newest - (raftReport(node)?.lastLogIndex ?? 0),
    })),
  };
}

function cellAt(node: NodeState, index: number, state: ClusterState): Cell {
  const report = raftReport(node);
  if (isUnknown(node, 'lastLogIndex')) return { kind: 'uncommitted', term: null, isReplaced: false };
  const isReplaced = wasDiscarded(node, index, state.nowMs);
  if (report === null || index > report.lastLogIndex) {
    return { kind: isReplaced ? 'overwritten' : 'absent', term: null, isReplaced: false };
  }
  if (index < report.firstLogIndex) return { kind: 'snapshot', term: null, isReplaced: false };
  const isShared = state.shard !== null && index <= report.commitIndex;
  const term = runAt(report, index)?.term ?? (isShared ? committedTermAt(state, index) : null);
  return { kind: kindOf(report, index), term, isReplaced };
}

/** The summary of a replica has only the term of its last entry, but a committed entry is the same in every log. */
function committedTermAt({ nodes }: ClusterState, index: number): number | null {
  const reports = nodes.flatMap((node) => raftReport(node) ?? []).filter((one) => index <= one.commitIndex);
  return reports.flatMap((report) => runAt(report, index) ?? [])[0]?.term ?? null;
}

function kindOf(report: RaftReport, index: number): CellKind {
  if (index <= report.lastApplied) return 'applied';
  return index <= report.commitIndex ? 'committed' : 'uncommitted';
}

function wasDiscarded({ discarded }: NodeState, index: number, nowMs: number): boolean {
  if (discarded === null || nowMs - discarded.timeMs > OVERWRITTEN_MS) return false;
  return index >= discarded.fromIndex && index <= discarded.toIndex;
}

export function runAt({ termRuns }: RaftReport, index: number): TermRun | undefined {
  return termRuns.findLast(({ firstIndex }) => firstIndex <= index);
}
