/** Decides what a line means: a conclave command, a setting, help, leaving, or a Redis command. */

import { usageError } from '../../../base/errors/user-error.js';
import { quoted } from '../../../base/errors/wrong-value.js';
import { redisSyntax } from '../../../base/resp/catalog/catalog.js';
import type { BinaryString } from '../../../base/resp/reply.js';
import { toText } from '../../../base/text/binary-text.js';
import { unknownCommand } from '../../cli/command-not-found.js';
import { type CommandEntry, worksOnKeys } from '../../cli/command-table.js';
import { FoldedArguments } from '../../cli/flags/folded-arguments.js';
import { meansRedis } from './shared-names.js';
import type { Verbs } from './verbs.js';

export type Request =
  | { readonly kind: 'nothing' }
  | { readonly kind: 'leave' }
  | { readonly kind: 'help'; readonly about: readonly string[] }
  | { readonly kind: 'setting'; readonly name: string; readonly values: readonly string[] }
  | { readonly kind: 'verb'; readonly entry: CommandEntry; readonly argv: readonly string[] }
  | { readonly kind: 'redis'; readonly words: readonly BinaryString[] };

const NAME_LENGTH_MAX = 100;
/** Flags cannot be folded, and oclif would take seconds for more. */
const FOLDED_WORDS_MAX = 3000;
const LEAVING = ['exit', 'quit'];
const HELP_FLAGS = ['--help', '-h'];

/**
 * Conclave commands are lowercase; everything else is sent to a node unchanged. Between MULTI and EXEC, names
 * that both conclave and Redis have mean the Redis command. Throws usage errors.
 */
export function interpret(
  words: readonly BinaryString[],
  verbs: Verbs,
  inTransaction: boolean,
  isScript = false,
): Request {
  const texts = words.map(toText);
  const [first = '', ...rest] = texts.map((text) => text ?? '');
  if (words.length === 0) return { kind: 'nothing' };
  if (first.length > NAME_LENGTH_MAX) {
    throw usageError(
      'UNKNOWN_COMMAND',
      `There is no command ${quoted(first)}.`,
      'List all commands with: help',
    );
  }
  if (first.startsWith('.')) return { kind: 'setting', name: first.slice(1), values: rest };
  if (LEAVING.includes(first.toLowerCase()) && rest.length === 0) return { kind: 'leave' };
  if (first === 'help' || first === '?') return { kind: 'help', about: rest };
  const found = verbs.find([first, ...rest]);
  if (found === null) return notAVerb(words, [first, ...rest], verbs);
  const { entry, length } = found;
  if (asksForHelp([first, ...rest])) return { kind: 'help', about: [entry.name] };
  if (meansRedis(entry, rest, isScript)) return { kind: 'redis', words };
  // `exec` has other connections, which do not have the state of the session.
  if (entry.name === 'exec' && rest[0] === '--' && rest.length > 1)
    return { kind: 'redis', words: words.slice(2) };
  if (!inTransaction || !worksOnKeys(entry))
    return { kind: 'verb', entry, argv: argumentsOf(texts.slice(length)) };
  if (redisSyntax(first) !== undefined) return { kind: 'redis', words };
  throw usageError(
    'IN_TRANSACTION',
    `"${first}" cannot be part of a transaction.`,
    'Use a Redis command such as SET, or end the transaction with EXEC or DISCARD.',
  );
}

function notAVerb(words: readonly BinaryString[], texts: readonly string[], verbs: Verbs): Request {
  const [first = '', second] = texts;
  if (verbs.isStandalone(first)) {
    throw usageError(
      'NEEDS_TERMINAL',
      `"${first}" needs the whole terminal.`,
      `Leave the REPL, then run: conclave ${first}`,
    );
  }
  if (!verbs.topics.includes(first)) return { kind: 'redis', words };
  if (second === undefined || HELP_FLAGS.includes(second)) return { kind: 'help', about: [first] };
  const known = verbs.entries.map((entry) => entry.name.replace(' ', ':'));
  const { message, hint } = unknownCommand(texts, known);
  const redis =
    redisSyntax(first) === undefined ? '' : ` For the Redis command, type ${first.toUpperCase()}.`;
  throw usageError('UNKNOWN_COMMAND', message, hint + redis);
}

function asksForHelp(texts: readonly string[]): boolean {
  const end = texts.indexOf('--');
  return texts.slice(0, end < 0 ? texts.length : end).some((text) => HELP_FLAGS.includes(text));
}

/** Null stands for a word that is not text. */
function argumentsOf(texts: readonly (string | null)[]): readonly string[] {
  if (!texts.every((text) => text !== null)) {
    throw usageError(
      'NOT_TEXT',
      'This command accepts only text, not arbitrary bytes.',
      'Use a Redis command such as SET.',
    );
  }
  if (new FoldedArguments(texts).argv.length <= FOLDED_WORDS_MAX) return texts;
  throw usageError(
    'LINE_TOO_LONG',
    'The line has too many flags.',
    'Put values that start with a dash after "--".',
  );
}
