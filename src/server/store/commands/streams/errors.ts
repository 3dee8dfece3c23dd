/** Redis's errors for a missing consumer group. */
import { type BinaryString, ErrorReply } from '../../../../base/resp/reply.js';
import { upToZero } from '../../errors.js';

export function noSuchKeyOrGroup(key: BinaryString, group: BinaryString, context = ''): ErrorReply {
  return new ErrorReply(`NOGROUP No such key '${shown(key)}' or consumer group '${shown(group)}'${context}`);
}

export function noSuchGroupToRead(key: BinaryString, group: BinaryString): ErrorReply {
  return noSuchKeyOrGroup(key, group, ' in XREADGROUP with GROUP option');
}

export function noSuchGroup(key: BinaryString, group: BinaryString): ErrorReply {
  return new ErrorReply(`NOGROUP No such consumer group '${shown(group)}' for key name '${shown(key)}'`);
}

/** An argument may have megabytes, which clients do not expect on one line. */
const SHOWN_BYTES_MAX = 1024;

export function shown(argument: BinaryString): BinaryString {
  return upToZero(argument.slice(0, SHOWN_BYTES_MAX)).replace(/[\r\n]/g, ' ');
}
