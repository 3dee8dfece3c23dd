/**
 * Limits JSON before it is parsed, which no parser offers. `JSON.parse` takes 600 MB for a line with 16 MiB of `{},`, and accepts
 * a depth that overflows the stack of whatever reads the value.
 */
import { tryParseJson } from '../text/json.js';

const DEPTH_MAX = 100;
const VALUES_MAX = 1_000_000;

/**
 * For files that conclave writes itself. Undefined if `text` is damaged. `jsonc-parser` would say where, but it takes five times as
 * long, and every command would load 16 KB more.
 */
export function parseOwnJson(text: string): unknown {
  return exceededJsonLimit(text) === null ? tryParseJson(text.trim()) : undefined;
}

/** The limit that `text` exceeds, as the rest of a sentence; null if there is none. */
export function exceededJsonLimit(text: string): string | null {
  let depth = 0;
  let values = 0;
  let isInString = false;
  for (let at = 0; at < text.length && depth <= DEPTH_MAX && values <= VALUES_MAX; at += 1) {
    const character = text[at];
    if (character === '"') isInString = !isInString;
    else if (character === '\\') at += 1;
    else if (isInString) continue;
    else if (character === ',') values += 1;
    else if (character === ']' || character === '}') depth -= 1;
    else if (character === '[' || character === '{') {
      depth += 1;
      values += 1;
    }
  }
  if (depth > DEPTH_MAX) return `is nested more than ${DEPTH_MAX} levels deep`;
  return values > VALUES_MAX ? `has more than ${VALUES_MAX} values` : null;
}
