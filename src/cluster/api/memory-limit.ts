/** Reads a limit on the data of a node, as given to a command or to the library. */

import { usageError } from '../../base/errors/user-error.js';
import { parseSize } from '../../base/text/numbers.js';

/** A smaller number most likely lacks its unit. */
const BYTES_MIN = 64 * 1024;
/** A larger one most likely has the wrong unit, and would limit nothing. */
const BYTES_MAX = 512 * 2 ** 30;

export function parseMemoryLimit(text: string): number {
  const bytes = parseSize(text);
  if (bytes >= BYTES_MIN && bytes <= BYTES_MAX) return bytes;
  throw usageError(
    'BAD_SIZE',
    `A memory limit must be at least 64kb and at most 512gb, not ${bytes} bytes.`,
    'Examples: 512mb, 2gb.',
  );
}
