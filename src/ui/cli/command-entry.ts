/** What the REPL and completion know of a command's declaration. It does not load oclif, which would slow down Tab. */
import type { Command } from '@oclif/core/command';
import { NODE_ACTIONS } from '../../cluster/api/control.js';

export interface CommandFlag {
  readonly name: string;
  /** Every way to type it, such as `--cluster` and `-c`, including its aliases. */
  readonly spellings: readonly string[];
  /** The placeholder for its value in help, such as TIME; null for a boolean flag. */
  readonly valueName: string | null;
  /** The allowed values; empty if any value is allowed. */
  readonly choices: readonly string[];
  readonly description?: string;
  readonly isHidden?: boolean;
  readonly isMultiple?: boolean;
  /** It also has the form `--no-NAME`. */
  readonly isNegatable?: boolean;
}

export interface CommandArgument {
  readonly name: string;
  readonly isRequired: boolean;
  readonly isMultiple: boolean;
  readonly choices?: readonly string[] | undefined;
  readonly description?: string;
}

export interface CommandEntry {
  /** As typed: `node kill`. */
  readonly name: string;
  readonly summary: string;
  readonly arguments: readonly CommandArgument[];
  readonly flags: readonly CommandFlag[];
}

export type Declaration = Pick<Command.Cached, 'args' | 'description' | 'flags' | 'id' | 'summary'>;

export function nameOf(id: string): string {
  return id.replaceAll(':', ' ');
}

/** As at the prompt, `kill` stands for `node kill` in a shell. Null if the word is no such short name. */
export function idOfShortName(word: string): string | null {
  return NODE_ACTIONS.some((action) => action === word) ? `node:${word}` : null;
}

export function entryOf(command: Declaration): CommandEntry {
  return {
    name: nameOf(command.id),
    summary: command.summary ?? command.description ?? '',
    arguments: Object.entries(command.args).map(([name, argument]) => ({
      name,
      isRequired: argument.required === true,
      isMultiple: argument.multiple === true,
      choices: argument.options,
      description: argument.description ?? '',
    })),
    flags: Object.entries(command.flags).map(([name, flag]) => flagOf(name, flag)),
  };
}

function flagOf(name: string, flag: Command.Flag.Cached): CommandFlag {
  const { aliases = [], char } = flag;
  const isNegatable = flag.type === 'boolean' && flag.allowNo === true;
  const names = [name, ...aliases, ...(isNegatable ? [`no-${name}`] : [])];
  const letters = [char, ...aliases].filter((one) => one?.length === 1);
  return {
    name,
    spellings: [...names.map((one) => `--${one}`), ...letters.map((one) => `-${one}`)],
    valueName: flag.type === 'option' ? (flag.helpValue?.toString() ?? 'VALUE') : null,
    choices: (flag.type === 'option' && flag.options) || [],
    description: flag.description ?? '',
    isHidden: flag.hidden === true,
    isMultiple: flag.type === 'option' && flag.multiple === true,
    isNegatable,
  };
}

/** Only the commands that read or write keys have the flag `--at`. */
export function worksOnKeys(entry: CommandEntry): boolean {
  return entry.flags.some((flag) => flag.name === 'at');
}
