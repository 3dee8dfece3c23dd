/** A fault as one line of text, with or without a time before it. */

import { usageError } from '../../base/errors/user-error.js';
import { formatCount } from '../../base/text/count.js';
import { shellWord } from '../../base/text/shell-word.js';
import { processName } from '../members/proxy-name.js';

const STEP_LENGTH_MAX = 1000;

/** A pattern of keys may have any character, so it is quoted as in a shell. */
const KEY_OPTION = /(?<!\S)--key(?:=|\s+)((?:'[^']*'|"(?:\\.|[^"\\])*"|\\.|\S)+)/gi;

/** A list such as `n1, n2`, an amount such as `500 ms`, and anything in quotes are one word each. */
export function faultWordsOf(line: string): readonly string[] {
  const step = line.trim();
  if (step.length > STEP_LENGTH_MAX) {
    throw usageError(
      'LINE_TOO_LONG',
      `The fault is longer than ${STEP_LENGTH_MAX} characters.`,
      'Put one fault on each line.',
    );
  }
  const kindAt = /^[\d.]/.test(step) ? 1 : 0;
  return step
    .split(KEY_OPTION)
    .flatMap((part, place) => (place % 2 === 1 ? ['--key', unquoted(part)] : plainWordsOf(part)))
    .map((word, place) => (place === kindAt ? word.toLowerCase() : word));
}

/** `#` begins a comment, except in a pattern of keys. */
export function withoutComment(line: string): string {
  const keyOrComment = new RegExp(`${KEY_OPTION.source}|#.*`, 'gis');
  return line.replaceAll(keyOrComment, (found) => (found.startsWith('#') ? '' : found));
}

/** The words as one line that means the same to `faultWordsOf` and to a shell. */
export function faultLineOf(words: readonly string[]): string {
  return words
    .map((word, place) => {
      if (words[place - 1] === '--key') return shellWord(onOneLine(word));
      return words[0] === 'command' ? shellWord(word) : word;
    })
    .join(' ');
}

/** Writes control characters as `\x0a`, which means the same in a pattern. */
export function onOneLine(pattern: string): string {
  return pattern.replaceAll(/\\?([\p{Cc}\u2028\u2029])|\\./gu, (all, control?: string) =>
    control === undefined ? all : Buffer.from(control).toString('hex').replaceAll(/../g, '\\x$&'),
  );
}

/** Other backslashes stay, since they have a meaning in the pattern. */
function unquoted(word: string): string {
  const unescaped = (text: string): string =>
    text.replaceAll(/\\(["' ])|\\./g, (all, sign?: string) => sign ?? all);
  return word.replaceAll(
    /'([^']*)'|"((?:\\.|[^"\\])*)"|\\./g,
    (all, single?: string, double?: string) => single ?? unescaped(double ?? all),
  );
}

function plainWordsOf(text: string): readonly string[] {
  return text
    .replaceAll(/\s+/g, ' ')
    .replaceAll(/(["'])(.*?)\1/g, (_all, _quote, word: string) => word.replaceAll(/(?<!\d) | (?!\d)/g, ''))
    .replaceAll(/ ?, ?/g, ',')
    .replaceAll(/(?<![\w.,])([\d.]+) (%|ms|s|sec|seconds?|min|minutes?|\w+\/s)(?!\S)/gi, '$1$2')
    .split(' ')
    .filter(Boolean)
    .map((word) => (word.startsWith('--') ? word.toLowerCase() : word));
}

/** The fault with the nodes that carry it out, unless its text names them: `isolate leader (n2)`. */
export function faultAt(text: string, nodes: readonly string[]): string {
  const words = text.split(/[ ,]/);
  const isNamed = nodes.every((node) => words.includes(node) || words.includes(processName(node)));
  return isNamed ? text : `${text} (${sidesText([nodes])})`;
}

/** Every node takes part in a partition, so only its sides say something: `partition leader (n2 | n1, n3)`. */
export function faultWithNodes(
  text: string,
  nodes: readonly string[],
  sides?: readonly (readonly string[])[],
): string {
  if (sides !== undefined) return `${text} (${sidesText(sides)})`;
  return text.startsWith('partition ') ? text : faultAt(text, nodes);
}

export function sidesText(sides: readonly (readonly string[])[]): string {
  return sides.map((side) => side.map(processName).join(', ')).join(' | ');
}

export function formatEviction(text: string, keyCount: number): string {
  return `${text}: deleted ${formatCount(keyCount, 'key')}`;
}
