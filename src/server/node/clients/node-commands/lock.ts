/** LOCK and FENCE. The node checks their arguments, and the engine does the rest. */
import { ErrorReply, OK } from '../../../../base/resp/reply.js';
import { parseLockRequest } from '../../../replica/locks/lock-request.js';
import type { NodeBehaviour } from '../catalog/node-command.js';

export const lock: NodeBehaviour = {
  waitsForEarlier: true,
  run: (client, commandArguments, answer) => {
    const request = parseLockRequest(commandArguments);
    const { locks } = client.server.engine;
    if (request instanceof ErrorReply) {
      answer(request);
      return;
    }
    let isAnswered = false;
    const end = locks.run(request, (reply) => {
      isAnswered = true;
      client.blocked = null;
      answer(reply);
    });
    if (!isAnswered && 'waitMs' in request && (request.waitMs ?? 0) > 0) client.blocked = end;
  },
};

export const fence: NodeBehaviour = {
  waitsForEarlier: true,
  inTransaction: true,
  run: (client, commandArguments, answer) => {
    // A transaction that gets this far has passed its fences.
    if (client.isExecuting) answer(OK);
    else lock.run(client, commandArguments, answer);
  },
};
