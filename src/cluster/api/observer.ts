/** Ways to observe a cluster: events, log files of its nodes, and the steps of single commands. */

import type { ClientsReport } from '../../contracts/report/client-report.js';
import type { LongScript } from '../../contracts/report/long-script.js';
import type { TlsMistake } from '../../contracts/report/tls-mistakes.js';
import type { Unsupported } from '../../contracts/report/unsupported.js';
import type { ShardId } from '../../contracts/shards/slots.js';
import type { NodePresence } from '../../contracts/trace/command/command-trace.js';
import type { ClusterEvent } from '../../contracts/trace/events.js';
import type { MissedCommands, SeenCommand } from '../../contracts/trace/seen-commands.js';
import type { PlacedStep } from '../../contracts/trace/steps.js';
import type {
  EntryPosition,
  Inspection,
  Observation,
  RegisterInspection,
  SoughtWrite,
} from './observation.js';

export type LogLevel = 'trace' | 'debug' | 'info' | 'warn' | 'error' | 'fatal';

export interface LogLine {
  /** The line as in the file, without the line break. */
  readonly raw: string;
  /** Milliseconds since the epoch; null if the logger did not write the line. */
  readonly time: number | null;
  /** Null if the logger did not write the line. */
  readonly level: LogLevel | null;
  readonly message: string;
  /** All other fields of the line. */
  readonly fields: Readonly<Record<string, unknown>>;
}

export interface NodeLogLine extends LogLine {
  readonly node: string;
  /** Milliseconds since the epoch; a line without a time has that of the line before it. */
  readonly sortTime: number;
}

export interface LogFilter {
  /** Called with a file whose older lines are not read, although they may match. */
  readonly onOmitted?: (node: string, file: string) => void;
  /** Leaves out earlier lines. Milliseconds since the epoch. */
  readonly sinceMs?: number | undefined;
  /** Leaves out lines whose raw text does not match. */
  readonly pattern?: RegExp | undefined;
  /** Keeps only the newest of the matching lines that exist already. */
  readonly limit?: number | undefined;
}

interface EventScope {
  /**
   * Only the events of this shard and those about whole nodes, such as a start or a lost connection. By default all: those of a
   * shard then have `shard`, and other elections and commits are those of the metadata group.
   */
  readonly shard?: ShardId | undefined;
}

export interface RecentEvents extends EventScope {
  /** Null: all nodes. */
  readonly nodes: readonly string[] | null;
  readonly count: number;
  readonly timeoutMs: number;
  /** Called for each node that does not answer, if another one does. */
  readonly onMissing?: (node: string) => void;
  /** Chooses from all events that the nodes remember, ordered by time; by default all. */
  readonly choose?: (events: readonly ClusterEvent[]) => readonly ClusterEvent[];
}

export interface FollowedEvents extends EventScope {
  /** How often to look for new members. Their events are shown later, but not lost. */
  readonly membersCheckMs?: number;
  /** Null: all nodes, including those that join later. */
  readonly nodes: readonly string[] | null;
  /** How many past events to report first, from all nodes together. */
  readonly recentCount: number;
  /** Chooses the past events to report; by default all. */
  readonly accepts?: (event: ClusterEvent) => boolean;
  readonly onEvent: (event: ClusterEvent) => void;
}

export interface FollowedCommands {
  /** For each node. It counts the others as missed, except for errors and slow commands. Default: no limit. */
  readonly perSecondMax?: number;
  readonly onSeen: (seen: SeenCommand | MissedCommands) => void;
  /**
   * Gets a sentence when a node can no longer be followed, or can again. `gap` says it in the past tense, for a list of
   * commands in which it stays after the node is back.
   */
  readonly onNotice: (text: string, gap?: string) => void;
  /** Called after each attempt to follow a node, and when its connection ends. */
  readonly onState?: (node: string, isFollowed: boolean) => void;
}

export interface EventStream {
  /** Resolves once the stream is closed. Rejects with `ClientError` if a node can never be followed. */
  readonly ended: Promise<void>;
  close(): void;
}

export interface NodeClients extends ClientsReport {
  readonly node: string;
  /** Why its clients are not known, such as `does not answer`; null if they are. */
  readonly failure: string | null;
}

/** The steps of the nodes for a command. */
export interface Steps {
  /** In the order of arrival; the steps of each node are in order. */
  readonly steps: readonly PlacedStep[];
  /**
   * Whether this node has reported its steps from the start; if not, whether anything answers on its port.
   */
  presenceOf(node: string): NodePresence;
  /** Nodes that stopped reporting, because they went down or sent more than could be read. */
  readonly lost: readonly string[];
  close(): void;
}

/**
 * Totals over all nodes since they started. The difference of two readings is the cost of the work in
 * between.
 */
export interface Counters {
  readonly messagesSent: number;
  readonly bytesSent: number;
  readonly fsyncs: number;
}

/** The counters of a single node, and what its process uses. */
export interface NodeCounters extends Counters {
  readonly id: string;
  /** User and system time since the process started. */
  readonly cpuMs: number;
  readonly rssBytes: number;
}

/**
 * Keeps its connections open, so that reading is cheap. Both methods reject with `ClientError` if a node does not
 * answer.
 */
export interface CountersReader {
  read(): Promise<Counters>;
  readEach(): Promise<readonly NodeCounters[]>;
  close(): void;
}

/** A cluster that is being observed. */
export interface Observing {
  /** Whether messages between nodes are observed, too. Nodes report them only then, and thin them out under load. */
  showMessages(isShown: boolean): void;
  close(): void;
}

export interface Observer {
  /** Oldest first. Rejects with `ClientError` only if no node answers. */
  recentEvents(options: RecentEvents): Promise<readonly ClusterEvent[]>;
  /** Follows all nodes; those that are down join when they are back. Runs until `close` is called. */
  followEvents(options: FollowedEvents): Promise<EventStream>;
  /** Follows the commands of applications on all nodes, likewise. Resolves once those that answer are followed. */
  followCommands(options: FollowedCommands): Promise<EventStream>;
  /**
   * Reports the unsupported commands that applications send from now on, some of them repeatedly. It opens no connection, and throws the
   * errors of the file system. Call the result once: it reports the rest and stops, even if the cluster is gone.
   */
  followUnsupported(report: (unsupported: Unsupported) => void): () => void;
  /** Reports the first incident from now on, if there is one, and every mistake of a client with TLS. Otherwise it works like `followUnsupported`. */
  followIncidents(
    report: (incident: Incident) => void,
    note?: (mistake: TlsMistake) => void,
  ): Promise<() => void>;
  /** All log lines so far, oldest first, including those of nodes that are down. `nodes`: see `RecentEvents`. */
  readLogs(nodes: readonly string[] | null, filter: LogFilter): Promise<readonly NodeLogLine[]>;
  /** Like `readLogs`, then reports every new line until `signal` is aborted. `nodes`: see `FollowedEvents`. */
  followLogs(
    nodes: readonly string[] | null,
    filter: LogFilter,
    onLine: (line: NodeLogLine) => void,
    signal: AbortSignal,
  ): Promise<void>;
  /**
   * Reports every change of the cluster and its nodes, even if the cluster is deleted, recreated under the
   * same name, or moved to other ports. With `shard`, reports, events and messages are those of its replicas, and a node without
   * one has no report.
   */
  observe(observe: (observation: Observation) => void, shard?: ShardId): Promise<Observing>;
  /**
   * The newest entries of a node's replicated log, and the last lines of its log file. Leaves out what is not
   * available. With `shard`, the entries are those of its replica.
   */
  inspectNode(node: string, shard?: ShardId): Promise<Inspection>;
  /** Ten entries of a node's Raft log from an index on, or the newest ones (null). Rejects if the node does not answer. */
  inspectLog(node: string, from: number | null, shard?: ShardId): Promise<Inspection['entries']>;
  /** The newest entry of a node's Raft log that has the command; null if there is none. Rejects if the node does not answer. */
  findWrite(node: string, write: SoughtWrite): Promise<EntryPosition | null>;
  /** The register of `key` first, unless it is empty, then some others. Rejects if no node answers. */
  inspectRegisters(key: string): Promise<readonly RegisterInspection[]>;
  /** Those that run at present. It asks no node. */
  longScripts(): readonly LongScript[];
  /** The applications' connections to each member. */
  listClients(timeoutMs: number): Promise<readonly NodeClients[]>;
  /** Rejects with `ClientError` unless every node answers. The caller closes it. */
  counters(): Promise<CountersReader>;
  /** Nodes that do not answer in time are not followed. */
  steps(timeoutMs: number): Promise<Steps>;
}

/** A failure of the cluster that the user has not asked for. */
export interface Incident {
  readonly cause: 'outage' | 'limit' | 'script' | 'ended' | 'paused';
  /** The processes that have ended or are paused, named as in a sentence. */
  readonly processes: readonly string[];
  /** What a client has seen, as a sentence without its period; null if that is not known. */
  readonly effect: string | null;
}
