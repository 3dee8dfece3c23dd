/** Parses the arguments of FAULT: rules of links, such as `DROP 0.1` or `DELAY 50 JITTER 10`, and `FOR 5000`. */

import { type BinaryString, ErrorReply } from '../../../base/resp/reply.js';
import { upperCase } from '../../../base/resp/upper-case.js';
import type { LinkRule } from '../../../contracts/faults/link-rule.js';
import { parseInteger } from '../../store/commands/integers.js';
import { SYNTAX_ERROR } from '../../store/errors.js';

/** Longer than every timeout of a cluster. */
const DELAY_MS_MAX = 60_000;

/** Ten years, as for the tools. */
const DURATION_MS_MAX = 3650 * 86_400_000;

const BAD_DURATION = new ErrorReply('ERR milliseconds after FOR must be a positive integer');
const BAD_PROBABILITY = new ErrorReply('ERR probability must be a number from 0 to 1');
export const BAD_DELAY = new ErrorReply(`ERR milliseconds must be an integer from 0 to ${DELAY_MS_MAX}`);
const BAD_SPEED = new ErrorReply('ERR bytes per second must be a positive integer');

/** How many words each rule may have, including its name. */
const WORDS: ReadonlyMap<string, readonly number[]> = new Map([
  ['CUT', [1]],
  ['DROP', [2]],
  ['DUPLICATE', [2]],
  ['DELAY', [2, 4]],
  ['REORDER', [2]],
  ['THROTTLE', [2]],
]);

export interface TimedWords {
  /** Without `FOR milliseconds`. */
  readonly words: readonly BinaryString[];
  /** Null: no time was given. */
  readonly forMs: number | null;
}

/** Takes `FOR milliseconds` from the end of `words`, if it is there. */
export function splitDuration(words: readonly BinaryString[]): TimedWords | ErrorReply {
  if (upperCase(words.at(-2) ?? '') !== 'FOR') return { words, forMs: null };
  const forMs = integerOf(words.at(-1) ?? '', 1, DURATION_MS_MAX);
  return forMs === null ? BAD_DURATION : { words: words.slice(0, -2), forMs };
}

export function linkRuleOf(words: readonly BinaryString[]): LinkRule | ErrorReply {
  const [name = '', value = '', option = 'JITTER', jitter = '0'] = words;
  const type = upperCase(name);
  if (WORDS.get(type)?.includes(words.length) !== true) return SYNTAX_ERROR;
  switch (type) {
    case 'CUT':
      return { type: 'cut' };
    case 'DROP':
    case 'DUPLICATE': {
      const probability = /^\d+(\.\d+)?$/.test(value) ? Number(value) : Number.NaN;
      if (!(probability <= 1)) return BAD_PROBABILITY;
      return { type: type === 'DROP' ? 'drop' : 'duplicate', probability };
    }
    case 'DELAY':
      return upperCase(option) === 'JITTER' ? delayOf(value, jitter) : SYNTAX_ERROR;
    case 'REORDER': {
      const withinMs = delayMsOf(value);
      return withinMs === null ? BAD_DELAY : { type: 'reorder', withinMs };
    }
    default: {
      const bytesPerSecond = integerOf(value, 1, Number.MAX_SAFE_INTEGER);
      return bytesPerSecond === null ? BAD_SPEED : { type: 'throttle', bytesPerSecond };
    }
  }
}

/** From 0 up; null if the text is no such number of milliseconds. */
export function delayMsOf(text: BinaryString): number | null {
  return integerOf(text, 0, DELAY_MS_MAX);
}

/** Negative for a clock that is behind. */
export function shiftMsOf(text: BinaryString): number | null {
  return integerOf(text, -DURATION_MS_MAX, DURATION_MS_MAX);
}

function delayOf(delay: BinaryString, jitter: BinaryString): LinkRule | ErrorReply {
  const delayMs = delayMsOf(delay);
  const jitterMs = delayMsOf(jitter);
  return delayMs === null || jitterMs === null ? BAD_DELAY : { type: 'delay', delayMs, jitterMs };
}

function integerOf(text: BinaryString, min: number, max: number): number | null {
  const value = parseInteger(text);
  return typeof value === 'number' && value >= min && value <= max ? value : null;
}
