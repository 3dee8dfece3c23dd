/** Operations of a history as text of one line and limited length. */

import { toPrintable } from '../../base/text/printable.js';
import { formatReply } from '../../base/text/reply-text.js';
import { cut } from '../../base/text/span.js';
import type { HistoryCommand, Operation } from './history.js';

const KEYS_SHOWN_MAX = 5;
const WIDTH_MAX = 60;

/** For example `SET k 1`, or `MULTI SET k 1; INCR n EXEC` for a transaction. */
export function formatCommand(command: HistoryCommand, width = WIDTH_MAX): string {
  const words = (list: readonly string[]): string => list.map(toPrintable).join(' ');
  return clipped(
    command.kind === 'single' ? words(command.words) : `MULTI ${command.commands.map(words).join('; ')} EXEC`,
    width,
  );
}

export function formatResponse({ completed, response }: Pick<Operation, 'completed' | 'response'>): string {
  return completed === null ? 'unknown' : clipped(formatReply(response));
}

export function formatKeys(keys: readonly string[]): string {
  const named = keys
    .slice(0, KEYS_SHOWN_MAX)
    .map((key) => clipped(toPrintable(key)))
    .join(', ');
  const rest = keys.length - KEYS_SHOWN_MAX;
  return `${keys.length === 1 ? 'key' : 'keys'} ${named}${rest > 0 ? ` and ${rest} more` : ''}`;
}

/** One line of at most `width` columns. */
export function clipped(text: string, width = WIDTH_MAX): string {
  return cut(text.replaceAll('\n', ' '), width, '…');
}
