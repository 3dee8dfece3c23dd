/** The commands and topics that can be typed in a shell. */
import type { Command } from '@oclif/core/command';
import {
  type CommandEntry,
  type CommandFlag,
  entryOf,
  idOfShortName,
  worksOnKeys,
} from '../command-entry.js';

export interface ShellCommand extends CommandEntry {
  readonly isHidden: boolean;
  /** The words after `--` are a program of the user, with its arguments. */
  readonly runsProgram: boolean;
}

/** By name. `conclave` itself has the empty name. */
export type ShellCommands = ReadonlyMap<string, ShellCommand>;

/** oclif handles these flags, so no command declares them. */
const HELP = switchOf('help', 'Show help.');
const VERSION = switchOf('version', 'Show the version.');

export function shellCommands(
  declared: readonly Command.Cached[],
  topics: Readonly<Record<string, { readonly description: string }>>,
): ShellCommands {
  const allFlags = declared.flatMap(({ flags }) => Object.entries(flags));
  const flags = Object.fromEntries(allFlags.filter(([, { helpGroup }]) => helpGroup === 'GLOBAL'));
  const topicOf = (id: string): ShellCommand =>
    withHelp(entryOf({ id, summary: topics[id]?.description ?? '', args: {}, flags }));
  const root = topicOf('');
  // A command such as `sim` replaces the topic of its name.
  const all = [
    { ...root, flags: [...root.flags, VERSION] },
    ...Object.keys(topics).map(topicOf),
    ...declared.map(commandOf),
    ...declared.flatMap((command) => {
      const name = command.id.split(':').at(-1) ?? '';
      return idOfShortName(name) === command.id ? { ...commandOf(command), name } : [];
    }),
  ];
  return new Map(all.map((command) => [command.name, command]));
}

function commandOf(declared: Command.Cached): ShellCommand {
  const entry = entryOf(declared);
  // The COMMAND of `exec` and `trace` is sent to the cluster.
  const takesProgram = entry.arguments.some(({ name }) => name === 'command') && !worksOnKeys(entry);
  const runsProgram = takesProgram || String(declared.usage).includes('-- COMMAND');
  return { ...withHelp(entry), isHidden: declared.hidden, runsProgram };
}

function withHelp(entry: CommandEntry): ShellCommand {
  return { ...entry, flags: [...entry.flags, HELP], isHidden: false, runsProgram: false };
}

function switchOf(name: string, description: string): CommandFlag {
  return { name, description, spellings: [`--${name}`], valueName: null, choices: [] };
}
