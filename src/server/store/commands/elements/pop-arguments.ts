/** Parses the arguments that the commands which pop from lists and sorted sets have in common. */
import { type BinaryString, ErrorReply } from '../../../../base/resp/reply.js';
import { upperCase } from '../../../../base/resp/upper-case.js';
import { RewordedError, SYNTAX_ERROR } from '../../errors.js';
import { refuse } from '../../refusal.js';
import { countArgument } from '../arguments.js';
import { formatLongDouble, parseLongDouble } from '../long-double.js';

const BAD_TIMEOUT = new ErrorReply('ERR timeout is not a float or out of range');
const NEGATIVE_TIMEOUT = new ErrorReply('ERR timeout is negative');
const ENDLESS_TIMEOUT = new RewordedError('ERR timeout is out of range', NEGATIVE_TIMEOUT);
const BAD_KEY_COUNT = new ErrorReply('ERR numkeys should be greater than 0');
const BAD_COUNT = new ErrorReply('ERR count should be greater than 0');
const PLAIN_SECONDS = /^\d{1,9}(\.\d{1,9})?$/;

/** Converts seconds to milliseconds; 0 means no limit. */
export function timeoutArgument(text: BinaryString = ''): number {
  const seconds = PLAIN_SECONDS.test(text)
    ? text
    : formatLongDouble(parseLongDouble(text) ?? refuse(BAD_TIMEOUT));
  const timeoutMs = Math.ceil(Number(seconds) * 1000);
  if (timeoutMs >= 0 && timeoutMs < 2 ** 63) return Math.abs(timeoutMs);
  return refuse(text.startsWith('-') ? NEGATIVE_TIMEOUT : ENDLESS_TIMEOUT);
}

export function keyCountArgument(text: BinaryString | undefined): number {
  return countArgument(text, BAD_KEY_COUNT, 1);
}

/** One of the given uppercase words. */
export function wordArgument<Word extends string>(
  text: BinaryString | undefined,
  words: readonly Word[],
): Word {
  const word = upperCase(text ?? '') as Word;
  return words.includes(word) ? word : refuse(SYNTAX_ERROR);
}

export interface MultiplePop<End> {
  readonly keys: readonly BinaryString[];
  readonly end: End;
  readonly count: number;
}

/** Parses `numkeys key [key ...] end [COUNT count]`, which starts at `position`. */
export function multiplePopArguments<End extends string>(
  commandArguments: readonly BinaryString[],
  position: number,
  ends: readonly End[],
): MultiplePop<End> {
  const afterKeys = position + 1 + keyCountArgument(commandArguments[position]);
  const [word, option, text, extra] = commandArguments.slice(afterKeys);
  const end = wordArgument(word, ends);
  if (option !== undefined && (upperCase(option) !== 'COUNT' || text === undefined)) refuse(SYNTAX_ERROR);
  const count = text === undefined ? 1 : countArgument(text, BAD_COUNT, 1);
  if (extra !== undefined) refuse(SYNTAX_ERROR);
  return { keys: commandArguments.slice(position + 1, afterKeys), end, count };
}
