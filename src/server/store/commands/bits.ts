/** SETBIT and GETBIT. Bit 0 is the highest bit of the first byte. */
import type { bitCommands } from '../../../base/resp/catalog/bits.js';
import { VALUE_BYTES_MAX } from '../../../base/resp/limits.js';
import { type BinaryString, ErrorReply, type Reply } from '../../../base/resp/reply.js';
import { Encoding } from '../keyspace/key-record.js';
import type { Execution, Handlers } from './execution.js';
import { parseInteger } from './integers.js';
import { overwrite } from './ranges.js';

export const bitHandlers: Handlers<typeof bitCommands> = {
  GETBIT: getbit,
  SETBIT: setbit,
};

/** The same limit as in Redis; GETBIT also accepts offsets beyond the longest possible value. */
const OFFSET_LIMIT = 2 ** 32;
const BAD_OFFSET = new ErrorReply('ERR bit offset is not an integer or out of range');
const BAD_BIT = new ErrorReply('ERR bit is not an integer or out of range');

function setbit(execution: Execution, [, key = '', at = '', bit = '']: readonly BinaryString[]): Reply {
  const offset = parseBitOffset(at);
  if (offset === null || offset >= 8 * VALUE_BYTES_MAX) return BAD_OFFSET;
  const wanted = parseInteger(bit);
  if (wanted !== 0 && wanted !== 1) return BAD_BIT;
  const index = Math.floor(offset / 8);
  const record = execution.findString(key);
  const value = record?.value ?? '';
  const old = bitAt(value, offset);
  // As in Redis, setting a bit to its current value is not a change and does not affect WATCH.
  if (old === wanted && index < value.length) return old;
  const mask = 128 >> (offset % 8);
  const byte = byteAt(value, index);
  const changed = String.fromCharCode(wanted === 1 ? byte | mask : byte & ~mask);
  execution.put(key, overwrite(value, index, changed), record?.expiresAtMs ?? null, Encoding.Raw);
  return old;
}

function getbit(execution: Execution, [, key = '', at = '']: readonly BinaryString[]): Reply {
  const offset = parseBitOffset(at);
  if (offset === null) return BAD_OFFSET;
  const index = Math.floor(offset / 8);
  return bitAt(execution.findString(key)?.part(index, index + 1) ?? '', offset % 8);
}

function parseBitOffset(text: BinaryString): number | null {
  const offset = parseInteger(text);
  if (offset === null || offset < 0 || offset >= OFFSET_LIMIT) return null;
  return Number(offset);
}

function bitAt(value: BinaryString, offset: number): 0 | 1 {
  return (byteAt(value, Math.floor(offset / 8)) & (128 >> (offset % 8))) === 0 ? 0 : 1;
}

function byteAt(value: BinaryString, index: number): number {
  return index < value.length ? value.charCodeAt(index) : 0;
}
