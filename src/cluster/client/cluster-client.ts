/**
 * Runs commands on any live node of a cluster. A command is sent to another node only if it certainly had no
 * effect on the first, so nothing ever happens twice. Under Raft, another node can tell: see `identified-writes.ts`.
 */

import { setMaxListeners } from 'node:events';
import { delaysOf } from '../../base/progress/timeouts.js';
import { blockingMsOf } from '../../base/resp/blocking-time.js';
import { describedCommand } from '../../base/resp/catalog/catalog.js';
import { keysOf } from '../../base/resp/catalog/command-keys.js';
import { changesNothing, readsKeys } from '../../base/resp/catalog/read-commands.js';
import { type BinaryString, ErrorReply, OK, type Reply } from '../../base/resp/reply.js';
import { unlessExplicit } from '../../base/system/process-timeouts.js';
import { TOOL_NAME } from '../../contracts/faults/tool-commands.js';
import { shardOfKey } from '../../contracts/shards/slots.js';
import type { NodeAddress } from '../api/backend.js';
import type { ChangesRequest, KeyChange } from '../api/changes.js';
import { ClientError, unanswered } from '../api/client-error.js';
import {
  isAboutClients,
  isBetterNearClients,
  isReset,
  isScriptKill,
  nameOf,
} from '../api/connection-commands.js';
import type { CallOptions, CallWatcher, Following, Outcome } from '../api/keys.js';
import { type ApplicationNode, findApplicationNode } from './application-node.js';
import { connectToAny } from './connect-to-any.js';
import {
  Attempt,
  type ClusterClientOptions,
  clientClosed,
  databaseOf,
  handshakeOf,
  resultOf,
  settlesWithin,
} from './failover.js';
import { followCommand } from './follow-command.js';
import { IdentifiedWrites, LostWrite } from './identified-writes.js';
import type { NodeConnection } from './node-connection.js';
import { quorumRead } from './quorum-read.js';
import { clusterError, refusedBy } from './translate-errors.js';
import { watchChanges } from './watch/watch-changes.js';

/** After this long without data on a connection, its node may have been paused. */
const SILENT_MS_MAX = 1000;
/**
 * How long such a node may take to answer a PING, and any node to answer a read, before another node is
 * tried.
 */
const PROBE_MS_MAX = 200;
const READ_HEDGE_MS = 1000;
const OTHER_NODE_MS_MAX = 1000;

/** For the round trip to the node on a busy machine. */
const PATIENCE_MARGIN_MS = 300;

/** The endpoint and the nodes may each take this share of a command's time to say where the application is. */
const SEARCH_SHARE = 1 / 3;
const SEARCH_MS_MAX = 5000;
/** A search costs many times as much as a PUBLISH, so a script does not pay for one on each line. */
const SEARCH_PAUSE_MS = 250;

/** The longest delay of a timer: 24 days. */
const TIMER_MS_MAX = 2 ** 31 - 1;

export class ClusterClient {
  /** Null: calls are not watched. */
  watcher: CallWatcher | null = null;
  private connection: NodeConnection | null = null;
  /** Connections that accept no more calls, and close once the pending ones are answered. */
  private retired: NodeConnection[] = [];
  /** Resolves once the attempt to connect has ended, in whichever way; null if there is none. */
  private opening: Promise<void> | null = null;
  /** The version of the settings that each connection has. One with an older version gets no more commands. */
  private readonly versions = new WeakMap<NodeConnection, number | undefined>();
  private readonly closing = new AbortController();
  private readonly writes: IdentifiedWrites;
  private searchedMs = Number.NEGATIVE_INFINITY;

  /** Connects on the first command. */
  constructor(private readonly options: ClusterClientOptions) {
    // Calls that start at the same time may all connect. Node.js would warn of more than ten listeners.
    setMaxListeners(0, this.closing.signal);
    this.writes = new IdentifiedWrites(
      options.members,
      (nodes, timeoutMs) => this.open(new Attempt(options.members, timeoutMs), nodes),
      this.closing.signal,
    );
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
    { isBound, transaction }: CallOptions = { isBound: false },
  ): Promise<Reply> {
    if (isBound && this.connectedTo === null) throw connectionGone();
    if (!isBound && isScriptKill(commandArguments) && (await this.options.killScripts?.())) return OK;
    // RESET must clear the settings even if no node accepts them any more.
    if (isReset(commandArguments)) this.options.settings?.reset();
    const attempt = new Attempt(this.options.members, this.options.timeoutMs);
    const joined =
      !isBound && this.needsSearch(commandArguments) ? await this.joinApplication(attempt) : null;
    for (;;) {
      const isJoined = joined !== null && joined === this.usable(attempt);
      const connection = isJoined ? joined : await this.connect(attempt, isBound);
      const askedAt = performance.now();
      const ask = (): Promise<Reply | ClientError> =>
        this.writes.carryOut({
          connection,
          command: commandArguments,
          transaction,
          isBound,
          attempt,
          watcher: this.watcher,
          send: (words) => this.ask(connection, commandArguments, attempt, words),
          abandon: () => {
            if (this.connection === connection) this.retire();
          },
        });
      const askOther = (): Promise<Reply | ClientError | null> =>
        this.askOther(connection, commandArguments, attempt);
      const mayAskOther = !isBound && readsKeys(commandArguments) && blockingMsOf(commandArguments) === 0;
      const failure = isBound ? null : await this.quorumFailure(connection, commandArguments, attempt);
      const outcome =
        failure ?? (mayAskOther ? await firstAnswer(ask(), READ_HEDGE_MS, askOther) : await ask());
      if (!(outcome instanceof ClientError)) return outcome;
      // A node that does not answer may be paused: the next call connects to another one.
      if (!answered(outcome) && this.connection === connection) this.retire();
      const { sharding } = this.options;
      const key = firstKeyOf(commandArguments);
      if (sharding && key !== undefined) outcome.shard ??= shardOfKey(key, sharding.shards);
      if (isBound) throw outcome;
      if (outcome.code === 'OVERLOADED') await attempt.backOff(outcome);
      else
        attempt.refused(
          connection.address,
          outcome,
          outcome instanceof LostWrite ? 0 : performance.now() - askedAt,
        );
    }
  }

  private needsSearch(command: readonly BinaryString[]): boolean {
    if (this.options.joinsApplication !== true) return false;
    const isRecent = this.connectedTo !== null && performance.now() - this.searchedMs < SEARCH_PAUSE_MS;
    return isAboutClients(command) || (isBetterNearClients(command) && !isRecent);
  }

  /** Null if any node will do. */
  private async findApplication(attempt: Attempt): Promise<ApplicationNode | null> {
    const { cluster, entrances, members, password } = this.options;
    if (entrances === undefined || cluster === undefined || members().length === 1) return null;
    const timeoutMs = Math.min(Math.ceil(attempt.remainingMs() * SEARCH_SHARE), SEARCH_MS_MAX);
    const options = { cluster: cluster(), password, timeoutMs, signal: this.closing.signal };
    return findApplicationNode(await entrances(timeoutMs), options);
  }

  /** Moves the connection to the node of the application, where later commands use it too. Null if any node will do. */
  private async joinApplication(attempt: Attempt): Promise<NodeConnection | null> {
    const found = await this.findApplication(attempt);
    this.searchedMs = performance.now();
    if (found === null) return null;
    found.reservation?.close();
    const present = this.usable(attempt);
    if (present?.address.id === found.address.id) return present;
    const opened = await this.open(attempt, [found.address]).catch(unanswered);
    if (this.isClosed) opened?.close();
    else if (opened !== null) this.adopt(opened);
    return opened;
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
    const key = firstKeyOf(commandArguments);
    // With shards, only the state of the command's own shard matters.
    const shardRead = key === undefined ? null : ['EXISTS', key];
    const read = sharding ? shardRead : quorumRead(cluster?.().engine);
    const outcome = read && (await resultOf(connection, read, attempt.remainingMs()));
    return outcome instanceof ClientError ? outcome : null;
  }

  /** See `Keys.pipeline`. */
  async pipeline(commands: readonly (readonly BinaryString[])[]): Promise<readonly Outcome[]> {
    const { connection } = this;
    if (connection?.isOpen !== true) return commands.map(connectionGone);
    const replies = await connection.callAll(commands, Math.min(this.options.timeoutMs, TIMER_MS_MAX));
    return replies.map((reply, place) =>
      reply instanceof ErrorReply
        ? (clusterError(reply, connection.address) ?? refusedBy(reply, commands[place]?.[0] ?? ''))
        : reply,
    );
  }

  /** See `Keys.follow`. */
  async follow(command: readonly BinaryString[], onReply: (reply: Reply) => void): Promise<Following> {
    const attempt = new Attempt(this.options.members, this.options.timeoutMs);
    const found = this.needsSearch(command) ? await this.findApplication(attempt) : null;
    const release = (): void => found?.reservation?.close();
    try {
      const connection = await this.open(attempt, found === null ? attempt.left : [found.address]);
      // So that closing the client closes it.
      this.retired.push(connection);
      if (this.isClosed) connection.close();
      const following = await followCommand(connection, command, attempt.remainingMs(), onReply);
      void following.ended.then(release);
      // A node that the endpoint has given up still gets Pub/Sub messages, but no longer the commands of the application.
      if (nameOf(command) === 'MONITOR') void found?.reservation?.ended.then(following.close);
      return following;
    } catch (error) {
      release();
      throw error;
    }
  }

  /** See `Keys.watchChanges`. */
  watchChanges(request: ChangesRequest): AsyncIterable<KeyChange> {
    return watchChanges(
      this.options,
      { database: databaseOf(this.options), ...request },
      this.closing.signal,
    );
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
    if (this.isClosed) throw clientClosed();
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
    if (this.isClosed) throw clientClosed();
    const opened = await this.open(attempt, attempt.left);
    // In the meantime another call may have opened a connection too, or the client may have been closed.
    const other = this.usable(attempt);
    if (other !== null || this.isClosed) opened.close();
    if (this.isClosed) throw clientClosed();
    if (other !== null) return other;
    this.adopt(opened);
    return opened;
  }

  /** Whether the node still answers. Checked only after a long silence, and before the command is sent. */
  private async isAlive(connection: NodeConnection, attempt: Attempt): Promise<boolean> {
    if (!connection.isIdleFor(SILENT_MS_MAX) || attempt.left.length === 1) return true;
    const probeMs = Math.min(PROBE_MS_MAX, attempt.remainingMs());
    const excuses = unlessExplicit(delaysOf(connection.address.id));
    const reply = await connection.call(['PING', TOOL_NAME], probeMs, excuses).catch(unanswered);
    if (reply !== null && clusterError(reply, connection.address) === null) return true;
    if (this.connection === connection) this.retire();
    attempt.askLast(connection.address);
    return false;
  }

  /** `sent` is the command with its id, if it has one. */
  private ask(
    connection: NodeConnection,
    commandArguments: readonly BinaryString[],
    attempt: Attempt,
    sent: readonly BinaryString[] = commandArguments,
  ): Promise<Reply | ClientError> {
    const watched = this.watcher?.({
      node: connection.address.id,
      client: connection.localAddress,
      command: commandArguments,
    });
    const timeoutMs = Math.min(attempt.remainingMs() + blockingMsOf(commandArguments), TIMER_MS_MAX);
    return resultOf(connection, sent, timeoutMs, (reply) => {
      watched?.(reply);
      this.remember(connection, commandArguments, reply);
    });
  }

  private remember(connection: NodeConnection, command: readonly BinaryString[], reply: Reply): void {
    const { settings } = this.options;
    if (settings === undefined) return;
    // RESET also undoes the handshake, which only a new connection repeats.
    const staysCurrent = this.hasSettings(connection) && !isReset(command);
    settings.remember(command, reply);
    this.versions.set(connection, staysCurrent ? settings.version : undefined);
  }

  private hasSettings(connection: NodeConnection): boolean {
    return this.versions.get(connection) === this.options.settings?.version;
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
    if (connection?.isOpen !== true) return null;
    return attempt.mayAsk(connection.address) && this.hasSettings(connection) ? connection : null;
  }

  private get isClosed(): boolean {
    return this.closing.signal.aborted;
  }

  private async open(
    attempt: Attempt,
    nodes: readonly NodeAddress[],
    msMax = Infinity,
  ): Promise<NodeConnection> {
    const { consistency, settings } = this.options;
    const version = settings?.version;
    try {
      const connection = await connectToAny(nodes, {
        ...handshakeOf(this.options),
        stale: consistency === 'stale',
        setup: settings?.commands,
        timeoutMs: Math.min(msMax, attempt.remainingMs()),
        signal: this.closing.signal,
      });
      this.versions.set(connection, version);
      return connection;
    } catch (error) {
      throw attempt.refusal ?? error;
    }
  }
}

function connectionGone(): ClientError {
  return new ClientError('UNREACHABLE', 'the connection was lost', 'start again on a new connection');
}

/** Whether the error is an answer of the node. */
function answered(error: ClientError): boolean {
  return error.code !== 'TIMEOUT' && error.code !== 'UNKNOWN_OUTCOME';
}

/**
 * The result of `first`, or, if that takes longer than `hedgeMs`, the first answer of `first` or
 * `askSecond`. If both fail, the error of `first`. Neither promise may reject.
 */
async function firstAnswer<Answer>(
  first: Promise<Answer | ClientError>,
  hedgeMs: number,
  askSecond: () => Promise<Answer | ClientError>,
): Promise<Answer | ClientError> {
  if (await settlesWithin(first, hedgeMs)) return first;
  const second = askSecond();
  return new Promise((resolve) => {
    let failures = 0;
    const take = (outcome: Answer | ClientError): void => {
      if (!(outcome instanceof ClientError)) resolve(outcome);
      else {
        failures += 1;
        if (failures === 2) resolve(first);
      }
    };
    void first.then(take);
    void second.then(take);
  });
}

/** The other keys of a valid command are in the same slot. */
function firstKeyOf(command: readonly BinaryString[]): BinaryString | undefined {
  const description = describedCommand(command[0] ?? '');
  return description && keysOf(description, command)[0];
}
