/** A command description in the form that servers use to check requests and to answer COMMAND. */

import { upperCase } from '../upper-case.js';
import type { CommandDescription, SubcommandDescription, Tip } from './description.js';
import { hasMovableKeys, type KeySpecification } from './key-specification.js';
import type { Lookup } from './traits.js';

/** A command or a subcommand, with all that follows from its description. */
export interface CommandSpecification {
  /** A subcommand has both names: `CLIENT|LIST`. */
  readonly name: string;
  readonly kind: CommandDescription['kind'];
  readonly arity: number;
  readonly flags: readonly string[];
  readonly keys: readonly KeySpecification[];
  readonly tips: readonly Tip[];
  readonly lookup: Lookup | undefined;
  /** By their own upper-case name. */
  readonly subcommands: ReadonlyMap<string, CommandSpecification> | null;
  /** For a subcommand, that of its command. */
  readonly description: CommandDescription;
}

export function specify(description: CommandDescription): CommandSpecification {
  const { arity, flags, keys = [], kind, name, subcommands, tips = [] } = description;
  const lookup = description.kind === 'node' ? undefined : description.lookup;
  if (subcommands === undefined) {
    const movable = hasMovableKeys(keys) ? ['movablekeys'] : [];
    const all = [...accessFlags(description), ...flags, ...movable];
    return { name, kind, arity, flags: all, keys, tips, lookup, subcommands: null, description };
  }
  const below = Object.entries(subcommands).map(
    ([subcommand, its]) => [subcommand, specifySubcommand(description, subcommand, its)] as const,
  );
  return { name, kind, arity, flags, keys, tips, lookup, subcommands: new Map(below), description };
}

export function specifySubcommand(
  description: CommandDescription,
  subcommand: string,
  own: SubcommandDescription | number,
): CommandSpecification {
  const {
    arity,
    flags,
    keys = [],
    kind,
    tips,
  }: SubcommandDescription = {
    ...(subcommand === 'HELP' ? { flags: ['loading', 'stale'] } : description.subcommandDefaults),
    ...(typeof own === 'number' ? { arity: own } : own),
  };
  return {
    name: `${description.name}|${subcommand}`,
    kind: kind ?? description.kind,
    arity,
    flags: [...(keys.length > 0 ? accessFlags(description) : []), ...(flags ?? description.flags)],
    keys,
    tips: tips ?? [],
    lookup: undefined,
    subcommands: null,
    description,
  };
}

/** The subcommand that `words` call, or else the command itself. */
export function calledIn(command: CommandSpecification, words: readonly string[]): CommandSpecification {
  return command.subcommands?.get(upperCase(words[1] ?? '')) ?? command;
}

/** As in Redis, a command that publishes or runs a script neither reads nor writes itself. */
function accessFlags({ flags, group, kind, script }: CommandDescription): readonly string[] {
  if (kind === 'node' || flags.includes('pubsub')) return [];
  if (group === 'scripting') return script?.isReadOnly ? ['readonly'] : [];
  return [kind === 'write' ? 'write' : 'readonly'];
}
