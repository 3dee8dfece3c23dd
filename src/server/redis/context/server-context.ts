/** What commands can access: the node, its engine and its clients. */

import type { EventLoop } from '../../../base/host/event-loop.js';
import type { CommandSpecification } from '../../../base/resp/catalog/specification.js';
import type { BinaryString, ErrorReply, Reply } from '../../../base/resp/reply.js';
import type { NodeConfiguration } from '../../../contracts/configuration/configuration.js';
import type { Limit } from '../../../contracts/recording/recording.js';
import type { PeerLink, PeerTraffic } from '../../../contracts/report/peer-traffic.js';
import type { ProcessReport } from '../../../contracts/report/process-report.js';
import type { MemberAddress, NodeId } from '../../../protocols/consensus/types.js';
import type { Engine } from '../../replica/contract/engine.js';
import type { Sightings } from '../../replica/contract/sightings.js';
import type { StepFeed } from '../../replica/contract/step-feed.js';
import type { SubscriberCounts } from '../../replica/contract/subscriber-counts.js';
import type { BlockedClients } from '../../replica/services/blocking/blocked-clients.js';
import type { EventFeed } from '../../replica/services/feeds/event-feed.js';
import type { MessageFeed } from '../../replica/services/feeds/message-feed.js';
import type { Tracking } from '../../replica/services/tracking/tracking.js';
import type { NodeWatchers } from '../../replica/services/watch/open-watchers.js';
import type { Requester, SingleCommand, WatchedKey } from '../../store/command.js';
import type { Interpreter } from '../../store/commands/scripts/interpreter.js';
import type { SyncCount } from '../../wal/files/counted-syncs.js';
import type { ClientFaults } from '../faults/client-faults.js';
import type { CommandFaults } from '../faults/command-faults.js';
import type { SentCommand } from '../faults/command-match.js';
import type { Migrations } from '../faults/migrations.js';
import type { RedisFaults } from '../faults/redis-faults.js';
import type { FrontEndHost } from '../host.js';
import type { ClientMemory } from '../limits/client-memory.js';
import type { ClientPause } from '../limits/client-pause.js';
import type { WriteWindow } from '../limits/write-window.js';
import type { AllObservers } from '../monitoring/all-observers.js';
import type { CommandFollowers } from '../monitoring/command-followers.js';
import type { Monitors } from '../monitoring/monitors.js';
import type { NodeIncidents } from '../monitoring/node-incidents.js';
import type { SlowLog } from '../monitoring/slow-log.js';
import type { UnsupportedCommands } from '../monitoring/unsupported-commands.js';
import type { KeyspaceNotifications } from '../pubsub/keyspace-notifications.js';
import type { SentinelClients } from '../pubsub/sentinel-clients.js';
import type { SharedNotes } from '../pubsub/shared-notes.js';
import type { SubscriberCensus } from '../pubsub/subscriber-census.js';
import type { Subscriptions } from '../pubsub/subscriptions.js';
import type { ClientOutput, PushOrder } from '../replies/client-output.js';
import type { ReplySlot } from '../replies/reply-queue.js';
import type { ClientCache } from './client-cache.js';
import type { ClientData } from './client-data.js';
import type { CommandStatistics } from './command-statistics.js';
import type { ConnectionState } from './connection-state.js';
import type { FollowedFeeds } from './followed-feeds.js';
import type { IdleTimeout } from './idle-timeout.js';
import type { Keepalive } from './keepalive.js';
import type { KeyLookups } from './key-lookups.js';
import type { Request } from './request.js';
import type { ServerStatistics } from './server-statistics.js';
import type { Usage } from './usage.js';

export interface NodeInformation {
  /** Forty hexadecimal digits, new at each start. */
  readonly runId: string;
  /** Monotonic milliseconds when the process started. */
  readonly startedMs: number;
  /** Version of conclave. */
  readonly version: string;
  /** The version in force. Nodes learn of it at different moments, so it must not affect how an entry is applied. */
  clusterVersion(): number;
  /** Where this node listens. */
  readonly address: MemberAddress;
  /** According to the configuration in force, including this node. */
  members(): readonly MemberAddress[];
  /** The other members, and nodes that are connected without being members. */
  peers(): ProcessReport['peers'];
  /** A gateway to etcd has none. */
  links(): readonly PeerLink[];
  /** The counts of a peer, or by default those of this node. */
  subscribersOf(node?: NodeId): SubscriberCounts;
  readonly traffic: Readonly<PeerTraffic>;
  readonly disk: Readonly<SyncCount>;
  /** How far the wall clock of this node is ahead of that of the machine, by injected faults. */
  clockAheadMs(): number;
  /** See `LoopPauses`. */
  longestPauseMs(): number;
}

/** The commands that a server supports. */
export interface CommandCatalog {
  all(): readonly CommandSpecification[];
  /** The case of `name` does not matter. */
  find(name: BinaryString): CommandSpecification | undefined;
}

/** What the node gives to its server of clients. */
export interface ClientServerOptions extends FrontEndHost {
  readonly configuration: NodeConfiguration;
  readonly engine: Engine;
  readonly loop: EventLoop;
  /** For dry runs. */
  readonly interpreter: Interpreter;
  readonly events: EventFeed;
  readonly steps: StepFeed;
  readonly messages: MessageFeed;
  readonly information: NodeInformation;
  readonly sightings: Sightings;
  readonly unsupported: UnsupportedCommands;
  /** Call this when a long request is arriving: the node may be busy with it for a while. */
  expectLongWork(): void;
}

export interface ServerContext extends ClientServerOptions {
  readonly clientFaults: ClientFaults;
  readonly commandFaults: CommandFaults;
  readonly redisFaults: RedisFaults;
  readonly migrations: Migrations;
  readonly statistics: ServerStatistics;
  readonly catalog: CommandCatalog;
  readonly pause: ClientPause;
  /** See `ClientDrains`. */
  readonly drains: { all(holder: object): Promise<void>; ofEndpoint(): Promise<void> };
  readonly blockedClients: BlockedClients;
  /** Null if the engine has no history of changes. */
  readonly watchers: NodeWatchers | null;
  /** The memory that all connections hold together. */
  readonly memory: ClientMemory;
  readonly writeWindow: WriteWindow;
  readonly subscriptions: Subscriptions;
  /** See `SlotChannels`. */
  readonly slotChannels: { follow(channel: BinaryString): void };
  readonly census: SubscriberCensus;
  readonly notifications: KeyspaceNotifications;
  readonly tracking: Tracking;
  readonly notes: SharedNotes;
  readonly idleTimeout: IdleTimeout;
  readonly keepalive: Keepalive;
  /** What CONFIG SET has given the settings that have no meaning here. */
  readonly ignoredSettings: Map<string, BinaryString>;
  readonly sentinelClients: SentinelClients;
  readonly monitors: Monitors;
  readonly followers: CommandFollowers;
  readonly slowLog: SlowLog;
  readonly commandStatistics: CommandStatistics;
  readonly usage: Usage;
  readonly lookups: KeyLookups;
  readonly incidents: NodeIncidents;
  readonly observers: AllObservers;
  /** Without probes. */
  clients(): Iterable<Client>;
  /** With probes, which also count against `maxclients`. */
  connectionCount(): number;
}

/** What the imitated failures of Redis do to one connection. */
export interface ShownFailures {
  /** Whether a failover has left the connection with a replica. That lasts as long as the connection. */
  readonly isOnReplica: boolean;
  /** Null unless the client is to see a server that loads its data. */
  readonly loading: RedisFaults['loading'];
  /** Call it when a command has begun to block. */
  blocked(): void;
  /** Call it for each request. For EXEC, `queued` has the commands that it would run. */
  refusalOf(called: CommandSpecification, queued: readonly SentCommand[]): ErrorReply | null;
  /** The command that the engine gets. Only those about scripts differ. */
  forEngine(command: SingleCommand): SingleCommand;
  /** What the client gets in place of the error of a request that ran. It may close the connection. */
  shown(error: ErrorReply): Reply;
}

/** What running requests see of `interception/interceptor.ts`. */
export interface ClientInterceptor {
  /** Says in the recording, if there is one, that this limit was reached. */
  noteLimit(limit: Limit): void;
  readonly failures: ShownFailures;
  /** No further request may start until the running one is answered. */
  readonly awaitsReply: boolean;
  /** Call it when a request starts. If it returns true, pass the reply through `replyTo`, which returns the one to send. */
  follows(request: Request): boolean;
  replyTo(request: Request, slot: ReplySlot, reply: Reply): Reply;
  /** Call it before a slot is filled with the reply to `command`. It may hold the reply back. */
  withhold(slot: ReplySlot, command: BinaryString): void;
  push(order: PushOrder, reply: Reply): void;
}

/**
 * The type of a handler's client. It names the members of the client and of its server that the handler uses, so touching any other is a
 * compile error. At run time it is the whole connection.
 */
export type Uses<Own extends keyof Client, OfServer extends keyof ServerContext = never> = Pick<
  Client,
  Own
> & {
  readonly server: Pick<ServerContext, OfServer>;
};

/** A handler that uses nothing of the client itself. */
export type UsesServer<OfServer extends keyof ServerContext> = Uses<never, OfServer>;

/** What decides how a node describes itself. A script has this too, although it has no connection. */
export type Viewer = Uses<
  'endpoint' | 'isTool',
  'configuration' | 'engine' | 'events' | 'information' | 'migrations'
>;

/** One connected client. The path of a request sees all of it, and a handler only what it names in `Uses`. */
export interface Client extends ClientData, Pick<Requester, 'hasLeft'> {
  readonly id: number;
  readonly server: ServerContext;
  /** `host:port` of the client, and of this node's end. */
  readonly address: string;
  readonly localAddress: string;
  readonly connectedMs: number;
  /** This is the same moment in milliseconds since the epoch. */
  readonly openedAtMs: number;
  /** Bytes of requests that are not finished, including the running one, as Redis counts them. */
  readonly inputBytes: number;
  readonly input: {
    readonly pendingBytes: number;
    readonly hasInlineRequests: boolean;
    readonly receivedMs: number;
    roomBytesAt(nowMs: number): number;
    upcoming(): Iterable<readonly BinaryString[]>;
  };
  readonly output: ClientOutput;
  readonly interpreter: {
    /** The approximate size of the commands that MULTI has queued, in bytes. */
    readonly queuedBytes: number;
    /** How many commands MULTI has queued; -1 outside MULTI. */
    readonly queuedCommands: number;
    readonly watched: readonly WatchedKey[];
    /** Leaves MULTI and forgets the watched keys. */
    discardTransaction(): void;
  };
  /** What it has sent and been sent since it connected. */
  readonly totals: { readonly bytesIn: number; readonly bytesOut: number; readonly commands: number };
  /** The feeds that the client follows. */
  readonly feeds: FollowedFeeds;
  readonly cache: ClientCache;
  /** It is null unless a fault or a recording concerns the connection. */
  readonly interceptor: ClientInterceptor | null;
  readonly state: ConnectionState;
  /** No more requests are taken: it is closing or closed. */
  readonly isClosing: boolean;
  readonly isClosed: boolean;
  /** The client has closed its side and may be gone, so nothing may wait for it without a time limit. */
  inputEnded: boolean;
  /**
   * Ends the command that is blocking; null if nothing is blocking. After `LEFT`, which is only for a connection that is closing, the
   * command gets no reply unless it has what it waited for.
   */
  blocked: ((reason: 'TIMEOUT' | 'ERROR' | 'LEFT') => void) | null;
  /** When a command last began to block, on the monotonic clock. */
  readonly blockedAtMs: number;
  /** See `PROBE_NAME`. */
  readonly isProbe: boolean;
  markAsProbe(): void;
  authenticated: boolean;
  /** Sends out-of-band data, after all that was pushed before. */
  push(reply: Reply): void;
  /** Like `push`, but after every reply about keys that is known by now. */
  pushBehindReplies(reply: Reply): void;
  /** Ends its feeds, subscriptions, monitoring and tracking, and lets go of its copy of the keys. */
  stopFollowing(): void;
  /** Continues with its requests and its input, as far as it may. */
  resume(): void;
  /** Ends the connection once everything received so far is answered. */
  closeWhenAnswered(): void;
  /** Ends the connection, and also drops the replies that are already on their way. */
  reset(): void;
  destroy(): void;
}
