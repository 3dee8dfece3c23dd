/** Redis's error texts that several commands share. */
import { REPLY_BYTES_MAX } from '../../base/resp/limits.js';
import { type BinaryString, ErrorReply } from '../../base/resp/reply.js';

export const SYNTAX_ERROR = new ErrorReply('ERR syntax error');
export const NOT_AN_INTEGER = new ErrorReply('ERR value is not an integer or out of range');
export const WRONG_TYPE = new ErrorReply('WRONGTYPE Operation against a key holding the wrong kind of value');
export const NO_SUCH_KEY = new ErrorReply('ERR no such key');
export const SAME_OBJECT = new ErrorReply('ERR source and destination objects are the same');
export const DATABASE_OUT_OF_RANGE = new ErrorReply('ERR DB index is out of range');

/** `command` is in lowercase. */
export function invalidExpireTime(command: string): ErrorReply {
  return new ErrorReply(`ERR invalid expire time in '${command}' command`);
}
/** Specific to conclave: Redis sends whatever fits into its memory. */
export const REPLY_TOO_LONG = new ErrorReply(
  `ERR the reply would exceed ${REPLY_BYTES_MAX} bytes; request less data at a time`,
);
export const READ_ONLY_REPLICA = new ErrorReply("READONLY You can't write against a read only replica.");
export const NO_INTERPRETER = new ErrorReply('NOTSUPPORTED scripts cannot run here');
export const OUT_OF_MEMORY = new ErrorReply("OOM command not allowed when used memory > 'maxmemory'.");
export const OFFSET_OUT_OF_RANGE = new ErrorReply('ERR offset is out of range');

/** Redis treats some arguments as C strings, which end at the first zero byte. */
export function upToZero(text: BinaryString): BinaryString {
  const end = text.indexOf('\0');
  return end === -1 ? text : text.slice(0, end);
}

/** An error whose text has changed. In a transaction it uses up the room of the former one, so that stored logs replay with the same effects. */
export class RewordedError extends ErrorReply {
  constructor(
    message: `ERR ${string}`,
    readonly former: ErrorReply,
  ) {
    super(message);
  }
}
