/** The interface of a node's replica, for any engine, as used by a process and by the simulator. */

import { SLOW_MACHINE } from '../../../base/progress/timeouts.js';
import type { GroupId, NodeId, Term } from '../../../protocols/consensus/types.js';
import type { Engine } from './engine.js';
import type { Host } from './host.js';
import type { ReplicaMessage } from './replica-message.js';
import { hasTimedOut } from './timeouts.js';

const POLL_MS = 5;

export interface GroupRole {
  readonly groupId: GroupId;
  readonly leads: boolean;
}

export interface NodeReplica {
  readonly engine: Engine;
  /**
   * The names of nodes that were removed from the cluster for good, which is final. `configurationChanged` or
   * `configurationCommitted` reports new ones.
   */
  readonly formerMembers: readonly NodeId[];
  /** Null if the engine has no terms. */
  readonly term: Term | null;
  /** The replica does nothing before this. */
  start(): void;
  /**
   * In a new cluster, starts the first election if this node is the one that does, and a majority can answer. An election may
   * start at any time, so this only saves the wait for a leader that cannot exist yet. Null if it elects none.
   */
  readonly startFirstElection: ((isLinked: (peer: NodeId) => boolean) => void) | null;
  /** Receives a message from an authenticated peer. */
  receive(from: NodeId, message: ReplicaMessage): void;
  /** A long message is arriving from `peer` or, if that is this node, from one of its clients. Null without failure detection. */
  readonly noteActivity: ((peer: NodeId) => void) | null;
  /** The Raft groups that this node takes part in, unless their disk hangs. It may be called in the middle of a turn. */
  activeGroups?(): readonly GroupRole[];
  /** `peer` is in a long turn that makes progress, and has this role. */
  noteAlive?(peer: NodeId, role: GroupRole): void;
  /** The connection to `peer` came up. */
  peerUp(peer: NodeId): void;
  /** The connection to `peer` broke; messages in transit may be lost. */
  peerDown(peer: NodeId): void;
  /** The connection on which `peer` sends has closed, perhaps because its process has ended. */
  peerDisconnected?(peer: NodeId): void;
  /** The process that led `term` of a group is proven to have ended. Only a replica with read leases needs to know. */
  leaderEnded?(term: Term, groupId: GroupId): void;
  /** The wall clock may have jumped. Only a replica whose proxy relies on that clock needs to know. */
  clockChanged?(): void;
  /** Detects a disk that is full or fails, without waiting for the next write. */
  checkDisk(): void;
  /**
   * Waits until requests in progress are answered, then transfers leadership if this node leads. Each step
   * gives up after `timeoutMs`, so a node that should stop always does.
   */
  handOver(isConnected: (peer: NodeId) => boolean, timeoutMs: number): Promise<void>;
  /** The replica does nothing after this. */
  stop(): void;
  /** Resolves once all pending writes are durable and the files are closed. */
  close(): Promise<void>;
}

/** Resolves once `condition` holds, or after `timeoutMs`. */
export function waitUntil(
  condition: () => boolean,
  timeoutMs: number,
  host: Pick<Host, 'every' | 'nowMs'>,
): Promise<void> {
  const sinceMs = host.nowMs();
  return new Promise((resolve) => {
    if (condition()) {
      resolve();
      return;
    }
    const stopLooking = host.every(POLL_MS, () => {
      if (!condition() && !hasTimedOut(host, sinceMs, timeoutMs, SLOW_MACHINE)) return;
      stopLooking();
      resolve();
    });
  });
}

/** The settings of a replica that do not depend on its protocol. */
export interface CommonSettings {
  readonly id: NodeId;
  /** The other voters are lost for good, and this node continues without them: see `sole-voter.ts`. */
  readonly isSoleSurvivor?: boolean;
  /** The data folders of the other intact nodes, from which a sole survivor takes what is newer than its own. */
  readonly intactFolders?: readonly string[];
  /** Contains the folders `log` and `snapshots`. */
  readonly dataFolder: string;
  /** Milliseconds between two ticks of the core. */
  readonly tickMs: number;
  /** How long a client waits before it gets CLUSTERDOWN or UNKNOWNOUTCOME. */
  readonly requestTimeoutMs: number;
  /** Take a snapshot after this many bytes of log since the last one. */
  readonly snapshotLogBytes: number;
  /** While the data takes more memory than this, writes that add to it are rejected. Default: no limit. */
  readonly dataBytesMax?: number;
  /** Size of each log file; defaults to that of the `wal` module. */
  readonly segmentBytes?: number;
}
