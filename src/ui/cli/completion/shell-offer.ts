/** What Tab offers in a shell. */
import { fits, hasNeeds } from '../cluster-fit.js';
import { type KnownNames, nextWord } from './next-word.js';
import type { ShellCommand, ShellCommands } from './shell-commands.js';
import type { ShellWords } from './shell-words.js';
import { nextArgument, typedVerb } from './typed-verb.js';

interface Candidate {
  readonly word: string;
  readonly description: string;
}

/**
 * Words, or a kind of name that the shell completes itself, since it knows best how to find and quote those. `argument` stands for an
 * argument of the user's program after `--`.
 */
export type ShellOffer = readonly Candidate[] | 'file' | 'folder' | 'program' | 'argument';

export function shellOffer(line: ShellWords, commands: ShellCommands, names: KnownNames): ShellOffer {
  if (line.isRedirected) return 'file';
  const offer = offerAfter(line.before.slice(1), line.current, commands, names);
  return typeof offer === 'string' ? offer : offer.filter(({ word }) => word.startsWith(line.current));
}

function offerAfter(
  words: readonly string[],
  prefix: string,
  commands: ShellCommands,
  names: KnownNames,
): ShellOffer {
  const { command, rest } = findCommand(words, commands);
  const typed = typedVerb(command, rest);
  const isArgument = typed.openFlag === null && !prefix.startsWith('-');
  if (command.name === 'help' && isArgument) {
    const asked = findCommand(rest, commands);
    return subcommands(asked.command, asked.rest, commands);
  }
  if (command.runsProgram && typed.flagsEnded) {
    const [program, ...others] = rest.slice(rest.indexOf('--') + 1);
    if (program === 'conclave') return offerAfter(others, prefix, commands, names);
    return program === undefined ? 'program' : 'argument';
  }
  if (!isArgument) return ownWords(command, rest, prefix, names);
  const argument = nextArgument(typed);
  if (command.runsProgram && argument?.name === 'command')
    return typed.argumentCount < command.arguments.length ? 'program' : 'file';
  const below = subcommands(command, rest, commands);
  // The first word stays, because the flag that names another cluster usually comes later.
  const isFitting = ({ word }: Candidate): boolean => {
    const name = `${command.name} ${word}`;
    return !hasNeeds(name) || fits(name, names.kind?.(typed.usedFlags.get('cluster') ?? null) ?? null);
  };
  if (below.length > 0) return command.name === '' ? below : below.filter(isFitting);
  // Once all arguments are there, flags are offered before their dash is typed.
  const isComplete = argument === undefined && typed.argumentCount === command.arguments.length;
  return ownWords(command, rest, isComplete ? '-' : prefix, names);
}

/** `rest` has all words but the command's name. Global flags may stand before the name, and between its words. */
function findCommand(
  words: readonly string[],
  commands: ShellCommands,
): { command: ShellCommand; rest: readonly string[] } {
  let command = commands.get('');
  if (command === undefined) throw new Error('The commands lack their root.');
  const rest: string[] = [];
  for (const word of words) {
    const longer = commands.get(`${command.name} ${word.replace(':', ' ')}`.trimStart());
    if (longer !== undefined && mayContinueName(command, rest)) command = longer;
    else rest.push(word);
  }
  return { command, rest };
}

function mayContinueName(command: ShellCommand, rest: readonly string[]): boolean {
  const { argumentCount, flagsEnded, openFlag } = typedVerb(command, rest);
  return argumentCount === 0 && openFlag === null && !flagsEnded;
}

function subcommands(
  parent: ShellCommand,
  rest: readonly string[],
  commands: ShellCommands,
): readonly Candidate[] {
  if (!mayContinueName(parent, rest)) return [];
  return [...commands.values()].flatMap(({ isHidden, name, summary }) => {
    const words = name.split(' ');
    const word = words.pop();
    return word && !isHidden && words.join(' ') === parent.name ? { word, description: summary } : [];
  });
}

function ownWords(
  command: ShellCommand,
  rest: readonly string[],
  prefix: string,
  names: KnownNames,
): ShellOffer {
  const next = nextWord(command, rest, prefix, names);
  // Only a node knows the keys, and it may be stopped or paused.
  if (next === 'key') return [];
  if (typeof next === 'string') return next;
  return [...new Set(next)].map((word) => ({
    word,
    description: command.flags.find(({ name }) => word === `--${name}`)?.description ?? '',
  }));
}
