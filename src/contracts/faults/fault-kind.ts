/** A kind of fault, described as data: commands, their help, schedules and the library are made from it. */
import type { Random } from '../../base/random/random.js';
import type { ShardId, Sharding } from '../shards/slots.js';
import type { MigrationRule } from './migration-rule.js';
import type { NodeFault } from './node-fault.js';

/** The effect of a fault that nodes keep in force by themselves. */
export interface Rules {
  /** By node. */
  readonly parts: ReadonlyMap<string, readonly NodeFault[]>;
  /** Ends earlier faults with the same slot: a new partition replaces the last one, a longer delay the shorter one. */
  readonly slot: string;
  /** Set if its words say how long it lasts, without `--for`. */
  readonly lastsMs?: number;
  /** Replaces its words if the plan has chosen what they leave open. */
  readonly text?: string;
  /** Keys to delete when it begins. */
  readonly eviction?: Eviction;
}

export interface Eviction {
  /** False: only keys with a time to live. */
  readonly takesAll: boolean;
  /** A glob, as typed. */
  readonly pattern: string;
  /** All databases if left out. */
  readonly database?: number;
}

type ProcessAction = 'kill' | 'stop' | 'pause' | 'start' | 'resume' | 'restart' | 'power-loss' | 'slow-node';
type DiskAction = 'lost-disk' | 'damaged-tail' | 'read-error';
type LinkAction = 'clogged-link' | 'lost-connection';
type ClusterAction = 'heal' | 'add' | 'remove' | 'replace' | 'transfer' | 'machine-pause';

/** The real and the simulated executor have an entry for each. */
export type ActionName = ProcessAction | DiskAction | LinkAction | ClusterAction;

/** The effect of a fault that is done to nodes from outside. */
export interface Action {
  readonly action: ActionName;
  readonly nodes: readonly string[];
  readonly delayMs?: number;
  /** A restart takes one node at a time. */
  readonly isRolling?: boolean;
  /** The shard of a transfer as typed, or `all`. */
  readonly shard?: string;
}

/** A fault whose nodes are known. */
export type FaultPlan<Effect = Rules> = Effect & {
  /** As in a schedule, without the duration: `partition n1,n2`. */
  readonly text: string;
  /** When it ends by itself, from its start; null: never. */
  readonly forMs: number | null;
};

export interface FaultArgument {
  readonly name: string;
  readonly description: string;
  readonly isRequired: boolean;
  /** Takes all remaining words. Only for the last argument. */
  readonly isMultiple?: true;
  /** The valid words, if there are only a few. */
  readonly choices?: readonly string[];
}

export interface FaultOption {
  readonly description: string;
  /** Null: the option is a switch. */
  readonly value: OptionValue | null;
  readonly isRequired?: true;
}

interface OptionValue {
  /** For help, such as `TIME`. */
  readonly name: string;
  /** Needs no cluster. Throws a usage error, which need not name the option. */
  readonly parse: (text: string) => unknown;
}

/** The words of one fault, sorted by the description of its kind. */
export interface FaultWords {
  readonly arguments: readonly string[];
  /** By name, without dashes; a switch has the value `''`. */
  readonly options: ReadonlyMap<string, string>;
}

/** The cluster that a fault is planned for. */
export interface FaultCluster {
  /** All nodes, in order. */
  readonly members: readonly string[];
  /** The members that vote; left out if all but the proxy do. */
  readonly voters?: readonly string[];
  /** The member that holds the connections of the endpoint. See `proxy-faults.ts`. */
  readonly proxy?: string | undefined;
  /** The number of shards, if it is known. */
  readonly shards?: number;
  /** Null if the cluster has no shards, and left out if that is not known. */
  readonly sharding?: Sharding | null | undefined;
  /** Null if the cluster has no TLS, and left out if that is not known. It has no `caFile` if the certificate is the user's own. */
  readonly tls?: { readonly caFile?: string | undefined } | null | undefined;
  /** Null stands for any shard or node. Throws if there is no such choice. Left out while a schedule is only checked. */
  chooseMigration?(shard: ShardId | null, selector: string | null): Promise<MigrationChoice>;
  /** The nodes that match a selector, such as `n1,n2` or `leader`. Throws if none does. */
  resolve(selector: string): Promise<readonly string[]>;
}

export type MigrationChoice = Pick<MigrationRule, 'shard' | 'target'>;

export interface FaultDraw {
  readonly random: Random;
  readonly nodes: readonly string[];
  /** One node: often the leader, if there is one. */
  readonly target: () => string;
}

export interface FaultKind<Effect = Rules | Action> {
  readonly name: string;
  /** Other names, each with the words that it implies. */
  readonly aliases?: Readonly<Record<string, readonly string[]>>;
  /** A sentence. */
  readonly summary: string;
  /** What else a user has to know. */
  readonly details?: string;
  /** Each as in a schedule. */
  readonly examples: readonly string[];
  readonly arguments: readonly FaultArgument[];
  /** By name, without `for`. */
  readonly options?: Readonly<Record<string, FaultOption>>;
  /** What it does to the processes of real nodes. */
  readonly process?: 'ends' | 'freezes';
  /** It takes no `--for`. */
  readonly isInstant?: true;
  /** An argument says how long it lasts, so it takes no `--for`. */
  readonly hasOwnTime?: true;
  /** It only ends other faults. */
  readonly isRepair?: true;
  /** It only changes how other faults show, so it is not counted among them. */
  readonly isSetting?: true;
  /** It takes away data or members, so it is drawn for a user's own cluster only on request. */
  readonly isDestructive?: true;
  /** Random words to follow its name. */
  readonly draw?: (draw: FaultDraw) => readonly string[];
  /** Throws a usage error for a wrong word. */
  plan(words: FaultWords, cluster: FaultCluster): Promise<Effect>;
}
