/**
 * Sends a command that is safe to repeat until a node answers it. A node that is late may hang or only be slow, so its call stays
 * open while the next node is asked, and the first answer counts.
 */

import { replyTimeout } from '../../../base/host/client-host.js';
import type { Cancel } from '../../../base/host/scheduler.js';
import type { BinaryString, Reply } from '../../../base/resp/reply.js';
import { WAIT_MS_MAX } from '../../../base/text/duration.js';
import type { NodeAddress } from '../../api/backend.js';
import { ClientError, TEMPORARY_CODES } from '../../api/client-error.js';
import { moreInformative } from '../failover.js';
import type { NodeConnection } from '../node-connection.js';
import { clusterError } from '../translate-errors.js';
import type { ConnectionPool } from './connection-pool.js';

/** After a failure. It doubles with each round through the nodes. */
const PAUSE_MS = 10;
/** A connection that is silent for so long may be dead, and is replaced. */
const SILENT_MS_MAX = 10_000;

export interface CallTimes {
  /** How long a node is meant to hold back its answer. It comes on top of the other two. */
  readonly blockingMs: number;
  /** Until the next node is asked. */
  readonly hedgeMs: number;
  /** For all attempts together; may be Infinity. */
  readonly timeoutMs: number;
}

export interface Sending {
  /** When the call was sent, on the monotonic clock. */
  readonly sentMs: number;
  /** The time since then that this clock has missed: see `ConnectionPool.measureSleep`. */
  readonly sleptMs: () => number;
}

export interface Answer extends Sending {
  /** May be an error in the command itself. */
  readonly reply: Reply;
}

/** Rejects with the reason of `signal`, or with a `ClientError`. The command may have had an effect even so. */
export function repeatCall(
  pool: ConnectionPool,
  command: readonly BinaryString[],
  times: CallTimes,
  signal?: AbortSignal,
): Promise<Answer> {
  return pool.scope(signal, (over) => new RepeatedCall(pool, command, times, over).answer);
}

class RepeatedCall {
  readonly answer: Promise<Answer>;
  private resolve: (answer: Answer) => void = () => undefined;
  private reject: (error: unknown) => void = () => undefined;
  /** The nodes that have not answered yet. */
  private readonly asked = new Set<string>();
  private readonly startedMs: number;
  private turn = 0;
  private failure: ClientError | null = null;
  private cancelNext: Cancel | undefined;

  constructor(
    private readonly pool: ConnectionPool,
    private readonly command: readonly BinaryString[],
    private readonly times: CallTimes,
    private readonly over: AbortSignal,
  ) {
    this.answer = new Promise((resolve, reject) => {
      this.resolve = resolve;
      this.reject = reject;
    });
    this.startedMs = pool.host.nowMs();
    const totalMs = times.blockingMs + times.timeoutMs;
    const limit = totalMs > WAIT_MS_MAX ? undefined : replyTimeout(pool.host, totalMs, () => this.giveUp());
    // Each node that is asked listens.
    pool.host.allowManyListeners(over);
    over.addEventListener('abort', () => {
      limit?.cancel();
      this.cancelNext?.();
      this.reject(over.reason);
    });
    this.askNext();
  }

  private askNext(): void {
    this.askIn(this.times.blockingMs + this.times.hedgeMs);
    this.ask().catch((error: unknown) => {
      if (!(error instanceof ClientError) || !TEMPORARY_CODES.includes(error.code)) return this.reject(error);
      this.failure = moreInformative(this.failure, error);
      const { awaitingReply, timeouts } = this.pool.host;
      // The time for blocking counts only while a node has the call.
      if (this.asked.size === 0 && timeouts.leftMs(this.startedMs, this.times.timeoutMs, awaitingReply) < 0)
        return this.giveUp();
      this.askIn(Math.min(PAUSE_MS * 2 ** Math.floor(this.turn / 3), this.times.hedgeMs / 2));
    });
  }

  private askIn(ms: number): void {
    this.cancelNext?.();
    if (!this.over.aborted) this.cancelNext = this.pool.host.after(ms, () => this.askNext());
  }

  private async ask(): Promise<void> {
    const address = this.choose();
    if (address === undefined) return;
    this.asked.add(address.id);
    try {
      this.resolve(
        await this.pool.lend(address, SILENT_MS_MAX, this.over, (connection) => this.send(connection)),
      );
    } finally {
      this.asked.delete(address.id);
    }
  }

  private choose(): NodeAddress | undefined {
    const { members } = this.pool;
    for (let left = members.length; left > 0; left -= 1) {
      const member = members[this.turn++ % members.length];
      if (member !== undefined && !this.asked.has(member.id)) return member;
    }
    return undefined;
  }

  private async send(connection: NodeConnection): Promise<Answer> {
    const [sentMs, sleptMs] = [this.pool.host.nowMs(), this.pool.measureSleep()];
    const reply = await connection.call(this.command, this.times.blockingMs + SILENT_MS_MAX);
    const error = clusterError(reply, connection.address);
    if (error !== null) throw error;
    return { reply, sentMs, sleptMs };
  }

  private giveUp(): void {
    const { failure } = this;
    // That one node is down is not the cause while another has the call.
    const isBeside = failure?.code === 'UNREACHABLE' && this.asked.size > 0;
    if (failure !== null && failure.code !== 'UNKNOWN_OUTCOME' && !isBeside) this.reject(failure);
    else {
      const message = `the cluster did not answer within ${Math.round(this.times.timeoutMs)} ms`;
      this.reject(new ClientError('TIMEOUT', message, 'see `conclave status`'));
    }
  }
}
