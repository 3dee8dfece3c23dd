/** Explains unknown commands: they may be misspelled conclave commands, or commands of Redis that conclave lacks. */

import { closest } from '../../../base/errors/did-you-mean.js';
import { UserError } from '../../../base/errors/user-error.js';
import { describedCommand } from '../../../base/resp/catalog/catalog.js';
import { closestCommand, missingCommand, notSupported } from '../../../base/resp/catalog/missing-commands.js';
import { missingOptions } from '../../../base/resp/catalog/missing-options.js';
import type { BinaryString } from '../../../base/resp/reply.js';
import { toReadable } from '../../../base/text/printable.js';
import { clusterSettingHint } from '../../cli/flags/setting-hint.js';
import type { Verbs } from './verbs.js';

const LIST_ALL = 'List all commands with: help';

/** Like `explainUnknownCommand`, but suggests only Redis commands. */
export function explainOtherCommand(error: unknown, words: readonly BinaryString[]): unknown {
  if (!(error instanceof UserError) || error.code !== 'REFUSED') return error;
  const [name = ''] = words;
  const isKnown = describedCommand(name) !== undefined;
  const missing = missingCommand(words);
  if (missing !== null) {
    const hint = 'List the supported commands with: conclave exec -- COMMAND LIST';
    return new UserError(isKnown ? error.code : 'UNKNOWN_COMMAND', `${notSupported(missing)}.`, hint);
  }
  if (isKnown) return explainOption(error, words);
  const meant = closestCommand(name);
  return meant === null ? error : new UserError(error.code, error.message, `Did you mean "${meant}"?`);
}

function explainOption(error: UserError, words: readonly BinaryString[]): UserError {
  const [option] = missingOptions(words);
  return option === undefined ? error : new UserError(error.code, error.message, `${notSupported(option)}.`);
}

/** Replaces the error of a node that does not know the command `words`. Returns other errors unchanged. */
export function explainUnknownCommand(error: unknown, words: readonly BinaryString[], verbs: Verbs): unknown {
  if (!(error instanceof UserError) || error.code !== 'REFUSED') return error;
  const name = toReadable(words[0] ?? '');
  const missing = missingCommand(words);
  const isSetting = words.slice(0, 2).join(' ').toUpperCase() === 'CONFIG SET';
  const settingHint = isSetting ? clusterSettingHint(words[2], words[3]) : null;
  if (settingHint !== null) return new UserError(error.code, error.message, settingHint);
  if (describedCommand(name) !== undefined) {
    const hint = 'List the supported commands with: COMMAND LIST';
    return missing === null
      ? explainOption(error, words)
      : new UserError(error.code, `${notSupported(missing)}.`, hint);
  }
  if (missing !== null)
    return new UserError('UNKNOWN_COMMAND', `${notSupported(missing)}.`, LIST_ALL, 'usage');
  if (verbs.find(words) !== null) {
    const message = `"${name}" cannot be part of a transaction.`;
    return new UserError(
      'UNKNOWN_COMMAND',
      message,
      'End it with DISCARD, and use Redis commands such as SET.',
      'usage',
    );
  }
  const isCapital = name !== name.toLowerCase();
  const own = closest(name.toLowerCase(), [...verbs.firstWords, 'help', 'quit']);
  const meant = (isCapital ? closestCommand(name) : null) ?? own;
  const hint = meant === null ? LIST_ALL : `Did you mean "${meant}"?`;
  return new UserError('UNKNOWN_COMMAND', `There is no command "${name}".`, hint, 'usage');
}
