/**
 * Describes each command of the Redis protocol: its name, its arguments and its effect on the cluster. The
 * code that runs it is in `server/store/commands` for commands of the replicated machine, and in
 * `server/node/clients/node-commands` for those that a node answers itself. These descriptions are plain data, so
 * clients know every command without loading that code.
 */

export interface KeyPositions {
  /** Position of the first key; the name of the command is at 0. */
  readonly first: number;
  /** Position of the last key; negative: counted from the end. */
  readonly last: number;
  /** From one key to the next. */
  readonly step: number;
}

export type KeyFinder = (commandArguments: readonly string[]) => readonly string[];

interface DescribedCommand {
  /** Upper case. */
  readonly name: string;
  /** The number of arguments including the name; negative: at least that many. */
  readonly arity: number;
  /** As COMMAND INFO shows them, without `write` and `readonly`, which follow from `kind`. */
  readonly flags: readonly string[];
  /** Omitted if no argument is a key, or only one after a subcommand, which Redis does not describe. */
  readonly keys?: KeyPositions;
  /** Finds the keys that have no fixed position. Such a command has the flag `movablekeys`. */
  readonly movableKeys?: KeyFinder;
  /** Whether a subcommand is followed by a key. */
  readonly hasKeyBehindSubcommand?: true;
  /** Arity of each subcommand by its upper-case name, counted with both names. */
  readonly subcommands?: Readonly<Record<string, number>>;
  /** The arguments after the name. Words in capitals are typed literally; brackets mark optional parts. */
  readonly syntax: string;
  /** As Redis groups its commands. Commands that only conclave has are in `server`. */
  readonly group: string;
  /** ACL categories that replace the one implied by the group. */
  readonly categories?: readonly string[];
  /** The version of Redis that introduced the command, or the version of conclave for its own commands. */
  readonly since: string;
  /** The cluster version that introduced the command, if later than 1. Reads need it too, as they may enter the log. */
  readonly clusterVersion?: number;
  readonly summary: string;
}

/** A command of the replicated machine: a write goes through the log, a read only looks at keys. */
interface MachineCommandDescription extends DescribedCommand {
  readonly kind: 'read' | 'write';
}

/** A command that the receiving node answers itself. */
interface NodeCommandDescription extends DescribedCommand {
  readonly kind: 'node';
  /**
   * Whether sending it twice, or not at all, makes no difference to the cluster: `true`, or the subcommands
   * for which this holds.
   */
  readonly changesNothing?: true | readonly string[];
}

export type CommandDescription = MachineCommandDescription | NodeCommandDescription;

/**
 * The names in a list of descriptions, as a type. The compiler can then check that nothing is missing for any
 * of them.
 */
export type NameIn<Descriptions extends readonly CommandDescription[]> = Descriptions[number]['name'];

export const FIRST_ARGUMENT: KeyPositions = { first: 1, last: 1, step: 1 };
export const FIRST_TWO_ARGUMENTS: KeyPositions = { first: 1, last: 2, step: 1 };
export const ALL_ARGUMENTS: KeyPositions = { first: 1, last: -1, step: 1 };
export const EVERY_OTHER_ARGUMENT: KeyPositions = { first: 1, last: -1, step: 2 };

/** The cluster version that introduced collections, scripts and messages. */
export const APPLICATIONS_VERSION = 3;

/** For keys that follow their number, which is at `position`. */
export function countedKeys(position: number): KeyFinder {
  return (commandArguments) => {
    const end = position + 1 + Number(commandArguments[position]);
    return end > position && end <= commandArguments.length ? commandArguments.slice(position + 1, end) : [];
  };
}
