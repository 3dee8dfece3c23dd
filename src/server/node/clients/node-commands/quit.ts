/** QUIT: answers OK and ends the connection. */
import { OK } from '../../../../base/resp/reply.js';
import { immediately, type NodeBehaviour } from '../context/node-command.js';

export const quit: NodeBehaviour = {
  beforeAuthentication: true,
  run: immediately((client) => {
    client.closeWhenAnswered();
    return OK;
  }),
};
