/** READONLY and READWRITE: whether this node may answer reads from its own state, without the leader. */
import { OK } from '../../../../base/resp/reply.js';
import { immediately, type NodeBehaviour } from '../context/node-command.js';

export const readOnly: NodeBehaviour = {
  inTransaction: true,
  run: immediately((client) => {
    client.stale = true;
    return OK;
  }),
};

export const readWrite: NodeBehaviour = {
  inTransaction: true,
  run: immediately((client) => {
    client.stale = false;
    return OK;
  }),
};
