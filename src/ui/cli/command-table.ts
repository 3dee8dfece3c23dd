/** The commands as a table, from which the REPL lists and runs them. */
import type { Command } from '@oclif/core/command';
import type { Config } from '@oclif/core/config';
import { BaseCommand } from './base-command.js';
import type { CommandContext } from './command-context.js';
import { type CommandEntry, entryOf, nameOf } from './command-entry.js';

export interface CommandTable {
  /** Sorted by name. */
  readonly entries: readonly CommandEntry[];
  /** Names of the commands that need their own process, so `run` cannot run them. */
  readonly standalone: readonly string[];
  /** Runs a command with `argv`. Errors are written to `context`. Returns what `--json` prints. */
  run(name: string, argv: readonly string[], context: CommandContext): Promise<unknown>;
  /** The output of `--help`. */
  help(name: string): Promise<string>;
}

/** Commands are loaded only when they run. */
export function commandTableOf(config: Config): CommandTable {
  // `help` comes from a plugin of oclif, so it lacks the flags of `BaseCommand`.
  const own = config.commands.filter((command) => 'cluster' in command.flags && !command.hidden);
  const byName = (one: CommandEntry, other: CommandEntry): number => (one.name < other.name ? -1 : 1);
  return {
    entries: own
      .filter((command) => command.needsProcess !== true)
      .map(entryOf)
      .sort(byName),
    standalone: own.filter((command) => command.needsProcess === true).map((command) => nameOf(command.id)),
    run: async (name, argv, context) => {
      const loaded = await config.findCommand(idOf(name), { must: true }).load();
      const command = new (loaded as unknown as Constructor)([...argv], config);
      if (!(command instanceof BaseCommand)) throw new Error(`${name} is not a conclave command`);
      return command.runWithin(context);
    },
    help: async (name) => {
      const { CommandText } = await import('./command-text.js');
      return new CommandText(config).of(config.findCommand(idOf(name), { must: true }));
    },
  };
}

type Constructor = new (argv: string[], config: Config) => Command;

function idOf(name: string): string {
  return name.replaceAll(' ', ':');
}
