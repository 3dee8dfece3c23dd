/**
 * What commands, locks and watches share when they move to another node: the handshake, the error to report, and the rule for
 * commands that must not run twice. Calls of locks are safe to repeat and a watch resumes, so those two choose nodes more freely.
 */

import { type ClientHost, remainingMsOf } from '../../base/host/client-host.js';
import { pause } from '../../base/host/waiting.js';
import type { BinaryString, Reply } from '../../base/resp/reply.js';
import type { Consistency } from '../../contracts/report/engines.js';
import type { Sharding } from '../../contracts/shards/slots.js';
import type { NodeAddress } from '../api/backend.js';
import { ClientError } from '../api/client-error.js';
import type { KeysOptions } from '../api/keys.js';
import type { Entrances } from './application-node.js';
import type { ClusterIdentity, ConnectOptions } from './connect-to-node.js';
import type { NodeConnection } from './node-connection.js';
import { clusterError } from './translate-errors.js';

/** How long to wait before retrying on an overloaded cluster. */
const OVERLOADED_PAUSE_MS = 50;
/** Another node is tried only if at least this many times the duration of the last refusal is left. */
const RETRY_TIME_FACTOR = 1.25;

export interface ClusterClientOptions
  extends Pick<
    KeysOptions,
    'database' | 'isApplication' | 'isProbe' | 'joinsApplication' | 'settings' | 'shards'
  > {
  readonly host: ClientHost;
  /** The data may be on other machines, whose leases run on while this one sleeps. Nodes on this machine sleep with it. */
  readonly isRemote?: boolean;
  /** The members at this moment, in the order in which they are tried. Called whenever another node is needed. */
  readonly members: () => readonly NodeAddress[];
  /** `joinsApplication` needs this, and `cluster`. */
  readonly entrances?: (timeoutMs: number) => Promise<Entrances>;
  /** Ends long scripts without a connection, which a busy node would not accept. Resolves with whether there were any. */
  readonly killScripts?: () => Promise<boolean>;
  /** One char per byte; null: no password. */
  readonly password: string | null;
  /** Only nodes of this cluster are used. Called for each connection, since a recovery changes its id. */
  readonly cluster?: () => ClusterIdentity;
  /** Without `cluster`: see `ConnectOptions`. */
  readonly runsRaft?: boolean;
  /** Null or left out for a cluster without shards. */
  readonly sharding?: Sharding | null | undefined;
  /** `stale`: the node that is asked answers reads from its own state. */
  readonly consistency: Consistency;
  /** For one command in total: connecting, waiting for the answer, and trying other nodes. Blocking comes on top. */
  readonly timeoutMs: number;
  /** How long a node may take to report a missing quorum; 0 by default. */
  readonly patienceMs?: number;
  /** By how much the cluster's tempo delays each message between nodes; 0 by default. */
  readonly messageDelayMs?: number | undefined;
  /** For nodes that are known only by their addresses. */
  readonly tls?: ConnectOptions['tls'];
}

/** What every new connection of a client sends first. */
export function handshakeOf(options: ClusterClientOptions): Omit<ConnectOptions, 'timeoutMs'> {
  const { cluster, host, password, runsRaft, sharding, tls } = options;
  return {
    host,
    tls,
    password,
    cluster: cluster?.(),
    runsRaft,
    sharding,
    shard: options.shards?.length === 1 ? options.shards[0] : undefined,
    database: databaseOf(options),
    isVisible: options.isProbe !== true,
    isApplication: options.isApplication,
  };
}

export function databaseOf({ database = 0, settings }: ClusterClientOptions): number {
  return settings?.database ?? database;
}

/** Of the errors of two nodes, the one to report. That a node is down says less than what a running one answers. */
export function moreInformative(earlier: ClientError | null, later: ClientError): ClientError {
  return later.code === 'UNREACHABLE' ? (earlier ?? later) : later;
}

export function clientClosed(): ClientError {
  return new ClientError('UNREACHABLE', 'the client is closed', 'open a new one');
}

/** One command that must not run twice, tried on one node after another. */
export class Attempt {
  refusal: ClientError | null = null;
  private readonly refusing = new Set<string>();
  /** A node that may be paused; null: none. */
  private silent: string | null = null;
  readonly calledMs: number;
  private sinceMs: number;

  constructor(private readonly options: Pick<ClusterClientOptions, 'host' | 'members' | 'timeoutMs'>) {
    this.calledMs = options.host.nowMs();
    this.sinceMs = this.calledMs;
  }

  /** The present members that have not refused yet. */
  get left(): readonly NodeAddress[] {
    const left = this.options.members().filter((member) => this.mayAsk(member));
    const isSilent = ({ id }: NodeAddress): boolean => id === this.silent;
    return [...left.filter((member) => !isSilent(member)), ...left.filter(isSilent)];
  }

  mayAsk(address: NodeAddress): boolean {
    return !this.refusing.has(address.id);
  }

  askLast(address: NodeAddress): void {
    this.silent = address.id;
  }

  /** The time before `sinceMs` does not count. */
  beginAt(sinceMs: number): void {
    this.sinceMs = Math.max(this.sinceMs, sinceMs);
  }

  /** At least 1. */
  remainingMs(): number {
    return remainingMsOf(this.options.host, this.sinceMs, this.options.timeoutMs);
  }

  get isOver(): boolean {
    return this.remainingMs() === 1;
  }

  /** Returns once an overloaded node may be asked again; throws `error` if no time is left for that. */
  async backOff(error: ClientError): Promise<void> {
    this.refusal = error;
    if (this.remainingMs() <= 2 * OVERLOADED_PAUSE_MS) throw error;
    await pause(this.options.host, OVERLOADED_PAUSE_MS);
    // On a busy machine the pause may end too late for another answer.
    if (this.remainingMs() < OVERLOADED_PAUSE_MS) throw error;
  }

  /** Returns if the command may be tried on the remaining nodes, and throws if not. */
  refused(address: NodeAddress, error: ClientError, tookMs: number): void {
    this.refusal = moreInformative(this.refusal, error);
    this.refusing.add(address.id);
    // Only these two codes guarantee that nothing was done here and that another node may succeed.
    const isWorthIt = error.code === 'NO_QUORUM' || error.code === 'UNREACHABLE';
    // Cut off at the deadline, a write would end with an unknown outcome instead of a clear refusal.
    const hasTime = this.remainingMs() > tookMs * RETRY_TIME_FACTOR;
    if (!isWorthIt || !hasTime || this.left.length === 0) throw this.refusal;
  }
}

/** The answer to the command itself, or the error if the cluster could not run it. */
export async function resultOf(
  connection: NodeConnection,
  commandArguments: readonly BinaryString[],
  timeoutMs: number,
  answered?: (reply: Reply) => void,
): Promise<Reply | ClientError> {
  try {
    const reply = await connection.call(commandArguments, timeoutMs);
    answered?.(reply);
    return clusterError(reply, connection.address) ?? reply;
  } catch (error) {
    if (error instanceof ClientError) return error;
    throw error;
  }
}
