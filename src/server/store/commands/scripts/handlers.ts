/** Scripts call the table of commands, so the table cannot import them: it asks the execution for their handler. */
import type { scriptCommands } from '../../../../base/resp/catalog/scripts.js';
import type { Handler, Handlers } from '../execution.js';

const delegate: Handler = (execution, commandArguments) => execution.runScript(execution, commandArguments);

export const scriptHandlers: Handlers<typeof scriptCommands> = {
  EVAL: delegate,
  EVALSHA: delegate,
  EVALSHA_RO: delegate,
  EVAL_RO: delegate,
  SCRIPT: delegate,
};
