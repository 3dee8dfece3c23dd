/** A ring as JSON. The tokens are left out, because they can be computed from the rest. */
import type { HashName } from './hash-functions.js';
import type { NodeInput, WeightedNode } from './placement.js';
import { RingError } from './ring-error.js';
import { isHashName, isZones, type RingOptions } from './ring-options.js';

export interface SerializedRing extends Pick<RingOptions, 'zones'> {
  readonly hash: HashName;
  readonly virtualNodes: number;
  readonly nodes: readonly WeightedNode[];
}

/** A ring description written by hand, with optional fields. */
export interface RingDescription extends Pick<RingOptions, 'zones'> {
  readonly hash?: HashName;
  readonly virtualNodes?: number;
  readonly nodes: readonly NodeInput[];
}

/** Ignores unknown fields. Throws `MALFORMED_RING` for wrong types; the ring itself checks the values. */
export function parseRing(value: unknown): RingDescription {
  if (!isObject(value) || !Array.isArray(value.nodes)) {
    throw malformed('expected an object with an array "nodes"');
  }
  checkSpelling(value, 'hash', 'virtualNodes');
  const { hash, virtualNodes, zones } = value;
  if (hash !== undefined && !isHashName(hash)) throw malformed(`unknown hash ${JSON.stringify(hash)}`);
  if (virtualNodes !== undefined && typeof virtualNodes !== 'number') {
    throw malformed('"virtualNodes" must be a number');
  }
  return {
    nodes: value.nodes.map(parseNode),
    ...(hash === undefined ? {} : { hash }),
    ...(virtualNodes === undefined ? {} : { virtualNodes }),
    // Older descriptions may have a field of this name for a purpose of their own.
    ...(isZones(zones) && { zones }),
  };
}

function parseNode(value: unknown): NodeInput {
  if (typeof value === 'string') return value;
  if (!isObject(value) || typeof value.name !== 'string') {
    throw malformed('a node must be a name, or an object with "name" and "weight"');
  }
  checkSpelling(value, 'weight');
  const { name, weight } = value;
  if (weight === undefined || typeof weight === 'number') return { name, weight };
  throw malformed(`the weight of node "${name}" must be a number`);
}

/** Otherwise `Weight` or `virtual_nodes` would silently give the default. */
function checkSpelling(value: object, ...optional: readonly string[]): void {
  for (const field of Object.keys(value)) {
    const meant = optional.find((name) => name.toLowerCase() === field.toLowerCase().replace(/[-_ ]/, ''));
    if (meant !== undefined && !(meant in value)) throw malformed(`write "${meant}" instead of "${field}"`);
  }
}

function isObject(value: unknown): value is Record<string, unknown> {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}

function malformed(why: string): RingError {
  return new RingError('MALFORMED_RING', `Invalid description of a ring: ${why}.`);
}
