/** The arguments of the commands that name their fields after FIELDS. Where Redis and Valkey word an error differently, it is Redis's. */
import { FIELD_EXPIRY_MS_MAX } from '../../../../base/resp/limits.js';
import { type BinaryString, ErrorReply, type Words } from '../../../../base/resp/reply.js';
import { upperCase } from '../../../../base/resp/upper-case.js';
import { invalidExpireTime, upToZero } from '../../errors.js';
import { refuse } from '../../refusal.js';
import { parseInteger } from '../integers.js';
import { anyExpiry, TIME_OPTIONS, type TimeUnit } from '../time-arguments.js';

const MISPLACED_FIELDS = new ErrorReply(
  'ERR Mandatory argument FIELDS is missing or not at the right position',
);
const COUNT_NOT_POSITIVE = new ErrorReply('ERR Number of fields must be a positive integer');
const COUNT_DIFFERS = new ErrorReply('ERR The `numfields` parameter must match the number of arguments');
const NO_FIELDS = new ErrorReply('ERR missing FIELDS argument');
const FIELDS_TWICE = new ErrorReply('ERR FIELDS keyword specified multiple times');
const EMPTY_FIELDS = new ErrorReply('ERR FIELDS requires at least numfields and one field argument');
const TOO_FEW_FIELDS = new ErrorReply('ERR wrong number of arguments');
const NO_TIME = new ErrorReply('ERR missing expire time');
const NEGATIVE_TIME = new ErrorReply('ERR invalid expire time, must be >= 0');
const INVALID_COUNT = new ErrorReply('ERR invalid number of fields');
const INVALID_EXPIRE_COUNT = new ErrorReply('ERR Parameter `numFields` should be greater than 0');
const TWO_TIME_CONDITIONS = new ErrorReply('ERR Multiple condition flags specified');
const TWO_FIELD_CONDITIONS = new ErrorReply('ERR Only one of FXX or FNX arguments can be specified');

interface ExpireArguments {
  readonly fields: Words;
  readonly expiresAtMs: number;
  /** NX, XX, GT or LT. */
  readonly condition: string | null;
}

interface AccessArguments {
  /** For HSETEX, each is followed by its value. */
  readonly fields: Words;
  /** A number is the new expiry time. */
  readonly expiry: number | 'KEEPTTL' | 'PERSIST' | null;
  readonly condition: 'FNX' | 'FXX' | null;
}

/** Parses `key FIELDS count field …`. */
export function plainFields([, , keyword = '', count = '', ...fields]: Words): Words {
  if (upperCase(keyword) !== 'FIELDS') refuse(MISPLACED_FIELDS);
  return positiveCount(count, COUNT_NOT_POSITIVE) === fields.length ? fields : refuse(COUNT_DIFFERS);
}

/** For HEXPIRE and its relatives. */
export function expireArguments(words: Words, unit: TimeUnit, nowMs: number): ExpireArguments {
  const expiresAtMs = timeAt(words, 2, unit, nowMs);
  const conditions = new Set<string>();
  const fields = fieldsAmongOptions(
    words,
    { start: 3, width: 1, invalidCount: INVALID_EXPIRE_COUNT },
    (option) => {
      if (!['NX', 'XX', 'GT', 'LT'].includes(option)) return 0;
      conditions.add(option);
      return 1;
    },
  );
  const [condition = null] = conditions;
  return conditions.size > 1 ? refuse(TWO_TIME_CONDITIONS) : { fields, expiresAtMs, condition };
}

/** For HGETEX and HSETEX. */
export function accessArguments(words: Words, nowMs: number): AccessArguments {
  const sets = words[0] === 'HSETEX';
  const withoutTime = sets ? 'KEEPTTL' : 'PERSIST';
  let expiry: AccessArguments['expiry'] = null;
  let condition: AccessArguments['condition'] = null;
  const fields = fieldsAmongOptions(
    words,
    { start: 2, width: sets ? 2 : 1, invalidCount: INVALID_COUNT },
    (option, at) => {
      if (sets && (option === 'FNX' || option === 'FXX')) {
        condition = condition === null ? option : refuse(TWO_FIELD_CONDITIONS);
        return 1;
      }
      const unit = TIME_OPTIONS.get(option);
      if (unit === undefined && option !== withoutTime) return 0;
      if (expiry !== null)
        refuse(
          new ErrorReply(`ERR Only one of EX, PX, EXAT, PXAT or ${withoutTime} arguments can be specified`),
        );
      expiry = unit === undefined ? withoutTime : timeAt(words, at + 1, unit, nowMs);
      return unit === undefined ? 1 : 2;
    },
  );
  return { fields, expiry, condition };
}

/** Options may come before and after the fields, each of which has `width` words. `take` returns how many words an option has, or 0. */
function fieldsAmongOptions(
  words: Words,
  { invalidCount, start, width }: { start: number; width: number; invalidCount: ErrorReply },
  take: (option: string, at: number) => number,
): Words {
  let fields: Words | null = null;
  for (let at = start; at < words.length;) {
    const word = words[at] ?? '';
    if (upperCase(word) !== 'FIELDS') {
      at += take(upperCase(word), at) || refuse(new ErrorReply(`ERR unknown argument: ${upToZero(word)}`));
      continue;
    }
    if (fields !== null) refuse(FIELDS_TWICE);
    if (at + 2 >= words.length) refuse(EMPTY_FIELDS);
    const end = at + 2 + width * positiveCount(words[at + 1] ?? '', invalidCount);
    fields = end > words.length ? refuse(TOO_FEW_FIELDS) : words.slice(at + 2, end);
    at = end;
  }
  return fields ?? refuse(NO_FIELDS);
}

function positiveCount(text: BinaryString, error: ErrorReply): number {
  const count = Number(parseInteger(text));
  return count > 0 ? count : refuse(error);
}

function timeAt(words: Words, at: number, unit: TimeUnit, nowMs: number): number {
  const command = (words[0] ?? '').toLowerCase();
  const text = words[at] ?? refuse(NO_TIME);
  if (Number(parseInteger(text)) < 0) refuse(NEGATIVE_TIME);
  const timeMs = anyExpiry(text, unit, nowMs, command);
  if (timeMs instanceof ErrorReply) refuse(timeMs);
  return timeMs > FIELD_EXPIRY_MS_MAX ? refuse(invalidExpireTime(command)) : timeMs;
}
