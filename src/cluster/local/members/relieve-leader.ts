/** A leader that loses its vote picks its successor by the length of the log, because its core does not know what the others have applied. */

import { ClientError } from '../../api/client-error.js';
import { answerTimeoutMs } from '../../api/timeouts.js';
import { rankSuccessors } from '../state/best-successor.js';
import { withConnection } from '../state/node-probe.js';
import { findLeader, observeNodes } from '../state/status.js';
import type { RequestContext } from './request-change.js';

/** If one of `leaving` leads and might pick a node that is behind, it hands over to a better one. A failure only costs that advantage. */
export async function relieveLeader(
  { home, record, signal }: RequestContext,
  leaving: readonly string[],
): Promise<void> {
  const nodes = await observeNodes(home, record);
  const leader = findLeader(nodes);
  if (leader?.report?.engine !== 'raft' || !leaving.includes(leader.member.id)) return;
  const [best, ...others] = rankSuccessors({ nodes, report: leader.report }).filter(
    ({ id }) => !leaving.includes(id),
  );
  if (best === undefined || others.every(({ lag }) => lag === best.lag)) return;
  await withConnection(home, record, leader.member, { signal }, (connection) =>
    connection.call(['RAFT', 'TRANSFER', best.id], answerTimeoutMs(record)),
  ).catch((error: unknown) => {
    if (!(error instanceof ClientError)) throw error;
  });
}
