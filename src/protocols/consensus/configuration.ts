/**
 * Creates and encodes configurations. The log, snapshots and messages use the same bytes: JSON in UTF-8.
 * Unknown fields are ignored, so that later versions can add some.
 */
import { membersOf } from './quorum.js';
import type { Configuration, MemberAddress, NodeId, PlacementNote } from './types.js';

/** The configuration of a new cluster, in which every node is a voter. */
export function newConfiguration(
  voters: readonly NodeId[],
  addresses: readonly MemberAddress[] = [],
): Configuration {
  return { voters, votersOutgoing: [], learners: [], removed: [], addresses };
}

/** Leaves out `removed` and `addresses` if they are empty, so that equal configurations have equal bytes in every stored log. */
export function encodeConfiguration(configuration: Configuration): Uint8Array {
  const { voters, votersOutgoing, learners, removed, addresses, placement, mayRejoin } = configuration;
  const former = removed.length === 0 ? {} : { removed };
  const known = addresses.length === 0 ? {} : { addresses };
  const fields = { voters, votersOutgoing, learners, ...former, ...known, placement, mayRejoin };
  return Buffer.from(JSON.stringify(fields), 'utf8');
}

/** Null if `data` is not a valid configuration. */
export function decodeConfiguration(data: Uint8Array): Configuration | null {
  const fields = parseObject(data);
  if (fields === null) return null;
  const { voters, votersOutgoing, learners, removed = [], addresses = [], placement, mayRejoin } = fields;
  if (!isListOf(voters, isText) || !isListOf(votersOutgoing, isText) || !isListOf(learners, isText))
    return null;
  if (!isListOf(removed, isText) || !isListOf(addresses, isAddress)) return null;
  if (placement !== undefined && !isPlacement(placement)) return null;
  const ofShards = {
    ...(placement && { placement }),
    ...(mayRejoin === true && { mayRejoin: true as const }),
  };
  return { voters, votersOutgoing, learners, removed, addresses, ...ofShards };
}

/** Returns `configuration` with the addresses from `known`. Members missing there keep their own. */
export function withAddresses(configuration: Configuration, known: readonly MemberAddress[]): Configuration {
  if (known.length === 0) return configuration;
  const candidates = [...known, ...configuration.addresses];
  const addresses = membersOf(configuration).flatMap((id) => candidates.find((one) => one.id === id) ?? []);
  return { ...configuration, addresses };
}

function parseObject(data: Uint8Array): Readonly<Record<string, unknown>> | null {
  try {
    const text = Buffer.from(data.buffer, data.byteOffset, data.byteLength).toString('utf8');
    const value: unknown = JSON.parse(text);
    return typeof value === 'object' && value !== null ? (value as Record<string, unknown>) : null;
  } catch {
    return null;
  }
}

function isListOf<Item>(value: unknown, isItem: (item: unknown) => item is Item): value is readonly Item[] {
  return Array.isArray(value) && value.every(isItem);
}

function isText(value: unknown): value is string {
  return typeof value === 'string';
}

function isPlacement(value: unknown): value is PlacementNote {
  if (typeof value !== 'object' || value === null) return false;
  const { algorithm = 1, version, weights = {}, zones = {} } = value as Partial<Record<string, unknown>>;
  if (!Number.isInteger(version) || !Number.isInteger(algorithm)) return false;
  if (typeof weights !== 'object' || weights === null) return false;
  if (typeof zones !== 'object' || zones === null || !Object.values(zones).every(isText)) return false;
  return Object.values(weights).every((weight) => typeof weight === 'number' && weight > 0);
}

function isAddress(value: unknown): value is MemberAddress {
  if (typeof value !== 'object' || value === null) return false;
  const { id, host, clientPort, peerPort, zone = '' } = value as Partial<Record<string, unknown>>;
  return [id, host, zone].every(isText) && Number.isInteger(clientPort) && Number.isInteger(peerPort);
}
