/**
 * The input of the dashboard's model: events and reports of nodes, each with its time. Live clusters and
 * replayed simulations produce the same observations; the model has no clock of its own.
 */

import type { BinaryString } from '../../base/resp/reply.js';
import type { EngineName } from '../../contracts/report/engines.js';
import type { LongScript } from '../../contracts/report/long-script.js';
import type { ObservedEtcd, ObservedPaxos, ObservedRaft } from '../../contracts/report/node-report.js';
import type { HeldRegister } from '../../contracts/report/paxos-report.js';
import type { UsageReport } from '../../contracts/report/usage-report.js';
import type { ShardId } from '../../contracts/shards/slots.js';
import type { BallotFact } from '../../contracts/trace/ballots/ballot-fact.js';
import type { ClusterEvent } from '../../contracts/trace/events.js';
import type { SentMessage } from '../../contracts/trace/peer-message.js';
import type { ZoneSettings } from '../../contracts/zones/zone-delay.js';
import type { EndpointStatus, Mode } from './status.js';

/** `unknown`: not checked yet. */
export type ProcessState = 'running' | 'paused' | 'stopped' | 'crashed' | 'unknown';

export type RaftReport = ObservedRaft;
export type PaxosReport = ObservedPaxos;
export type EtcdReport = ObservedEtcd;
export type NodeReport = RaftReport | PaxosReport | EtcdReport;

export type Observation =
  | { readonly type: 'event'; readonly event: ClusterEvent }
  | {
      readonly type: 'report';
      readonly node: string;
      /**
       * Milliseconds since the epoch, or of virtual time; never later than the state that the report
       * describes.
       */
      readonly timeMs: number;
      readonly process: ProcessState;
      readonly pid: number | null;
      /** Null if the node did not answer. */
      readonly report: NodeReport | null;
      /** Its injected faults if it did not answer, which may be the reason. */
      readonly savedFaults?: readonly string[];
      /** It is a member of etcd that the gateway has no address for. */
      readonly isHidden?: boolean;
      /** Why the gateway cannot connect to any member of etcd, as in its report. */
      readonly obstacle?: string | undefined;
    }
  | ({ readonly type: 'usage' } & ObservedUsage)
  /** Sent while there are any, and once after the last has ended. */
  | { readonly type: 'longScripts'; readonly timeMs: number; readonly scripts: readonly LongScript[] }
  /** The state of the endpoint has changed. It is null if the endpoint was removed. */
  | { readonly type: 'endpoint'; readonly timeMs: number; readonly endpoint: EndpointStatus | null }
  /** The membership has changed: the nodes moved to other ports, or the cluster was recreated. */
  | { readonly type: 'membership'; readonly timeMs: number; readonly membership: Membership }
  /** The cluster does not exist or cannot be read, until the next `membership`. */
  | { readonly type: 'absent'; readonly timeMs: number; readonly text: string }
  | ({ readonly type: 'message' } & SentMessage)
  | { readonly type: 'ballot'; readonly timeMs: number; readonly fact: BallotFact }
  /** An action of the dashboard on the cluster, as a sentence. */
  | { readonly type: 'action'; readonly timeMs: number; readonly text: string; readonly failed: boolean };

/** How applications use a node, or the gateway of an attached cluster. It is observed about once a second. */
export interface ObservedUsage {
  readonly timeMs: number;
  readonly host: string;
  readonly port: number;
  readonly usage: UsageReport | 'unreachable';
}

/** The nodes of the cluster; known before anything is observed. */
export interface Membership extends ZoneSettings {
  readonly cluster: string;
  /** Distinguishes two clusters of the same name; left out where there is only one, as in a replay. */
  readonly identity?: string;
  readonly engine: EngineName;
  /** The number of shards; left out if the cluster has none. */
  readonly shards?: number | undefined;
  readonly mode?: Mode;
  /** The node that holds the connections of the endpoint. */
  readonly proxy?: string | undefined;
  readonly nodes: readonly {
    readonly id: string;
    readonly port: number | null;
    readonly zone?: string | undefined;
  }[];
}

export interface RegisterInspection {
  readonly key: string;
  readonly acceptors: readonly HeldRegister[];
}

export interface Inspection {
  /** The newest entries of its log, oldest first. */
  readonly entries: readonly { readonly index: number; readonly term: number; readonly text: string }[];
  /** The last lines of its log file, oldest first. */
  readonly lines: readonly { readonly timeMs: number; readonly text: string; readonly isBad: boolean }[];
}

/** A write whose entry is looked for in a Raft log. */
export interface SoughtWrite {
  readonly command: readonly BinaryString[];
  /** The first index that its entry can have. */
  readonly fromIndex: number;
  readonly shard: ShardId | undefined;
}

/** By Log Matching, the two identify an entry in every log. */
export interface EntryPosition {
  readonly index: number;
  readonly term: number;
}
