/** Splits an unfinished line into words, up to the cursor. */
import { splitArguments } from '../../../base/resp/split-arguments.js';
import { toBinary, toText } from '../../../base/text/binary-text.js';

export interface TypedWords {
  /** The complete words, without a repeat count and without the program name. */
  readonly before: readonly string[];
  /** The last word, which may be empty or have an unclosed quote. */
  readonly current: string;
  /** Where it starts in the line. */
  readonly start: number;
}

/** Null if there are unbalanced quotes before the last word. */
export function typedWords(line: string): TypedWords | null {
  const start = startOfLastWord(line);
  const words = splitArguments(toBinary(line.slice(0, start)));
  if (words === null) return null;
  const texts = words.map((word) => toText(word) ?? '');
  const repeated = /^\d+$/.test(texts[0] ?? '') ? texts.slice(1) : texts;
  return {
    before: repeated[0]?.toLowerCase() === 'conclave' ? repeated.slice(1) : repeated,
    current: line.slice(start),
    start,
  };
}

function startOfLastWord(line: string): number {
  let start = 0;
  let quote: string | null = null;
  for (let at = 0; at < line.length; at += 1) {
    const character = line.charAt(at);
    if (quote !== null) {
      if (character === '\\') at += 1;
      else if (character === quote) quote = null;
    } else if (/\s/.test(character)) start = at + 1;
    else if (character === '"' || character === "'") quote = character;
  }
  return start;
}

/** The words of a Redis command from its keyword FIELDS on, or none. The key may be spelled like that keyword. */
export function fromFields(words: readonly string[]): readonly string[] {
  const start = words.findIndex((word, at) => at > 1 && word.toUpperCase() === 'FIELDS');
  return start < 0 ? [] : words.slice(start);
}
