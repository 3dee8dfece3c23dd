/** What all placement methods have in common: they map keys to nodes, and are immutable. */

/** Bytes, or a string that is hashed as UTF-8. May be empty. */
export type Key = string | Uint8Array;

export interface WeightedNode {
  /** Not empty, and unique within a placement. */
  readonly name: string;
  /** Positive and finite. A node of weight 2 gets twice as many keys as a node of weight 1. */
  readonly weight: number;
}

export interface Placement {
  /** Sorted by name, regardless of the order in which they were added. */
  readonly nodes: readonly WeightedNode[];

  /** The size of the tables that lookups read, without the names and the object itself. */
  readonly tableBytes: number;

  /** The name of the node that owns the key. Throws `NO_NODES` if the placement is empty. */
  lookup(key: Key): string;

  /** Returns a new placement that also contains these nodes. Throws `DUPLICATE_NODE`. */
  add(...nodes: readonly NodeInput[]): Placement;

  /** Returns a new placement without these nodes. Throws `UNKNOWN_NODE`. */
  remove(...names: readonly string[]): Placement;
}

/** A node given by name only has weight 1. */
export type NodeInput = string | { readonly name: string; readonly weight?: number | undefined };
