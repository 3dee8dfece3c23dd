/** Parses JSON that a person may have edited. `schema.ts` checks the result. */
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

/** What other languages allow, or word processors do. */
const SLIPS: readonly (readonly [RegExp, string])[] = [
  [/(?<!\S)(\/[/*]|#)/, 'a comment'],
  [/,\s*[\]}]/, 'a comma before a closing bracket'],
  [/[{[,:]\s*['‘“„]/, 'quotes other than "'],
  [/\u00a0/, 'a no-break space'],
  [/^```/m, 'a Markdown fence'],
  [/\b(NaN|Infinity)\b/, 'NaN or Infinity'],
];

/** Throws a usage error that names the cause. It never quotes the text, which may contain secrets. */
export function parseJson(text: string, { name, code, hint }: JsonSource): unknown {
  const limit = exceededJsonLimit(text);
  if (limit !== null) throw usageError(code, `${name} ${limit}.`, hint);
  try {
    return JSON.parse(text.trim());
  } catch (error) {
    throw usageError(code, `${name} is not JSON${causeOf(text, String(error))}.`, hint);
  }
}

function causeOf(text: string, message: string): string {
  if (text.trim() === '') return ': it is empty';
  for (const [pattern, slip] of SLIPS) {
    const at = text.search(pattern);
    if (at >= 0) return `: line ${lineAt(text, at)} has ${slip}`;
  }
  const position = /at position (\d+)/.exec(message)?.[1];
  return position === undefined ? '' : `: see line ${lineAt(text, text.search(/\S/) + Number(position))}`;
}
