/** How RAFT LOG shows the commands of an entry, and how a tool recognizes a command in that text. */
import { describedCommand } from '../../base/resp/catalog/catalog.js';
import { keysOf } from '../../base/resp/catalog/command-keys.js';
import type { BinaryString } from '../../base/resp/reply.js';
import { upperCase } from '../../base/resp/upper-case.js';

const SHOWN_ARGUMENT_LENGTH_MAX = 128;
/**
 * The shown part of a longer argument. It ends at a UTF-8 character boundary; a character has at most three
 * continuation bytes.
 */
const SHOWN_TEXT = /^.{125,128}(?![\x80-\xbf])/s;
export const ELLIPSIS: BinaryString = Buffer.from('…').toString('latin1');
/** The text of a long command is cut off, so only its beginning is compared. */
const COMPARED_WORDS_MAX = 20;

/** For people to read: long arguments are shortened. */
export function describeWords(words: readonly BinaryString[]): string {
  return words
    .map(shortened)
    .map((argument) => (/^[!#-~]+$/.test(argument) ? argument : JSON.stringify(argument)))
    .join(' ');
}

/** Returns a test for the text of an entry. The log has a script's effects instead of its call, so its first key stands for it. */
export function entryMatcher(command: readonly BinaryString[]): (text: BinaryString) => boolean {
  const [name = '', ...rest] = command.slice(0, COMPARED_WORDS_MAX);
  const description = describedCommand(name);
  const has = (text: string, part: string): boolean =>
    ` ${text} `.includes(` ${part} `) || text.includes(` ${part};`);
  if (description?.script === undefined) {
    const whole = describeWords([upperCase(name), ...rest]);
    return (text) => has(text, whole);
  }
  const key = describeWords(keysOf(description, command).slice(0, 1));
  return (text) => text.startsWith('MULTI; #') && has(text, key);
}

function shortened(argument: BinaryString): BinaryString {
  if (argument.length <= SHOWN_ARGUMENT_LENGTH_MAX) return argument;
  const [beginning] = SHOWN_TEXT.exec(argument) ?? [argument.slice(0, SHOWN_ARGUMENT_LENGTH_MAX)];
  return `${beginning}${ELLIPSIS} (${argument.length} bytes)`;
}
