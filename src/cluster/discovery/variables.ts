/** Variables as `.env` and Compose files define them, and the references between them. */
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
  /** The value is in single quotes, within which Compose replaces nothing. */
  readonly isLiteral?: boolean;
  /** The variables that nothing sets, although the address in the value refers to them. */
  readonly open?: readonly string[];
}

/** Its values still have their references. */
export interface DotenvFile {
  /** In the order of the lines, with those that a later line replaces. */
  readonly assignments: readonly Variable[];
  readonly values: ReadonlyMap<string, Variable>;
  readonly comments: readonly Variable[];
}

export type Lookup = (name: string) => string | undefined;

export const NOTHING: Lookup = () => undefined;

const DEFINITION = /^(?:export[ \t]+)?([\w.-]+)(?:[ \t]*=|:\s)[ \t]*(')?/;
/** An example may list a name without the equals sign. */
const NAME_IN_COMMENT = /^\s*#[\s#]*([A-Z][A-Z\d]*_[A-Z\d_]+)\s*$/;
/** As Compose and dotenv-expand write it, up to its default. */
const REFERENCE = /\$\$|\$([a-z_]\w*)|\$\{(\w+)(?:\}|(:?)([-+?=]))/iy;
const NESTING_MAX = 8;
const CHAIN_MAX = 32;
/** Until a value is complete, it carries the names of its open references between two characters of private use. */
const OPEN = /\ue000(\w+)\ue001/g;

export function parseDotenv(text: string, file: string): DotenvFile {
  const parsed = valuesOf(text);
  const lines: Variable[] = [];
  const comments: Variable[] = [];
  for (const [position, whole] of text.split('\n').entries()) {
    const rest = whole.replace(NAME_IN_COMMENT, '$1=').replace(/^[\s#]+/, '');
    const [, name, quote] = DEFINITION.exec(rest) ?? [];
    if (name === undefined || name.length > NAME_LENGTH_MAX) continue;
    const value = valuesOf(rest).get(name) ?? '';
    const variable = { name, value, file, line: position + 1, isLiteral: quote !== undefined };
    if (!whole.trimStart().startsWith('#')) lines.push(variable);
    // With a colon, a comment is more likely a sentence, such as "Example: redis://localhost".
    else if (/^(export[ \t]+)?\w+[ \t]*=/.test(rest)) comments.push({ ...variable, isComment: true });
  }
  // A value can span lines, and those may look like definitions. Only dotenv knows.
  const last = new Map(lines.map((variable) => [variable.name, variable]));
  const assignments = lines.flatMap((variable) => {
    const value = parsed.get(variable.name);
    return value === undefined
      ? []
      : last.get(variable.name) === variable
        ? { ...variable, value }
        : variable;
  });
  const winners = assignments.filter(({ line, name }) => last.get(name)?.line === line);
  return { assignments, values: new Map(winners.map((one) => [one.name, one])), comments };
}

/** Files that a program loads together. As with dotenv-expand, a reference means the value that wins among them. */
export class DotenvStack {
  private readonly expanded = new Map<Variable, string | undefined>();
  private depth = 0;

  /** The first file wins. `outer` overrides them where a value refers to a variable, and `fallback` has what they lack. */
  constructor(
    private readonly files: readonly DotenvFile[],
    private readonly outer: Lookup,
    private readonly fallback: Lookup,
  ) {}

  /** The definitions that win, and then the comments. */
  variables(): readonly Variable[] {
    const winners = this.files
      .flatMap(({ values }) => [...values.values()])
      .filter((variable) => this.definitionsOf(variable.name)[0] === variable);
    return [...winners, ...this.files.flatMap(({ comments }) => comments)].map((variable) =>
      completed(variable, this.expand(variable) ?? ''),
    );
  }

  /** For the references of other files. */
  readonly lookup: Lookup = (name) => this.expand(this.definitionsOf(name)[0]) ?? this.fallback(name);

  private definitionsOf(name: string): readonly Variable[] {
    return this.files.flatMap(({ values }) => values.get(name) ?? []);
  }

  private expand(variable: Variable | undefined): string | undefined {
    if (variable === undefined || this.depth === CHAIN_MAX) return undefined;
    if (this.expanded.has(variable)) return this.expanded.get(variable);
    // This ends a circle.
    this.expanded.set(variable, undefined);
    const lookup: Lookup = (name) => {
      const definitions = this.definitionsOf(name);
      // A reference to its own name means the value that it replaces.
      return this.outer(name) ?? this.expand(definitions[definitions.indexOf(variable) + 1]);
    };
    this.depth += 1;
    const value = interpolate(variable.value, lookup, this.fallback);
    this.depth -= 1;
    this.expanded.set(variable, value);
    return value;
  }
}

/** As Compose reads files: a later line wins, and a reference sees only `outer` and the lines before it. Pass the values to `completed`. */
export function expandInOrder(
  files: readonly DotenvFile[],
  outer: Lookup,
  fallback: Lookup,
): ReadonlyMap<string, Variable> {
  const known = new Map<string, Variable>();
  const lookup: Lookup = (name) => outer(name) ?? known.get(name)?.value;
  for (const variable of files.flatMap(({ assignments }) => assignments)) {
    const { isLiteral, name, value } = variable;
    known.set(name, isLiteral ? variable : { ...variable, value: interpolate(value, lookup, fallback) });
  }
  return known;
}

/**
 * Replaces `$NAME`, `${NAME}`, `${NAME:-default}` and their relatives. What exceeds a limit becomes empty. The result marks the references
 * that stay open, so pass it to `completed` or `unmarked`.
 */
export function interpolate(text: string, lookup: Lookup, fallback: Lookup): string {
  let at = 0;
  const expand = (nesting: number): string => {
    let result = '';
    while (at < text.length && result.length <= VALUE_LENGTH_MAX && !(nesting > 0 && text[at] === '}')) {
      REFERENCE.lastIndex = at;
      const match = text[at] === '$' && nesting < NESTING_MAX ? REFERENCE.exec(text) : null;
      const [whole = text.charAt(at), bare, braced, colon, operator] = match ?? [];
      const name = bare ?? braced;
      at += whole.length;
      if (name === undefined) {
        result += whole.charAt(0);
        continue;
      }
      const word = operator === undefined ? '' : expand(nesting + 1);
      if (operator !== undefined) at += 1;
      const value = lookup(name)?.slice(0, VALUE_LENGTH_MAX + 1);
      const isSet = value !== undefined && (colon !== ':' || unmarked(value) !== '');
      if (operator === '+') result += isSet ? word : '';
      else if (operator === '-' || operator === '=') result += isSet ? value : word;
      else result += value ?? fallback(name) ?? `\ue000${name}\ue001`;
    }
    return result;
  };
  const result = text.length > VALUE_LENGTH_MAX ? '' : expand(0);
  return result.length > VALUE_LENGTH_MAX ? '' : result;
}

/** Why a value cannot be read. Loaders such as dotenvx decrypt values and run commands, which conclave never does for a clone. */
export function opacityOf(value: string): 'encrypted' | 'computed' | null {
  if (/(^|[/:@])encrypted:|^(ENC[[(]|op:\/\/|vault:|ref\+\w+:\/\/)/.test(value)) return 'encrypted';
  return /\$\(|`.*`/s.test(value) ? 'computed' : null;
}

export function unmarked(text: string): string {
  return text.replaceAll(OPEN, '').trim();
}

/** The variable with its final value, which `interpolate` has made. */
export function completed(variable: Variable, marked: string): Variable {
  const text = marked.length > VALUE_LENGTH_MAX ? '' : marked;
  // What looks like a reference in a password is a part of that password, and must not be shown.
  const address = text.replace(/^.*@/s, '').replace(/[?,](?!(db|database)=).*|&.*/s, '');
  const open = [...new Set([...address.matchAll(OPEN)].map(([, name = '']) => name))];
  return { ...variable, value: unmarked(text), open: open.filter((name) => name !== variable.name) };
}

/** Without `fast`, dotenv uses a regular expression whose time grows with the square of the number of blank lines. */
function valuesOf(text: string): ReadonlyMap<string, string> {
  return new Map(Object.entries(parse(text, { fast: true })));
}
