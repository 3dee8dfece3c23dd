/** Parses memory sizes. */
import { getHeapStatistics } from 'node:v8';
import { usageError } from '../../../base/errors/user-error.js';
import { quoted } from '../../../base/errors/wrong-value.js';
import { parseSize } from '../../../base/text/numbers.js';

/** The rest of the heap is left to the other parts of the process. */
const HEAP_SHARE_MAX = 0.8;

/**
 * Parses sizes such as `256mb` or `1.5gb` to bytes. Throws a usage error if the text is not a size or exceeds
 * the memory of this process.
 */
export function parseMemory(text: string): number {
  const bytes = parseSize(text);
  // A plain number is more likely meant as megabytes than as bytes.
  if (bytes < 1 || !/[kmgt]/i.test(text)) {
    throw usageError('BAD_SIZE', `${quoted(text)} is not a memory size.`, 'Examples: 512mb, 2gb.');
  }
  if (bytes <= memoryBytesMax()) return bytes;
  throw usageError(
    'BAD_SIZE',
    `${quoted(text)} is more than the ${memoryBytesMax() / 2 ** 20}mb that this process may use.`,
    'Raise the limit of Node.js, for example with NODE_OPTIONS=--max-old-space-size=8192.',
  );
}

/** The default: a gigabyte, or less if this process cannot use that much. */
export function usualMemory(): number {
  return Math.min(2 ** 30, memoryBytesMax());
}

/** Whole megabytes, in bytes. */
function memoryBytesMax(): number {
  return Math.floor((getHeapStatistics().heap_size_limit * HEAP_SHARE_MAX) / 2 ** 20) * 2 ** 20;
}
