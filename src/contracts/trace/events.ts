/** Events of a running cluster: from the consensus cores and from the processes around them. */

import type { PaxosEvent, RaftEvent } from '../../protocols/consensus/events.js';
import type { LogIndex, NodeId, Term } from '../../protocols/consensus/types.js';
import type { ShardId } from '../shards/slots.js';

/** Events that only the process around a core can detect. `term` is null for engines without terms. */
type NodeEvent =
  /** `lastLogIndex`: null for a node without a log of its own. */
  | { readonly type: 'nodeStarted'; readonly term: Term | null; readonly lastLogIndex: LogIndex | null }
  /** The node may have lost acknowledged data and counts toward no quorum until the recovery ends. */
  | { readonly type: 'recoveryStarted'; readonly term: Term | null; readonly reason: string }
  | { readonly type: 'recoveryEnded'; readonly term: null }
  | { readonly type: 'nodeStopping'; readonly term: Term | null }
  | { readonly type: 'commitAdvanced'; readonly term: Term; readonly commitIndex: LogIndex }
  | {
      readonly type: 'snapshotTaken';
      readonly term: Term | null;
      readonly index: LogIndex;
      readonly bytes: number;
    }
  | { readonly type: 'peerUp'; readonly term: Term | null; readonly peer: NodeId }
  | { readonly type: 'peerDown'; readonly term: Term | null; readonly peer: NodeId }
  /** The complete list of injected faults has changed; it may be empty. */
  | { readonly type: 'faultsChanged'; readonly term: null; readonly faults: readonly string[] };

/** Everything that a replica of any engine reports. */
export type ReplicaEvent = (RaftEvent | PaxosEvent | NodeEvent) & {
  /** Present if the event is about the group of a shard, not about that of all nodes. */
  readonly shard?: ShardId;
};

/** Samples report the value of a counter. They are so frequent that they would bury all other events. */
export function isSample({ type }: ReplicaEvent): boolean {
  return type === 'commitAdvanced' || type === 'operationsChosen';
}

/** These concern every group of their node. */
const NODE_EVENTS: ReadonlySet<ReplicaEvent['type']> = new Set([
  'nodeStarted',
  'nodeStopping',
  'peerUp',
  'peerDown',
  'faultsChanged',
]);

export function isAboutNode({ type }: ReplicaEvent): boolean {
  return NODE_EVENTS.has(type);
}

/** Whether the event belongs to the story of a shard: it is about that shard, or about a whole node. Null: every event does. */
export function concernsShard(event: ReplicaEvent, shard: ShardId | null): boolean {
  return shard === null || event.shard === shard || isAboutNode(event);
}

/** An event with its node and time: one line of `conclave events`, one item of the `EVENTS` stream. */
export type ClusterEvent = ReplicaEvent & {
  /** Milliseconds since the epoch, on the clock of `node`. */
  readonly time: number;
  readonly node: NodeId;
  /** Counts up from 1 since the node's process started, so that readers of all its events can detect gaps. The proxy has some. */
  readonly sequence: number;
};

/** An object, so that a missing or unknown type does not compile. */
const TYPES: Readonly<Record<ReplicaEvent['type'], true>> = {
  roleChanged: true,
  termAdvanced: true,
  leaderChanged: true,
  electionStarted: true,
  voteAnswered: true,
  voteReceived: true,
  entriesDiscarded: true,
  configurationChanged: true,
  configurationCommitted: true,
  snapshotSendStarted: true,
  snapshotInstalled: true,
  snapshotTaken: true,
  transferStarted: true,
  transferEnded: true,
  nodeStarted: true,
  nodeStopping: true,
  commitAdvanced: true,
  peerUp: true,
  peerDown: true,
  faultsChanged: true,
  operationsChosen: true,
  ballotConflict: true,
  collectionStarted: true,
  collectionEnded: true,
  recoveryStarted: true,
  recoveryEnded: true,
};

export const EVENT_TYPES: readonly string[] = Object.keys(TYPES);
