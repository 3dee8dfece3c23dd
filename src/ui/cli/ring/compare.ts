/** Measures the balance, movement, speed and memory of placement methods with the same nodes and keys. */
import { RendezvousHash, RingError } from '../../../protocols/ring/index.js';
import { spread } from './loads.js';
import { type Candidate, type Method, methodsToCompare } from './methods.js';
import type { NamedNode } from './node-names.js';
import { withRingErrors } from './ring-errors.js';
import { keyBatches } from './sample-keys.js';

export interface MethodFigures {
  readonly method: string;
  /** How many keys were placed. */
  readonly keys: number;
  readonly coefficientOfVariation: number;
  readonly maxOverMean: number;
  /** The fraction of keys that move when a node is added. */
  readonly movedOnAdd: number;
  /** The same when a node is removed; null if there is only one node. */
  readonly movedOnRemove: number | null;
  readonly lookupsPerSecond: number;
  readonly tableBytes: number;
  readonly buildMs: number;
}

export interface Comparison {
  readonly nodes: number;
  /** The smallest fraction that must move when a node is added or removed. */
  readonly minimumOnAdd: number;
  readonly minimumOnRemove: number | null;
  readonly methods: readonly MethodFigures[];
  /** Methods that do not support these nodes, with the reason. */
  readonly leftOut: ReadonlyArray<{ readonly method: string; readonly reason: string }>;
}

export interface ComparisonOptions {
  readonly nodes: readonly NamedNode[];
  readonly keys: number;
  readonly virtualNodes?: number | undefined;
}

/** Limits nodes × keys for methods whose lookup computes a score for every node. */
const SCORES_MAX = 2e8;
const KEYS_MIN = 1000;
const WARM_UP_KEYS = 50_000;

/** Calls `onMethod` before each method. Throws a usage error if the nodes are invalid. */
export function compareMethods(options: ComparisonOptions, onMethod: (name: string) => void): Comparison {
  const { nodes } = options;
  // Checks names and weights first, so later errors are limits of a method.
  withRingErrors(() => RendezvousHash.of(nodes));
  const scene = changesOf(nodes);
  const methods: MethodFigures[] = [];
  const leftOut: { method: string; reason: string }[] = [];
  for (const method of methodsToCompare(options.virtualNodes)) {
    onMethod(method.name);
    try {
      methods.push(measure(method, options, scene));
    } catch (error) {
      if (!(error instanceof RingError)) throw error;
      leftOut.push({ method: method.name, reason: error.message });
    }
  }
  const { minimumOnAdd, minimumOnRemove } = scene;
  return { nodes: nodes.length, minimumOnAdd, minimumOnRemove, methods, leftOut };
}

interface Changes {
  readonly added: NamedNode;
  readonly minimumOnAdd: number;
  /** Null if there is only one node. */
  readonly removed: string | null;
  readonly minimumOnRemove: number | null;
}

/** Adds a node of average weight; removes the middle one. */
function changesOf(nodes: readonly NamedNode[]): Changes {
  const total = nodes.reduce((weight, node) => weight + node.weight, 0);
  const names = new Set(nodes.map((node) => node.name));
  let name = `n${nodes.length + 1}`;
  while (names.has(name)) name += '+';
  const isEven = nodes.every((node) => node.weight === 1);
  const added = { name, weight: isEven ? 1 : total / nodes.length };
  const middle = nodes.length > 1 ? nodes[Math.floor(nodes.length / 2)] : undefined;
  return {
    added,
    minimumOnAdd: added.weight / (total + added.weight),
    removed: middle?.name ?? null,
    minimumOnRemove: middle === undefined ? null : middle.weight / total,
  };
}

function measure(
  method: Method,
  { nodes, keys: requestedKeys }: ComparisonOptions,
  changes: Changes,
): MethodFigures {
  const keysMax = Math.max(KEYS_MIN, Math.floor(SCORES_MAX / nodes.length));
  const keys = method.scoresAllNodes ? Math.min(requestedKeys, keysMax) : requestedKeys;
  warmUp(method.build(nodes), Math.min(keys, WARM_UP_KEYS));
  const startedMs = performance.now();
  const candidate = method.build(nodes);
  const buildMs = performance.now() - startedMs;
  const grown = candidate.add(changes.added);
  const shrunk = changes.removed === null ? null : candidate.remove(changes.removed);
  const loads = new Map<string, number>();
  let [lookupMs, movedOnAdd, movedOnRemove] = [0, 0, 0];
  for (const batch of keyBatches(keys)) {
    const batchStartedMs = performance.now();
    const owners = batch.map((key) => candidate.lookup(key));
    lookupMs += performance.now() - batchStartedMs;
    for (const owner of owners) loads.set(owner, (loads.get(owner) ?? 0) + 1);
    movedOnAdd += countMoved(batch, owners, grown);
    if (shrunk !== null) movedOnRemove += countMoved(batch, owners, shrunk);
  }
  return {
    method: method.name,
    keys,
    ...spread(nodes, loads),
    movedOnAdd: movedOnAdd / keys,
    movedOnRemove: shrunk === null ? null : movedOnRemove / keys,
    lookupsPerSecond: keys / (lookupMs / 1000),
    tableBytes: candidate.tableBytes,
    buildMs,
  };
}

function warmUp(candidate: Candidate, count: number): void {
  for (const batch of keyBatches(count)) for (const key of batch) candidate.lookup(key);
}

function countMoved(batch: readonly string[], owners: readonly string[], after: Candidate): number {
  return batch.reduce((moved, key, index) => moved + (after.lookup(key) === owners[index] ? 0 : 1), 0);
}
