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
  text,
} from './fields.js';

const PEER_FIELDS = {
  id: text,
  /** Whether this node can send to the peer. */
  connected: flag,
  /** How faults injected at this node affect messages to the peer (`sending`) and from it (`receiving`). */
  sending: oneOf(LINK_CONDITIONS),
  receiving: oneOf(LINK_CONDITIONS),
};
const MEMBER_FIELDS = { id: text, host: text, port: number, peerPort: number };

export const PROCESS_FIELDS = {
  cluster: text,
  clusterId: text,
  pid: number,
  uptimeMs: number,
  rssBytes: number,
  /** The memory that keys and values take, and its limit. Null for a gateway. */
  dataBytes: optionalNumber,
  dataBytesMax: optionalNumber,
  /**
   * The longest time within the last minute that the node answered no one, because it was busy or suspended.
   * Null for a simulated node.
   */
  longestPauseMs: optionalNumber,
  host: text,
  port: number,
  peerPort: number,
  /** The other members, and nodes that are connected without being members (yet). */
  peers: listOf(mapOf(PEER_FIELDS)),
  /** Every member with its address, including this node. */
  members: optionalList(mapOf(MEMBER_FIELDS)),
  /** Injected faults. A node that is `isolated` loses every message to and from its peers. */
  faults: listOf(text),
  conclaveVersion: text,
  /** Which kinds of entry the cluster may use. It rises once all members support the next one. */
  clusterVersion: number,
  /** See `write-ids.ts`. Null for an engine without receipts. */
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
