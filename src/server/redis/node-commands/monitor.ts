/** MONITOR and TRACE COMMANDS show the commands that the clients of this node send: see `monitoring/`. */

import { type BinaryString, OK, type Reply } from '../../../base/resp/reply.js';
import { NOT_AN_INTEGER, SYNTAX_ERROR } from '../../store/errors.js';
import { immediately, type NodeBehaviour } from '../context/node-command.js';
import type { Uses } from '../context/server-context.js';

type Caller = Uses<'address' | 'database' | 'id' | 'isTool' | 'name' | 'push', 'monitors'>;

export const monitor: NodeBehaviour<Caller> = {
  run: immediately((client) => {
    client.server.monitors.clients.add(client);
    return OK;
  }),
};

/** TRACE COMMANDS [per-second]: pushes each command as JSON once it is answered. A reader that is behind gets their number instead. */
export function followCommands(
  client: Uses<'feeds' | 'output', 'followers'>,
  [rate, ...more]: readonly BinaryString[],
): Reply {
  if (more.length > 0) return SYNTAX_ERROR;
  if (rate !== undefined && !/^\d{1,9}$/.test(rate)) return NOT_AN_INTEGER;
  const perSecondMax = Number(rate ?? Number.POSITIVE_INFINITY);
  client.feeds.follow('commands', (send) =>
    client.server.followers.follow({ perSecondMax, isBehind: () => client.output.isUnread, send }),
  );
  return OK;
}
