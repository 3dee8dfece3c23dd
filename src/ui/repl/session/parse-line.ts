/** Splits a line into a repeat count and words. */

import { usageError } from '../../../base/errors/user-error.js';
import { describedCommand } from '../../../base/resp/catalog/catalog.js';
import { fixedRange } from '../../../base/resp/catalog/key-specification.js';
import { calledIn, specify } from '../../../base/resp/catalog/specification.js';
import { REQUEST_ARGUMENTS_MAX } from '../../../base/resp/limits.js';
import type { BinaryString } from '../../../base/resp/reply.js';
import { splitArguments } from '../../../base/resp/split-arguments.js';
import { toBinary } from '../../../base/text/binary-text.js';
import { isJson } from '../../../base/text/json-lines.js';
import { visible } from '../../../base/text/printable.js';
import { typedVerb } from '../../cli/completion/typed-verb.js';
import { meansRedis } from './shared-names.js';
import type { Verbs } from './verbs.js';

export interface ParsedLine {
  readonly repetitions: number;
  /** One character per byte. No words for an empty line or a comment. */
  readonly words: readonly BinaryString[];
  /** The word `conclave` stood before `words`, as in a shell. */
  readonly namesProgram: boolean;
}

type LineWords = Omit<ParsedLine, 'repetitions'>;

const ADVICE_LENGTH_MAX = 300;
const REPETITIONS_MAX = 1_000_000;
/** Each lone `#` that turns out to be a value costs a look at all words before it. */
const VALUE_MARKS_MAX = 100;

/** Throws a usage error for unbalanced quotes, too many words and an invalid repeat count. */
export function parseLine(line: string, verbs: Verbs, isTyped = false): ParsedLine {
  if (line.trimStart().startsWith('#')) return { repetitions: 1, words: [], namesProgram: false };
  const words = wordsBeforeComment(toBinary(line.trimStart()), verbs);
  if (words === null) {
    throw usageError(
      'UNBALANCED_QUOTES',
      'A quote is not closed, or is closed in the middle of a word.',
      isTyped
        ? quotingAdvice(line)
        : 'Quote the whole word: "two words". Inside "…", write \\" for a quote and \\n for a line break.',
    );
  }
  const [first = '', ...rest] = words;
  if (!/^\d+$/.test(first)) return { repetitions: 1, ...withoutProgram(words) };
  const repetitions = Number(first);
  if (rest.length === 0) {
    throw usageError(
      'NO_COMMAND',
      `There is no command after the repeat count ${first}.`,
      `Add one: ${Math.min(repetitions, REPETITIONS_MAX)} incr visits`,
    );
  }
  if (repetitions >= 1 && repetitions <= REPETITIONS_MAX) return { repetitions, ...withoutProgram(rest) };
  throw usageError('BAD_NUMBER', `A command can be repeated 1 to ${REPETITIONS_MAX} times, not ${first}.`);
}

/** The quote that is open at the end of a line. `broken`: no further text can make the line valid. */
export type Quoting = '"' | "'" | 'closed' | 'broken';

export function quotingOf(line: string, verbs: Verbs): Quoting {
  const text = toBinary(line.trimStart());
  try {
    if (text.startsWith('#') || wordsBeforeComment(text, verbs) !== null) return 'closed';
    const closes = (quote: string): boolean => wordsBeforeComment(`${text}\n${quote}`, verbs) !== null;
    return (["'", '"'] as const).find(closes) ?? 'broken';
  } catch {
    // Running the line reports the error.
    return 'broken';
  }
}

/** The user's own line with its JSON quoted, if it is short, or else an example. */
function quotingAdvice(line: string): string {
  const isShort = line.length <= ADVICE_LENGTH_MAX && visible(line) === line;
  const [, before, json = '', after] =
    (isShort && /^([^"']*?\s)["']?((?:\[|\{\s*").*[\]}])["']?(\s[^"']*|)$/.exec(line)) || [];
  if (isJson(json)) return `Put JSON in single quotes: ${before}'${json.replaceAll("'", "\\'")}'${after}`;
  return `Quote the whole value, and write \\' for a ' within it: put note '{"text": "it\\'s here"}'`;
}

/** A lone unquoted `#` after a complete command and before more text starts a comment. */
function wordsBeforeComment(line: BinaryString, verbs: Verbs): readonly BinaryString[] | null {
  let marks = 0;
  return splitArguments(line, (at, before) => {
    if (before.length > REQUEST_ARGUMENTS_MAX) {
      throw usageError(
        'LINE_TOO_LONG',
        `The line has more than ${REQUEST_ARGUMENTS_MAX} words.`,
        'Split it up.',
      );
    }
    if (line[at] !== '#' || !/^#(?:[ \t]|\xc2\xa0)\s*\S/.test(line.slice(at))) return false;
    marks += 1;
    if (marks > VALUE_MARKS_MAX) {
      throw usageError(
        'LINE_TOO_LONG',
        `The line has more than ${VALUE_MARKS_MAX} values that are a lone #.`,
        'Quote them: "#"',
      );
    }
    return isComplete(withoutProgram(/^\d+$/.test(before[0] ?? '') ? before.slice(1) : before), verbs);
  });
}

/** Removes the program name from a line that was copied from a shell. */
function withoutProgram(words: readonly BinaryString[]): LineWords {
  const namesProgram = words.length > 1 && words[0]?.toLowerCase() === 'conclave';
  return { words: namesProgram ? words.slice(1) : words, namesProgram };
}

/** Decides whether a command could end after these words. An unknown command counts as complete. */
function isComplete({ namesProgram, words }: LineWords, verbs: Verbs): boolean {
  const found = verbs.find(words);
  if (found === null || (!namesProgram && meansRedis(found.entry, words, true)))
    return isCompleteForRedis(words);
  const { entry, length } = found;
  const { argumentCount, openFlag } = typedVerb(entry, words.slice(length));
  if (openFlag !== null || argumentCount < entry.arguments.filter(({ isRequired }) => isRequired).length)
    return false;
  // The arguments of exec and trace are a command themselves.
  return entry.arguments[0]?.name !== 'command' || isCompleteForRedis(words.slice(-argumentCount));
}

function isCompleteForRedis(words: readonly string[]): boolean {
  const command = describedCommand(words[0] ?? '');
  if (command === undefined) return true;
  const { syntax } = command;
  const called = calledIn(specify(command), words);
  const keys = fixedRange(called.keys);
  const least = Math.abs(called.arity);
  if (words.length <= least) return words.length === least;
  if (keys !== null && keys.step > 1) return (words.length - keys.first) % keys.step === 0;
  const optionsWithValue: readonly string[] = syntax.match(/[A-Z]+(?= [a-z])/g) ?? [];
  return !optionsWithValue.includes(words.at(-1)?.toUpperCase() ?? '');
}
