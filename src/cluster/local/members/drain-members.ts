/** A node that is no member any more cannot finish the commands of its clients, so it drains before it is removed. */

import { SLOW_MACHINE } from '../../../base/progress/timeouts.js';
import { DRAIN_TIMES } from '../../../contracts/draining/draining.js';
import { ClientError } from '../../api/client-error.js';
import { answerTimeoutMs } from '../../api/timeouts.js';
import type { Connection } from '../machine.js';
import type { MemberAddress } from '../registry/cluster-record.js';
import { clientPassword } from '../registry/password.js';
import { observeNodes } from '../state/status.js';
import type { RequestContext } from './request-change.js';

/**
 * Runs `remove` while `ids` serve no application. They do so again afterwards, in case they are still members. Nodes that do not answer are
 * left out.
 */
export async function whileDrained(
  { home, record, signal }: RequestContext,
  ids: readonly string[],
  remove: () => Promise<void>,
): Promise<void> {
  const timeoutMs = answerTimeoutMs(record);
  const options = { cluster: record, password: clientPassword(record), timeoutMs, signal };
  const connections: Connection[] = [];
  const drain = async (member: MemberAddress): Promise<void> => {
    try {
      const connection = await home.machine.connectToNode(member, options);
      connections.push(connection);
      // A slow machine extends the drain even under `--timeout`.
      await connection.call(['DRAIN'], DRAIN_TIMES.totalMs + timeoutMs, SLOW_MACHINE);
    } catch (error) {
      if (!(error instanceof ClientError)) throw error;
    }
  };
  const leaving = (await observeNodes(home, record)).filter(
    ({ member, report }) => ids.includes(member.id) && report !== null,
  );
  try {
    await Promise.all(leaving.map(({ member }) => drain(member)));
    await remove();
  } finally {
    for (const connection of connections) connection.close();
  }
}
