/** The connections of one `ClusterClient`: the one that takes its calls, and those that it has left. */

import { awaitingNode } from '../../base/host/client-host.js';
import type { BinaryString, Reply } from '../../base/resp/reply.js';
import { TOOL_NAME } from '../../contracts/faults/tool-commands.js';
import type { NodeAddress } from '../api/backend.js';
import { unanswered } from '../api/client-error.js';
import { isReset } from '../api/connection-commands.js';
import { connectToAny } from './connect-to-any.js';
import { type Attempt, type ClusterClientOptions, clientClosed, handshakeOf } from './failover.js';
import type { NodeConnection } from './node-connection.js';
import { clusterError } from './translate-errors.js';

/** After this long without data on a connection, its node may have been paused. */
const SILENT_MS_MAX = 1000;
/** How long such a node may take to answer a PING before another node is tried. */
const PROBE_MS_MAX = 200;

export class ClientConnections {
  current: NodeConnection | null = null;
  /** Connections that accept no more calls, and close once the pending ones are answered. */
  private retired: NodeConnection[] = [];
  /** Resolves once the attempt to connect has ended, in whichever way; null if there is none. */
  private opening: Promise<void> | null = null;
  /** The version of the settings that each connection has. One with an older version gets no more commands. */
  private readonly versions = new WeakMap<NodeConnection, number | undefined>();
  private readonly closing = new AbortController();

  constructor(private readonly options: ClusterClientOptions) {
    // Calls that start at the same time may all connect.
    options.host.allowManyListeners(this.closing.signal);
  }

  /** It is aborted by `close`. */
  get closed(): AbortSignal {
    return this.closing.signal;
  }

  /** `close` then closes this connection too. */
  keep(connection: NodeConnection): void {
    this.retired.push(connection);
    if (this.isClosed) connection.close();
  }

  close(): void {
    this.closing.abort();
    this.retire(this.current);
    for (const connection of this.retired) connection.close();
  }

  /**
   * The open connection if `attempt` may still use its node, otherwise a new one to a node that it may use.
   */
  async connect(attempt: Attempt, isBound: boolean): Promise<NodeConnection> {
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
    if (!connection.isIdleFor(SILENT_MS_MAX) || connection.isInTransaction || attempt.left.length === 1)
      return true;
    const probeMs = Math.min(PROBE_MS_MAX, attempt.remainingMs());
    const excuses = awaitingNode(connection.host, connection.address.id);
    const reply = await connection.call(['PING', TOOL_NAME], probeMs, excuses).catch(unanswered);
    if (reply !== null && clusterError(reply, connection.address) === null) return true;
    this.retire(connection);
    attempt.askLast(connection.address);
    return false;
  }

  remember(connection: NodeConnection, command: readonly BinaryString[], reply: Reply): void {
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

  adopt(connection: NodeConnection): void {
    this.retire(this.current);
    this.current = connection;
  }

  /** It gets no more calls, and closes once the pending ones are answered. */
  retire(connection: NodeConnection | null): void {
    if (connection === null || connection !== this.current) return;
    this.current = null;
    connection.closeOnceIdle();
    this.retired.push(connection);
    this.retired = this.retired.filter((one) => one.isOpen);
  }

  usable(attempt: Attempt): NodeConnection | null {
    const connection = this.current;
    if (connection?.isOpen !== true) return null;
    return attempt.mayAsk(connection.address) && this.hasSettings(connection) ? connection : null;
  }

  get isClosed(): boolean {
    return this.closing.signal.aborted;
  }

  async open(attempt: Attempt, nodes: readonly NodeAddress[], msMax = Infinity): Promise<NodeConnection> {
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
