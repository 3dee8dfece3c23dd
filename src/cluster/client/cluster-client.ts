/**
 * Runs commands on any live node of a cluster. A command is sent to another node only if it certainly had no
 * effect on the first, so nothing ever happens twice. Under Raft, another node can tell: see `identified-writes.ts`.
 * Commands take effect in the order of the calls: see `call-order.ts`, and for shards `lanes.ts`.
 */

import type { ClientHost } from '../../base/host/client-host.js';
import { settlesWithin } from '../../base/host/waiting.js';
import { blockingMsOf } from '../../base/resp/blocking-time.js';
import { type BinaryString, ErrorReply, OK, type Reply, type Words } from '../../base/resp/reply.js';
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
import { callOf, firstKeyOf, targetOf } from './call-kinds.js';
import { Call, type CallOrder, waitedTooLong } from './call-order.js';
import type { ClientConnections } from './client-connections.js';
import { Attempt, type ClusterClientOptions, databaseOf, resultOf } from './failover.js';
import { followCommand } from './follow-command.js';
import { IdentifiedWrites, LostWrite } from './identified-writes.js';
import { type Lane, Lanes } from './lanes.js';
import type { NodeConnection } from './node-connection.js';
import { QuorumCheck } from './quorum-check.js';
import type { ReadPipeline } from './read-pipeline.js';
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
  readonly lane: Lane;
  readonly letPass?: () => void;
}

export class ClusterClient {
  /** Null: calls are not watched. */
  watcher: CallWatcher | null = null;
  private readonly host: ClientHost;
  private readonly lanes: Lanes;
  /** Those of the main lane. */
  private readonly connections: ClientConnections;
  private readonly writes: IdentifiedWrites;
  private readonly quorum: QuorumCheck;
  private searchedMs = Number.NEGATIVE_INFINITY;

  /** Connects on the first command. */
  constructor(private readonly options: ClusterClientOptions) {
    this.host = options.host;
    this.lanes = new Lanes(options);
    this.connections = this.lanes.main.connections;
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
    const request = { command: commandArguments, attempt, isBound, lane: this.lanes.main, transaction };
    if (!isBound) {
      // It is the main lane that has joined the application.
      const target = joined === null ? targetOf(commandArguments, this.options.sharding) : 'all';
      const call = this.callOf(commandArguments);
      return this.lanes.run(target, call.kind, attempt, (lane, letPass) =>
        inOrder(lane.order, call, () => this.tryNodes({ ...request, lane, letPass }, call, joined)),
      );
    }
    // A bound call has only one way, and is never repeated.
    this.clearSettingsFor(request);
    const outcome = await this.send(request, await this.connections.connect(attempt, true));
    if (outcome instanceof ClientError) throw outcome;
    return outcome;
  }

  /** Runs a write that has a connection of its own, after all earlier calls and before all later ones. With shards, only those to the shard of `command` count. */
  alone<Result>(write: () => Promise<Result>, command: readonly BinaryString[] = []): Promise<Result> {
    const attempt = new Attempt(this.options);
    return this.lanes.run(targetOf(command, this.options.sharding), 'alone', attempt, ({ order }) =>
      inOrder(order, new Call('alone', () => null), async (call) => {
        do await this.awaitTurn(order, call, attempt);
        while (!order.start(call));
        return write();
      }),
    );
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
    const { attempt, lane } = request;
    for (let turn = this.awaitTurn(lane.order, call, attempt); ;) {
      await turn;
      this.clearSettingsFor(request);
      const isJoined = joined !== null && joined === lane.connections.usable(attempt);
      const connection = isJoined ? joined : await lane.connections.connect(attempt, false);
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
      turn = Promise.all([this.awaitTurn(lane.order, call, attempt), pause]).then(() => undefined);
    }
  }

  /** Undefined if the call has to wait for earlier ones, and needs another turn. */
  private async tryNode(
    request: Request,
    call: Call,
    connection: NodeConnection,
  ): Promise<Reply | ClientError | undefined> {
    const { attempt, command, lane } = request;
    const failure = await this.quorum.failure(connection, command, attempt);
    if (failure !== null) return this.failed(request, connection, failure);
    if (call.kind === 'write' || call.kind === 'alone') await this.writes.prepare(connection, attempt);
    if (!lane.order.start(call, connection)) return undefined;
    const sent = this.send(request, connection);
    await call.earlier;
    if (lane.order.mustRepeat(call)) return undefined;
    if (call.kind !== 'read') return sent;
    // Once the client has moved on, the reads behind the first need not wait as long again.
    const hedgeMs = lane.connections.current === connection ? this.slowReadMs : 0;
    if (await settlesWithin(this.host, sent, hedgeMs)) return sent;
    if (hedgeMs > 0) request.letPass?.();
    return firstAnswer(sent, this.askOther(request, connection));
  }

  /** The command leaves before this returns. */
  private async send(request: Request, connection: NodeConnection): Promise<Reply | ClientError> {
    const { attempt, command, isBound, lane, transaction } = request;
    const outcome = await this.writes.carryOut({
      connection,
      command,
      transaction,
      isBound,
      attempt,
      watcher: this.watcher,
      send: (words) => this.ask(request, connection, words),
      abandon: () => {
        lane.order.hold();
        lane.connections.retire(connection);
      },
    });
    return outcome instanceof ClientError ? this.failed(request, connection, outcome) : outcome;
  }

  private failed({ command, lane }: Request, connection: NodeConnection, error: ClientError): ClientError {
    // A node that does not answer may be paused: the next call connects to another one.
    if (!answered(error)) lane.connections.retire(connection);
    const { sharding } = this.options;
    const key = firstKeyOf(command);
    if (sharding && key !== undefined) error.shard ??= shardOfKey(key, sharding.shards);
    return error;
  }

  /** A call that was never sent does not lose its time to earlier ones, as long as those succeed. */
  private async awaitTurn(order: CallOrder, call: Call, attempt: Attempt): Promise<void> {
    const hasReturned = call.state === 'running';
    const turn = order.turn(call);
    const mustWait = call.state !== 'sending';
    // Only such a call waits for later ones, which have later deadlines.
    while (hasReturned && !(await settlesWithin(this.host, turn, attempt.remainingMs()))) {
      if (attempt.isOver) throw attempt.refusal ?? waitedTooLong();
    }
    const mayBeSent = await turn;
    if (attempt.refusal === null) attempt.beginAt(order.succeededMs);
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

  /** See `Keys.readAhead`. It waits no longer than a single read does before it tries another node. */
  async readAhead(pipeline: ReadPipeline, commands: Iterable<Words>): Promise<readonly Reply[]> {
    const reads = pipeline.take(commands);
    if (reads.length === 0) return [];
    const attempt = new Attempt({
      ...this.options,
      timeoutMs: Math.min(this.options.timeoutMs, this.slowReadMs),
    });
    const connection = await this.connections.connect(attempt, false).catch(unanswered);
    return connection?.isOpen === true ? pipeline.send(connection, reads, attempt.remainingMs()) : [];
  }

  private get slowReadMs(): number {
    return READ_HEDGE_MS + READ_MESSAGES_MAX * (this.options.messageDelayMs ?? 0);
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
    this.lanes.close();
  }

  /** `sent` is the command with its id, if it has one. */
  private ask(
    { attempt, command, lane }: Request,
    connection: NodeConnection,
    sent: readonly BinaryString[] = command,
  ): Promise<Reply | ClientError> {
    const watched = this.watcher?.({
      node: connection.address.id,
      client: connection.localAddress,
      command,
    });
    const timeoutMs = Math.min(attempt.remainingMs() + blockingMsOf(command), TIMER_MS_MAX);
    return resultOf(connection, sent, timeoutMs, (reply) => {
      watched?.(reply);
      lane.connections.remember(connection, command, reply);
    });
  }

  /** Tries a node other than that of `silent`, and keeps using it if it answers. */
  private async askOther(request: Request, silent: NodeConnection): Promise<Reply | ClientError> {
    const { attempt, lane } = request;
    const present = lane.connections.usable(attempt);
    if (present !== null && present !== silent) return this.ask(request, present);
    const others = attempt.left.filter((member) => member.id !== silent.address.id);
    try {
      const other = await lane.connections.open(attempt, others, OTHER_NODE_MS_MAX);
      lane.connections.keep(other);
      const outcome = await this.ask(request, other);
      if (
        outcome instanceof ClientError ||
        (lane.connections.current ?? silent) !== silent ||
        lane.connections.isClosed
      )
        other.close();
      else lane.connections.adopt(other);
      return outcome;
    } catch (error) {
      if (error instanceof ClientError) return error;
      throw error;
    }
  }
}

async function inOrder<Result>(
  order: CallOrder,
  call: Call,
  work: (call: Call) => Promise<Result>,
): Promise<Result> {
  try {
    const result = await work(call);
    order.end(call, 'succeeded');
    return result;
  } catch (error) {
    order.end(call, error instanceof ClientError && error.code !== 'UNKNOWN_OUTCOME' ? 'refused' : 'unknown');
    throw error;
  }
}

function connectionGone(): ClientError {
  return new ClientError('UNREACHABLE', 'the connection was lost', 'start again on a new connection');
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
