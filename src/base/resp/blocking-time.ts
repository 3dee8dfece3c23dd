/** How long a command may block on a node, so that a client does not take that for a failure. */
import { describedCommand } from './catalog/catalog.js';
import { upperCase } from './upper-case.js';

/** In milliseconds: 0 if it does not block, Infinity if it has no limit. */
export function blockingMsOf([name = '', ...rest]: readonly string[]): number {
  const command = describedCommand(name);
  if (command?.name === 'LOCK') return Math.max(0, Number(lockWait(rest)) || 0);
  if (command === undefined || command.kind === 'node' || !command.flags.includes('blocking')) return 0;
  const timeoutMs =
    command.group === 'stream'
      ? Number(blockOption(rest))
      : 1000 * Number(command.syntax.startsWith('timeout') ? rest[0] : rest.at(-1));
  if (timeoutMs === 0) return Number.POSITIVE_INFINITY;
  return Number.isNaN(timeoutMs) ? 0 : Math.max(0, timeoutMs);
}

function lockWait([subcommand = '', ...words]: readonly string[]): string | undefined {
  if (upperCase(subcommand) === 'OBSERVE') return words[2];
  for (let at = 3; at < words.length; at += 2)
    if (upperCase(words[at] ?? '') === 'WAIT') return words[at + 1];
  return undefined;
}

/** The names of a group and a consumer may look like options. */
function blockOption(words: readonly string[]): string | undefined {
  for (let at = 0; at < words.length; at += 1) {
    const option = upperCase(words[at] ?? '');
    if (option === 'BLOCK') return words[at + 1];
    if (option === 'STREAMS') break;
    if (option === 'GROUP') at += 2;
  }
  return undefined;
}
