/**
 * Describes each command of the Redis protocol: its name, its arguments and its effect on the cluster. The
 * code that runs it is in `server/store/commands` for commands of the replicated machine, and in
 * `server/redis/node-commands` for those that a node answers itself. These descriptions stand alone, so
 * clients know every command without loading that code.
 */

import type { KeySpecification } from './key-specification.js';
import type { Lookup, ScriptTraits, WriteTraits } from './traits.js';

/** Tells cluster clients and proxies which nodes get a command, how to combine their replies, and whether these may vary. */
export type Tip =
  | `nondeterministic_output${'' | '_order'}`
  | `request_policy:${'all_nodes' | 'all_shards' | 'multi_shard' | 'special'}`
  | `response_policy:${'all_succeeded' | 'one_succeeded' | 'agg_logical_and' | 'agg_min' | 'agg_sum' | 'special'}`;

interface Traits {
  /** In the order of Redis. `write` and `readonly` follow from `kind`, and `movablekeys` from `keys`. */
  readonly flags: readonly string[];
  /** In the order of the arguments. */
  readonly keys?: readonly KeySpecification[];
  readonly tips?: readonly Tip[];
}

/** Without flags of its own or default ones, it has those of its command. Only one with keys reads or writes by its `kind`. */
export interface SubcommandDescription extends Partial<Traits> {
  /** Counted with both names. */
  readonly arity: number;
  /** Set if the node answers it, although the command belongs to the replicated machine. */
  readonly kind?: 'node';
}

interface DescribedCommand extends Traits {
  /** Upper case. */
  readonly name: string;
  /** The number of arguments including the name; negative: at least that many. */
  readonly arity: number;
  /** By upper-case name. A number is the arity of one that needs no further description. */
  readonly subcommands?: Readonly<Record<string, SubcommandDescription | number>>;
  /** For each subcommand that does not say otherwise, except HELP. */
  readonly subcommandDefaults?: Partial<Traits>;
  /** The arguments after the name. Words in capitals are typed literally; brackets mark optional parts. */
  readonly syntax: string;
  /** As Redis groups its commands. Commands that only conclave has are in `server`. */
  readonly group: string;
  /** ACL categories that replace the one implied by the group. */
  readonly categories?: readonly string[];
  /** The version of Redis that introduced the command, or the version of conclave for its own commands. */
  readonly since: string;
  readonly summary: string;
  /** Set if the command runs a script. */
  readonly script?: ScriptTraits;
}

/** A write goes through the log, and a read only looks at keys. */
type Access = { readonly lookup?: Lookup } & ({ readonly kind: 'read' } | WriteTraits);

/** A command of the replicated machine. */
export type MachineCommandDescription = DescribedCommand & Access;

/** Completes each row with the fields that its group shares, unless the row has its own. Flags default to none. */
export function inGroup<Name extends string>(
  shared: Pick<DescribedCommand, 'categories' | 'group'>,
  rows: readonly (Row & Access & { readonly name: Name })[],
): readonly (MachineCommandDescription & { readonly name: Name })[] {
  return rows.map((row) => ({ flags: [], ...shared, ...row }));
}

type Row = Omit<DescribedCommand, 'flags' | 'group'> & Partial<DescribedCommand>;

/** A command that the receiving node answers itself. */
interface NodeCommandDescription extends DescribedCommand {
  readonly kind: 'node';
  /**
   * Whether sending it twice, or not at all, makes no difference to the cluster: `true`, or the subcommands
   * for which this holds.
   */
  readonly changesNothing?: true | readonly string[];
}

/** Like `inGroup`, for commands that the node answers itself. */
export function onNode<Name extends string>(
  group: string,
  rows: readonly (Row & Pick<NodeCommandDescription, 'changesNothing'> & { readonly name: Name })[],
): readonly (NodeCommandDescription & { readonly name: Name })[] {
  return rows.map((row) => ({ kind: 'node', flags: [], group, ...row }));
}

export type CommandDescription = MachineCommandDescription | NodeCommandDescription;

/**
 * The names in a list of descriptions, as a type. The compiler can then check that nothing is missing for any
 * of them.
 */
export type NameIn<Descriptions extends readonly CommandDescription[]> = Descriptions[number]['name'];

export const ADMINISTRATIVE: readonly string[] = ['admin', 'noscript', 'loading', 'stale'];
export const ON_ALL_NODES: readonly Tip[] = ['request_policy:all_nodes', 'response_policy:all_succeeded'];
export const ON_ALL_SHARDS: readonly Tip[] = ['request_policy:all_shards', 'response_policy:all_succeeded'];
