/** Shows a string to the bit commands as words of 32 bits, a slice at a time. Their order in memory matters to none of them. */
import type { StringContent } from '../../keyspace/key-record.js';

/** A slice stays in the processor's cache between being copied and being read. */
export const SLICE_BYTES = 32 * 1024;
export const WORD_BYTES = 4;
/** A slice is padded to a multiple of so many words, which a loop may take at once. */
export const BLOCK_WORDS = 8;

/** The slice that was loaded last. All commands share it, so none may pause before it has read it. */
export const sliceWords = new Int32Array(SLICE_BYTES / WORD_BYTES);
export const sliceBytes = Buffer.from(sliceWords.buffer);

/** Loads the bytes from `start` up to `end`, which the string must have, and pads them with `filler`. Returns the number of words. */
export function loadSlice(string: StringContent, start: number, end: number, filler = 0): number {
  const length = end - start;
  if (typeof string === 'string') sliceBytes.write(string.slice(start, end), 'latin1');
  else string.copyOut(start, sliceBytes.subarray(0, length));
  const wordCount = Math.ceil(length / (BLOCK_WORDS * WORD_BYTES)) * BLOCK_WORDS;
  for (let at = length; at < wordCount * WORD_BYTES; at += 1) sliceBytes[at] = filler;
  return wordCount;
}
