/** oclif's hook for an unknown command: suggests the closest one, and exits with the code for wrong usage. */

import type { Hook } from '@oclif/core/hooks';
import { closest } from '../../base/errors/did-you-mean.js';
import { usageError } from '../../base/errors/user-error.js';
import { describedCommand } from '../../base/resp/catalog/catalog.js';
import { missingCommand, notSupported } from '../../base/resp/catalog/missing-commands.js';
import { painterFor } from '../../base/text/paint.js';
import { formatJson } from '../../base/text/printable.js';
import { findKind } from '../../contracts/faults/catalogue.js';
import { writeOutput } from '../terminal/standard-streams.js';
import { idOfShortName } from './command-entry.js';
import { describeError, EXIT_USAGE, formatReport, reportToJson } from './error-report.js';
import { familiarCommands, fitsRedis, redisCommands, runHint } from './familiar-command.js';
import { splitGlobalFlags } from './flags/global-flags.js';

const LIST_ALL = 'List all commands: conclave --help';

const commandNotFound: Hook.CommandNotFound = async ({ id, config, context }) => {
  const typed = id.split(':');
  const known = config.commands.filter((command) => !command.hidden).map((command) => command.id);
  if (id === 'version') return writeOutput(`${config.userAgent}\n`);
  const [topic, alias = ''] = typed;
  const kind = topic === 'fault' ? findKind(alias) : undefined;
  const implied = kind?.aliases?.[alias];
  if (implied !== undefined && known.includes(`fault:${kind?.name}`)) {
    return config.runCommand(`fault:${kind?.name}`, [...implied, ...wordsAfter(typed.slice(0, 2))]);
  }
  const action = nodeActionIn(process.argv.slice(2));
  if (action !== null) return config.runCommand(action, wordsAfter(typed.slice(0, 1)));
  const command = commandIn(typed, known) ?? commandInCapitals(typed, known);
  if (command !== null) {
    // It rejects the other words itself.
    return config.runCommand(command.join(':'), wordsAfter(command));
  }
  report(unknownCommand(typed, known, process.argv.slice(2)), process.argv.includes('--json'));
  return context.exit(EXIT_USAGE);
};

export default commandNotFound;

/**
 * The arguments as they were typed. oclif splits those before the first flag at each colon, which would take a URL apart, and
 * drops a later word for each of these colons.
 */
function wordsAfter(command: readonly string[]): string[] {
  const words = process.argv.slice(2);
  const parts: string[] = [];
  while (parts.length < command.length && words.length > 0) parts.push(...(words.shift() ?? '').split(':'));
  return [...parts.slice(command.length), ...words];
}

/**
 * The words that name a command, if more words follow: oclif takes those for the name of a subcommand, unless the command has
 * arguments. Null if there is no such command, or if it has subcommands.
 */
export function commandIn(typed: readonly string[], known: readonly string[]): readonly string[] | null {
  for (let count = typed.length - 1; count > 0; count -= 1) {
    const words = typed.slice(0, count);
    const id = words.join(':');
    if (known.includes(id)) return known.some((other) => other.startsWith(`${id}:`)) ? null : words;
  }
  return null;
}

/** The command that `line` names by its short name. Null for lines such as `stop` and `start shop`, which are about a whole cluster. */
export function nodeActionIn(line: readonly string[]): string | null {
  const [topic = 'node'] = familiarCommands(line)[0] ?? [];
  return topic === 'node' ? idOfShortName(line[0]?.toLowerCase() ?? '') : null;
}

/** The command that `typed` names in another letter case. As in the REPL, capitals mean Redis if it has the word too. */
export function commandInCapitals(
  typed: readonly string[],
  known: readonly string[],
): readonly string[] | null {
  const words = typed.map((word) => word.toLowerCase());
  if (describedCommand(words[0] ?? '') !== undefined || missingCommand(words) !== null) return null;
  return known.includes(words.join(':')) ? words : commandIn(words, known);
}

/** The commands that were probably meant, such as `node kill` for `kill` or `node klil`; empty if none is close. */
export function suggest(typed: readonly string[], known: readonly string[]): readonly string[] {
  const [first = '', second = ''] = typed;
  const pairs = known.filter((id) => id.includes(':')).map((id) => id.split(':'));
  const topics = pairs.map(([topic = '']) => topic);
  const subcommands = pairs.map(([, subcommand = '']) => subcommand);
  const commands = known.filter((id) => !id.includes(':'));
  const named = (word: string): string[] => [
    ...commands.filter((command) => command === word),
    ...pairs.filter(([, subcommand]) => subcommand === word).map((pair) => pair.join(' ')),
  ];
  if (!topics.includes(first) && named(first).length > 0) return named(first);
  const pair =
    second === ''
      ? null
      : closest(
          `${first} ${second}`,
          pairs.map((words) => words.join(' ')),
        );
  if (pair !== null) return [pair];
  const word = closest(first, [...commands, ...topics, ...subcommands]);
  if (word === null) return [];
  return topics.includes(word) ? [word] : named(word);
}

interface UnknownCommand {
  readonly message: string;
  readonly hint: string;
}

/** `line`: all words as they were typed. A word that another tool has counts before a guess by spelling. */
export function unknownCommand(
  typed: readonly string[],
  known: readonly string[],
  line: readonly string[] = typed,
): UnknownCommand {
  if (splitGlobalFlags(line).others.length === 0)
    return { message: `No command follows "${line.join(' ')}".`, hint: LIST_ALL };
  const [first = '', second = ''] = typed;
  const subcommands = known
    .filter((id) => id.startsWith(`${first}:`))
    .map((id) => id.slice(first.length + 1));
  const shown = subcommands.length > 0 ? typed.slice(0, 2).join(' ') : first;
  const message = first.startsWith('-')
    ? `The flag ${first} cannot stand before the command.`
    : idOfShortName(first) === null
      ? `There is no command "conclave ${shown}".`
      : `"conclave ${first}" takes nodes, such as n1, and not a whole cluster.`;
  // Any word after `ring` could be a key.
  const isTypo = first === 'ring' && closest(line[1] ?? second, subcommands) !== null;
  const familiar = isTypo ? [] : familiarCommands(line);
  if (familiar.length > 0) return { message, hint: commandsHint(familiar, known) };
  const { others } = splitGlobalFlags(line);
  const missing = missingCommand(others);
  if (missing !== null) {
    return {
      message: `${notSupported(missing)}.`,
      hint: 'List the supported commands with: conclave exec -- COMMAND LIST',
    };
  }
  const commands = subcommands.length > 0 && !fitsRedis(others) ? [] : redisCommands(line);
  if (commands.length > 0) return { message, hint: commandsHint(commands, known) };
  if (first.startsWith('-'))
    return {
      message,
      hint: 'Only --cluster, --timeout and --json may stand before the command. Put other flags after it.',
    };
  const meant = suggest(typed, known);
  return { message, hint: meant.length === 0 ? LIST_ALL : didYouMean(meant) };
}

/** Names the commands, and spells them out if they have arguments. */
function commandsHint(commands: readonly (readonly string[])[], known: readonly string[]): string {
  const names = commands.map((words) =>
    words.slice(0, known.includes(words.slice(0, 2).join(':')) ? 2 : 1).join(' '),
  );
  const isComplete = commands.every((words, at) => words.join(' ') === names[at]);
  return isComplete ? didYouMean(names) : `${didYouMean(names)}\n${runHint(commands)}`;
}

function didYouMean(names: readonly string[]): string {
  return `Did you mean ${names.map((name) => `"conclave ${name}"`).join(' or ')}?`;
}

/** Prints the error on stderr, or on stdout with `--json`. */
export function report({ message, hint }: UnknownCommand, asJson: boolean): void {
  const full = describeError(usageError('UNKNOWN_COMMAND', message, hint), process.argv);
  if (asJson) {
    writeOutput(`${formatJson(reportToJson(full), 2)}\n`);
    return;
  }
  const paint = painterFor(process.stderr, process.env);
  process.stderr.write(formatReport(full, (text) => paint('red', text)));
}
