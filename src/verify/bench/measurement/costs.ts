/** What a run cost the nodes: the difference between two readings of their counters. */
import type { LoadResult } from '../load/load-task.js';
import type { Usage } from './system.js';

interface NodeCosts {
  readonly id: string;
  readonly cpuSeconds: number;
  /** Null if no request succeeded. */
  readonly cpuMicrosecondsPerRequest: number | null;
  readonly rssBytes: number;
}

export interface Costs {
  /** Empty if they are not known. */
  readonly nodes: readonly NodeCosts[];
  /** For all nodes together; null if it is not known. */
  readonly cpuMicrosecondsPerRequest: number | null;
  /** For all nodes together; null if it is not known or there were no puts. */
  readonly fsyncsPerPut: number | null;
  readonly messagesPerPut: number | null;
  readonly bytesPerPut: number | null;
}

export function costsBetween(before: Usage, after: Usage, { puts, requests }: LoadResult): Costs {
  const nodes = after.nodes.flatMap(({ id, cpuMs, rssBytes }) => {
    const earlier = before.nodes.find((node) => node.id === id);
    if (earlier === undefined) return [];
    const usedMs = cpuMs - earlier.cpuMs;
    return [
      { id, cpuSeconds: usedMs / 1000, cpuMicrosecondsPerRequest: per(1000 * usedMs, requests), rssBytes },
    ];
  });
  const cpuSeconds = nodes.reduce((sum, node) => sum + node.cpuSeconds, 0);
  const perPut = (counter: 'fsyncs' | 'messages' | 'bytes'): number | null =>
    after.replication === null || before.replication === null
      ? null
      : per(after.replication[counter] - before.replication[counter], puts);
  return {
    nodes,
    cpuMicrosecondsPerRequest:
      nodes.length === 0 || after.isPartial ? null : per(1_000_000 * cpuSeconds, requests),
    fsyncsPerPut: perPut('fsyncs'),
    messagesPerPut: perPut('messages'),
    bytesPerPut: perPut('bytes'),
  };
}

function per(total: number, count: number): number | null {
  return count === 0 ? null : total / count;
}
