/** Explains unknown commands: they may be misspelled conclave commands. */

import { closest } from '../../../base/errors/did-you-mean.js';
import { UserError } from '../../../base/errors/user-error.js';
import { COMMAND_NAMES, describedCommand } from '../../../base/resp/catalog/catalog.js';
import type { BinaryString } from '../../../base/resp/reply.js';
import { toReadable } from '../../../base/text/printable.js';
import { OTHER_REDIS_COMMANDS } from '../../cli/other-redis-commands.js';
import type { Verbs } from './verbs.js';

/** Like `explainUnknownCommand`, but suggests only Redis commands. */
export function explainOtherCommand(error: unknown, [name = '']: readonly BinaryString[]): unknown {
  const isRefused = error instanceof UserError && error.code === 'REFUSED';
  if (!isRefused || describedCommand(name) !== undefined) return error;
  if (OTHER_REDIS_COMMANDS.has(name.toUpperCase())) {
    const hint = 'List the supported commands with: conclave exec -- COMMAND LIST';
    return new UserError('UNKNOWN_COMMAND', notOffered(name), hint);
  }
  const meant = closest(name, COMMAND_NAMES);
  return meant === null ? error : new UserError(error.code, error.message, `Did you mean "${meant}"?`);
}

function notOffered(name: BinaryString): string {
  return `conclave does not support the Redis command "${name}".`;
}

/** Replaces the error of a node that does not know the command `words`. Returns other errors unchanged. */
export function explainUnknownCommand(error: unknown, words: readonly BinaryString[], verbs: Verbs): unknown {
  const name = toReadable(words[0] ?? '');
  const isRefused = error instanceof UserError && error.code === 'REFUSED';
  if (!isRefused || describedCommand(name) !== undefined) return error;
  if (OTHER_REDIS_COMMANDS.has(name.toUpperCase())) {
    return new UserError('UNKNOWN_COMMAND', notOffered(name), 'List all commands with: help', 'usage');
  }
  const isCapital = name !== name.toLowerCase();
  const known = isCapital ? COMMAND_NAMES : [...verbs.firstWords, 'help', 'quit'];
  const meant = closest(name, known);
  const hint = meant === null ? 'List all commands with: help' : `Did you mean "${meant}"?`;
  return new UserError('UNKNOWN_COMMAND', `There is no command "${name}".`, hint, 'usage');
}
