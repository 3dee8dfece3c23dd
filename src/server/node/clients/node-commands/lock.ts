/** LOCK and FENCE. The node checks their arguments, and the engine does the rest. */
import { OK } from '../../../../base/resp/reply.js';
import { runLockCommand } from '../../../replica/services/dispatch.js';
import type { NodeBehaviour } from '../context/node-command.js';

export const lock: NodeBehaviour = {
  run: (client, commandArguments, answer) => {
    const end = runLockCommand(
      client.server.engine.locks,
      commandArguments,
      (reply) => {
        client.blocked = null;
        client.awaited = null;
        answer(reply);
      },
      client,
    );
    if (end === null) return;
    client.blocked = end;
    client.awaited = { command: 'LOCK', keys: commandArguments.slice(2, 3) };
  },
};

export const fence: NodeBehaviour = {
  inTransaction: true,
  run: (client, commandArguments, answer) => {
    // A transaction that gets this far has passed its fences.
    if (client.isExecuting) answer(OK);
    else lock.run(client, commandArguments, answer);
  },
};
