/** Commands that read and write parts of values. */
import type { rangeCommands } from '../../../base/resp/catalog/ranges.js';
import { STRING_TOO_LONG, VALUE_BYTES_MAX } from '../../../base/resp/limits.js';
import type { BinaryString, Reply } from '../../../base/resp/reply.js';
import { NOT_AN_INTEGER, OFFSET_OUT_OF_RANGE } from '../errors.js';
import { StringDraft } from '../keyspace/string-draft.js';
import type { Execution, Handlers } from './execution.js';
import { parseInteger } from './integers.js';
import { lcs } from './lcs.js';

export const rangeHandlers: Handlers<typeof rangeCommands> = {
  APPEND: append,
  GETRANGE: getrange,
  LCS: lcs,
  SETRANGE: setrange,
  STRLEN: strlen,
  SUBSTR: getrange,
};

function strlen(execution: Execution, [, key = '']: readonly BinaryString[]): Reply {
  return execution.findString(key)?.valueLength ?? 0;
}

function append(execution: Execution, [, key = '', suffix = '']: readonly BinaryString[]): Reply {
  const record = execution.findString(key);
  if (record === null) {
    execution.put(key, suffix);
    return suffix.length;
  }
  return write(execution, key, new StringDraft(record.string), record.valueLength, suffix);
}

function getrange(execution: Execution, [, key = '', from = '', to = '']: readonly BinaryString[]): Reply {
  const first = parseInteger(from);
  const last = parseInteger(to);
  if (first === null || last === null) return NOT_AN_INTEGER;
  const record = execution.findString(key);
  if (record === null || (first < 0 && last < 0 && first > last)) return '';
  const { valueLength } = record;
  // A position above 2^53 is beyond the end of any value, so rounding it is harmless.
  return record.string.slice(position(Number(first), valueLength), position(Number(last), valueLength) + 1);
}

/** Negative positions count from the end and are limited to the start. */
function position(index: number, length: number): number {
  return Math.max(0, index < 0 ? length + index : index);
}

function setrange(
  execution: Execution,
  [, key = '', at = '', replacement = '']: readonly BinaryString[],
): Reply {
  const parsed = parseInteger(at);
  if (parsed === null) return NOT_AN_INTEGER;
  if (parsed < 0) return OFFSET_OUT_OF_RANGE;
  const draft = new StringDraft(execution.findString(key)?.string);
  return replacement === '' ? draft.length : write(execution, key, draft, Number(parsed), replacement);
}

function write(
  execution: Execution,
  key: BinaryString,
  draft: StringDraft,
  offset: number,
  text: BinaryString,
): Reply {
  if (offset + text.length > VALUE_BYTES_MAX) return STRING_TOO_LONG;
  draft.write(offset, text);
  execution.saveString(key, draft.toContent());
  return draft.length;
}
