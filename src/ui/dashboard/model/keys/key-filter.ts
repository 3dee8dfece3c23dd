/** What a filter finds. Its text may be a glob, or the beginning of a key as the tree shows it. A key passes if any reading fits. */
import { compileGlob, type Glob } from '../../../../base/resp/glob.js';
import type { BinaryString } from '../../../../base/resp/reply.js';
import { splitArguments } from '../../../../base/resp/split-arguments.js';
import { toBinary } from '../../../../base/text/binary-text.js';
import { patternBytes } from '../../../../contracts/faults/command-rule.js';
import { OMISSION } from './key-name.js';

export interface KeyFilter {
  /** For SCAN. It matches every key that passes and few others, so one search serves all readings. */
  readonly pattern: BinaryString;
  readonly passes: Glob;
  /** The text as the whole name of a key; null if there is no filter. */
  readonly exact: BinaryString | null;
}

/** An escape, a wildcard, or a backslash or bracket that begins neither. */
const GLOB_PART = /\\x[\da-fA-F]{2}|\\[\\*?[\]]|\[(?:\\.|[^\\\]])*\]|[\\*?[]/g;
/** Three dots next to those of the name could be any three of them. */
const LEFT_OUT = new RegExp(`\\.*(?:${OMISSION.source})\\.*`, 'g');
/** What the readings disagree about. */
const AMBIGUOUS = new RegExp(`(?:\\\\[abnrt]|${GLOB_PART.source}|${LEFT_OUT.source}|")+`, 'g');

export function keyFilter(filter: string): KeyFilter {
  if (filter === '') return { pattern: '*', passes: () => true, exact: null };
  const readings = [
    asGlob(filter),
    `${literal(toBinary(filter))}*`,
    asShown(filter),
    // In `App\Models\*`, the backslash belongs to the names.
    toBinary(filter).split('*').map(literal).join('*'),
  ].map(compileGlob);
  return {
    exact: toBinary(filter),
    // No pattern but a lone asterisk matches the empty key.
    pattern: toBinary(`${filter}*`.replaceAll(AMBIGUOUS, '*')),
    passes: (key) => (key === '' ? /^(?:"{0,2}|\*)$/.test(filter) : readings.some((matches) => matches(key))),
  };
}

/** Text without a wildcard is a prefix. A backslash escapes a wildcard, and `\xff` is a byte. */
function asGlob(filter: string): BinaryString {
  const pattern = filter.replaceAll(GLOB_PART, (part, at: number) => {
    if (part === '\\' && at === filter.length - 1) return '';
    return part === '\\' || part === '[' ? literal(part) : part;
  });
  return patternBytes(pattern) + (/[*?[]/.test(pattern.replaceAll(/\\./gs, '')) ? '' : '*');
}

/** Undoes the quotes, and matches anything where the middle was left out. A closing quote ends the key. */
function asShown(filter: string): BinaryString {
  const [, quoted, closing] = /^"((?:\\.|[^"\\])*)(?:(")|\\)?$/s.exec(filter) ?? [];
  const pieces = (quoted ?? filter).split(LEFT_OUT).map(toBinary);
  const bytes =
    quoted === undefined ? pieces : pieces.map((piece) => splitArguments(`"${piece}"`)?.[0] ?? piece);
  return bytes.map(literal).join('*') + (closing === undefined ? '*' : '');
}

function literal(text: BinaryString): BinaryString {
  return text.replaceAll(/[\\*?[]/g, '\\$&');
}
