/**
 * The consistent-hash ring: a circle of 2^32 places on which every node has tokens. The places of a node's
 * tokens depend only on its name. A key belongs to the node with the first token at or after the hash of the
 * key (Karger et al., "Consistent Hashing and Random Trees", 1997).
 *
 * A ring is immutable: `add` and `remove` return a new one.
 */
import { describe } from './check-key.js';
import { type HashFunction, type HashName, hashFunction } from './hash-functions.js';
import type { Key, NodeInput, Placement, WeightedNode } from './placement.js';
import { RingError } from './ring-error.js';
import { type CheckedOptions, checkCount, checkOptions, type RingOptions } from './ring-options.js';
import { parseRing, type SerializedRing } from './serialized-ring.js';
import { buildTable, dropOwners, mergeTables, REMOVED, type TokenTable } from './token-table.js';
import { checkedNodes, noNodes, withNodes, withoutNodes } from './weighted-node.js';

/** The number of places on a ring. */
export const RING_SIZE = 2 ** 32;

/** A larger table, above half a gigabyte, is more likely a mistake in a weight than intended. */
const TOKENS_MAX = 2 ** 25;

/** Where a key is located on the ring. */
export interface Location {
  /** The hash of the key: 0 to 2^32 - 1. */
  readonly hash: number;
  /** The first token at or after the hash, wrapping around to the lowest. */
  readonly token: number;
  readonly owner: string;
}

/** The places after `after`, up to and including `token`. An arc may wrap around. */
export interface Arc {
  readonly after: number;
  readonly token: number;
  /** The number of places: 1 to 2^32. */
  readonly length: number;
  readonly owner: string;
}

export class Ring implements Placement {
  readonly hash: HashName;
  /** The number of tokens for a node of weight 1. */
  readonly virtualNodes: number;
  /** The option; undefined if the ring has no zones. */
  readonly zones: RingOptions['zones'];
  private readonly zoneCount: number;
  private readonly hashKey: (key: Key) => number;
  private readonly names: readonly string[];

  private constructor(
    private readonly options: CheckedOptions,
    readonly nodes: readonly WeightedNode[],
    /** The number of tokens of each of `nodes`. */
    readonly tokenCounts: readonly number[],
    /** For code that works with tokens. Its owners are indexes into `nodes`. */
    readonly table: TokenTable,
  ) {
    this.hash = options.hash;
    this.virtualNodes = options.virtualNodes;
    this.hashKey = hashFunction(options.hash).hashKey;
    this.names = nodes.map((node) => node.name);
    const { zones } = options;
    this.zones = zones;
    this.zoneCount = zones === undefined ? 0 : new Set(this.names.map((name) => zones[name])).size;
  }

  /**
   * Creates a ring. A ring without nodes is valid, but no key has an owner. Throws `BAD_NAME`, `BAD_WEIGHT`,
   * `DUPLICATE_NODE`, `UNKNOWN_HASH`, `BAD_OPTION` or `TOO_MANY_TOKENS`.
   */
  static of(nodes: Iterable<NodeInput>, options: RingOptions = {}): Ring {
    return Ring.build(checkOptions(options), checkedNodes(nodes));
  }

  /** Restores a ring from the result of `toJSON`. Throws `MALFORMED_RING`, or the same errors as `of`. */
  static fromJSON(value: unknown): Ring {
    const { nodes, ...options } = parseRing(value);
    return Ring.of(nodes, options);
  }

  private static build(options: CheckedOptions, nodes: readonly WeightedNode[]): Ring {
    const counts = countTokens(options, nodes);
    const table = buildTable(tokensOf(hashFunction(options.hash), nodes, counts));
    return new Ring(options, nodes, counts, table);
  }

  get tableBytes(): number {
    return this.table.bytes;
  }

  lookup(key: Key): string {
    const owner = this.names[this.table.owners[this.table.positionOf(this.hashKey(key))] ?? 0];
    if (owner === undefined) throw noNodes();
    return owner;
  }

  /** Like `lookup`, but also returns the hash and the token. Throws `NO_NODES`. */
  locate(key: Key): Location {
    const hash = this.hashKey(key);
    const position = this.table.positionOf(hash);
    return { hash, token: this.table.tokens[position] ?? 0, owner: this.ownerAt(position) };
  }

  /** The place of a key on the ring: 0 to 2^32 - 1. */
  hashOf(key: Key): number {
    return this.hashKey(key);
  }

  /**
   * The key's owner, followed by the next `count` - 1 distinct nodes around the ring. Replicas go to these
   * nodes, and each takes over if those before it fail. Shorter if there are fewer nodes. Throws `NO_NODES`,
   * or `BAD_OPTION` unless `count` is a whole number above 0.
   *
   * With zones, it skips nodes whose zone it already has (DeCandia et al., "Dynamo", 2007, section 4.6). If there
   * are too few zones, the skipped nodes follow at its end.
   */
  preferenceList(key: Key, count: number): string[] {
    return this.preferenceListAt(this.hashKey(key), count);
  }

  /** Like `preferenceList`, for the hash of a key. */
  preferenceListAt(hash: number, count: number): string[] {
    checkCount('count', count);
    checkHash(hash);
    if (this.zones !== undefined) return this.spreadOver(this.zones, hash, count);
    const chosen: string[] = [];
    for (const owner of this.preference(hash)) {
      chosen.push(owner);
      if (chosen.length === count) break;
    }
    return chosen;
  }

  /** The distinct owners around the ring, starting at the place `hash`. Throws `NO_NODES`. */
  *preference(hash: number): Generator<string, void, undefined> {
    checkHash(hash);
    const { owners, length } = this.table;
    if (length === 0) throw noNodes();
    const seen = new Set<number>();
    let position = this.table.positionOf(hash);
    for (let steps = 0; steps < length && seen.size < this.nodes.length; steps += 1) {
      const owner = owners[position] ?? 0;
      if (!seen.has(owner)) {
        seen.add(owner);
        yield this.ownerAt(position);
      }
      position = position + 1 === length ? 0 : position + 1;
    }
  }

  /**
   * All arcs in ascending order of their tokens. Together they cover the whole ring. A token that several
   * nodes claim is a single arc.
   */
  *arcs(): Generator<Arc, void, undefined> {
    const { tokens, length } = this.table;
    let after = tokens[length - 1] ?? 0;
    for (let position = 0; position < length; position += 1) {
      const token = tokens[position] ?? 0;
      // If several nodes claim the same token, only the first one owns it. At the first position, equal
      // tokens mean that the ring has only one token, whose arc is the whole circle.
      if (token === after && position > 0) continue;
      yield { after, token, length: arcLength(after, token), owner: this.ownerAt(position) };
      after = token;
    }
  }

  /** Merges the tokens of the new nodes into the table. */
  add(...added: readonly NodeInput[]): Ring {
    const nodes = withNodes(this.nodes, added);
    return this.withMembers(nodes, (counts) => {
      const old = new Set(this.names);
      const isNew = nodes.map((node) => !old.has(node.name));
      const fresh = nodes.filter((_, rank) => isNew[rank]);
      const freshCounts = counts.filter((_, rank) => isNew[rank]);
      const freshRanks = Uint32Array.from([...nodes.keys()].filter((rank) => isNew[rank]));
      const oldRanks = Uint32Array.from([...nodes.keys()].filter((rank) => !isNew[rank]));
      const small = buildTable(tokensOf(hashFunction(this.hash), fresh, freshCounts));
      const ranked = dropOwners(small, freshRanks);
      return mergeTables(this.table, oldRanks, ranked);
    });
  }

  remove(...names: readonly string[]): Ring {
    const nodes = withoutNodes(this.nodes, names);
    return this.withMembers(nodes, () => {
      const rankOf = new Map(nodes.map((node, rank) => [node.name, rank]));
      return dropOwners(
        this.table,
        Uint32Array.from(this.names, (name) => rankOf.get(name) ?? REMOVED),
      );
    });
  }

  /** Everything that `fromJSON` needs to restore this ring. Called by `JSON.stringify`. */
  toJSON(): SerializedRing {
    const { hash, nodes, virtualNodes, zones } = this;
    return { hash, virtualNodes, nodes, ...(zones && { zones: { ...zones } }) };
  }

  private spreadOver(zones: NonNullable<RingOptions['zones']>, hash: number, count: number): string[] {
    const firstOfZone = new Map<string | undefined, string>();
    const skipped: string[] = [];
    for (const node of this.preference(hash)) {
      if (firstOfZone.has(zones[node])) skipped.push(node);
      else firstOfZone.set(zones[node], node);
      const { size } = firstOfZone;
      if (size === count || (size === this.zoneCount && size + skipped.length >= count)) break;
    }
    return [...firstOfZone.values(), ...skipped].slice(0, count);
  }

  /** Rebuilds the table if the number of tokens of other nodes changes, which happens with ketama. */
  private withMembers(
    nodes: readonly WeightedNode[],
    changeTable: (counts: readonly number[]) => TokenTable,
  ): Ring {
    const counts = countTokens(this.options, nodes);
    const before = new Map(this.names.map((name, rank) => [name, this.tokenCounts[rank]]));
    const same = nodes.every(({ name }, rank) => (before.get(name) ?? counts[rank]) === counts[rank]);
    if (!same) return Ring.build(this.options, nodes);
    return new Ring(this.options, nodes, counts, changeTable(counts));
  }

  private ownerAt(position: number): string {
    const owner = this.names[this.table.owners[position] ?? 0];
    if (owner === undefined) throw noNodes();
    return owner;
  }
}

/** Throws `BAD_OPTION` unless `hash` is a place on the ring. */
function checkHash(hash: unknown): void {
  if (typeof hash === 'number' && Number.isInteger(hash) && hash >= 0 && hash < RING_SIZE) return;
  throw new RingError('BAD_OPTION', `Expected a hash from 0 to 2^32 - 1; got ${describe(hash)}.`);
}

/** Throws `MALFORMED_RING` unless `ring` is a `Ring`. */
export function checkRing(ring: unknown): void {
  if (ring instanceof Ring) return;
  throw new RingError('MALFORMED_RING', `Expected a Ring; got ${describe(ring)}.`);
}

/** The number of places after one token, up to and including the next: 1 to 2^32. */
function arcLength(after: number, token: number): number {
  return token > after ? token - after : token - after + RING_SIZE;
}

function countTokens(options: CheckedOptions, nodes: readonly WeightedNode[]): readonly number[] {
  const counts = hashFunction(options.hash).tokenCounts(nodes, options.virtualNodes);
  const total = counts.reduce((sum, count) => sum + count, 0);
  if (total <= TOKENS_MAX) return counts;
  throw new RingError(
    'TOO_MANY_TOKENS',
    `Too many tokens: ${total}, at most ${TOKENS_MAX}. Use smaller weights or fewer virtual nodes.`,
  );
}

function tokensOf(
  hash: HashFunction,
  nodes: readonly WeightedNode[],
  counts: readonly number[],
): readonly Uint32Array[] {
  return nodes.map(({ name }, rank) => {
    const tokens = new Uint32Array(counts[rank] ?? 0);
    hash.writeTokens(name, tokens);
    return tokens;
  });
}
