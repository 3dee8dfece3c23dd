/** One run of a node's process. The node's counters start at 0 with every run. */
import type { NodeReport } from './observation.js';

export interface NodeRun {
  /** Null in a simulation, which has no processes. */
  readonly pid: number | null;
  readonly uptimeMs: number | null;
}

export function runOf(pid: number | null, { uptimeMs }: NodeReport): NodeRun {
  return { pid, uptimeMs };
}

/** Whether the node restarted between two reports. In a simulation, an event reports restarts instead. */
export function isAnotherRun(before: NodeRun | null, after: NodeRun): boolean {
  if (before === null) return false;
  const isAnotherProcess = before.pid !== null && after.pid !== null && before.pid !== after.pid;
  const isYounger = before.uptimeMs !== null && after.uptimeMs !== null && after.uptimeMs < before.uptimeMs;
  return isAnotherProcess || isYounger;
}
