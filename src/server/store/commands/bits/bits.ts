/** Commands for the bits of a string. */

import type { bitCommands } from '../../../../base/resp/catalog/bits.js';
import { type BinaryString, ErrorReply, type Reply } from '../../../../base/resp/reply.js';
import { StringDraft } from '../../keyspace/string-draft.js';
import type { Execution, Handlers } from '../execution.js';
import { parseInteger } from '../integers.js';
import { atOnce } from '../long-handlers.js';
import { checkWritable, offsetArgument } from './bit-offset.js';
import { bitcount, bitpos } from './bit-ranges.js';
import { bitfield } from './bitfield.js';
import { bitop } from './bitop.js';

export const bitHandlers: Handlers<typeof bitCommands> = {
  BITCOUNT: atOnce(bitcount),
  BITFIELD: bitfield,
  BITFIELD_RO: bitfield,
  BITOP: bitop,
  BITPOS: atOnce(bitpos),
  GETBIT: getbit,
  SETBIT: setbit,
};

const BAD_BIT = new ErrorReply('ERR bit is not an integer or out of range');

function setbit(execution: Execution, [, key = '', at = '', bit = '']: readonly BinaryString[]): Reply {
  const offset = offsetArgument(at);
  checkWritable(offset + 1);
  const wanted = parseInteger(bit);
  if (wanted !== 0 && wanted !== 1) return BAD_BIT;
  const index = Math.floor(offset / 8);
  const value = new StringDraft(execution.findString(key)?.string);
  const old = bitAt(value, offset);
  // As in Redis, setting a bit to its current value is not a change and does not affect WATCH.
  if (old === wanted && index < value.length) return old;
  value.flip(index, old === wanted ? 0 : 128 >> (offset % 8));
  execution.saveString(key, value.toContent());
  return old;
}

function getbit(execution: Execution, [, key = '', at = '']: readonly BinaryString[]): Reply {
  const offset = offsetArgument(at);
  return bitAt(new StringDraft(execution.findString(key)?.string), offset);
}

function bitAt(value: StringDraft, offset: number): 0 | 1 {
  return (value.byteAt(Math.floor(offset / 8)) & (128 >> (offset % 8))) === 0 ? 0 : 1;
}
