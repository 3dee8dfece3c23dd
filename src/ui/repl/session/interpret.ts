/** Decides what a line means: a conclave command, a setting, help, leaving, or a Redis command. */

import { type UserError, usageError } from '../../../base/errors/user-error.js';
import { quoted } from '../../../base/errors/wrong-value.js';
import { redisSyntax } from '../../../base/resp/catalog/catalog.js';
import { missingCommand } from '../../../base/resp/catalog/missing-commands.js';
import type { BinaryString } from '../../../base/resp/reply.js';
import { toText } from '../../../base/text/binary-text.js';
import { type CommandEntry, worksOnKeys } from '../../cli/command-entry.js';
import { unknownCommand } from '../../cli/command-not-found.js';
import { familiarCommands, fitsRedis } from '../../cli/familiar-command.js';
import { FoldedArguments } from '../../cli/flags/folded-arguments.js';
import { commandFirst, splitGlobalFlags } from '../../cli/flags/global-flags.js';
import { isOwnWord, meansRedis } from './shared-names.js';
import type { Verbs } from './verbs.js';

export type Request =
  | { readonly kind: 'nothing' }
  | { readonly kind: 'leave' }
  | { readonly kind: 'clear' }
  | { readonly kind: 'help'; readonly about: readonly string[] }
  | { readonly kind: 'setting'; readonly name: string; readonly values: readonly string[] }
  | { readonly kind: 'verb'; readonly entry: CommandEntry; readonly argv: readonly string[] }
  | { readonly kind: 'redis'; readonly words: readonly BinaryString[] };

export interface Understood {
  readonly request: Request;
  readonly repetitions: number;
}

interface Origin {
  readonly isScript?: boolean | undefined;
  /** The line began with `conclave`, so a name that Redis has too means conclave's command. */
  readonly namesProgram?: boolean;
}

const NAME_LENGTH_MAX = 100;
/** Flags cannot be folded, and oclif would take seconds for more. */
const FOLDED_WORDS_MAX = 3000;
const LEAVING = ['exit', 'quit', '.exit', '.quit', '\\q'];
const HELP_FLAGS = ['--help', '-h'];
const HELP_WORDS = ['help', '?', '.help', '\\?', ...HELP_FLAGS];
/** First words that belong to the session, and so are in no table of commands. */
export const SESSION_WORDS: readonly string[] = [...LEAVING, 'clear', 'conclave', 'help'];

/**
 * What is no conclave command is sent to a node unchanged. Between MULTI and EXEC, names
 * that both conclave and Redis have mean the Redis command. Throws usage errors.
 */
export function interpret(
  typed: readonly BinaryString[],
  verbs: Verbs,
  inTransaction: boolean,
  { isScript = false, namesProgram = false }: Origin = {},
): Request {
  // After any other first word, what looks like a flag may be a key of a Redis command.
  const hasFlagsFirst = splitGlobalFlags(typed.slice(0, 1)).flags.length > 0;
  const [name = ''] = verbs.inLowerCase(typed.slice(0, 1));
  const words = verbs.inLowerCase(hasFlagsFirst || verbs.topics.includes(name) ? commandFirst(typed) : typed);
  const texts = words.map(toText);
  const [first = '', ...rest] = texts.map((text) => text ?? '');
  if (words.length === 0) return { kind: 'nothing' };
  const isOwn = namesProgram && isOwnWord(first, verbs);
  // A node must see PUT in a transaction, so that EXEC fails instead of running the rest.
  if (inTransaction && !isOwn && (name !== typed[0] || name === 'reset'))
    return { kind: 'redis', words: typed };
  if (first.length > NAME_LENGTH_MAX) {
    throw usageError(
      'UNKNOWN_COMMAND',
      `There is no command ${quoted(first)}.`,
      'List all commands with: help',
    );
  }
  if (LEAVING.includes(first.toLowerCase()) && rest.length === 0) return { kind: 'leave' };
  if (first.toLowerCase() === 'clear' && rest.length === 0) return { kind: 'clear' };
  if (HELP_WORDS.includes(first.toLowerCase())) return { kind: 'help', about: verbs.inLowerCase(rest) };
  if (first.startsWith('.')) return { kind: 'setting', name: first.slice(1).toLowerCase(), values: rest };
  const found = verbs.find([first, ...rest]);
  if (found === null) {
    const request = notAVerb(words, [first, ...rest], verbs, inTransaction);
    if (isOwn && request.kind === 'redis') throw notOwnCommand([first, ...rest], verbs);
    if (!hasFlagsFirst || request.kind !== 'redis') return request;
    throw usageError(
      'USAGE',
      `"${first}" is not a conclave command, so it takes no flags.`,
      'For Redis commands, use the settings .cluster, .timeout and .mode.',
    );
  }
  const { entry, length } = found;
  if (asksForHelp([first, ...rest])) return { kind: 'help', about: [entry.name] };
  if (!isOwn && meansRedis(entry, [first, ...rest], isScript)) return { kind: 'redis', words };
  // `exec` has other connections, which do not have the state of the session.
  if (entry.name === 'exec' && rest[0] === '--' && rest.length > 1)
    return { kind: 'redis', words: words.slice(2) };
  if (!inTransaction || !worksOnKeys(entry))
    return { kind: 'verb', entry, argv: argumentsOf(texts.slice(length)) };
  if (!isOwn && redisSyntax(first) !== undefined) return { kind: 'redis', words };
  throw usageError(
    'IN_TRANSACTION',
    `"${isOwn ? 'conclave ' : ''}${first}" cannot be part of a transaction.`,
    'Use a Redis command such as SET, or end the transaction with EXEC or DISCARD.',
  );
}

export function isOnKeys(request: Request): boolean {
  return request.kind === 'redis' || (request.kind === 'verb' && worksOnKeys(request.entry));
}

function notAVerb(
  words: readonly BinaryString[],
  texts: readonly string[],
  verbs: Verbs,
  inTransaction: boolean,
): Request {
  const [first = ''] = texts;
  if (verbs.isStandalone(first)) {
    throw usageError(
      'NEEDS_TERMINAL',
      `"${first}" needs the whole terminal.`,
      `Type quit, then run: conclave ${texts.every((text) => /^[\w.,:=/-]+$/.test(text)) ? texts.join(' ') : first}`,
    );
  }
  const isTopic = verbs.topics.includes(first);
  // A node must see a wrong word in a transaction, so that EXEC fails.
  if (!isTopic && (inTransaction || !isOfOtherTool(texts))) return { kind: 'redis', words };
  if (isTopic && fitsRedis(texts)) return { kind: 'redis', words };
  if (first === 'txn') {
    const hint =
      'Type MULTI, then the commands, then EXEC. To make them depend on a key, begin with WATCH KEY.';
    throw usageError('UNKNOWN_COMMAND', 'There is no command "txn".', hint);
  }
  const [, second] = splitGlobalFlags(texts).others;
  if (isTopic && (second === undefined || HELP_FLAGS.includes(second)))
    return { kind: 'help', about: [first] };
  const known = verbs.entries.map((entry) => entry.name.replace(' ', ':'));
  const { message, hint } = unknownCommand(texts, known);
  const redis =
    !isTopic || redisSyntax(first) === undefined
      ? ''
      : ` For the Redis command, type ${first.toUpperCase()}.`;
  throw usageError('UNKNOWN_COMMAND', message, hint + redis);
}

/** A shell also rejects lines such as `conclave RESET` and `conclave config resetstat`. */
function notOwnCommand(texts: readonly string[], verbs: Verbs): UserError {
  const lowered = texts.slice(0, 2).map((text) => text.toLowerCase());
  const name = texts.slice(0, verbs.topics.includes(lowered[0] ?? '') ? 2 : 1).join(' ');
  const meant = verbs.find(lowered)?.entry.name;
  const guess = meant === undefined ? '' : `Did you mean "conclave ${meant}"? `;
  return usageError(
    'UNKNOWN_COMMAND',
    `There is no command ${quoted(`conclave ${name}`)}.`,
    `${guess}For the Redis command, leave out "conclave".`,
  );
}

function isOfOtherTool(texts: readonly string[]): boolean {
  const [first = ''] = texts;
  const isRedis = redisSyntax(first) !== undefined || missingCommand(texts) !== null;
  // No node accepts what other tools put after these two, as in `endpoint status` or `cluster health`.
  const isShared = first === 'endpoint' || (first === 'cluster' && texts.length > 1);
  return (!isRedis || isShared) && familiarCommands(texts).length > 0;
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
