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
export function connectToAny(
  addresses: readonly NodeAddress[],
  options: ConnectOptions,
): Promise<NodeConnection> {
  const { host, signal } = options;
  const sinceMs = host.nowMs();
  const waiting = [...addresses];
  const errors: unknown[] = [];
  const over = new AbortController();
  let cancelNext: Cancel | undefined;
  return new Promise((resolve, reject) => {
    const end = (): void => {
      cancelNext?.();
      signal?.removeEventListener('abort', giveUp);
      over.abort();
    };
    const lose = (error: unknown): void => {
      end();
      reject(error);
    };
    const giveUp = (): void =>
      lose(new ClientError('UNREACHABLE', 'the attempt to connect was cancelled', 'try again'));
    const win = (connection: NodeConnection): void => {
      // Two handshakes may complete in the same turn.
      if (over.signal.aborted) connection.close();
      end();
      resolve(connection);
    };
    const startNext = (): void => {
      cancelNext?.();
      const address = waiting.shift();
      if (address === undefined) {
        if (errors.length === addresses.length) lose(summary(errors));
        return;
      }
      cancelNext = host.after(STAGGER_MS, startNext);
      const timeoutMs = remainingMsOf(host, sinceMs, options.timeoutMs);
      connectToNode(address, { ...options, timeoutMs, signal: over.signal }).then(win, (error: unknown) => {
        errors.push(error);
        if (!over.signal.aborted) startNext();
      });
    };
    signal?.addEventListener('abort', giveUp);
    startNext();
  });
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
