/**
 * The part of a node's status that every engine shares: its place in the cluster, its process and its peers.
 */
import { LINK_CONDITIONS } from '../faults/faulty-link.js';
import {
  type Described,
  flag,
  listOf,
  mapOf,
  number,
  oneOf,
  optionalList,
  optionalNumber,
  orElse,
  text,
} from './fields.js';

const PEER_FIELDS = {
  id: text,
  /** Whether this node can send to the peer. */
  connected: flag,
  /** How faults injected at this node affect messages to the peer (`sending`) and from it (`receiving`). */
  sending: orElse(oneOf(LINK_CONDITIONS), 'ok'),
  receiving: orElse(oneOf(LINK_CONDITIONS), 'ok'),
};
const MEMBER_FIELDS = { id: text, host: text, port: number, peerPort: number };

export const PROCESS_FIELDS = {
  cluster: text,
  clusterId: text,
  pid: number,
  uptimeMs: number,
  rssBytes: number,
  /** The memory that keys and values take, and its limit. Null for a gateway, and for a node of an older version. */
  dataBytes: optionalNumber,
  dataBytesMax: optionalNumber,
  /**
   * The longest time within the last minute that the node answered no one, because it was busy or suspended.
   * Null for a simulated node, and for a node of an older version.
   */
  longestPauseMs: orElse<number | null>(number, null),
  host: text,
  port: number,
  peerPort: number,
  /** The other members, and nodes that are connected without being members (yet). */
  peers: listOf(mapOf(PEER_FIELDS)),
  /** Every member with its address, including this node. Older versions do not send this field. */
  members: optionalList(mapOf(MEMBER_FIELDS)),
  /** Injected faults. A node that is `isolated` loses every message to and from its peers. */
  faults: listOf(text),
  conclaveVersion: orElse(text, '0.1.0'),
  /** Which kinds of entry the cluster may use. It rises once all members support the next one. */
  clusterVersion: orElse(number, 1),
  /** See `write-ids.ts`. Null for an engine without receipts, and for a node of an older version. */
  writeNumberMin: optionalNumber,
};

export type ProcessReport = Described<typeof PROCESS_FIELDS>;

/** What can be observed of a node besides its engine, whether it is a real process or simulated. */
export interface ObservedProcess extends Pick<ProcessReport, 'faults' | 'longestPauseMs' | 'peers'> {
  /** Null for a simulated node. */
  readonly uptimeMs: number | null;
  readonly rssBytes: number | null;
}

/**
 * Whether a pause came close to causing an election. After more than half an election timeout, a leader has
 * little time left for its next heartbeat.
 */
export function isLongPause(pauseMs: number | null, electionTimeoutMs: number): pauseMs is number {
  return pauseMs !== null && pauseMs > electionTimeoutMs / 2;
}
