/** `status --watch` in a pipe: prints the status after each change, as a line of JSON or as a table. */

import { pause } from '../../../base/system/poll.js';
import { formatJson } from '../../../base/text/printable.js';
import { clusterOption } from '../../../cluster/api/clusters.js';
import type { ClusterStatus } from '../../../cluster/api/status.js';
import type { CommandContext } from '../command-context.js';
import { formatStatus } from './status-text.js';

const REFRESH_MS = 250;

/** Returns when `signal` is aborted. */
export async function watchInPipe(
  query: () => Promise<ClusterStatus>,
  asJson: boolean,
  { clusters, paint, write }: CommandContext,
  signal: AbortSignal,
): Promise<void> {
  let last = '';
  while (!signal.aborted) {
    const status = await query();
    const text = asJson
      ? `${formatJson(status)}\n`
      : `${formatStatus(status, paint, clusterOption(clusters.named(status.cluster)))}\n`;
    const comparable = JSON.stringify(withoutClocks(status));
    if (comparable !== last) write(text);
    last = comparable;
    await pause(REFRESH_MS, signal);
  }
}

/** Uptime, memory, the longest pause and the time of a script always change, so they are ignored. */
function withoutClocks(status: ClusterStatus): unknown {
  const ignored = { uptimeMs: null, rssBytes: null, longestPauseMs: null };
  const longScripts = status.longScripts?.map((script) => ({ ...script, runningMs: null }));
  const { endpoint } = status;
  return {
    ...status,
    longScripts,
    ...(endpoint?.proxy && { endpoint: { ...endpoint, proxy: { ...endpoint.proxy, ...ignored } } }),
    nodes: status.nodes.map((node) => ({ ...node, ...ignored })),
  };
}
