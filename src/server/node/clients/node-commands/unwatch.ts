/**
 * UNWATCH: forgets the watched keys. Inside MULTI it has no effect, as in Redis: EXEC has already checked
 * them.
 */
import { OK } from '../../../../base/resp/reply.js';
import { immediately, type NodeBehaviour } from '../context/node-command.js';

export const unwatch: NodeBehaviour = {
  inTransaction: true,
  run: immediately((client) => {
    client.discardTransaction();
    return OK;
  }),
};
