/** Commands that read, write and replace whole values. */

import type { stringCommands } from '../../../base/resp/catalog/strings.js';
import { REPLY_BYTES_MAX } from '../../../base/resp/limits.js';
import { type BinaryString, ErrorReply, OK, type Reply } from '../../../base/resp/reply.js';
import { replyBytes, replyBytesMax } from '../../../base/resp/reply-size.js';
import { upperCase } from '../../../base/resp/upper-case.js';
import { REPLY_TOO_LONG, SYNTAX_ERROR } from '../errors.js';
import { isCollection, type KeyRecord } from '../keyspace/key-record.js';
import type { LongTask } from '../long-task.js';
import { countArgument } from './arguments.js';
import { wrongArity } from './arity.js';
import { type Comparison, compares, isComparison, newerComparisonIn, valueDigest } from './conditions.js';
import { countInSlices, inSlices } from './elements/slices.js';
import type { Execution, Handlers } from './execution.js';
import { ownExpiry } from './hashes/field-times.js';
import { atOnce, createKeys, setKeys } from './long-handlers.js';
import { positiveExpiry, TIME_OPTIONS, type TimeUnit } from './time-arguments.js';

export const stringHandlers: Handlers<typeof stringCommands> = {
  DELEX: delex,
  DIGEST: atOnce(digest),
  GET: get,
  GETDEL: getdel,
  GETEX: getex,
  GETSET: getset,
  MGET: mget,
  MSET: atOnce(setKeys),
  MSETEX: atOnce(msetex),
  MSETNX: atOnce(createKeys),
  PSETEX: psetex,
  SET: set,
  SETEX: setex,
  SETNX: setnx,
};

const NOT_A_STRING = new ErrorReply('ERR Key should be of string type if conditions are specified');
const BAD_CONDITION = new ErrorReply('ERR Invalid condition. Use IFEQ, IFNE, IFDEQ, or IFDNE');
const BAD_KEY_COUNT = new ErrorReply('ERR invalid numkeys value');
const TOO_FEW_PAIRS = new ErrorReply('ERR wrong number of key-value pairs');

const SECONDS_FROM_NOW: TimeUnit = { inSeconds: true, fromNow: true };
const MILLISECONDS_FROM_NOW: TimeUnit = { inSeconds: false, fromNow: true };

function get(execution: Execution, [, key = '']: readonly BinaryString[]): Reply {
  return execution.findString(key)?.reply ?? null;
}

function set(execution: Execution, commandArguments: readonly BinaryString[]): Reply {
  const [, key = '', value = ''] = commandArguments;
  if (commandArguments.length > 3) return setWithOptions(execution, commandArguments);
  execution.put(key, value);
  return OK;
}

/** The options that follow the value in SET. */
interface SetOptions {
  existence: 'NX' | 'XX' | null;
  comparison: Comparison | null;
  operand: BinaryString;
  returnsOld: boolean;
  keepsExpiry: boolean;
  timeUnit: TimeUnit | null;
  time: BinaryString;
}

function setWithOptions(execution: Execution, commandArguments: readonly BinaryString[]): Reply {
  const [, key = '', value = ''] = commandArguments;
  const options = parseSetOptions(commandArguments, 3);
  if (options === null) return SYNTAX_ERROR;
  if (!execution.isRevised && newerComparisonIn(commandArguments) !== null) return SYNTAX_ERROR;
  let expiresAtMs: number | null = null;
  if (options.timeUnit !== null) {
    const parsed = positiveExpiry(options.time, options.timeUnit, execution.nowMs, 'set');
    if (parsed instanceof ErrorReply) return parsed;
    expiresAtMs = parsed;
  }
  const needsValue = options.returnsOld || (options.comparison !== null && options.existence !== 'NX');
  // A gateway checks every key that a command looks at, and may not know whether the old one has expired.
  const needsKey = options.existence !== null || options.keepsExpiry;
  const old = needsValue ? execution.findString(key) : needsKey ? execution.find(key) : null;
  const allowed = conditionHolds(options, old);
  const oldValue = options.returnsOld ? (old?.reply ?? null) : null;
  if (allowed) {
    if (options.keepsExpiry) expiresAtMs = old && ownExpiry(old);
    execution.put(key, value, expiresAtMs);
  }
  if (options.returnsOld) return oldValue;
  return allowed ? OK : null;
}

function* msetex(execution: Execution, words: readonly BinaryString[]): LongTask<Reply> {
  const count = countArgument(words[1], BAD_KEY_COUNT, 1);
  const firstOption = 2 + 2 * count;
  if (firstOption > words.length) return count < 2 ** 31 ? TOO_FEW_PAIRS : BAD_KEY_COUNT;
  const options = parseSetOptions(words, firstOption);
  if (options === null || options.returnsOld || options.comparison !== null) return SYNTAX_ERROR;
  const { existence, keepsExpiry, time, timeUnit } = options;
  const expiresAtMs = timeUnit === null ? null : positiveExpiry(time, timeUnit, execution.nowMs, 'msetex');
  if (expiresAtMs instanceof ErrorReply) return expiresAtMs;
  const keys = Array.from({ length: count }, (_, at) => words[2 + 2 * at] ?? '');
  const isAllowed = (key: BinaryString): boolean => conditionHolds(options, execution.find(key));
  if (existence !== null && (yield* countInSlices(keys, isAllowed)) < count) return 0;
  yield* inSlices(count, (from, to) => {
    for (let at = from; at < to; at += 1) {
      const key = keys[at] ?? '';
      const old = keepsExpiry ? execution.find(key) : null;
      execution.put(key, words[3 + 2 * at] ?? '', old === null ? expiresAtMs : ownExpiry(old));
    }
  });
  return 1;
}

function parseSetOptions(commandArguments: readonly BinaryString[], first: number): SetOptions | null {
  const options: SetOptions = {
    existence: null,
    comparison: null,
    operand: '',
    returnsOld: false,
    keepsExpiry: false,
    timeUnit: null,
    time: '',
  };
  for (let at = first; at < commandArguments.length;) {
    const taken = takeSetOption(options, commandArguments, at);
    if (taken === 0) return null;
    at += taken;
  }
  return options;
}

/** Returns how many arguments the option at `at` takes; 0 if it is not valid there. */
function takeSetOption(options: SetOptions, commandArguments: readonly BinaryString[], at: number): number {
  const option = upperCase(commandArguments[at] ?? '');
  if (option === 'GET') {
    options.returnsOld = true;
    return 1;
  }
  if (option === 'KEEPTTL') {
    options.keepsExpiry = true;
    return options.timeUnit === null ? 1 : 0;
  }
  if (option === 'NX' || option === 'XX') {
    options.existence ??= option;
    return options.existence === option ? 1 : 0;
  }
  if (isComparison(option)) return takeComparison(options, option, commandArguments[at + 1]);
  const unit = TIME_OPTIONS.get(option);
  return unit === undefined ? 0 : takeTime(options, unit, commandArguments[at + 1]);
}

/** As in Redis, NX or XX may follow a comparison, but not precede it. */
function takeComparison(options: SetOptions, comparison: Comparison, next: BinaryString | undefined): number {
  options.comparison ??= comparison;
  if (options.existence !== null || options.comparison !== comparison || next === undefined) return 0;
  options.operand = next;
  return 2;
}

/** As in Redis, the same unit may be repeated, and the last time counts. */
function takeTime(options: SetOptions, unit: TimeUnit, next: BinaryString | undefined): number {
  const conflicts = options.keepsExpiry || (options.timeUnit !== null && options.timeUnit !== unit);
  if (conflicts || next === undefined) return 0;
  options.timeUnit = unit;
  options.time = next;
  return 2;
}

function conditionHolds(options: SetOptions, old: KeyRecord | null): boolean {
  if (options.existence === (old === null ? 'XX' : 'NX')) return false;
  return options.comparison === null || compares(options.comparison, old, options.operand);
}

function delex(execution: Execution, [, key = '', ...condition]: readonly BinaryString[]): Reply {
  if (condition.length === 0) return Number(execution.remove(key));
  if (condition.length !== 2) return wrongArity('delex');
  const old = execution.find(key);
  if (old === null) return 0;
  if (isCollection(old.encoding)) return NOT_A_STRING;
  const comparison = upperCase(condition[0] ?? '');
  if (!isComparison(comparison)) return BAD_CONDITION;
  return Number(compares(comparison, old, condition[1] ?? '') && execution.remove(key));
}

function* digest(execution: Execution, [, key = '']: readonly BinaryString[]): LongTask<Reply> {
  const record = execution.findString(key);
  return record === null ? null : yield* valueDigest(record);
}

function setnx(execution: Execution, [, key = '', value = '']: readonly BinaryString[]): Reply {
  if (execution.find(key) !== null) return 0;
  execution.put(key, value);
  return 1;
}

function setex(execution: Execution, commandArguments: readonly BinaryString[]): Reply {
  return setWithTime(execution, commandArguments, SECONDS_FROM_NOW, 'setex');
}

function psetex(execution: Execution, commandArguments: readonly BinaryString[]): Reply {
  return setWithTime(execution, commandArguments, MILLISECONDS_FROM_NOW, 'psetex');
}

function setWithTime(
  execution: Execution,
  [, key = '', time = '', value = '']: readonly BinaryString[],
  unit: TimeUnit,
  command: string,
): Reply {
  const expiresAtMs = positiveExpiry(time, unit, execution.nowMs, command);
  if (expiresAtMs instanceof ErrorReply) return expiresAtMs;
  execution.put(key, value, expiresAtMs);
  return OK;
}

function getset(execution: Execution, [, key = '', value = '']: readonly BinaryString[]): Reply {
  const old = execution.findString(key)?.reply ?? null;
  execution.put(key, value);
  return old;
}

function getdel(execution: Execution, [, key = '']: readonly BinaryString[]): Reply {
  const old = execution.findString(key)?.reply ?? null;
  if (old !== null) execution.remove(key);
  return old;
}

function getex(execution: Execution, commandArguments: readonly BinaryString[]): Reply {
  const options = parseGetexOptions(commandArguments);
  if (options === null) return SYNTAX_ERROR;
  const key = commandArguments[1] ?? '';
  const record = execution.findString(key);
  if (record === null) return null;
  const { reply } = record;
  if (options.timeUnit !== null) {
    const expiresAtMs = positiveExpiry(options.time, options.timeUnit, execution.nowMs, 'getex');
    if (expiresAtMs instanceof ErrorReply) return expiresAtMs;
    execution.expireAt(key, record, expiresAtMs);
  } else if (options.persists && record.expiresAtMs !== null) {
    execution.expireAt(key, record, null);
  }
  return reply;
}

interface GetexOptions {
  persists: boolean;
  timeUnit: TimeUnit | null;
  time: BinaryString;
}

function parseGetexOptions(commandArguments: readonly BinaryString[]): GetexOptions | null {
  const options: GetexOptions = { persists: false, timeUnit: null, time: '' };
  for (let at = 2; at < commandArguments.length; at += 1) {
    const option = upperCase(commandArguments[at] ?? '');
    const unit = TIME_OPTIONS.get(option);
    if (option === 'PERSIST' && options.timeUnit === null) {
      options.persists = true;
    } else if (unit !== undefined && !options.persists) {
      const time = commandArguments[at + 1];
      const conflicts = options.timeUnit !== null && options.timeUnit !== unit;
      if (conflicts || time === undefined) return null;
      options.timeUnit = unit;
      options.time = time;
      at += 1;
    } else {
      return null;
    }
  }
  return options;
}

function mget(execution: Execution, commandArguments: readonly BinaryString[]): Reply {
  const values: Reply[] = [];
  let bytes = 0;
  for (let at = 1; at < commandArguments.length; at += 1) {
    const record = execution.find(commandArguments[at] ?? '');
    const value = record === null || isCollection(record.encoding) ? null : record.reply;
    bytes += execution.isRevised ? replyBytes(value) : replyBytesMax(value);
    if (bytes > REPLY_BYTES_MAX) return REPLY_TOO_LONG;
    values.push(value);
  }
  return values;
}
