/** PING [message]. */
import { type ErrorReply, SimpleString } from '../../../../base/resp/reply.js';
import { wrongArity } from '../../../store/commands/arity.js';
import { immediately, type NodeBehaviour } from '../catalog/node-command.js';

const PONG = new SimpleString('PONG');

export const ping: NodeBehaviour = {
  inTransaction: true,
  run: immediately((_, commandArguments): ErrorReply | SimpleString | string => {
    if (commandArguments.length > 2) return wrongArity('ping');
    return commandArguments[1] ?? PONG;
  }),
};
