/** The position of a bit in a value. Bit 0 is the highest bit of the first byte. */
import { VALUE_BYTES_MAX } from '../../../../base/resp/limits.js';
import { type BinaryString, ErrorReply } from '../../../../base/resp/reply.js';
import { refuse } from '../../refusal.js';
import { integerArgument } from '../arguments.js';

/** The same limit as in Redis: reads also accept offsets beyond the longest possible value. */
export const OFFSET_LIMIT: number = 2 ** 32;
export const BAD_OFFSET = new ErrorReply('ERR bit offset is not an integer or out of range');

/** The argument counts units of `unitBits` bits. */
export function offsetArgument(text: BinaryString, unitBits = 1): number {
  const offset = integerArgument(text, BAD_OFFSET) * unitBits;
  return offset < 0 || offset >= OFFSET_LIMIT ? refuse(BAD_OFFSET) : offset;
}

/** Refuses the command if no value can have so many bits. */
export function checkWritable(bitCount: number): void {
  if (bitCount > 8 * VALUE_BYTES_MAX) refuse(BAD_OFFSET);
}
