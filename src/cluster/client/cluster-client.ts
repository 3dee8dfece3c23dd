/**
 * Runs commands on any live node of a cluster. A command is sent to another node only if it certainly had no
 * effect on the first, so nothing ever happens twice. Under Raft, another node can tell: see `identified-writes.ts`.
 * Commands take effect in the order of the calls: see `call-order.ts`.
 */

import type { ClientHost } from '../../base/host/client-host.js';
import { settlesWithin } from '../../base/host/waiting.js';
import { blockingMsOf } from '../../base/resp/blocking-time.js';
import { type BinaryString, ErrorReply, OK, type Reply } from '../../base/resp/reply.js';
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
import { callOf, firstKeyOf } from './call-kinds.js';
import { Call, CallOrder } from './call-order.js';
import { ClientConnections } from './client-connections.js';
import { Attempt, type ClusterClientOptions, databaseOf, resultOf } from './failover.js';
import { followCommand } from './follow-command.js';
import { IdentifiedWrites, LostWrite } from './identified-writes.js';
import type { NodeConnection } from './node-connection.js';
import { QuorumCheck } from './quorum-check.js';
import { clusterError, refusedBy } from './translate-errors.js';
import { watchChanges } from './watch/watch-changes.js';

/** How long a node may take to answer a read before another node is tried. */
const READ_HEDGE_MS = 1000;
/** The messages that a read may need one after the other: under Paxos, a refused prepare, another one and an accept, each with its answer. */
const READ_MESSAGES_MAX = 6;
const OTHER_NODE_MS_MAX = 1000;

/** The endpoint and the nodes may each take this share of a command's time to say where the application is. */
const SEARCH_SHARE = 1 / 3;
const SEARCH_MS_MAX = 5000;
/** A search costs many times as much as a PUBLISH, so a script does not pay for one on each line. */
const SEARCH_PAUSE_MS = 250;

/** The longest delay of a timer: 24 days. */
const TIMER_MS_MAX = 2 ** 31 - 1;

interface Request extends CallOptions {
  readonly command: readonly BinaryString[];
  readonly attempt: Attempt;
}

export class ClusterClient {
  /** Null: calls are not watched. */
  watcher: CallWatcher | null = null;
  private readonly host: ClientHost;
  private readonly connections: ClientConnections;
  private readonly writes: IdentifiedWrites;
  private readonly order: CallOrder;
  private readonly quorum: QuorumCheck;
  private searchedMs = Number.NEGATIVE_INFINITY;

  /** Connects on the first command. */
  constructor(private readonly options: ClusterClientOptions) {
    this.host = options.host;
    this.order = new CallOrder(options.host);
    this.connections = new ClientConnections(options);
    this.quorum = new QuorumCheck(options);
    this.writes = new IdentifiedWrites(
      options,
      (nodes, timeoutMs) => this.connections.open(new Attempt({ ...options, timeoutMs }), nodes),
      this.connections.closed,
    );
  }

  /** The node that received the last command, while its connection is open. */
  get connectedTo(): NodeAddress | null {
    return this.connections.current?.isOpen === true ? this.connections.current.address : null;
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
    const attempt = new Attempt(this.options);
    const joined =
      !isBound && this.needsSearch(commandArguments) ? await this.joinApplication(attempt) : null;
    const request = { command: commandArguments, attempt, isBound, transaction };
    // A bound call has only one way, and is never repeated.
    if (!isBound)
      return this.inOrder(this.callOf(commandArguments), (call) => this.tryNodes(request, call, joined));
    this.clearSettingsFor(request);
    const outcome = await this.send(request, await this.connections.connect(attempt, true));
    if (outcome instanceof ClientError) throw outcome;
    return outcome;
  }

  /** Runs a write that has a connection of its own, after all earlier calls and before all later ones. */
  alone<Result>(write: () => Promise<Result>): Promise<Result> {
    return this.inOrder(new Call('alone', () => null), async (call) => {
      const attempt = new Attempt(this.options);
      do await this.awaitTurn(call, attempt);
      while (!this.order.start(call));
      return write();
    });
  }

  private async inOrder<Result>(call: Call, work: (call: Call) => Promise<Result>): Promise<Result> {
    try {
      const result = await work(call);
      this.order.end(call, 'succeeded');
      return result;
    } catch (error) {
      this.order.end(
        call,
        error instanceof ClientError && error.code !== 'UNKNOWN_OUTCOME' ? 'refused' : 'unknown',
      );
      throw error;
    }
  }

  /** RESET must clear the settings even if no node accepts them any more. */
  private clearSettingsFor({ command }: Request): void {
    if (isReset(command)) this.options.settings?.reset();
  }

  private callOf(command: readonly BinaryString[]): Call {
    const { cluster, runsRaft, sharding } = this.options;
    return callOf(
      command,
      () => sharding ?? (runsRaft === true || cluster?.().engine === 'raft' ? 'one log' : 'by key'),
    );
  }

  /** Sends the command to one node after another, until it has an answer or must not be sent again. */
  private async tryNodes(request: Request, call: Call, joined: NodeConnection | null): Promise<Reply> {
    const { attempt } = request;
    for (let turn = this.awaitTurn(call, attempt); ; ) {
      await turn;
      this.clearSettingsFor(request);
      const isJoined = joined !== null && joined === this.connections.usable(attempt);
      const connection = isJoined ? joined : await this.connections.connect(attempt, false);
      const askedAt = this.host.nowMs();
      const outcome = await this.tryNode(request, call, connection);
      if (outcome !== undefined && !(outcome instanceof ClientError)) return outcome;
      if (outcome !== undefined && outcome.code !== 'OVERLOADED')
        attempt.refused(
          connection.address,
          outcome,
          outcome instanceof LostWrite ? 0 : this.host.nowMs() - askedAt,
        );
      // The calls that come back together pause together.
      const pause = outcome?.code === 'OVERLOADED' ? attempt.backOff(outcome) : null;
      turn = Promise.all([this.awaitTurn(call, attempt), pause]).then(() => undefined);
    }
  }

  /** Undefined if the call has to wait for earlier ones, and needs another turn. */
  private async tryNode(
    request: Request,
    call: Call,
    connection: NodeConnection,
  ): Promise<Reply | ClientError | undefined> {
    const { attempt, command } = request;
    const failure = await this.quorum.failure(connection, command, attempt);
    if (failure !== null) return this.failed(connection, command, failure);
    if (call.kind === 'write' || call.kind === 'alone') await this.writes.prepare(connection, attempt);
    if (!this.order.start(call, connection)) return undefined;
    const sent = this.send(request, connection);
    await call.earlier;
    if (this.order.mustRepeat(call)) return undefined;
    if (call.kind !== 'read') return sent;
    // Once the client has moved on, the reads behind the first need not wait as long again.
    const slowMs = READ_HEDGE_MS + READ_MESSAGES_MAX * (this.options.messageDelayMs ?? 0);
    const hedgeMs = this.connections.current === connection ? slowMs : 0;
    if (await settlesWithin(this.host, sent, hedgeMs)) return sent;
    return firstAnswer(sent, this.askOther(connection, command, attempt));
  }

  /** The command leaves before this returns. */
  private async send(
    { attempt, command, isBound, transaction }: Request,
    connection: NodeConnection,
  ): Promise<Reply | ClientError> {
    const outcome = await this.writes.carryOut({
      connection,
      command,
      transaction,
      isBound,
      attempt,
      watcher: this.watcher,
      send: (words) => this.ask(connection, command, attempt, words),
      abandon: () => {
        this.order.hold();
        this.connections.retire(connection);
      },
    });
    return outcome instanceof ClientError ? this.failed(connection, command, outcome) : outcome;
  }

  private failed(
    connection: NodeConnection,
    command: readonly BinaryString[],
    error: ClientError,
  ): ClientError {
    // A node that does not answer may be paused: the next call connects to another one.
    if (!answered(error)) this.connections.retire(connection);
    const { sharding } = this.options;
    const key = firstKeyOf(command);
    if (sharding && key !== undefined) error.shard ??= shardOfKey(key, sharding.shards);
    return error;
  }

  /** A call that was never sent does not lose its time to earlier ones, as long as those succeed. */
  private async awaitTurn(call: Call, attempt: Attempt): Promise<void> {
    const hasReturned = call.state === 'running';
    const turn = this.order.turn(call);
    const mustWait = call.state !== 'sending';
    // Only such a call waits for later ones, which have later deadlines.
    while (hasReturned && !(await settlesWithin(this.host, turn, attempt.remainingMs()))) {
      if (attempt.isOver) throw attempt.refusal ?? waitedTooLong();
    }
    const mayBeSent = await turn;
    if (attempt.refusal === null) attempt.beginAt(this.order.succeededMs);
    if (!mayBeSent || (mustWait && attempt.isOver)) throw attempt.refusal ?? waitedTooLong();
  }

  private needsSearch(command: readonly BinaryString[]): boolean {
    if (this.options.joinsApplication !== true) return false;
    const isRecent = this.connectedTo !== null && this.host.nowMs() - this.searchedMs < SEARCH_PAUSE_MS;
    return isAboutClients(command) || (isBetterNearClients(command) && !isRecent);
  }

  /** Null if any node will do. */
  private async findApplication(attempt: Attempt): Promise<ApplicationNode | null> {
    const { cluster, entrances, host, members, password } = this.options;
    if (entrances === undefined || cluster === undefined || members().length === 1) return null;
    const timeoutMs = Math.min(Math.ceil(attempt.remainingMs() * SEARCH_SHARE), SEARCH_MS_MAX);
    const options = { cluster: cluster(), host, password, timeoutMs, signal: this.connections.closed };
    return findApplicationNode(await entrances(timeoutMs), options);
  }

  /** Moves the connection to the node of the application, where later commands use it too. Null if any node will do. */
  private async joinApplication(attempt: Attempt): Promise<NodeConnection | null> {
    const found = await this.findApplication(attempt);
    this.searchedMs = this.host.nowMs();
    if (found === null) return null;
    found.reservation?.close();
    const present = this.connections.usable(attempt);
    if (present?.address.id === found.address.id) return present;
    const opened = await this.connections.open(attempt, [found.address]).catch(unanswered);
    if (this.connections.isClosed) opened?.close();
    else if (opened !== null) this.connections.adopt(opened);
    return opened;
  }

  /** See `Keys.pipeline`. */
  async pipeline(commands: readonly (readonly BinaryString[])[]): Promise<readonly Outcome[]> {
    const connection = this.connections.current;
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
    const attempt = new Attempt(this.options);
    const found = this.needsSearch(command) ? await this.findApplication(attempt) : null;
    const release = (): void => found?.reservation?.close();
    try {
      const connection = await this.connections.open(
        attempt,
        found === null ? attempt.left : [found.address],
      );
      this.connections.keep(connection);
      const following = await followCommand(connection, command, attempt.remainingMs(), onReply);
      void following.ended.then(release);
      // A node that the endpoint has given up still gets Pub/Sub messages, but no longer the commands of the application.
      if (nameOf(command) === 'MONITOR') void found?.reservation?.closed.then(following.close);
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
      this.connections.closed,
    );
  }

  /** Rejects all pending and later calls. */
  close(): void {
    this.connections.close();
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
      this.connections.remember(connection, commandArguments, reply);
    });
  }

  /** Tries a node other than that of `silent`, and keeps using it if it answers. */
  private async askOther(
    silent: NodeConnection,
    commandArguments: readonly BinaryString[],
    attempt: Attempt,
  ): Promise<Reply | ClientError> {
    const present = this.connections.usable(attempt);
    if (present !== null && present !== silent) return this.ask(present, commandArguments, attempt);
    const others = attempt.left.filter((member) => member.id !== silent.address.id);
    try {
      const other = await this.connections.open(attempt, others, OTHER_NODE_MS_MAX);
      this.connections.keep(other);
      const outcome = await this.ask(other, commandArguments, attempt);
      if (
        outcome instanceof ClientError ||
        (this.connections.current ?? silent) !== silent ||
        this.connections.isClosed
      )
        other.close();
      else this.connections.adopt(other);
      return outcome;
    } catch (error) {
      if (error instanceof ClientError) return error;
      throw error;
    }
  }
}

function connectionGone(): ClientError {
  return new ClientError('UNREACHABLE', 'the connection was lost', 'start again on a new connection');
}

function waitedTooLong(): ClientError {
  const message = 'the command has waited too long for earlier ones of this client; nothing was done';
  return new ClientError('TIMEOUT', message, 'see `conclave status`');
}

/** Whether the error is an answer of the node. */
function answered(error: ClientError): boolean {
  return error.code !== 'TIMEOUT' && error.code !== 'UNKNOWN_OUTCOME';
}

/** The answer that comes first. If both fail, the error of `first`. Neither promise may reject. */
function firstAnswer<Answer>(
  first: Promise<Answer | ClientError>,
  second: Promise<Answer | ClientError>,
): Promise<Answer | ClientError> {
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
