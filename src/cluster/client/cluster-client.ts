/**
 * Runs commands on any live node of a cluster. A command is sent to another node only if it certainly had no
 * effect on the first, so nothing ever happens twice.
 */

import { setMaxListeners } from 'node:events';
import { blockingMsOf } from '../../base/resp/blocking-time.js';
import { changesNothing, readsKeys } from '../../base/resp/catalog/read-commands.js';
import type { BinaryString, Reply } from '../../base/resp/reply.js';
import type { Consistency } from '../../contracts/report/engines.js';
import type { Sharding } from '../../contracts/shards/slots.js';
import type { NodeAddress } from '../api/backend.js';
import type { ChangesRequest, KeyChange } from '../api/changes.js';
import { ClientError } from '../api/client-error.js';
import type { CallOptions, CallWatcher, Following, KeysOptions } from '../api/keys.js';
import { shardOfCommand } from './command-shard.js';
import { connectToAny } from './connect-to-any.js';
import type { ClusterIdentity } from './connect-to-node.js';
import { firstAnswer } from './first-answer.js';
import { followCommand } from './follow-command.js';
import type { NodeConnection } from './node-connection.js';
import { quorumRead, shardQuorumRead } from './quorum-read.js';
import { clusterError } from './translate-errors.js';
import { watchChanges } from './watch/watch-changes.js';

/** How long to wait before retrying on an overloaded cluster. */
const OVERLOADED_PAUSE_MS = 50;
/** After this long without data on a connection, its node may have been paused. */
const SILENT_MS_MAX = 1000;
/**
 * How long such a node may take to answer a PING, and any node to answer a read, before another node is
 * tried.
 */
const PROBE_MS_MAX = 200;
const READ_PATIENCE_MS = 1000;
const OTHER_NODE_MS_MAX = 1000;
/** Another node is tried only if at least this many times the duration of the last refusal is left. */
const RETRY_TIME_FACTOR = 1.25;

/** For the round trip to the node on a busy machine. */
const PATIENCE_MARGIN_MS = 300;

/** The longest delay of a timer: 24 days. */
const TIMER_MS_MAX = 2 ** 31 - 1;

export interface ClusterClientOptions extends Pick<KeysOptions, 'database' | 'setup'> {
  /** The members at this moment, in the order in which they are tried. Called whenever another node is needed. */
  readonly members: () => readonly NodeAddress[];
  /** One char per byte; null: no password. */
  readonly password: string | null;
  /** Only nodes of this cluster are used. Called for each connection, since a recovery changes its id. */
  readonly cluster?: () => ClusterIdentity;
  /** Null or left out for a cluster without shards. */
  readonly sharding?: Sharding | null | undefined;
  /** `stale`: the node that is asked answers reads from its own state. */
  readonly consistency: Consistency;
  /** For one command in total: connecting, waiting for the answer, and trying other nodes. Blocking comes on top. */
  readonly timeoutMs: number;
  /** How long a node may take to report a missing quorum; 0 by default. */
  readonly patienceMs?: number;
}

export class ClusterClient {
  /** Null: calls are not watched. */
  watcher: CallWatcher | null = null;
  private connection: NodeConnection | null = null;
  /** Connections that accept no more calls, and close once the pending ones are answered. */
  private retired: NodeConnection[] = [];
  /** Resolves once the attempt to connect has ended, in whichever way; null if there is none. */
  private opening: Promise<void> | null = null;
  private readonly closing = new AbortController();

  /** Connects on the first command. */
  constructor(private readonly options: ClusterClientOptions) {
    // Calls that start at the same time may all connect. Node.js would warn of more than ten listeners.
    setMaxListeners(0, this.closing.signal);
  }

  /** The node that received the last command, while its connection is open. */
  get connectedTo(): NodeAddress | null {
    return this.connection?.isOpen === true ? this.connection.address : null;
  }

  /**
   * The answer to a command, which may be an error in the command itself. Rejects with ClientError if the
   * cluster could not run it. Only the code UNKNOWN_OUTCOME leaves open whether it had an effect.
   */
  async call(
    commandArguments: readonly BinaryString[],
    { isBound }: CallOptions = { isBound: false },
  ): Promise<Reply> {
    if (isBound && this.connectedTo === null) throw connectionGone();
    const attempt = new Attempt(this.options.members, this.options.timeoutMs);
    for (;;) {
      const connection = await this.connect(attempt, isBound);
      const askedAt = performance.now();
      const ask = (): Promise<Reply | ClientError> => this.ask(connection, commandArguments, attempt);
      const askOther = (): Promise<Reply | ClientError | null> =>
        this.askOther(connection, commandArguments, attempt);
      const mayAskOther = !isBound && readsKeys(commandArguments) && blockingMsOf(commandArguments) === 0;
      const failure = isBound ? null : await this.quorumFailure(connection, commandArguments, attempt);
      const outcome =
        failure ?? (mayAskOther ? await firstAnswer(ask(), READ_PATIENCE_MS, askOther) : await ask());
      if (!(outcome instanceof ClientError)) return outcome;
      // A node that does not answer may be paused: the next call connects to another one.
      if (!answered(outcome) && this.connection === connection) this.retire();
      outcome.shard ??= shardOfCommand(commandArguments, this.options.sharding);
      if (isBound) throw outcome;
      await attempt.refused(connection.address, outcome, performance.now() - askedAt);
    }
  }

  /**
   * If less time is left than a node needs to report a missing quorum, a write could time out with an unknown
   * outcome. So a read that needs a quorum is sent first: if it fails, the write is never sent. Null: the
   * write may be sent.
   */
  private async quorumFailure(
    connection: NodeConnection,
    commandArguments: readonly BinaryString[],
    attempt: Attempt,
  ): Promise<ClientError | null> {
    const { cluster, consistency, patienceMs = 0, sharding } = this.options;
    if (consistency === 'stale' || changesNothing(commandArguments)) return null;
    if (attempt.remainingMs() > patienceMs + PATIENCE_MARGIN_MS) return null;
    const read = sharding ? shardQuorumRead(commandArguments) : quorumRead(cluster?.().engine);
    const outcome = read && (await ask(connection, read, attempt.remainingMs()));
    return outcome instanceof ClientError ? outcome : null;
  }

  /** See `Keys.follow`. */
  async follow(command: readonly BinaryString[], onReply: (reply: Reply) => void): Promise<Following> {
    const attempt = new Attempt(this.options.members, this.options.timeoutMs);
    const connection = await this.open(attempt, attempt.left);
    // So that closing the client closes it.
    this.retired.push(connection);
    if (this.isClosed) connection.close();
    return followCommand(connection, command, attempt.remainingMs(), onReply);
  }

  /** See `Keys.watchChanges`. */
  watchChanges(request: ChangesRequest): AsyncIterable<KeyChange> {
    return watchChanges(this.options, { database: this.options.database, ...request }, this.closing.signal);
  }

  /** Rejects all pending and later calls. */
  close(): void {
    this.closing.abort();
    this.retire();
    for (const connection of this.retired) connection.close();
  }

  /**
   * The open connection if `attempt` may still use its node, otherwise a new one to a node that it may use.
   */
  private async connect(attempt: Attempt, isBound: boolean): Promise<NodeConnection> {
    if (this.isClosed) throw closed();
    const existing = this.usable(attempt);
    if (existing !== null && (isBound || (await this.isAlive(existing, attempt)))) return existing;
    if (this.opening !== null) {
      // A command for each of a thousand keys must not open a thousand connections.
      await this.opening;
      const shared = this.usable(attempt);
      if (shared !== null) return shared;
    }
    const connecting = this.connectAnew(attempt);
    const ended = (): void => {
      this.opening = null;
    };
    this.opening = connecting.then(ended, ended);
    return connecting;
  }

  private async connectAnew(attempt: Attempt): Promise<NodeConnection> {
    if (this.isClosed) throw closed();
    const opened = await this.open(attempt, attempt.left);
    // In the meantime another call may have opened a connection too, or the client may have been closed.
    const other = this.usable(attempt);
    if (other !== null || this.isClosed) opened.close();
    if (this.isClosed) throw closed();
    if (other !== null) return other;
    this.adopt(opened);
    return opened;
  }

  /** Whether the node still answers. Checked only after a long silence, and before the command is sent. */
  private async isAlive(connection: NodeConnection, attempt: Attempt): Promise<boolean> {
    if (!connection.isIdleFor(SILENT_MS_MAX) || attempt.left.length === 1) return true;
    const probeMs = Math.min(PROBE_MS_MAX, attempt.remainingMs());
    const outcome = await ask(connection, ['PING'], probeMs);
    if (!(outcome instanceof ClientError)) return true;
    if (this.connection === connection) this.retire();
    attempt.askLast(connection.address);
    return false;
  }

  private ask(
    connection: NodeConnection,
    commandArguments: readonly BinaryString[],
    attempt: Attempt,
  ): Promise<Reply | ClientError> {
    const watched = this.watcher?.({
      node: connection.address.id,
      client: connection.localAddress,
      command: commandArguments,
    });
    const timeoutMs = Math.min(attempt.remainingMs() + blockingMsOf(commandArguments), TIMER_MS_MAX);
    return ask(connection, commandArguments, timeoutMs, watched);
  }

  /** Tries a node other than that of `silent`, and keeps using it if it answers. */
  private async askOther(
    silent: NodeConnection,
    commandArguments: readonly BinaryString[],
    attempt: Attempt,
  ): Promise<Reply | ClientError> {
    const others = attempt.left.filter((member) => member.id !== silent.address.id);
    try {
      const other = await this.open(attempt, others, OTHER_NODE_MS_MAX);
      // So that closing the client closes it, whatever the outcome.
      this.retired.push(other);
      const outcome = await this.ask(other, commandArguments, attempt);
      if (outcome instanceof ClientError || this.connection !== silent || this.isClosed) other.close();
      else this.adopt(other);
      return outcome;
    } catch (error) {
      if (error instanceof ClientError) return error;
      throw error;
    }
  }

  private adopt(connection: NodeConnection): void {
    this.retire();
    this.connection = connection;
  }

  private retire(): void {
    const { connection } = this;
    this.connection = null;
    connection?.closeOnceIdle();
    if (connection !== null) this.retired.push(connection);
    this.retired = this.retired.filter((one) => one.isOpen);
  }

  private usable(attempt: Attempt): NodeConnection | null {
    const { connection } = this;
    return connection?.isOpen === true && attempt.mayAsk(connection.address) ? connection : null;
  }

  private get isClosed(): boolean {
    return this.closing.signal.aborted;
  }

  private async open(
    attempt: Attempt,
    nodes: readonly NodeAddress[],
    msMax = Infinity,
  ): Promise<NodeConnection> {
    const { cluster, database, password, consistency, setup, sharding } = this.options;
    const timeoutMs = Math.min(msMax, attempt.remainingMs());
    try {
      return await connectToAny(nodes, {
        password,
        cluster: cluster?.(),
        sharding,
        stale: consistency === 'stale',
        database,
        setup: setup?.(),
        timeoutMs,
        signal: this.closing.signal,
      });
    } catch (error) {
      throw attempt.lastRefusal ?? error;
    }
  }
}

function connectionGone(): ClientError {
  return new ClientError('UNREACHABLE', 'the connection was lost', 'start again on a new connection');
}

function closed(): ClientError {
  return new ClientError('UNREACHABLE', 'the client is closed', 'open a new one');
}

/** Whether the error is an answer of the node. */
function answered(error: ClientError): boolean {
  return error.code !== 'TIMEOUT' && error.code !== 'UNKNOWN_OUTCOME';
}

/** The answer to the command itself, or the error if the cluster could not run it. */
async function ask(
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

/** One command, tried on one node after another. */
class Attempt {
  lastRefusal: ClientError | null = null;
  private readonly refusing = new Set<string>();
  /** A node that may be paused; null: none. */
  private silent: string | null = null;
  private readonly deadline: number;

  constructor(
    private readonly members: () => readonly NodeAddress[],
    timeoutMs: number,
  ) {
    this.deadline = performance.now() + timeoutMs;
  }

  /** The present members that have not refused yet. */
  get left(): readonly NodeAddress[] {
    const left = this.members().filter((member) => this.mayAsk(member));
    const isSilent = ({ id }: NodeAddress): boolean => id === this.silent;
    return [...left.filter((member) => !isSilent(member)), ...left.filter(isSilent)];
  }

  mayAsk(address: NodeAddress): boolean {
    return !this.refusing.has(address.id);
  }

  askLast(address: NodeAddress): void {
    this.silent = address.id;
  }

  /** At least 1. */
  remainingMs(): number {
    return Math.max(1, Math.round(this.deadline - performance.now()));
  }

  /** Returns if the command may be tried again on the remaining nodes; throws `error` if not. */
  async refused(address: NodeAddress, error: ClientError, tookMs: number): Promise<void> {
    this.lastRefusal = error;
    if (error.code === 'OVERLOADED') {
      if (this.remainingMs() <= 2 * OVERLOADED_PAUSE_MS) throw error;
      await new Promise((resolve) => setTimeout(resolve, OVERLOADED_PAUSE_MS));
      // On a busy machine the pause may end too late for another answer.
      if (this.remainingMs() < OVERLOADED_PAUSE_MS) throw error;
      return;
    }
    this.refusing.add(address.id);
    // Only these two codes guarantee that nothing was done here and that another node may succeed.
    const isWorthIt = error.code === 'NO_QUORUM' || error.code === 'UNREACHABLE';
    // Cut off at the deadline, a write would end with an unknown outcome instead of a clear refusal.
    const hasTime = this.remainingMs() > tookMs * RETRY_TIME_FACTOR;
    if (!isWorthIt || !hasTime || this.left.length === 0) throw error;
  }
}
