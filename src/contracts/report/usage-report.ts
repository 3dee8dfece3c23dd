/** How applications use one node: the reply to `TRACE USAGE`. */
import { type Described, listOf, mapOf, number } from './fields.js';

/** The keys of all databases in one replica. */
const KEY_COUNT_FIELDS = {
  /** 0 in a cluster without shards. */
  shard: number,
  /** The last applied entry when they were counted; 0 if that is unknown, as under Paxos. */
  index: number,
  keys: number,
};

export const USAGE_FIELDS = {
  uptimeMs: number,
  clients: number,
  /** When an application last disconnected, or else when the node started, since the epoch. */
  lastUsedMs: number,
  /** Commands since the node started. Only the node that a client is connected to counts them. */
  reads: number,
  writes: number,
  keyCounts: listOf(mapOf(KEY_COUNT_FIELDS)),
};

export type KeyCount = Described<typeof KEY_COUNT_FIELDS>;
export type UsageReport = Described<typeof USAGE_FIELDS>;
