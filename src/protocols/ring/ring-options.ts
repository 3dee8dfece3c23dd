/** Validates the options of a ring. */
import { describe } from './check-key.js';
import { HASH_NAMES, type HashName, hashFunction } from './hash-functions.js';
import { RingError } from './ring-error.js';

/** The default: of the hashes that spread tokens evenly, it measured best. See docs/internals/shards.md. */
export const DEFAULT_HASH: HashName = 'murmur3';

export interface RingOptions {
  /** Defaults to `murmur3`. */
  readonly hash?: HashName | undefined;
  /** Tokens of a node of weight 1. Defaults to 150; for `ketama` to 160, and must be a multiple of 4. */
  readonly virtualNodes?: number | undefined;
  /** The zone of each node, over which preference lists are spread. It may name nodes that are added later. Nodes that it lacks share one. */
  readonly zones?: Readonly<Record<string, string>> | undefined;
}

export interface CheckedOptions extends Pick<RingOptions, 'zones'> {
  readonly hash: HashName;
  readonly virtualNodes: number;
}

/** Throws `UNKNOWN_HASH` or `BAD_OPTION`. */
export function checkOptions(options: RingOptions): CheckedOptions {
  checkObject(options, ['hash', 'virtualNodes', 'zones']);
  const { hash = DEFAULT_HASH } = options;
  const { virtualNodes: usual, virtualNodesStep: step } = hashFunction(hash);
  const { virtualNodes = usual } = options;
  checkCount('virtualNodes', virtualNodes);
  if (virtualNodes % step === 0) return { hash, virtualNodes, zones: checkedZones(options.zones) };
  throw new RingError(
    'BAD_OPTION',
    `With ${hash}, virtualNodes must be a multiple of ${step}; got ${virtualNodes}.`,
  );
}

/** A copy without a prototype, since a node may have a name such as `constructor`. */
function checkedZones(zones: unknown): RingOptions['zones'] {
  if (zones === undefined) return undefined;
  if (isZones(zones)) return Object.freeze(Object.assign(Object.create(null), zones));
  throw new RingError(
    'BAD_OPTION',
    `zones must name the zone of each node, as in { n1: "a", n2: "b" }; got ${describe(zones)}.`,
  );
}

/** Throws `BAD_OPTION` unless `options` is an object with known names. An ignored option would place keys elsewhere than was meant. */
export function checkObject(options: unknown, known: readonly string[]): void {
  if (typeof options !== 'object' || options === null || Array.isArray(options))
    throw new RingError('BAD_OPTION', `Expected an object with options; got ${describe(options)}.`);
  const name = Object.keys(options).find((given) => !known.includes(given));
  if (name === undefined) return;
  const choice = known.length === 0 ? 'This method has no options.' : `Known: ${known.join(', ')}.`;
  throw new RingError('BAD_OPTION', `There is no option ${JSON.stringify(name)}. ${choice}`);
}

/** For a method without options. An index, which `map` adds, is not meant as one. */
export function checkNoOptions(surplus: unknown): void {
  if (surplus !== undefined && typeof surplus !== 'number') checkObject(surplus, []);
}

/** Throws `BAD_OPTION` unless the value is an integer above 0. */
export function checkCount(name: string, value: unknown): void {
  if (typeof value === 'number' && Number.isSafeInteger(value) && value > 0) return;
  throw new RingError('BAD_OPTION', `${name} must be a whole number above 0; got ${describe(value)}.`);
}

export function isZones(value: unknown): value is NonNullable<RingOptions['zones']> {
  const isPlain = Object.prototype.toString.call(value) === '[object Object]';
  return isPlain && Object.values(value as object).every((zone) => typeof zone === 'string' && zone !== '');
}

export function isHashName(value: unknown): value is HashName {
  return HASH_NAMES.some((name) => name === value);
}
