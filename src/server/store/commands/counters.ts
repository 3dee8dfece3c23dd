/** Commands that increment or decrement a number. */
import type { counterCommands } from '../../../base/resp/catalog/counters.js';
import { type BinaryString, ErrorReply, type Reply } from '../../../base/resp/reply.js';
import { NOT_AN_INTEGER } from '../errors.js';
import { Encoding, type KeyRecord } from '../keyspace/key-record.js';
import type { Execution, Handlers } from './execution.js';
import { addIntegers, INTEGER_MIN, type Integer, narrow, parseInteger } from './integers.js';
import { addLongDoubles, formatLongDouble, parseLongDouble, TEXT_LENGTH_MAX } from './long-double.js';

export const counterHandlers: Handlers<typeof counterCommands> = {
  DECR: decr,
  DECRBY: decrby,
  INCR: incr,
  INCRBY: incrby,
  INCRBYFLOAT: incrbyfloat,
};

export const WOULD_OVERFLOW = new ErrorReply('ERR increment or decrement would overflow');
const DECREMENT_WOULD_OVERFLOW = new ErrorReply('ERR decrement would overflow');
export const NOT_A_FLOAT = new ErrorReply('ERR value is not a valid float');
export const NOT_FINITE = new ErrorReply('ERR increment would produce NaN or Infinity');

function incr(execution: Execution, [, key = '']: readonly BinaryString[]): Reply {
  return add(execution, key, 1);
}

function decr(execution: Execution, [, key = '']: readonly BinaryString[]): Reply {
  return add(execution, key, -1);
}

function incrby(execution: Execution, [, key = '', by = '']: readonly BinaryString[]): Reply {
  const increment = parseInteger(by);
  return increment === null ? NOT_AN_INTEGER : add(execution, key, increment);
}

function decrby(execution: Execution, [, key = '', by = '']: readonly BinaryString[]): Reply {
  const decrement = parseInteger(by);
  if (decrement === null) return NOT_AN_INTEGER;
  if (decrement === INTEGER_MIN) return DECREMENT_WOULD_OVERFLOW;
  return add(execution, key, typeof decrement === 'number' ? 0 - decrement : narrow(-decrement));
}

/** Of a value that is too long for a number, it copies just enough to show that. */
function numberIn(record: KeyRecord | null): BinaryString {
  return record?.string.slice(0, TEXT_LENGTH_MAX + 1) ?? '0';
}

function add(execution: Execution, key: BinaryString, increment: Integer): Reply {
  const record = execution.findString(key);
  const current = parseInteger(numberIn(record));
  if (current === null) return NOT_AN_INTEGER;
  const sum = addIntegers(current, increment);
  if (sum === null) return WOULD_OVERFLOW;
  execution.put(key, String(sum), record?.expiresAtMs ?? null);
  return sum;
}

function incrbyfloat(execution: Execution, [, key = '', by = '']: readonly BinaryString[]): Reply {
  const record = execution.findString(key);
  const current = parseLongDouble(numberIn(record));
  const increment = parseLongDouble(by);
  if (current === null || increment === null) return NOT_A_FLOAT;
  const sum = addLongDoubles(current, increment);
  if (sum === null) return NOT_FINITE;
  const text = formatLongDouble(sum);
  execution.put(key, text, record?.expiresAtMs ?? null, Encoding.Plain);
  return text;
}
