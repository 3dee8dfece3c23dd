/** The error with which `move` ends if it had to leave keys out. */
import { UserError } from '../../../base/errors/user-error.js';
import { formatCount } from '../../../base/text/count.js';
import { type RefusedKey, shownKeyName } from '../../../cluster/transfer/backup/refused-keys.js';

/** Names every key, under its reason. Null if there is none. */
export function refusedError(refused: readonly RefusedKey[]): UserError | null {
  const [first] = refused;
  if (first === undefined) return null;
  const lists = new Map<string, string>();
  for (const one of refused)
    lists.set(one.message, `${lists.get(one.message) ?? ''}\n  ${shownKeyName(one)}`);
  const hints = new Set(refused.flatMap(({ hint }) => hint ?? []));
  const error = new UserError(
    first.code,
    `${formatCount(refused.length, 'key')} cannot be copied, so the move is not finished.`,
    [...hints, 'After that change, the same command copies only what is missing.'].join('\n'),
  );
  // The constructor would cut a long list short.
  for (const [reason, list] of lists) error.message += `\n${reason}${list}`;
  return error;
}
