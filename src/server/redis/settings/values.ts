/** The kinds of value that the settings of Redis have, with its reasons for refusing one. */
import type { BinaryString } from '../../../base/resp/reply.js';
import { type Integer, parseInteger } from '../../store/commands/integers.js';

/** Returns the value as CONFIG GET shows it, or why it is invalid. */
export type Parser = (text: BinaryString) => BinaryString | { readonly problem: string };

const INT_MAX = 2 ** 31 - 1;
export const LONG_MAX: bigint = 2n ** 63n - 1n;
const UNSIGNED_LONG_MAX = 2n ** 64n - 1n;
const TEXT_BYTES_MAX = 1024;

function within(value: Integer, minimum: Integer, maximum: Integer): ReturnType<Parser> {
  if (value >= minimum && value <= maximum) return String(value);
  return { problem: `argument must be between ${minimum} and ${maximum} inclusive` };
}

export function integer(minimum: number, maximum: Integer = INT_MAX): Parser {
  return (text) => {
    const value = parseInteger(text);
    return value === null
      ? { problem: "argument couldn't be parsed into an integer" }
      : within(value, minimum, maximum);
  };
}

/** `1k` is 1,000 bytes, and `1kb` is 1,024. */
export function memory(minimum = 0, maximum: Integer = UNSIGNED_LONG_MAX): Parser {
  return (text) => {
    const [, digits, prefix, binary] = /^(\d{0,20})([kmg])?(b)?$/.exec(text.toLowerCase()) ?? [];
    if (digits === undefined) return { problem: 'argument must be a memory value' };
    const power = prefix === undefined ? 0 : 'kmg'.indexOf(prefix) + 1;
    return within(BigInt(digits) * (binary ? 1024n : 1000n) ** BigInt(power), minimum, maximum);
  };
}

export function matching(pattern: RegExp, problem: string): Parser {
  return (text) =>
    text.length <= TEXT_BYTES_MAX && pattern.test(text.toLowerCase()) ? text.toLowerCase() : { problem };
}

/** `words` are separated by spaces, and so are those of a value if it may have several. */
export function choice(words: string, mayHaveSeveral = false): Parser {
  const word = `(${words.replaceAll(' ', '|')})`;
  const pattern = new RegExp(mayHaveSeveral ? `^${word}( ${word})*$` : `^${word}$`);
  return matching(pattern, `argument(s) must be one of the following: ${words.replaceAll(' ', ', ')}`);
}

export const yesOrNo: Parser = matching(/^(yes|no)$/, "argument must be 'yes' or 'no'");

export const anyText: Parser = (text) => text.slice(0, TEXT_BYTES_MAX);

export const memoryOrPercent: Parser = (text) => {
  if (/^\d{1,18}%$/.test(text))
    return Number.parseInt(text, 10) <= 100
      ? text
      : { problem: 'percentage argument must be less or equal to 100' };
  const bytes = memory()(text);
  return typeof bytes === 'string' ? bytes : { problem: 'argument must be a memory or percent value' };
};

/** Redis accepts any `hz`, and takes the nearest one that it supports. */
export const frequency: Parser = (text) => {
  const value = integer(0)(text);
  return typeof value === 'string' ? String(Math.min(500, Math.max(1, Number(value)))) : value;
};

export const percentiles: Parser = (text) => {
  const numbers = text.split(' ', TEXT_BYTES_MAX).map(Number);
  if (numbers.some(Number.isNaN)) return { problem: 'Invalid latency-tracking-info-percentiles parameters' };
  if (numbers.every((number) => number >= 0 && number <= 100)) return anyText(text);
  return { problem: 'latency-tracking-info-percentiles parameters should sit between [0.0,100.0]' };
};

export const bufferLimits: Parser = (text) => {
  const words = text === '' ? [] : text.split(' ', TEXT_BYTES_MAX);
  if (words.length % 4 !== 0) return { problem: 'Wrong number of arguments in buffer limit configuration.' };
  for (let at = 0; at < words.length; at += 4) {
    const [kind = '', hard = '', soft = '', seconds = ''] = words.slice(at, at + 4);
    if (!/^(normal|slave|replica|pubsub)$/i.test(kind))
      return { problem: 'Invalid client class specified in buffer limit configuration.' };
    if ([memory()(hard), memory()(soft), integer(0)(seconds)].some((value) => typeof value !== 'string'))
      return { problem: 'Error in hard, soft or soft_seconds setting in buffer limit configuration.' };
  }
  return text;
};
