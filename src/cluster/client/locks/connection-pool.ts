/** Lends connections to one user at a time: a call that waits for a lock, or a transaction, blocks its connection. */

import type { ClientHost } from '../../../base/host/client-host.js';
import type { NodeAddress } from '../../api/backend.js';
import { connectToAny } from '../connect-to-any.js';
import { connectToNode } from '../connect-to-node.js';
import { type ClusterClientOptions, clientClosed, handshakeOf } from '../failover.js';
import { IdentifiedWrites } from '../identified-writes.js';
import type { NodeConnection } from '../node-connection.js';

const IDLE_MAX = 32;

export class ConnectionPool {
  private idle: { readonly connection: NodeConnection; readonly database: number | undefined }[] = [];
  /** The node that answered last. */
  private preferred: string | null = null;
  private readonly users = new Set<AbortController>();
  private readonly closing = new AbortController();
  readonly host: ClientHost;
  readonly writes: IdentifiedWrites;

  constructor(readonly options: ClusterClientOptions) {
    const { signal } = this.closing;
    this.host = options.host;
    // Many writes may ask at once.
    options.host.allowManyListeners(signal);
    this.writes = new IdentifiedWrites(
      options,
      (nodes, timeoutMs) => connectToAny(nodes, { ...handshakeOf(options), timeoutMs, signal }),
      signal,
    );
  }

  /** In the order in which to try them. */
  get members(): readonly NodeAddress[] {
    const members = this.options.members();
    const first = Math.max(
      0,
      members.findIndex(({ id }) => id === this.preferred),
    );
    return [...members.slice(first), ...members.slice(0, first)];
  }

  /** Returns a function that says how much time has passed in the cluster from now on, but not on the monotonic clock here. */
  measureSleep(): () => number {
    const { host } = this;
    if (!this.options.isRemote) return () => 0;
    const [before = [], startedMs] = [host.sleepClocksMs?.(), host.nowMs()];
    return () => {
      const awakeMs = host.nowMs() - startedMs;
      const passed = host.sleepClocksMs?.().map((ms, place) => ms - (before[place] ?? ms)) ?? [];
      return Math.max(awakeMs, ...passed) - awakeMs;
    };
  }

  /** Aborts the signal of `work` once that has ended, or before, if `signal` is aborted or the pool is closed. */
  async scope<T>(signal: AbortSignal | undefined, work: (over: AbortSignal) => Promise<T>): Promise<T> {
    signal?.throwIfAborted();
    if (this.closing.signal.aborted) throw clientClosed();
    const user = new AbortController();
    const abort = (): void => user.abort(signal?.reason);
    signal?.addEventListener('abort', abort);
    this.users.add(user);
    try {
      return await work(user.signal);
    } finally {
      this.users.delete(user);
      signal?.removeEventListener('abort', abort);
      // The default reason is an error, whose stack takes time to collect.
      user.abort(null);
    }
  }

  /** Rejects as `connectToNode` does. The connection is closed if `work` fails, or once `signal` is aborted. */
  async lend<T>(
    address: NodeAddress,
    connectMs: number,
    signal: AbortSignal,
    work: (connection: NodeConnection) => Promise<T>,
  ): Promise<T> {
    const handshake = handshakeOf(this.options);
    const { database } = handshake;
    const connection =
      this.takeIdle(address, database) ??
      (await connectToNode(address, { ...handshake, timeoutMs: connectMs, signal }));
    const close = (): void => connection.close();
    signal.addEventListener('abort', close);
    if (signal.aborted) close();
    try {
      const result = await work(connection);
      this.preferred = address.id;
      this.idle.push({ connection, database });
      if (this.idle.length > IDLE_MAX) this.idle.shift()?.connection.close();
      return result;
    } catch (error) {
      close();
      throw error;
    } finally {
      signal.removeEventListener('abort', close);
    }
  }

  close(): void {
    this.closing.abort();
    for (const user of this.users) user.abort(clientClosed());
    for (const { connection } of this.idle.splice(0)) connection.close();
  }

  private takeIdle({ id }: NodeAddress, database: number | undefined): NodeConnection | undefined {
    this.idle = this.idle.filter(({ connection }) => connection.isOpen);
    const place = this.idle.findIndex(
      (idle) => idle.connection.address.id === id && idle.database === database,
    );
    return place < 0 ? undefined : this.idle.splice(place, 1)[0]?.connection;
  }
}
