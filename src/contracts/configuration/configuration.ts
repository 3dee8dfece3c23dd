/** The configuration of a node at startup: the format of the file that the cluster manager writes for it. */

import type { MemberAddress, NodeId } from '../../protocols/consensus/types.js';
import type { PastBeginning } from '../past/past.js';
import type { EngineName } from '../report/engines.js';
import type { StoredSettings } from '../settings/cluster-settings.js';
import type { Sharding } from '../shards/slots.js';

/**
 * Next to the configuration of a node: which process runs as the node. Without this file, no process is
 * expected.
 */
export const PROCESS_FILE = 'process.json';
/** Also in the folder of a node. */
export const CONFIGURATION_FILE = 'node.json';
export const LOG_FILE = 'node.log';
/** The endpoint has this file instead of a configuration. */
export const ENDPOINT_FILE = 'endpoint.json';

/** An empty file beside `PROCESS_FILE`. A node renews its modification time while it makes progress with long work. */
export const PROGRESS_FILE = 'progress';

/** Next to the configuration of a node that runs an etcd process: the settings of that, in the format of etcd. */
export const ETCD_FILE = 'etcd.json';
/** In the data folder of a gateway to an attached etcd: the id of that cluster, in hexadecimal. */
export const ETCD_CLUSTER_FILE = 'etcd-cluster-id';

/**
 * Next to the configuration of a node: its injected faults, as described in `contracts/faults/saved-fault.ts`. The node reads the
 * folder when it starts and whenever it gets `FAULTS_SIGNAL`, then writes the ids of the faults in force to `FAULTS_ACTIVE_FILE`
 * in the same folder, one per line, in alphabetical order.
 */
export const FAULTS_FOLDER = 'faults';
export const FAULTS_ACTIVE_FILE = 'active';

/** Ignored by default, so a node of an older version survives it. */
export const FAULTS_SIGNAL = 'SIGWINCH';

/** The code in the last line that a node logs if it was removed from its cluster. */
export const REMOVED_CODE = 'NODE_REMOVED';

/**
 * In the data folder of a node that is to continue alone, because the other voters are lost for good. The node acts on it
 * once, and removes it before it does anything else.
 */
export const SURVIVOR_FILE = 'sole-survivor';

/** An empty file in the data folder. With the version in its name, it cannot be half written. */
export const CLUSTER_VERSION_PREFIX = 'cluster-version-';

export type { MemberAddress };

/** One node's own view of its cluster. Ports and folders are fixed: a node never chooses them itself. */
export interface NodeConfiguration extends StoredSettings {
  /** Format of this file. A node rejects versions that it does not know. */
  readonly version: number;
  readonly clusterName: string;
  /** Random, created once per cluster: keeps nodes of different clusters apart. */
  readonly clusterId: string;
  /** Hexadecimal, 32 bytes. Peers prove to each other that they know it. */
  readonly clusterSecret: string;
  readonly nodeId: NodeId;
  readonly engine: EngineName;
  /** Every member, including this node. */
  readonly members: readonly MemberAddress[];
  /** The voters of the cluster when it was created. All later members are in the data. */
  readonly founders: readonly NodeId[];
  /** Absolute; holds the log, the snapshots and the lock. */
  readonly dataFolder: string;
  readonly heartbeatMs: number;
  /** The shortest election timeout. Each timeout is drawn between this and twice this. */
  readonly electionTimeoutMs: number;
  /** How long each message to a peer takes on purpose, so that people can follow it; 0: as fast as it goes. */
  readonly messageDelayMs: number;
  /** Clients must AUTH with it; null: no password, loopback only. */
  readonly password: string | null;
  readonly limits: NodeLimits;
  /** The node writes its files without syncing them, so they survive its process but not a power failure. */
  readonly skipsSync?: boolean | undefined;
  /** The cluster is ephemeral or temporary, so the node keeps no past. */
  readonly ephemeral?: boolean | undefined;
  /** The node does not read it. It is here so that a lost record of the cluster can be restored with it. */
  readonly pastBeginning?: PastBeginning | undefined;
  /** See `contracts/past/revision-offset.ts`. */
  readonly revisionOffset?: number | undefined;
  /** The member that holds the connections of the endpoint. On etcd, it is the one node that runs no member. */
  readonly proxy?: NodeId | undefined;
  /** Only under Raft. Left out: every node has every key. */
  readonly sharding?: Sharding | undefined;
  /** The algorithm by which the founders place the shards; 1 if left out. */
  readonly firstPlacementAlgorithm?: number | undefined;
  /** Only for the engine `etcd`: how to reach the cluster that has the data. */
  readonly etcd?: EtcdAccess;
  /** The cluster of this home that was the first on the same prefix of the same etcd; left out if that is this one. */
  readonly firstOnPrefix?: string | undefined;
  /**
   * The etcd program, for a node that runs a member of etcd as a second process: the one at the first endpoint.
   * Its settings are in `ETCD_FILE`. Null or left out if etcd runs elsewhere.
   */
  readonly etcdProgram?: string | null;
  /** Only while that etcd may have TCP ports in its data. */
  readonly formerPorts?: FormerPorts | undefined;
  /** Stop once no client was connected for this long; null or left out: keep running. */
  readonly idleMsMax?: number | null;
  /** Applications see one Redis without cluster support. Only for the gateway to an attached etcd, which has no endpoint. */
  readonly isStandalone?: true | undefined;
}

export interface FormerPorts {
  /** The members of etcd, each with its port for peers and that for clients. */
  readonly members: readonly (MemberAddress & { readonly etcdPort: number })[];
}

/** Whether the node is the gateway to an etcd that others operate. */
export function isAttached({
  engine,
  etcdProgram,
}: Pick<NodeConfiguration, 'engine' | 'etcdProgram'>): boolean {
  return engine === 'etcd' && !etcdProgram;
}

/** All files are absolute paths. */
export interface EtcdAccess {
  /**
   * The client URLs of the members, such as `https://10.0.0.1:2379`. The node prefers the first one, and uses the others
   * while that does not answer.
   */
  readonly endpoints: readonly string[];
  /** Keys of this cluster start with it. Other keys are neither seen nor changed. */
  readonly prefix: string;
  /**
   * Whether the user has given the prefix to `attach`, and so means to share it if another name owns it. Left out for a cluster that
   * had its prefix before prefixes had owners, and for an etcd that conclave runs. Their gateways are never refused.
   */
  readonly prefixOrigin?: 'default' | 'given' | undefined;
  /** The certificate that signed those of the members; null: the usual authorities. */
  readonly caFile: string | null;
  /** The certificate and the key with which the node identifies itself; null if etcd does not ask for one. */
  readonly certificateFile: string | null;
  readonly keyFile: string | null;
  /** Null: without authentication, or by certificate. */
  readonly user: string | null;
  /** Contains the password of `user`. Only its owner may read it (mode 600). */
  readonly passwordFile: string | null;
  /** The user's own file, of which `passwordFile` is a copy. It is read again when etcd rejects the password. */
  readonly passwordSource?: string | undefined;
}

/** Limits on what clients may request from a node. */
export interface NodeLimits {
  readonly connectionsMax: number;
  /** One whole RESP request. */
  readonly requestBytesMax: number;
  /** Unanswered requests of one connection. */
  readonly pipelineDepthMax: number;
  /** Replies built for one connection that have to wait, and out-of-band data that it has not read. */
  readonly outputBytesMax: number;
  /** Requests of all connections together: incomplete, queued by MULTI, or not answered yet. */
  readonly inputBytesTotalMax: number;
  /** Unread replies of all connections together. Their spools may hold as much again. */
  readonly outputBytesTotalMax: number;
  /** How long a request may stay incomplete before the connection is closed. */
  readonly halfRequestMs: number;
  /** How long a client waits for the cluster before it gets CLUSTERDOWN or UNKNOWNOUTCOME. */
  readonly requestTimeoutMs: number;
  /** A new snapshot is taken after this many bytes of log, or earlier if they are slow to apply. */
  readonly snapshotLogBytes: number;
}
