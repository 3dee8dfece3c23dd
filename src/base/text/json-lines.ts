/**
 * Indents and colours a value that is JSON. Only the space between tokens changes: printing the parsed value would round large
 * numbers, reorder fields, and drop repeated ones.
 */
import type { BinaryString } from '../resp/reply.js';
import { toText } from './binary-text.js';
import { tryParseJson } from './json.js';
import { visible } from './printable.js';
import type { Line, Span } from './span.js';

/** Deeper levels are left out, or the output would grow with the square of the value. */
export const INDENTED_LEVELS_MAX = 40;

/** The lines are safe to print. Null unless the value is a JSON object or array. */
export function jsonLines(value: BinaryString, levelsMax = INDENTED_LEVELS_MAX): readonly Line[] | null {
  const text = jsonText(value);
  if (text === null) return null;
  const tokens = tokensOf(text);
  let line: Span[] = [];
  const lines = [line];
  let level = 0;
  for (const [at, token] of tokens.entries()) {
    const previous = tokens[at - 1];
    const isFirst = previous === '{' || previous === '[';
    const closes = token === '}' || token === ']';
    const wasTooDeep = level > levelsMax;
    level += Number(isFirst) - Number(closes);
    if (level > levelsMax) {
      if (!wasTooDeep) line.push({ text: 'too deep', dim: true });
      continue;
    }
    if (!wasTooDeep && (previous === ',' || isFirst !== closes)) {
      line = [{ text: '  '.repeat(level) }];
      lines.push(line);
    }
    line.push(spanOf(token, tokens[at + 1] === ':'));
  }
  return lines;
}

/** Null unless the value is a JSON object or array. */
export function jsonText(value: BinaryString): string | null {
  const text = /^\s*[[{]/.test(value) ? toText(value) : null;
  return text !== null && isJson(text) ? text : null;
}

export function isJson(text: string): boolean {
  return tryParseJson(text) !== undefined;
}

/** `json` must be valid. A pattern for whole strings would overflow the stack on long ones. */
function tokensOf(json: string): readonly string[] {
  const start = /[\w.+-]+|\S/g;
  const tokens: string[] = [];
  for (let found = start.exec(json); found !== null; found = start.exec(json)) {
    if (found[0] === '"') {
      let end = start.lastIndex;
      while (json[end] !== '"') end += json[end] === '\\' ? 2 : 1;
      start.lastIndex = end + 1;
    }
    tokens.push(json.slice(found.index, start.lastIndex));
  }
  return tokens;
}

function spanOf(token: string, isName: boolean): Span {
  if (token.startsWith('"')) return { text: visible(token), colour: isName ? 'cyan' : 'green' };
  if (/^[\d-]/.test(token)) return { text: token, colour: 'yellow' };
  if (/^[a-z]/.test(token)) return { text: token, colour: 'magenta' };
  return { text: token === ':' ? ': ' : token };
}
