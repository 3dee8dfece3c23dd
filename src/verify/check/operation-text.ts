/** Operations of a history as text of one line and limited length. */

import { toPrintable } from '../../base/text/printable.js';
import { formatReply } from '../../base/text/reply-text.js';
import { cut } from '../../base/text/span.js';
import type { CommandWords, HistoryCommand, Operation } from './history.js';
import { entryIdsOf } from './model/collections/streams.js';
import { scriptNameOf } from './model/scripts.js';
import type { Value } from './model/values.js';

const KEYS_SHOWN_MAX = 5;
const WIDTH_MAX = 60;

/** For example `SET k 1`, or `MULTI SET k 1; INCR n EXEC` for a transaction. */
export function formatCommand(command: HistoryCommand, width = WIDTH_MAX): string {
  const words = (list: readonly string[]): string => abridged(list).map(toPrintable).join(' ');
  return clipped(
    command.kind === 'single' ? words(command.words) : `MULTI ${command.commands.map(words).join('; ')} EXEC`,
    width,
  );
}

/** A script that the model knows is replaced by its name, as in `EVAL <claim> 2 list set`. */
export function abridged(words: CommandWords): CommandWords {
  const name = scriptNameOf(words);
  return name === undefined ? words : words.with(1, `<${name}>`);
}

/** For example `k is v1`, or `k is a list of v1 v2`. */
export function formatValue(key: string, value: Value): string {
  if (value === null) return `${toPrintable(key)} does not exist`;
  if (typeof value === 'string') return `${toPrintable(key)} is ${toPrintable(value)}`;
  const items = value.type === 'stream' ? entryIdsOf(value) : value.items;
  const content = items.length === 0 ? 'no entries' : items.map(toPrintable).join(' ');
  return `${toPrintable(key)} is a ${value.type} of ${content}`;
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
  return cut(withoutPadding(text).replaceAll('\n', ' '), width, '…');
}

/** The workloads make long elements by adding dots. */
export function withoutPadding(text: string): string {
  return text.replaceAll(/\.{100,}/g, '...');
}
