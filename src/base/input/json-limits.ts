/** Limits JSON before it is parsed, so that no text overflows the stack or fills the memory with tiny objects. */

const DEPTH_MAX = 100;
const VALUES_MAX = 1_000_000;
const PLAIN = /[^"\\,[\]{}]*/y;
/** Skipping plain text pays off only for long stretches, so it is tried once in so many characters. */
const SKIP_INTERVAL = 1024;

/** The limit that `text` exceeds, as the rest of a sentence; null if there is none. */
export function exceededJsonLimit(text: string): string | null {
  let depth = 0;
  let values = 0;
  let isInString = false;
  for (let at = 0; at < text.length && depth <= DEPTH_MAX && values <= VALUES_MAX; at += 1) {
    if (at % SKIP_INTERVAL === SKIP_INTERVAL - 1) {
      PLAIN.lastIndex = at;
      PLAIN.test(text);
      at = PLAIN.lastIndex;
    }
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
