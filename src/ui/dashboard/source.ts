/** The source of a dashboard's data: a live cluster or a replay. The views do not depend on which. */

import type { BinaryString, Reply } from '../../base/resp/reply.js';
import type { FollowedCommands, NodeClients, Observer } from '../../cluster/api/observer.js';
import type { Past } from '../../cluster/api/past.js';
import type { ShardId } from '../../contracts/shards/slots.js';
import type { AnsweredLine } from './command-line.js';
import type { Coordination } from './model/coordination.js';
import type { Inspection, Membership, Observation, RegisterInspection } from './model/observation.js';

export interface DashboardSource {
  readonly membership: Membership;
  /** Whether it observes how applications use the cluster. A simulation has none. */
  readonly observesUsage?: boolean;
  /** The nodes are someone else's program, of which only the messages are known. */
  readonly isInferred?: boolean;
  /** Starts observing; returns a function that stops. Called once. */
  start(observe: (observation: Observation) => void): () => void;
  /** Whether to observe messages between nodes, too. Left out if they always are. */
  showMessages?(isShown: boolean): void;
  /** The current time in ms, by the clock of the observations. */
  nowMs(): number;
  /** Fetches details of one node on request. Null if the source has none. */
  readonly inspect: ((node: string) => Promise<Inspection>) | null;
  /** Fetches some Paxos registers, that of `key` first unless `key` is empty. Null if the source has none. */
  readonly inspectRegisters: ((key: string) => Promise<readonly RegisterInspection[]>) | null;
  /** A source for the replicas of one shard. Left out if there are only the reports of whole nodes. */
  ofShard?(shard: ShardId): DashboardSource;
  /** Left out if the source knows no locks and changes. */
  readonly coordination?: CoordinationFeed;
  /** Reports commands and clients until the returned function is called. Left out if the source has no application. */
  readonly followCommands?: (listener: CommandListener) => () => void;
  /** Sends a command that only reads to a database, or to its part in one shard. Left out if the source has no keys. */
  readonly readKeys?: (database: number, command: readonly BinaryString[], shard?: ShardId) => Promise<Reply>;
  /** The memory that each of many keys takes, in bytes; 0 for one that is gone. Left out if the source has no keys. */
  readonly readSizes?: (database: number, keys: readonly BinaryString[]) => Promise<readonly number[]>;
  /** For the view of keys. Left out if the source has no keys. */
  readonly past?: PastSource;
  /** Fetches ten entries of a node's log from an index on, or the newest ones (null). Left out if the source has no commands. */
  readonly inspectLog?: (node: string, from: number | null) => Promise<Inspection['entries']>;
  /** Left out if the source has no commands. */
  readonly findWrite?: Observer['findWrite'];
}

export interface CommandListener extends Pick<FollowedCommands, 'onNotice' | 'onSeen'> {
  readonly onClients: (nodes: readonly NodeClients[]) => void;
}

export interface PastSource {
  /** It answers only while it is needed, and its process ends a little later. */
  setNeeded(isNeeded: boolean): void;
  /** Runs one piece of work after the other. After a failure, or for another cluster, the work gets another `Past`. */
  use<Answer>(work: (past: Past) => Promise<Answer>, onProgress?: (text: string) => void): Promise<Answer>;
}

export interface CoordinationFeed {
  /** Keeps `current` up to date, until the returned function is called. For one caller at a time. `shards`: only these; null: all. */
  follow(shards: readonly ShardId[] | null): () => void;
  /** Returns the same object until it has changed. */
  readonly current: () => Coordination;
  /** Returns a function that unsubscribes. */
  readonly subscribe: (listener: () => void) => () => void;
}

/** Text under the header of a dashboard, from a guided tour or a replay. It may change at any time. */
export interface Caption {
  /** One string per line. Returns the same array until the text changes. */
  current(): readonly string[];
  /** Returns a function that unsubscribes. */
  subscribe(listener: () => void): () => void;
  /** The line that the empty prompt offers; null if there is none. Listeners hear of a change. */
  suggestion?(): string | null;
  /** What Enter does at this moment, if the focus can do without that key; null if nothing. */
  enter?(): (() => void) | null;
  /** The view that the text speaks of. It is shown without the names of the others, which would be unexplained words. */
  view?(): string;
  /** Called after each line that has run at the prompt. */
  onAnswer?(answered: AnsweredLine): void;
}

const NO_LINES: readonly string[] = [];

export const NO_CAPTION: Caption = { current: () => NO_LINES, subscribe: () => () => undefined };
