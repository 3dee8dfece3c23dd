/** A system that can be measured: the cluster, or one of its rivals. */
import type { LoadTarget } from '../load/load-task.js';

/** Counted since the process started. */
export interface NodeUsage {
  readonly id: string;
  readonly cpuMs: number;
  readonly rssBytes: number;
}

export interface Usage {
  /** Empty if it is not known, as for a rival on another system than Linux. */
  readonly nodes: readonly NodeUsage[];
  /** Other processes do part of the work, so the sum of the nodes means little. */
  readonly isPartial?: boolean;
  /** Totals of all nodes; null if it is not known, as for every rival. */
  readonly replication: Replication | null;
}

interface Replication {
  readonly fsyncs: number;
  readonly messages: number;
  readonly bytes: number;
}

export interface System {
  readonly name: string;
  /** For example "raft, 3 nodes". */
  readonly description: string;
  /** Looks for the leader again, which may have changed since the last run. */
  target(): Promise<LoadTarget>;
  usage(): Promise<Usage>;
}
