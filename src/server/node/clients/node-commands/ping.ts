/** PING [message]. */

import { SimpleString } from '../../../../base/resp/reply.js';
import { wrongArity } from '../../../store/commands/arity.js';
import { immediately, type NodeBehaviour } from '../context/node-command.js';
import { isInSubscriberMode } from '../pubsub/subscriber-mode.js';

const PONG = new SimpleString('PONG');

export const ping: NodeBehaviour = {
  inTransaction: true,
  run: immediately((client, commandArguments) => {
    if (commandArguments.length > 2) return wrongArity('ping');
    if (isInSubscriberMode(client)) return ['pong', commandArguments[1] ?? ''];
    return commandArguments[1] ?? PONG;
  }),
};
