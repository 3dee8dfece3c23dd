/** Adds the source of an invalid value to its error: a flag, the environment or a setting. */
import { UserError } from './user-error.js';

/** How much of a typed text an error shows. */
const SHOWN_CHARACTERS_MAX = 80;

/** Parses `text` with `read`. If that throws a `UserError`, puts `source` before its message. */
export function readFrom<Value>(source: string, text: string, read: (text: string) => Value): Value {
  try {
    return read(text);
  } catch (error) {
    throw withSource(source, error);
  }
}

/** Returns anything but a `UserError` unchanged. */
export function withSource(source: string, error: unknown): unknown {
  if (!(error instanceof UserError)) return error;
  return new UserError(error.code, `${source}: ${continued(error.message)}`, error.hint, error.kind);
}

/** The text in quotes, shortened if it is long. */
export function quoted(text: string): string {
  return `"${shortened(text)}"`;
}

export function shortened(text: string): string {
  return text.length <= SHOWN_CHARACTERS_MAX ? text : `${text.slice(0, SHOWN_CHARACTERS_MAX)}…`;
}

/** The sentence as it continues after a colon. */
function continued(sentence: string): string {
  return /^[A-Z][a-z]*\b/.test(sentence) ? sentence.charAt(0).toLowerCase() + sentence.slice(1) : sentence;
}
