/** Lends connections to one user at a time: a call that waits for a lock, or a transaction, blocks its connection. */

import type { NodeAddress } from '../../api/backend.js';
import { ClientError } from '../../api/client-error.js';
import type { ClusterClientOptions } from '../cluster-client.js';
import { connectToNode } from '../connect-to-node.js';
import type { NodeConnection } from '../node-connection.js';

const IDLE_MAX = 32;

export class ConnectionPool {
  private idle: NodeConnection[] = [];
  /** The node that answered last. */
  private preferred: string | null = null;
  private readonly users = new Set<AbortController>();
  private isClosed = false;

  constructor(readonly options: ClusterClientOptions) {}

  /** In the order in which to try them. */
  get members(): readonly NodeAddress[] {
    const members = this.options.members();
    const first = Math.max(
      0,
      members.findIndex(({ id }) => id === this.preferred),
    );
    return [...members.slice(first), ...members.slice(0, first)];
  }

  /** Aborts the signal of `work` once that has ended, or before, if `signal` is aborted or the pool is closed. */
  async scope<T>(signal: AbortSignal | undefined, work: (over: AbortSignal) => Promise<T>): Promise<T> {
    signal?.throwIfAborted();
    if (this.isClosed) throw closed();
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
    const { cluster, database, password, sharding } = this.options;
    const connection =
      this.takeIdle(address) ??
      (await connectToNode(address, {
        password,
        cluster: cluster?.(),
        sharding,
        database,
        timeoutMs: connectMs,
        signal,
      }));
    const close = (): void => connection.close();
    signal.addEventListener('abort', close);
    if (signal.aborted) close();
    try {
      const result = await work(connection);
      this.preferred = address.id;
      this.idle.push(connection);
      if (this.idle.length > IDLE_MAX) this.idle.shift()?.close();
      return result;
    } catch (error) {
      close();
      throw error;
    } finally {
      signal.removeEventListener('abort', close);
    }
  }

  close(): void {
    this.isClosed = true;
    for (const user of this.users) user.abort(closed());
    for (const connection of this.idle.splice(0)) connection.close();
  }

  private takeIdle({ id }: NodeAddress): NodeConnection | undefined {
    this.idle = this.idle.filter(({ isOpen }) => isOpen);
    const place = this.idle.findIndex(({ address }) => address.id === id);
    return place < 0 ? undefined : this.idle.splice(place, 1)[0];
  }
}

function closed(): ClientError {
  return new ClientError('UNREACHABLE', 'the client is closed', 'open a new one');
}
