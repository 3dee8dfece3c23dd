/** Variables as `.env` and Compose files define them. */
import { parse } from 'dotenv';
import { NAME_LENGTH_MAX, VALUE_LENGTH_MAX } from './limits.js';

export interface Variable {
  readonly name: string;
  /** It may contain a password, so it is never shown. */
  readonly value: string;
  /** Relative to the project; empty for the environment. */
  readonly file: string;
  readonly line: number;
  /** The line is a comment, as examples show a default. */
  readonly isComment?: boolean;
}

export type Lookup = (name: string) => string | undefined;

const DEFINITION = /^(?:export[ \t]+)?([\w.-]+)(?:[ \t]*=|:\s)/;
/** The innermost reference, as Compose and dotenv-expand write it. */
const REFERENCE = /\$(?:([a-z_]\w*)|\{(\w+)(?:(:?)([-+?=])([^${}]*))?\})/gi;
const NESTING_MAX = 8;

/** `outer` has the variables that override those of the file where a value refers to them, and `fallback` those that it lacks. */
export function dotenvVariables(text: string, file: string, outer: Lookup, fallback: Lookup): Variable[] {
  const lineOf = new Map<string, number>();
  const comments: Variable[] = [];
  for (const [position, whole] of text.split('\n').entries()) {
    const rest = whole.replace(/^[\s#]+/, '');
    const name = DEFINITION.exec(rest)?.[1];
    if (name === undefined) continue;
    const line = position + 1;
    if (!whole.trimStart().startsWith('#')) lineOf.set(name, line);
    // With a colon, a comment is more likely a sentence, such as "Example: redis://localhost".
    else if (/^(export[ \t]+)?\w+[ \t]*=/.test(rest))
      comments.push({ name, value: valuesOf(rest).get(name) ?? '', file, line, isComment: true });
  }
  const values = valuesOf(text);
  const defined = [...values]
    .map(([name, value]): Variable => ({ name, value, file, line: lineOf.get(name) ?? 1 }))
    .sort((one, other) => one.line - other.line);
  const expanded = new Map<string, string>();
  return [...defined, ...comments]
    .filter(({ name }) => name.length <= NAME_LENGTH_MAX)
    .map((variable) => {
      const { name: own, isComment } = variable;
      const lookup: Lookup = (name) =>
        outer(name) ?? expanded.get(name) ?? (name === own ? undefined : values.get(name));
      const value = interpolate(variable.value, lookup, fallback);
      if (!isComment) expanded.set(own, value);
      return { ...variable, value };
    });
}

/** Replaces `$NAME`, `${NAME}`, `${NAME:-default}` and their relatives. What exceeds a limit becomes empty. */
export function interpolate(text: string, lookup: Lookup, fallback: Lookup): string {
  let result = text;
  for (let round = 0; round < NESTING_MAX && result.length <= VALUE_LENGTH_MAX; round += 1) {
    const next = result
      .replaceAll('$$', '\0')
      .replace(REFERENCE, (_, bare, braced, colon, operator, word) => {
        const name: string = bare ?? braced;
        const value = lookup(name)?.slice(0, VALUE_LENGTH_MAX + 1);
        const isSet = value !== undefined && (colon === '' || value !== '');
        if (operator === '+') return isSet ? word : '';
        if (isSet) return value;
        return operator === '-' || operator === '=' ? word : (fallback(name) ?? '');
      });
    if (next === result) return result.replaceAll('\0', '$').trim();
    result = next;
  }
  return '';
}

/** Without `fast`, dotenv uses a regular expression whose time grows with the square of the number of blank lines. */
function valuesOf(text: string): ReadonlyMap<string, string> {
  return new Map(Object.entries(parse(text, { fast: true })));
}
