/** Resources may remember the tokens of an earlier cluster, so those of its successor must be higher. */
import type { Keys } from '../../api/keys.js';

export async function raiseTokens(keys: Pick<Keys, 'send'>, highestToken: number | null): Promise<void> {
  if (highestToken !== null) await keys.send(['LOCK', 'FLOOR', String(highestToken)]);
}
