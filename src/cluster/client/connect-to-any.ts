/**
 * Connects to the first of several nodes that answers, starting the attempts in order, a short time apart.
 */

import { errorMessage } from '../../base/errors/user-error.js';
import { remainingMsOf } from '../../base/host/client-host.js';
import type { Cancel } from '../../base/host/scheduler.js';
import type { NodeAddress } from '../api/backend.js';
import { ClientError } from '../api/client-error.js';
import { type ConnectOptions, connectToNode } from './connect-to-node.js';
import type { NodeConnection } from './node-connection.js';

/** A paused node accepts connections but never answers: the next node is tried after this long. */
const STAGGER_MS = 100;

/**
 * The first connection that completes its handshake; the other attempts are cancelled. Rejects with
 * ClientError once every node has failed: with the error of the only node, with the first error other than
 * UNREACHABLE, or with UNREACHABLE for all of them.
 */
export async function connectToAny(
  addresses: readonly NodeAddress[],
  options: ConnectOptions,
): Promise<NodeConnection> {
  const { signal } = options;
  let cancel = (): void => undefined;
  try {
    return await new Promise((resolve, reject) => {
      const race = new ConnectionRace(addresses, options, resolve, reject);
      cancel = () => race.cancel();
      signal?.addEventListener('abort', cancel);
      race.startNext();
    });
  } finally {
    signal?.removeEventListener('abort', cancel);
  }
}

class ConnectionRace {
  private started = 0;
  private readonly won = new AbortController();
  private readonly errors: unknown[] = [];
  private cancelNext: Cancel | undefined;
  private readonly sinceMs: number;

  constructor(
    private readonly addresses: readonly NodeAddress[],
    private readonly options: ConnectOptions,
    private readonly resolve: (connection: NodeConnection) => void,
    private readonly reject: (error: unknown) => void,
  ) {
    this.sinceMs = options.host.nowMs();
  }

  startNext(): void {
    this.cancelNext?.();
    const address = this.addresses[this.started];
    if (address === undefined) {
      if (this.errors.length === this.addresses.length) this.reject(summary(this.errors));
      return;
    }
    this.started += 1;
    this.cancelNext = this.options.host.after(STAGGER_MS, () => this.startNext());
    const timeoutMs = remainingMsOf(this.options.host, this.sinceMs, this.options.timeoutMs);
    connectToNode(address, { ...this.options, timeoutMs, signal: this.won.signal }).then(
      (connection) => this.finish(connection),
      (error: unknown) => this.fail(error),
    );
  }

  cancel(): void {
    this.cancelNext?.();
    this.won.abort();
    this.reject(new ClientError('UNREACHABLE', 'the attempt to connect was cancelled', 'try again'));
  }

  private finish(connection: NodeConnection): void {
    this.cancelNext?.();
    // Two handshakes may complete in the same turn.
    if (this.won.signal.aborted) connection.close();
    this.won.abort();
    this.resolve(connection);
  }

  private fail(error: unknown): void {
    this.errors.push(error);
    if (!this.won.signal.aborted) this.startNext();
  }
}

function summary(errors: readonly unknown[]): unknown {
  const [first] = errors;
  const informative = errors.find((error) => !(error instanceof ClientError) || error.code !== 'UNREACHABLE');
  if (informative !== undefined || errors.length === 1) return informative ?? first;
  const reasons = errors.map(errorMessage);
  return new ClientError(
    'UNREACHABLE',
    errors.length === 0
      ? 'no nodes left to try'
      : `cannot reach any node of the cluster: ${reasons.join('; ')}`,
    'see `conclave status`; start a stopped cluster with `conclave up`',
  );
}
