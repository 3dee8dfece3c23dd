/** The progress line of the commands that start nodes. */

import type { Progress } from '../../../base/system/progress.js';
import { type ClusterStatus, describeAnswers, isServing } from '../../../cluster/api/status.js';
import { ENGINES } from '../../../contracts/report/engines.js';

/** Without a terminal, a line is written this often, and only while nodes apply their logs. */
export const START_PROGRESS_LINE_MS = 3000;

/** `action` opens the line, as in `Restarting n2`. */
export function showStart(progress: Progress, action: string, status: ClusterStatus): void {
  const isApplying = status.nodes.some(({ applying }) => applying !== undefined);
  if (isApplying || progress.isOnTerminal) progress.update(`${action}: ${describeStart(status)}`);
}

function describeStart(status: ClusterStatus): string {
  const applying = status.nodes.flatMap((node) => node.applying ?? []);
  if (applying.length > 0) {
    const percent = Math.floor(
      100 * Math.min(...applying.map(({ applied, committed }) => applied / committed)),
    );
    const who =
      applying.length === 1
        ? '1 node is applying its log'
        : `${applying.length} nodes are applying their logs`;
    return `${who}, ${percent} % …`;
  }
  const start = describeAnswers(status);
  if (!ENGINES[status.engine].hasLeader) return `${start} …`;
  const { sharding, shards } = status;
  if (sharding !== undefined)
    return `${start}, ${shards.filter(isServing).length} of ${shards.length} shards have a leader …`;
  const leader = status.leader === null ? 'no leader yet' : `${status.leader} leads`;
  return `${start}, term ${status.term ?? '-'}, ${leader} …`;
}
