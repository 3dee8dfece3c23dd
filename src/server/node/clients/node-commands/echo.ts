/** ECHO message. */
import { immediately, type NodeBehaviour } from '../context/node-command.js';

export const echo: NodeBehaviour = {
  inTransaction: true,
  run: immediately((_, commandArguments) => commandArguments[1] ?? ''),
};
