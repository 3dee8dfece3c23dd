/** XADD and XTRIM, which share the options for trimming. */

import { type BinaryString, ErrorReply, type Reply } from '../../../../base/resp/reply.js';
import { upperCase } from '../../../../base/resp/upper-case.js';
import { SYNTAX_ERROR } from '../../errors.js';
import { refuse } from '../../refusal.js';
import { integerArgument } from '../arguments.js';
import { wrongArity } from '../arity.js';
import type { Execution } from '../execution.js';
import { addToBatch, batchFrom } from './batches.js';
import { editStream, newStream, type Stream } from './stream.js';
import {
  FIRST_ID,
  formatId,
  haveSameTime,
  idArgument,
  justAfter,
  LAST_ID,
  nextId,
  type StreamId,
  streamId,
} from './stream-id.js';

const TWO_THRESHOLDS = new ErrorReply(
  'ERR syntax error, MAXLEN and MINID options at the same time are not compatible',
);
const NEGATIVE_LENGTH = new ErrorReply('ERR The MAXLEN argument must be >= 0.');
const NEGATIVE_LIMIT = new ErrorReply('ERR The LIMIT argument must be >= 0.');
const LIMIT_WITHOUT_THRESHOLD = new ErrorReply(
  'ERR syntax error, LIMIT cannot be used without specifying a trimming strategy',
);
const NO_THRESHOLD = new ErrorReply('ERR syntax error, XTRIM must be called with a trimming strategy');
const EXACT_WITH_LIMIT = new ErrorReply(
  'ERR syntax error, LIMIT cannot be used without the special ~ option',
);
const ZERO_ID = new ErrorReply('ERR The ID specified in XADD must be greater than 0-0');
const EXHAUSTED = new ErrorReply(
  'ERR The stream has exhausted the last possible ID, unable to add more items',
);
const ID_TOO_SMALL = new ErrorReply(
  'ERR The ID specified in XADD is equal or smaller than the target stream top item',
);

/** Redis's default for the LIMIT of approximate trimming. */
const LIMIT_DEFAULT = 10_000;

interface Options {
  /** The greatest length, or the smallest ID. */
  threshold: number | StreamId | null;
  isApproximate: boolean;
  limit: number | null;
  mayCreate: boolean;
  /** The position after the last option. */
  end: number;
}

export function xadd(execution: Execution, commandArguments: readonly BinaryString[]): Reply {
  const options = parseOptions(commandArguments, true);
  const text = commandArguments[options.end] ?? '*';
  const hasSequence = text !== '*' && !text.endsWith('-*');
  const given = text === '*' ? null : idArgument(hasSequence ? text : `${text.slice(0, -1)}0`);
  checkLimit(options, true);
  const fieldCount = commandArguments.length - options.end - 1;
  if (fieldCount < 2 || fieldCount % 2 === 1) return wrongArity('xadd');
  if (hasSequence && given === FIRST_ID) return ZERO_ID;
  const key = commandArguments[1] ?? '';
  const stream = editStream(execution, key) ?? (options.mayCreate ? newStream() : null);
  if (stream === null) return null;
  if (stream.lastId === LAST_ID) return EXHAUSTED;
  const id = given === null ? automaticId(stream, execution.nowMs) : givenId(stream, given, hasSequence);
  if (execution.isRevised) addToBatch(stream.elements, id, commandArguments.slice(options.end + 1));
  stream.append(id, commandArguments, options.end + 1);
  stream.deleteOldest(trimmedCount(stream, options, execution.isRevised));
  stream.save(execution, key);
  return formatId(id);
}

export function xtrim(execution: Execution, commandArguments: readonly BinaryString[]): Reply {
  const options = parseOptions(commandArguments, false);
  if (options.end < commandArguments.length) return SYNTAX_ERROR;
  checkLimit(options, false);
  const key = commandArguments[1] ?? '';
  const stream = editStream(execution, key);
  const count = stream === null ? 0 : trimmedCount(stream, options, execution.isRevised);
  if (stream === null || count === 0) return 0;
  stream.deleteOldest(count);
  stream.save(execution, key);
  return count;
}

function automaticId({ lastId }: Stream, nowMs: number): StreamId {
  const id = streamId(nowMs, 0);
  return id > lastId ? id : (nextId(lastId) ?? refuse(EXHAUSTED));
}

function givenId({ lastId }: Stream, given: StreamId, hasSequence: boolean): StreamId {
  const id = !hasSequence && haveSameTime(given, lastId) ? nextId(lastId) : given;
  return id !== null && id > lastId && haveSameTime(id, given) ? id : refuse(ID_TOO_SMALL);
}

/** As in Redis, approximate trimming deletes only whole batches. */
function trimmedCount(
  stream: Stream,
  { isApproximate, limit, threshold }: Options,
  isRevised: boolean,
): number {
  if (threshold === null) return 0;
  const excess =
    typeof threshold === 'number' ? Math.max(stream.length - threshold, 0) : stream.positionOf(threshold);
  if (!isApproximate) return excess;
  const count = limit === 0 ? excess : Math.min(excess, limit ?? LIMIT_DEFAULT);
  const batch = isRevised && count > 0 ? batchFrom(stream.elements, stream.idAt(count - 1)) : null;
  if (batch === null) return countOfUnmarked(stream, count);
  const end = stream.positionOf(justAfter(batch.lastId));
  if (end < count) return Math.max(end, countOfUnmarked(stream, count));
  // Redis compares MINID with the last entry of a node, even if that was deleted.
  const isWhole = end === count && (typeof threshold === 'number' || batch.lastId < threshold);
  return isWhole ? count : stream.positionOf(batch.firstId);
}

/** How many of the oldest `count` entries go if they are in no batch, as those of an unmarked XADD are. Stored logs depend on this very result. */
function countOfUnmarked(stream: Stream, count: number): number {
  if (count === stream.length) return count;
  // Batches are counted from the first entry ever, so exact trimming does not move their boundaries.
  const gone = Math.max(Number(stream.entriesAdded) - stream.length, 0);
  return Math.max(count - ((gone + count) % stream.batchSize), 0);
}

function parseOptions(commandArguments: readonly BinaryString[], isAddition: boolean): Options {
  const options: Options = { threshold: null, isApproximate: false, limit: null, mayCreate: true, end: 2 };
  for (; options.end < commandArguments.length; options.end += 1) {
    const option = upperCase(commandArguments[options.end] ?? '');
    const hasValue = options.end + 1 < commandArguments.length;
    if (hasValue && (option === 'MAXLEN' || option === 'MINID'))
      parseThreshold(option, commandArguments, options);
    else if (hasValue && option === 'LIMIT') {
      options.end += 1;
      options.limit = integerArgument(commandArguments[options.end]);
      if (options.limit < 0) refuse(NEGATIVE_LIMIT);
    } else if (isAddition && option === 'NOMKSTREAM') options.mayCreate = false;
    else break;
  }
  return options;
}

function parseThreshold(option: string, commandArguments: readonly BinaryString[], options: Options): void {
  if (options.threshold !== null) refuse(TWO_THRESHOLDS);
  const sign = options.end + 2 < commandArguments.length ? commandArguments[options.end + 1] : '';
  options.isApproximate = sign === '~';
  options.end += sign === '~' || sign === '=' ? 2 : 1;
  const text = commandArguments[options.end];
  options.threshold = option === 'MINID' ? idArgument(text) : integerArgument(text);
  if (typeof options.threshold === 'number' && options.threshold < 0) refuse(NEGATIVE_LENGTH);
}

function checkLimit({ isApproximate, limit, threshold }: Options, isAddition: boolean): void {
  if (threshold === null && limit !== null && limit > 0) refuse(LIMIT_WITHOUT_THRESHOLD);
  if (threshold === null && !isAddition) refuse(NO_THRESHOLD);
  if (limit !== null && !isApproximate) refuse(EXACT_WITH_LIMIT);
}
