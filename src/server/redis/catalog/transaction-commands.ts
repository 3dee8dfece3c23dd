/** The commands that control transactions. The session runs them itself. */
import { type CommandSpecification, specify } from '../../../base/resp/catalog/specification.js';
import { transactionCommands as descriptions } from '../../../base/resp/catalog/transactions.js';

export const transactionCommands: ReadonlyMap<string, CommandSpecification> = new Map(
  descriptions.map((description) => [description.name, specify(description)]),
);

/** Commands that MULTI does not queue. */
export const CONTROL_COMMANDS: ReadonlySet<string> = new Set([
  'MULTI',
  'EXEC',
  'DISCARD',
  'WATCH',
  'QUIT',
  'RESET',
]);
