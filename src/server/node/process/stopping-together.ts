/** Nodes that stop together still need each other to answer their clients. So each waits until all have drained, as their files show. */

import { setTimeout as sleep } from 'node:timers/promises';
import { pollUntil, type TimeLimit } from '../../../base/host/waiting.js';
import { processScheduler } from '../../../base/system/process-timeouts.js';
import type { NodeId } from '../../../protocols/consensus/types.js';
import { markAsDrained, stoppingNodes } from './process-file.js';

/** Processes that get a signal at the same time do not handle it at the same time. */
const SAME_SIGNAL_MS = 100;

/**
 * Call this once the node in `folder` has drained. Resolves with the nodes that stop, too. `isAnnounced`: a tool has marked all that
 * it stops before it sent any signal.
 */
export async function awaitOtherDrains(
  folder: string,
  isAnnounced: boolean,
  limit: TimeLimit,
): Promise<readonly NodeId[]> {
  markAsDrained(folder, process.pid);
  if (!isAnnounced) await sleep(SAME_SIGNAL_MS);
  const stopping = new Set<NodeId>();
  await pollUntil(processScheduler, limit, () => {
    const nodes = stoppingNodes(folder);
    for (const { id } of nodes) stopping.add(id);
    return nodes.every(({ isDrained }) => isDrained);
  });
  return [...stopping];
}
