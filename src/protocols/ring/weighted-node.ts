/** Validates nodes and sorts them by name, an order that all of this folder relies on. */
import { editDistance } from '../../base/errors/did-you-mean.js';
import { describe } from './check-key.js';
import type { NodeInput, WeightedNode } from './placement.js';
import { RingError } from './ring-error.js';

/** Sorted by name. Throws `BAD_NAME`, `BAD_WEIGHT` or `DUPLICATE_NODE`. */
export function checkedNodes(inputs: Iterable<NodeInput>): readonly WeightedNode[] {
  checkList(inputs);
  const nodes = Array.from(inputs, checkedNode).sort(byName);
  nodes.forEach((node, rank) => {
    if (rank > 0 && nodes[rank - 1]?.name === node.name) throw duplicateNode(node.name);
  });
  return nodes;
}

/** A string would otherwise be treated as a list of characters. */
function checkList(inputs: unknown): void {
  if (isList(inputs)) return;
  throw new RingError('BAD_NAME', `Expected an array of nodes, such as ["a", "b"]; got ${describe(inputs)}.`);
}

function isList(value: unknown): boolean {
  if (typeof value !== 'object' || value === null || value instanceof String) return false;
  return typeof (value as Partial<Iterable<unknown>>)[Symbol.iterator] === 'function';
}

/** Returns all nodes, sorted by name. Throws `DUPLICATE_NODE` if a name already exists. */
export function withNodes(
  nodes: readonly WeightedNode[],
  added: readonly NodeInput[],
): readonly WeightedNode[] {
  return checkedNodes([...nodes, ...added]);
}

/** Throws `UNKNOWN_NODE` if a name does not exist. */
export function withoutNodes(
  nodes: readonly WeightedNode[],
  names: readonly string[],
): readonly WeightedNode[] {
  for (const name of names) checkName(name);
  const gone = new Set(names);
  const rest = nodes.filter((node) => !gone.delete(node.name));
  for (const name of gone) {
    throw new RingError('UNKNOWN_NODE', `Cannot remove unknown node "${name}". Nodes: ${listed(nodes)}.`);
  }
  return rest;
}

/** Compares UTF-16 code units, so the order is the same on every machine, regardless of its locale. */
export function byName(one: { readonly name: string }, other: { readonly name: string }): number {
  if (one.name === other.name) return 0;
  return one.name < other.name ? -1 : 1;
}

export function noNodes(): RingError {
  return new RingError('NO_NODES', 'The ring has no nodes; add a node first.');
}

export function totalWeight(nodes: readonly WeightedNode[]): number {
  return nodes.reduce((sum, node) => sum + node.weight, 0);
}

/** With the "u" flag, a valid surrogate pair is a single character and does not match. */
const LONE_SURROGATE = /\p{Surrogate}/u;

function checkedNode(input: NodeInput): WeightedNode {
  if (typeof input !== 'string' && (typeof input !== 'object' || input === null)) {
    throw new RingError('BAD_NAME', `Expected a node name or an object with a name; got ${describe(input)}.`);
  }
  const { name, weight = 1 } = typeof input === 'string' ? { name: input } : input;
  checkName(name);
  if (typeof input === 'object' && input.weight === undefined) checkNoMisspeltWeight(input);
  if (LONE_SURROGATE.test(name)) {
    // Its UTF-8 form would be the same as that of another name, so two nodes could claim the same tokens.
    throw new RingError('BAD_NAME', `The node name ${JSON.stringify(name)} is not valid Unicode.`);
  }
  if (!Number.isFinite(weight) || weight <= 0) {
    throw new RingError(
      'BAD_WEIGHT',
      `Node "${name}" has weight ${describe(weight)}; expected a number above 0, or remove the node.`,
    );
  }
  return Object.freeze({ name, weight });
}

/** A node may have fields of the program's own, such as its address, so only a near miss is refused. */
function checkNoMisspeltWeight(node: { readonly name: string }): void {
  const field = Object.keys(node).find(
    (one) => one !== 'weight' && editDistance(one.toLowerCase(), 'weight') <= 1,
  );
  if (field !== undefined)
    throw new RingError('BAD_WEIGHT', `Node "${node.name}" has the field "${field}"; write "weight".`);
}

/** Throws `BAD_NAME` unless `name` is a non-empty string. */
export function checkName(name: unknown): void {
  if (typeof name === 'string' && name !== '') return;
  throw new RingError('BAD_NAME', `Expected a non-empty string as node name; got ${describe(name)}.`);
}

function duplicateNode(name: string): RingError {
  return new RingError('DUPLICATE_NODE', `There are two nodes "${name}"; names must be unique.`);
}

const LISTED_MAX = 8;

function listed(nodes: readonly WeightedNode[]): string {
  if (nodes.length === 0) return 'none';
  const names = nodes.slice(0, LISTED_MAX).map((node) => node.name);
  return names.join(', ') + (nodes.length > LISTED_MAX ? ` and ${nodes.length - LISTED_MAX} more` : '');
}
