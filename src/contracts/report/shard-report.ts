/** What a node of a cluster with shards adds to its report. */
import { ROLES } from '../../protocols/consensus/events.js';
import type { Holder } from '../shards/spread.js';
import {
  type Described,
  type Field,
  flag,
  listOf,
  mapOf,
  number,
  oneOf,
  optional,
  optionalNumber,
  optionalText,
  text,
  textOrNull,
} from './fields.js';

/** The numbers of a reply are whole. */
export const fraction: Field<number> = {
  write: (value) => String(value),
  read: (reply) => (typeof reply === 'string' && Number(reply) > 0 ? Number(reply) : undefined),
};

const holderFields = mapOf({ name: text, weight: fraction, zone: optionalText });

/** Only a cluster with zones has that field, also in the JSON of its status. */
const holder: Field<Holder> = {
  write: ({ name, weight, zone = null }) => holderFields.write({ name, weight, zone }),
  read: (reply) => {
    const read = holderFields.read(reply);
    return read && { name: read.name, weight: read.weight, ...(read.zone !== null && { zone: read.zone }) };
  },
};

/** This node's replica of one shard. The fields mean the same as in the report of the node. */
const REPLICA_FIELDS = {
  shard: number,
  role: oneOf(ROLES),
  isPreCandidate: optional(flag),
  term: number,
  leader: textOrNull,
  commitIndex: number,
  lastApplied: number,
  lastLogIndex: number,
  lastLogTerm: number,
  voters: listOf(text),
  learners: listOf(text),
  votersOutgoing: listOf(text),
  /** It is new or has lost data, and has no vote yet. */
  isRecovering: flag,
  /** Whether the members above are committed. */
  isCommitted: flag,
  /** The newest placement that the shard has acted on. */
  placementVersion: number,
  dataBytes: number,
  /** While it sends snapshots to other replicas. */
  snapshotBytesSent: optionalNumber,
};

export const SHARDING_FIELDS = {
  shards: number,
  replicas: number,
  redirects: flag,
  /** The newest placement that this node knows to be committed, with its algorithm and the nodes that it is made of. */
  placementVersion: number,
  placementAlgorithm: number,
  holders: listOf(holder),
  /** In the order of the shards. */
  held: listOf(mapOf(REPLICA_FIELDS)),
};

export type ReplicaReport = Described<typeof REPLICA_FIELDS>;
export type ShardingReport = Described<typeof SHARDING_FIELDS>;
