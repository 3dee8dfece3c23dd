/** BITFIELD and BITFIELD_RO: integers of 1 to 64 bits at any offset of a value, highest bit first. */

import { type BinaryString, ErrorReply, type Reply } from '../../../../base/resp/reply.js';
import { upperCase } from '../../../../base/resp/upper-case.js';
import { NOT_AN_INTEGER, SYNTAX_ERROR } from '../../errors.js';
import { StringDraft } from '../../keyspace/string-draft.js';
import { refuse } from '../../refusal.js';
import { countArgument } from '../arguments.js';
import { wordArgument } from '../elements/pop-arguments.js';
import { ReplyBudget } from '../elements/reply-budget.js';
import type { Execution } from '../execution.js';
import { narrow, parseBigInteger } from '../integers.js';
import { checkWritable, offsetArgument } from './bit-offset.js';

const BAD_TYPE = new ErrorReply(
  'ERR Invalid bitfield type. Use something like i16 u8. Note that u64 is not supported but i64 is.',
);
const BAD_OVERFLOW = new ErrorReply('ERR Invalid OVERFLOW type specified');
const ONLY_GET = new ErrorReply('ERR BITFIELD_RO only supports the GET subcommand');
const ARGUMENT_COUNTS = { GET: 2, INCRBY: 3, OVERFLOW: 1, SET: 3 } as const;

interface Field {
  readonly isSigned: boolean;
  readonly width: number;
  readonly offset: number;
}

interface Operation extends Field {
  readonly action: 'GET' | 'INCRBY' | 'SET';
  readonly operand: bigint;
  readonly overflow: string;
}

export function bitfield(execution: Execution, [name, key = '', ...words]: readonly BinaryString[]): Reply {
  const operations = parseOperations(words);
  const writtenBits = operations.reduce(
    (most, { action, offset, width }) => (action === 'GET' ? most : Math.max(most, offset + width)),
    0,
  );
  if (writtenBits > 0 && name === 'BITFIELD_RO') return ONLY_GET;
  checkWritable(writtenBits);
  const bytes = new StringDraft(execution.findString(key)?.string);
  new ReplyBudget(execution).expect(2 * operations.length);
  const written = operations.filter(({ action }) => action !== 'GET');
  const before = written.map((field) => readField(bytes, field));
  // The value grows even if an overflow prevents the write.
  const grows = writtenBits > 8 * bytes.length;
  if (grows) bytes.write((writtenBits - 1) >>> 3, '\0');
  const replies = operations.map((operation) => perform(bytes, operation));
  if (grows || written.some((field, at) => readField(bytes, field) !== before[at]))
    execution.saveString(key, bytes.toContent());
  return replies;
}

function parseOperations(words: readonly BinaryString[]): Operation[] {
  const operations: Operation[] = [];
  let overflow = 'WRAP';
  for (let at = 0; at < words.length;) {
    const action = wordArgument(words[at], ['GET', 'INCRBY', 'OVERFLOW', 'SET']);
    const end = at + 1 + ARGUMENT_COUNTS[action];
    if (end > words.length) refuse(SYNTAX_ERROR);
    const [type = '', offset = '', text = '0'] = words.slice(at + 1, end);
    at = end;
    if (action === 'OVERFLOW') {
      overflow = upperCase(type);
      if (!['FAIL', 'SAT', 'WRAP'].includes(overflow)) refuse(BAD_OVERFLOW);
    } else {
      const field = parseField(type, offset);
      operations.push({
        ...field,
        action,
        overflow,
        operand: parseBigInteger(text) ?? refuse(NOT_AN_INTEGER),
      });
    }
  }
  return operations;
}

function parseField(type: BinaryString, position: BinaryString): Field {
  const isSigned = type.startsWith('i');
  const width = countArgument(type.slice(1), BAD_TYPE, 1);
  if (isSigned ? width > 64 : width > 63 || !type.startsWith('u')) refuse(BAD_TYPE);
  const offset = position.startsWith('#')
    ? offsetArgument(position.slice(1), width)
    : offsetArgument(position);
  return { isSigned, width, offset };
}

function perform(bytes: StringDraft, operation: Operation): Reply {
  const { action, isSigned, operand } = operation;
  const old = readField(bytes, operation);
  if (action === 'GET') return narrow(old);
  // Redis takes a negative value for an unsigned field as a very large one.
  const given = isSigned ? operand : BigInt.asUintN(64, operand);
  const value = fitted(action === 'SET' ? given : old + operand, operation);
  if (value === null) return null;
  writeField(bytes, operation, value);
  return narrow(action === 'SET' ? old : value);
}

/** Null if the value overflows and the operation is to fail. */
function fitted(value: bigint, operation: Operation): bigint | null {
  const { isSigned, overflow, width } = operation;
  const wrapped = wrap(value, operation);
  if (wrapped === value || overflow === 'WRAP') return wrapped;
  if (overflow === 'FAIL') return null;
  const limit = 1n << BigInt(isSigned ? width - 1 : width);
  if (value > 0n) return limit - 1n;
  return isSigned ? -limit : 0n;
}

function wrap(value: bigint, { isSigned, width }: Field): bigint {
  return isSigned ? BigInt.asIntN(width, value) : BigInt.asUintN(width, value);
}

function readField(bytes: StringDraft, field: Field): bigint {
  const end = field.offset + field.width;
  let value = 0n;
  for (let at = field.offset >>> 3; 8 * at < end; at += 1) value = (value << 8n) | BigInt(bytes.byteAt(at));
  return wrap(value >> BigInt(-end & 7), field);
}

function writeField(bytes: StringDraft, field: Field, value: bigint): void {
  const end = field.offset + field.width;
  let flipped = BigInt.asUintN(field.width, value ^ readField(bytes, field)) << BigInt(-end & 7);
  for (let at = (end - 1) >>> 3; flipped !== 0n; at -= 1, flipped >>= 8n) {
    bytes.flip(at, Number(flipped & 255n));
  }
}
