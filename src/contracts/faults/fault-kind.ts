/** A kind of fault, described as data: commands, their help, schedules and the library are made from it. */
import type { NodeFault } from './node-fault.js';

/** What a fault does at each node. */
export interface FaultPlan {
  /** As typed after `conclave fault`, such as `partition n1,n2`. */
  readonly text: string;
  readonly parts: ReadonlyMap<string, readonly NodeFault[]>;
  /** When it ends by itself, from its start; null: never. */
  readonly forMs: number | null;
  /** Ends earlier faults with the same slot: a new partition replaces the last one, a longer delay the shorter one. */
  readonly slot: string;
}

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
export interface FaultScene {
  /** All nodes, in order. */
  readonly members: readonly string[];
  /** The nodes that match a selector, such as `n1,n2` or `leader`. Throws if none does. */
  resolve(selector: string): Promise<readonly string[]>;
}

export interface FaultKind {
  readonly name: string;
  /** A sentence. */
  readonly summary: string;
  /** What else a user has to know; null: nothing. */
  readonly details: string | null;
  /** Each as typed after `conclave fault`. */
  readonly examples: readonly string[];
  readonly arguments: readonly FaultArgument[];
  /** By name. All kinds also have `for`. */
  readonly options: Readonly<Record<string, FaultOption>>;
  /** Throws a usage error for a wrong word. */
  plan(words: FaultWords, scene: FaultScene): Promise<Pick<FaultPlan, 'parts' | 'slot'>>;
}
