/** Parses the values of a recorded history: words, commands, responses and times. */
import * as v from 'valibot';
import { type BinaryString, ErrorReply, type Reply } from '../../base/resp/reply.js';
import { toBinary } from '../../base/text/binary-text.js';
import { isObject } from '../../base/text/json.js';
import { type CommandWords, type HistoryCommand, HistoryError } from './history.js';

type JsonObject = Readonly<Record<string, unknown>>;

const WORD_HINT = 'Write text as JSON strings, and bytes that are not valid UTF-8 as {"base64":"…"}.';
const RESPONSE_HINT =
  'Write a string, an integer, null, an array of these, {"error":"…"}, {"integer":"…"} or {"base64":"…"}.';

/** Half a surrogate pair has no UTF-8 form, so different values would become equal. */
const TEXT = v.pipe(
  v.string(),
  v.check((text) => !/\p{Surrogate}/u.test(text)),
  v.transform(toBinary),
);
const INTEGER = v.pipe(v.number(), v.safeInteger());
const DIGITS = v.pipe(INTEGER, v.transform(String));
const NAME = v.union([DIGITS, v.string()]);
const TIME = v.pipe(v.number(), v.finite());
const LIST = v.array(v.unknown());
const WORDS = v.pipe(LIST, v.nonEmpty());
const WORD = v.union([TEXT, DIGITS]);
/** The pattern of `v.base64` overflows the stack on values of megabytes. */
const BASE64 = v.pipe(
  v.string(),
  v.check((text) => text.length % 4 === 0 && /^[A-Za-z0-9+/]*={0,2}$/.test(text)),
  v.transform((text) => Buffer.from(text, 'base64').toString('latin1')),
);
const RESPONSE = v.nullable(
  v.union([
    TEXT,
    v.pipe(
      v.object({ error: TEXT }),
      v.transform(({ error }) => new ErrorReply(error, 'received')),
    ),
    v.pipe(
      v.object({ integer: v.pipe(v.string(), v.regex(/^-?\d{1,19}$/)) }),
      v.transform(({ integer }) => BigInt(integer)),
    ),
  ]),
);

/** Throws a `HistoryError` that calls the value `what`. */
function read<Output>(
  schema: v.GenericSchema<unknown, Output>,
  value: unknown,
  what: string,
  hint: string,
): Output {
  const result = v.safeParse(schema, value);
  if (result.success) return result.output;
  throw new HistoryError(`Invalid ${what}: ${shown(value)}.`, hint);
}

/** Null if `value` is not an object. */
export function objectOf(value: unknown): JsonObject | null {
  return isObject(value) ? value : null;
}

/** Reads a string or an integer. 1 and "1" are the same name. */
export function readName(event: JsonObject, field: 'id' | 'client'): string {
  return read(NAME, event[field], `"${field}"`, 'Write it as a string, or as an integer below 2^53.');
}

export function readTime({ time }: JsonObject): number {
  return read(TIME, time, '"time"', 'Set "time" to a number, and use the same clock for all events.');
}

/** Reads `"command"` or `"commands"`. Command names are converted to upper case. */
export function readCommand({ command, commands }: JsonObject): HistoryCommand {
  if ((command === undefined) === (commands === undefined)) {
    const found =
      command === undefined ? 'neither "command" nor "commands"' : 'both "command" and "commands"';
    throw new HistoryError(
      `An "invoke" event has ${found}.`,
      'Write "command":["SET","key","value"], or "commands":[[…],[…]] for a transaction.',
    );
  }
  if (command !== undefined) return { kind: 'single', words: readWords(command) };
  const list = read(LIST, commands, '"commands"', 'Write an array of commands, each an array of words.');
  return { kind: 'transaction', commands: list.map(readWords) };
}

function readWords(value: unknown): CommandWords {
  const words = read(WORDS, value, 'command', 'Write an array of words that starts with the command name.');
  const [name = '', ...rest] = words.map(
    (word) => readBase64(word) ?? read(WORD, word, 'word in a command', WORD_HINT),
  );
  return [name.toUpperCase(), ...rest];
}

export function readResponse(value: unknown): Reply {
  if (Array.isArray(value)) return value.map(readResponse);
  if (typeof value === 'number') return readInteger(value);
  return readBase64(value) ?? read(RESPONSE, value, 'response', RESPONSE_HINT);
}

function readInteger(value: number): number {
  if (Number.isSafeInteger(value)) return value;
  throw new HistoryError(
    `Invalid response: ${value} is not an integer that JSON can represent exactly.`,
    'Write integers beyond 2^53 as {"integer":"9223372036854775807"}, and strings in quotes.',
  );
}

/** Null if `value` does not have the form `{"base64":"…"}`. */
function readBase64(value: unknown): BinaryString | null {
  const text = objectOf(value)?.base64;
  if (text === undefined) return null;
  return read(BASE64, text, '"base64"', 'Write complete groups of four characters, padded with =.');
}

const SHOWN_LENGTH_MAX = 60;

/** Formats an invalid value for an error message. */
export function shown(value: unknown): string {
  if (value === undefined) return 'missing';
  const text =
    typeof value === 'number'
      ? String(value)
      : JSON.stringify(typeof value === 'string' ? value.slice(0, SHOWN_LENGTH_MAX) : value);
  return text.length > SHOWN_LENGTH_MAX ? `${text.slice(0, SHOWN_LENGTH_MAX)}…` : text;
}
