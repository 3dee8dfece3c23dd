/** LOCK and FENCE. The node checks their arguments, and the engine does the rest. */
import { OK } from '../../../base/resp/reply.js';
import { runLockCommand } from '../../replica/services/dispatch.js';
import type { NodeBehaviour } from '../context/node-command.js';
import { NO_REPLY } from '../context/request.js';
import type { Uses } from '../context/server-context.js';

type Caller = Uses<'awaited' | 'blocked' | 'generation' | 'hasLeft' | 'isProbe' | 'shardScope', 'engine'>;

export const lock: NodeBehaviour<Caller> = {
  run: (client, commandArguments, answer) => {
    let hasLeft = false;
    const end = runLockCommand(
      client.server.engine.locks,
      commandArguments,
      (reply) => {
        client.blocked = null;
        client.awaited = null;
        // The owner keeps its place in the queue, so its client can ask again for anything but a token.
        answer(hasLeft && typeof reply !== 'number' ? NO_REPLY : reply);
      },
      client,
    );
    if (end === null) return;
    client.blocked = (reason) => {
      hasLeft ||= reason === 'LEFT';
      end();
    };
    client.awaited = { command: 'LOCK', keys: commandArguments.slice(2, 3) };
  },
};

export const fence: NodeBehaviour<Caller & Uses<'isExecuting'>> = {
  inTransaction: true,
  run: (client, commandArguments, answer) => {
    // A transaction that gets this far has passed its fences.
    if (client.isExecuting) answer(OK);
    else lock.run(client, commandArguments, answer);
  },
};
