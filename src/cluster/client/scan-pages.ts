/** Lists keys with SCAN, in the present or in the past. */
import { UserError } from '../../base/errors/user-error.js';
import type { BinaryString } from '../../base/resp/reply.js';
import type { KeyChoice, Keys } from '../api/keys.js';

/** Keys per round trip. */
export const KEYS_AT_ONCE = 1000;

/** See `Keys.scanPages`. */
export async function* scanPages(
  keys: Pick<Keys, 'send'>,
  choice: KeyChoice,
): AsyncIterable<readonly BinaryString[]> {
  const pattern = 'pattern' in choice ? choice.pattern : `${escapeGlob(choice.prefix)}*`;
  let cursor = '0';
  do {
    const reply = await keys.send(['SCAN', cursor, 'MATCH', pattern, 'COUNT', String(KEYS_AT_ONCE)]);
    const [next, batch] = Array.isArray(reply) ? reply : [];
    if (typeof next !== 'string' || !Array.isArray(batch)) {
      throw new UserError('PROTOCOL', 'The cluster sent an invalid reply to SCAN.');
    }
    yield batch.filter((key) => typeof key === 'string');
    cursor = next;
  } while (cursor !== '0');
}

/** Escapes the characters that have a meaning in SCAN patterns, so that the prefix matches literally. */
function escapeGlob(prefix: BinaryString): BinaryString {
  return prefix.replaceAll(/[*?[\]\\^]/g, (char) => `\\${char}`);
}
