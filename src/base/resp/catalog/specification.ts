/** A command description in the form that servers use to check requests and to answer COMMAND. */
import type { CommandDescription, KeyPositions } from './description.js';

export interface CommandSpecification {
  readonly name: string;
  readonly arity: number;
  /** As COMMAND INFO shows them. */
  readonly flags: readonly string[];
  readonly keys: KeyPositions | null;
  /** Arity of each subcommand by its upper-case name, counted with both names. */
  readonly subcommands: ReadonlyMap<string, number> | null;
  readonly description: CommandDescription;
}

export function specify(description: CommandDescription): CommandSpecification {
  const { arity, keys = null, name, subcommands } = description;
  return {
    name,
    arity,
    flags: flagsOf(description),
    keys,
    subcommands: subcommands === undefined ? null : new Map(Object.entries(subcommands)),
    description,
  };
}

/** As in Redis, a command that only groups subcommands, publishes or runs a script neither reads nor writes itself. */
function flagsOf({ flags, group, kind, name, subcommands }: CommandDescription): readonly string[] {
  if (kind === 'node' || subcommands !== undefined || flags.includes('pubsub')) return flags;
  if (group === 'scripting') return name.endsWith('_RO') ? ['readonly', ...flags] : flags;
  return [kind === 'write' ? 'write' : 'readonly', ...flags];
}
