/** Resolves the command to be traced: a conclave command that works on keys, or any Redis command. */

import { closest } from '../../../base/errors/did-you-mean.js';
import { usageError } from '../../../base/errors/user-error.js';
import { refuseFollowed } from '../../../cluster/api/connection-commands.js';
import { worksOnKeys } from '../command-entry.js';
import type { CommandTable } from '../command-table.js';

export interface InnerCommand {
  /** A name in the command table. */
  readonly name: string;
  readonly argv: readonly string[];
}

const OWN_NAME = 'trace';
/** Sends any command that conclave does not have itself. */
const ANY_COMMAND = 'exec';

/**
 * Works like the REPL: conclave's own commands are lowercase, and everything else is sent to a node
 * unchanged. `flags` apply to every command. Throws usage errors.
 */
export function innerCommand(
  words: readonly string[],
  flags: readonly string[],
  table: CommandTable,
  isRedisCommand: (word: string) => boolean,
): InnerCommand {
  const [first = '', ...rest] = words;
  const sent = first === ANY_COMMAND ? rest.slice(rest.indexOf('--') + 1) : words;
  refuseFollowed(sent, 'Run it with "exec", and trace a command that it reports, such as PUBLISH.');
  const traceable = table.entries.filter(({ name }) => name !== OWN_NAME).filter(worksOnKeys);
  const names = traceable.map(({ name }) => name);
  if (names.includes(first)) return { name: first, argv: [...flags, ...rest] };
  const isOwn = table.entries.some(({ name }) => name === first) || table.standalone.includes(first);
  if (isOwn) {
    throw usageError(
      'NOT_TRACEABLE',
      `"${first}" cannot be traced: it does not read or write keys.`,
      `Use ${names.join(', ')}, or a Redis command such as SET.`,
    );
  }
  if (!isRedisCommand(first)) rejectTypo(first, names);
  return { name: ANY_COMMAND, argv: [...flags, '--', ...words] };
}

/**
 * Throws if the word looks like one of `names`. Otherwise only a node can decide whether it supports the
 * command.
 */
function rejectTypo(word: string, names: readonly string[]): void {
  const meant = word === word.toLowerCase() ? closest(word, names) : null;
  if (meant === null) return;
  throw usageError('UNKNOWN_COMMAND', `Unknown command "${word}".`, `Did you mean "${meant}"?`);
}
