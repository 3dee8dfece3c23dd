/** Parses the timeout of a command. */
import { type BinaryString, ErrorReply } from '../../../base/resp/reply.js';
import { parseInteger } from '../../store/commands/integers.js';

const NOT_A_TIMEOUT = new ErrorReply('ERR timeout is not an integer or out of range');
const NEGATIVE_TIMEOUT = new ErrorReply('ERR timeout is negative');

/**
 * In milliseconds. Values above 2^53 are rounded to the nearest double, which makes no practical difference.
 */
export function timeoutOf(text: BinaryString): number | ErrorReply {
  const timeoutMs = parseInteger(text);
  if (timeoutMs === null) return NOT_A_TIMEOUT;
  return timeoutMs < 0 ? NEGATIVE_TIMEOUT : Number(timeoutMs);
}
