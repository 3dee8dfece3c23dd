/** The dim text after the cursor, as in redis-cli: the arguments and flags that may follow. */

import { redisSyntax } from '../../../base/resp/catalog/catalog.js';
import type { CommandArgument, CommandFlag } from '../../cli/command-entry.js';
import { nextArgument, type TypedVerb, typedVerb } from '../../cli/completion/typed-verb.js';
import { DEFINITIONS } from '../session/settings.js';
import type { Verbs } from '../session/verbs.js';
import { fromFields, typedWords } from './words.js';

/** Not shown, since every command has them and few lines need them. */
const GLOBAL_FLAGS = new Set(['cluster', 'timeout', 'json']);

/** Starts with a space unless the line ends with one; null if there is nothing to show. */
export function hintFor(line: string, verbs: Verbs): string | null {
  const typed = typedWords(line);
  if (typed === null) return null;
  const { before, current } = typed;
  const words = current === '' ? before : [...before, current];
  const text = textFor(words, current !== '', verbs);
  if (text === '') return null;
  return current === '' ? text : ` ${text}`;
}

/** `isTyping`: the last word may still be unfinished. */
function textFor(words: readonly string[], isTyping: boolean, verbs: Verbs): string {
  const [first = '', ...rest] = words;
  if (first.startsWith('.')) return rest.length > 0 ? '' : settingText(first.slice(1));
  if (first === 'help' || first === '?') return rest.length > 0 ? '' : '[COMMAND]';
  const found = verbs.find(words);
  // "node k" is not yet one of the commands of the topic "node".
  const isTopic = verbs.topics.includes(first) && words.length === 1;
  if (isTopic && (found === null || found.entry.name.includes(' '))) {
    return verbs
      .commandsOf(first)
      .map((entry) => entry.name.split(' ')[1])
      .join('|');
  }
  if (found !== null) return verbText(typedVerb(found.entry, words.slice(found.length)), isTyping);
  return redisText(words);
}

function verbText(typed: TypedVerb, isTyping: boolean): string {
  const { entry, openFlag, argumentCount, usedFlags, flagsEnded } = typed;
  if (openFlag !== null) return openFlag.choices.join('|') || (openFlag.valueName ?? '');
  const next = nextArgument(typed);
  const repeated =
    argumentCount >= entry.arguments.length && next !== undefined && !isTyping ? [optional(next)] : [];
  const args = [...entry.arguments.slice(argumentCount).map(argumentText), ...repeated];
  const flags = flagsEnded
    ? []
    : entry.flags
        .filter((flag) => !flag.isHidden && !usedFlags.has(flag.name) && !GLOBAL_FLAGS.has(flag.name))
        .map(flagText);
  return [...args, ...flags].join(' ');
}

function argumentText(argument: CommandArgument): string {
  const name = argument.name.toUpperCase() + (argument.isMultiple ? '…' : '');
  return argument.isRequired ? name : `[${name}]`;
}

function optional(argument: CommandArgument): string {
  return argumentText({ ...argument, isRequired: false });
}

function flagText({ name, valueName, choices }: CommandFlag): string {
  if (valueName === null) return `[--${name}]`;
  return `[--${name} ${choices.length > 0 && choices.length <= 3 ? choices.join('|') : valueName}]`;
}

function redisText(words: readonly string[]): string {
  const parts: readonly string[] = redisSyntax(words[0] ?? '')?.match(/\[[^\]]*\]+|\S+/g) ?? [];
  const argumentCount = typedParts(parts, words);
  const rest = parts.slice(argumentCount);
  return rest[0] === '…' ? `[${parts[argumentCount - 1]} …]` : rest.join(' ');
}

/** Any number of options may come before FIELDS, so the count starts anew there. */
function typedParts(parts: readonly string[], words: readonly string[]): number {
  const keyword = parts.indexOf('FIELDS');
  if (keyword < 0) return words.length - 1;
  const { length } = fromFields(words);
  return length > 0 ? keyword + length : Math.min(words.length - 1, keyword);
}

function settingText(name: string): string {
  return Object.hasOwn(DEFINITIONS, name) ? (DEFINITIONS[name]?.usage ?? '') : '';
}
