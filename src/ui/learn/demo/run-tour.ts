/** Opens the dashboard with a guided tour, on a temporary cluster. */

import type { BinaryString } from '../../../base/resp/reply.js';
import { poll } from '../../../base/system/poll.js';
import type { Clusters } from '../../../cluster/api/clusters.js';
import { CLASSIC_RAFT } from '../../../contracts/settings/cluster-settings.js';
import type { ShardId } from '../../../contracts/shards/slots.js';
import type { WriteListener } from '../../dashboard/actions.js';
import type { CommandLine } from '../../dashboard/command-line.js';
import { LiveActions } from '../../dashboard/live/live-actions.js';
import { LiveSource } from '../../dashboard/live/live-source.js';
import { TIMEOUT_MS } from './demo-cluster.js';
import { type DemoPlan, nodesFor, storyOf } from './stories/story-of.js';
import { Tour } from './tour.js';
import { captionOf } from './tour-caption.js';

/** A line that is typed right after the kill must outlast a slow election, and a second one after a split vote. */
const LINE_TIMEOUT_MS = 30_000;

/**
 * Runs the tour on a temporary cluster, and resolves as `openDashboard` does. Without `openSession`, the dashboard is read-only,
 * and the tour asks for commands in another terminal.
 */
export function runTour(
  clusters: Clusters,
  plan: DemoPlan,
  openSession: ((cluster: string, timeoutMs: number) => Promise<CommandLine>) | null,
  signal: AbortSignal,
): Promise<NodeJS.Signals | null> {
  return clusters.withTemporary('demo', async (start) => {
    const backend = await start(
      {
        ...CLASSIC_RAFT,
        endpoint: false,
        sync: true,
        ...plan,
        ...plan.sharding,
        nodes: nodesFor(plan),
        wait: false,
      },
      signal,
    );
    // Nodes that are still starting would look like an outage on the first screen.
    await poll({ timeoutMs: TIMEOUT_MS, signal }, async ({ isOver }) => {
      const { nodes } = await backend.describe(TIMEOUT_MS);
      return isOver || nodes.every(({ reachable }) => reachable) ? true : undefined;
    });
    const commandLine = (await openSession?.(backend.name, LINE_TIMEOUT_MS)) ?? null;
    const { openDashboard } = await import('../../dashboard/open-dashboard.js');
    const actions = commandLine === null ? null : new TourActions(clusters, backend.name, TIMEOUT_MS);
    return openDashboard({
      source: new LiveSource(backend),
      actions,
      commandLine,
      caption(store, controller) {
        const tour = new Tour(store, storyOf(plan), actions === null ? backend.name : null);
        if (actions !== null) actions.tour = tour;
        return captionOf(tour, controller);
      },
      leaving: 'quit and delete this cluster',
      endsCluster: true,
      signal,
    });
  });
}

/** Tells the tour which key `w` has written, so that the get and the lookup can suggest it. */
class TourActions extends LiveActions {
  tour: Tour | null = null;

  override async write(node: string, shard?: ShardId, onSent?: WriteListener): Promise<string> {
    let written: BinaryString | null = null;
    const result = await super.write(node, shard, (command, key) => {
      written = key;
      onSent?.(command, key);
    });
    this.tour?.onWritten(written);
    return result;
  }
}
