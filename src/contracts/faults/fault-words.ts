/** A fault as one line of text, with or without a time before it. */
import { usageError } from '../../base/errors/user-error.js';

const STEP_LENGTH_MAX = 1000;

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
    .replaceAll(/\s+/g, ' ')
    .replaceAll(/(["'])(.*?)\1/g, (_all, _quote, word: string) => word.replaceAll(/(?<!\d) | (?!\d)/g, ''))
    .replaceAll(/ ?, ?/g, ',')
    .replaceAll(/(?<![\w.,])([\d.]+) (%|ms|s|sec|seconds?|min|minutes?|\w+\/s)(?!\S)/gi, '$1$2')
    .split(' ')
    .filter(Boolean)
    .map((word, place) => (place === kindAt || word.startsWith('--') ? word.toLowerCase() : word));
}

/** The fault with the nodes that carry it out, unless its text names them: `isolate leader (n2)`. */
export function faultAt(text: string, nodes: readonly string[]): string {
  const words = text.split(/[ ,]/);
  return nodes.every((node) => words.includes(node)) ? text : `${text} (${nodes.join(', ')})`;
}
