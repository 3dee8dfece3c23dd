/** Parses JSON that a person may have edited. `schema.ts` checks the result. */
import { type ParseError, type ParseOptions, parse, printParseErrorCode } from 'jsonc-parser';
import { usageError } from '../errors/user-error.js';
import { exceededJsonLimit } from './json-limits.js';
import { lineAt } from './text-encoding.js';

/** What errors about a JSON file say. */
export interface JsonSource {
  /** Usually the path of the file. */
  readonly name: string;
  readonly code: string;
  readonly hint: string | null;
}

/** Throws a usage error. Comments are refused, because conclave rewrites some of these files, and would drop them. */
export function parseJson(text: string, source: JsonSource): unknown {
  const limit = exceededJsonLimit(text);
  if (limit !== null) throw usageError(source.code, `${source.name} ${limit}.`, source.hint);
  // Text that is copied from a web page may have no-break spaces around it.
  const padded = text.trimEnd().replace(/^\s+/, (space) => space.replaceAll(/./g, ' '));
  return parseWith(parse, padded, source, { disallowComments: true });
}

/** Runs a function of `jsonc-parser`, and throws its first error. That never quotes the text, which may contain secrets. */
export function parseWith<Value>(
  parser: (text: string, errors: ParseError[], options: ParseOptions) => Value,
  text: string,
  { name, code, hint }: JsonSource,
  options: ParseOptions,
): Value {
  const errors: ParseError[] = [];
  let value: Value;
  try {
    value = parser(text, errors, options);
  } catch (error) {
    // The parser is recursive.
    throw error instanceof RangeError ? usageError(code, `${name} is nested too deeply.`, hint) : error;
  }
  if (errors[0] === undefined) return value;
  const { error, offset } = errors[0];
  const problem = printParseErrorCode(error)
    .replaceAll(/\B[A-Z]/g, ' $&')
    .toLowerCase();
  const place = `line ${lineAt(text, offset)}, column ${offset - text.slice(0, offset).lastIndexOf('\n')}`;
  throw usageError(code, `${name} is not JSON: ${problem} in ${place}.`, hint);
}
