/** Finds nodes whose process ended although no fault ended it. */

import { seconds } from '../../../base/text/figures.js';
import type { ProxyStatus } from '../../../cluster/api/status.js';
import type { FaultPeriod } from '../../../cluster/schedule/schedule.js';
import { processName } from '../../../contracts/members/proxy-name.js';
import type { Finding } from '../run.js';
import { endsProcesses } from './stopping-faults.js';

/** A node was down at some moment between the two, in milliseconds since the start of the run. */
interface SeenDown {
  readonly node: string;
  readonly atMs: number;
  readonly answeredMs: number;
}

/** A fault is reported once it has taken effect, on a busy machine some time after the node is down. */
const REPORTED_AFTER_MS_MAX = 3000;

export class LostNodes {
  private readonly down: SeenDown[] = [];
  /** By node: since when. */
  private readonly awaited = new Map<string, number>();

  /** The status was requested at `atMs`. On a busy machine, it may show what a fault did seconds later. */
  see({ nodes }: { readonly nodes: readonly ProxyStatus[] }, atMs: number, answeredMs: number): void {
    for (const { id, process } of nodes) {
      if (process === 'crashed' || process === 'stopped') this.down.push({ node: id, atMs, answeredMs });
    }
  }

  /**
   * A node did not start at the end of a fault, perhaps because of another one. The recovery after the last fault decides
   * whether it is lost.
   */
  awaitRecovery({ fromMs, nodes }: Pick<FaultPeriod, 'fromMs' | 'nodes'>): void {
    for (const node of nodes) this.awaited.set(node, Math.min(fromMs, this.awaited.get(node) ?? fromMs));
  }

  /** One finding for each node that was lost. */
  judge(faults: readonly FaultPeriod[]): readonly Finding[] {
    const lost = new Map<string, number>();
    for (const seen of this.down) {
      const { answeredMs, atMs, node } = seen;
      const isAwaited = answeredMs >= (this.awaited.get(node) ?? Number.POSITIVE_INFINITY);
      if (!lost.has(node) && !isAwaited && !isExpected(seen, faults)) lost.set(node, atMs);
    }
    return [...lost].map(([node, atMs]) => ({
      type: 'node lost',
      node,
      message: `The process of ${processName(node)} ended after ${seconds(atMs)}, although no fault had ended it.`,
    }));
  }
}

function isExpected({ answeredMs, atMs, node }: SeenDown, faults: readonly FaultPeriod[]): boolean {
  return faults.some(
    (fault) =>
      endsProcesses(fault) &&
      fault.nodes.includes(node) &&
      answeredMs >= fault.fromMs - REPORTED_AFTER_MS_MAX &&
      atMs <= fault.untilMs,
  );
}
