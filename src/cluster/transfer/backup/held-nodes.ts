/** Makes the nodes of a cluster hold back their writes, so that copies which begin meanwhile are of the same moment. */

import { setMaxListeners } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';
import { systemErrorCode } from '../../../base/errors/user-error.js';
import { remainingMsOf } from '../../../base/host/client-host.js';
import { settlesWithin } from '../../../base/host/waiting.js';
import { processHost } from '../../../base/system/process-host.js';
import { HOLD_MS_MAX } from '../../../contracts/report/backup-report.js';
import type { Backend } from '../../api/backend.js';
import { ClientError, TEMPORARY_CODES } from '../../api/client-error.js';
import type { Keys, KeysOptions } from '../../api/keys.js';

const RETRY_MS = 50;
export const BOUND = { isBound: true };

export type HeldBackend = Pick<Backend, 'answerTimeoutMs' | 'keys' | 'nodes'>;

export interface CopyOptions extends Pick<KeysOptions, 'nodes' | 'timeoutMs'> {
  readonly signal: AbortSignal;
}

/** A connection of its own, which also ends when the copy is aborted. */
export interface CopyConnection {
  readonly keys: Keys;
  close(): void;
}

export async function connect(
  backend: Pick<Backend, 'keys'>,
  { nodes, signal, timeoutMs }: CopyOptions,
): Promise<CopyConnection> {
  signal.throwIfAborted();
  const keys = await backend.keys({ nodes, consistency: 'linearizable', timeoutMs });
  const close = (): void => {
    signal.removeEventListener('abort', close);
    keys.close();
  };
  // Each node and each shard has a connection that listens. Node.js would warn of more than ten.
  setMaxListeners(0, signal);
  signal.addEventListener('abort', close);
  return { keys, close };
}

/** Repeats `attempt` after a temporary error, which means that a node has failed or a replica has moved, while there is time for that. */
export async function patiently<T>(
  { signal, timeoutMs }: CopyOptions,
  attempt: () => Promise<T>,
): Promise<T> {
  const sinceMs = performance.now();
  for (;;) {
    const startedMs = performance.now();
    try {
      return await attempt();
    } catch (error) {
      const hasTime =
        remainingMsOf(processHost, sinceMs, timeoutMs) > performance.now() - startedMs + RETRY_MS;
      if (!(error instanceof ClientError && TEMPORARY_CODES.includes(error.code) && hasTime)) throw error;
    }
    await sleep(RETRY_MS, undefined, { signal });
  }
}

export class HeldNodes {
  /** The nodes that answer, by id. */
  readonly connections = new Map<string, CopyConnection>();
  /** Whether some node does not answer although it may be running. Nothing holds its writes. */
  hasSilentNode = false;

  private constructor(private readonly timeoutMs: number) {}

  /** Nothing is held yet, so a node that is slow to answer delays no write. The caller closes the result. */
  static async open(backend: HeldBackend, options: CopyOptions): Promise<HeldNodes> {
    const held = new HeldNodes(options.timeoutMs);
    await Promise.all(backend.nodes.map(({ id }) => held.add(backend, id, options)));
    return held;
  }

  /** Runs `work` while no node that answers has a write under way. It fails if a hold has not lasted. */
  async during<T>(work: () => Promise<T>): Promise<T> {
    await this.sendToAll('HOLD', String(Math.min(Math.ceil(this.timeoutMs), HOLD_MS_MAX)));
    const result = await work();
    await this.sendToAll('RELEASE');
    return result;
  }

  /** This also ends the holds. */
  close(): void {
    for (const { close } of this.connections.values()) close();
  }

  private async add(backend: HeldBackend, id: string, options: CopyOptions): Promise<void> {
    const connection = await connect(backend, { ...options, nodes: [id] });
    const outcome = connection.keys.send(['PING']).then(
      () => 'answers',
      (error: unknown) => (isRefused(error) ? 'down' : 'silent'),
    );
    const state = (await settlesWithin(processHost, outcome, backend.answerTimeoutMs))
      ? await outcome
      : 'silent';
    if (state === 'answers') this.connections.set(id, connection);
    else connection.close();
    this.hasSilentNode ||= state === 'silent';
  }

  private async sendToAll(...words: readonly string[]): Promise<void> {
    await Promise.all(
      [...this.connections.values()].map(({ keys }) => keys.send(['BACKUP', ...words], BOUND)),
    );
  }
}

/** No process listens at the node's port. */
function isRefused(error: unknown): boolean {
  return error instanceof ClientError && systemErrorCode(error.cause) === 'ECONNREFUSED';
}
