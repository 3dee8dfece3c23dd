/**
 * Ends one connection of a node that leaves, so that each command is either answered or has done nothing. Clients send unanswered commands
 * again, but pass errors on to the application, so the connection closes instead of refusing any.
 *
 * It must not close in the middle of a pipeline or a transaction: some libraries then fail its rest, and others repeat all of it. The protocol
 * does not mark where a pipeline ends. So the replies are held back for a moment, which makes a client that waits for them fall silent.
 */

import { SLOW_MACHINE, type Timeouts } from '../../../base/progress/timeouts.js';
import type { BinaryString } from '../../../base/resp/reply.js';
import { DRAINED, DRAINING, type DrainTimes } from '../../../contracts/draining/draining.js';
import { isForApplications, isToolCommand } from '../../../contracts/faults/tool-commands.js';
import type { Verdict } from '../context/connection-state.js';
import type { Client } from '../context/server-context.js';
import type { Interceptor } from '../interception/interceptor.js';
import type { RequestInterpreter } from '../requests/request-interpreter.js';
import { nameIn } from '../requests/request-runner.js';
import type { ClientInput } from './client-input.js';

const DRAINED_PUSH = `>1\r\n$${DRAINED.length}\r\n${DRAINED}\r\n`;

/** Its time is that of the monotonic clock. */
export type DrainClock = Pick<Timeouts, 'leftMs' | 'nowMs'>;

export interface DrainedClient extends Client {
  readonly input: ClientInput;
  readonly interpreter: RequestInterpreter;
  readonly interceptor: Interceptor | null;
  /** See `Gates`. */
  readonly gates: { readonly isHolding: boolean; readonly postponed: object | null };
  /** Whether it gets messages, monitors commands or follows a feed. */
  readonly isFollowing: boolean;
  /** False while the node leaves further input in the socket. */
  readonly isReading: boolean;
}

export class ConnectionDrain {
  private readonly sinceMs: number;
  /** The input up to this byte is finished, and no more. Null while that is still open. */
  private lastByte: number | null = null;

  /** `isBarred`: no more commands of an application start. A connection that is opened during a drain begins like that. */
  constructor(
    private readonly client: DrainedClient,
    private readonly times: DrainTimes,
    private readonly clock: DrainClock,
    private isBarred: boolean,
  ) {
    this.sinceMs = clock.nowMs();
  }

  /** conclave's own clients keep their connections, since they observe and control the node. */
  private get staysOpen(): boolean {
    return this.client.isTool && this.client.endpoint === null;
  }

  /** A client that has opened a transaction may need the replies to continue it. */
  get holdsReplies(): boolean {
    const { input, server } = this.client;
    if (this.isBarred || !this.isPatient) return false;
    return !(input.needsMore && this.isInTransaction) && !server.memory.isFull;
  }

  /** Whether nothing of an application runs any more, and all its replies have left. Those that a fault withholds never will. */
  get isDone(): boolean {
    const { gates, interceptor, isClosed, isTool, lastCommand, output } = this.client;
    const isControlling = isTool && !gates.isHolding && isToolCommand(nameIn(lastCommand));
    const isAnswered = output.isDone || interceptor?.withholds === true || this.readsNothing;
    return isClosed || (this.isBarred && (isAnswered || isControlling));
  }

  /** What follows the last reply. conclave's own client would otherwise report the outcome of its next write as unknown. */
  get lastWords(): string {
    const { isFollowing, isTool, protocol } = this.client;
    return isTool && protocol === 3 && !isFollowing ? DRAINED_PUSH : '';
  }

  get lingerMs(): number {
    return this.times.readMs;
  }

  /** The gate of the drain. On a connection that stays open, the error makes the client ask another node. */
  check(name: BinaryString): Verdict {
    if (this.isBeyondLastByte) this.isBarred = true;
    if (!this.isBarred || !isForApplications(name)) return 'pass';
    return this.staysOpen ? DRAINING : 'close';
  }

  /** Call this regularly, when the node has read what has arrived. */
  advance(): void {
    const { client } = this;
    if (!this.isBarred && this.mayEnd) this.bar();
    if (this.hasAllInput) this.lastByte ??= client.input.totalBytes;
    if (client.output.isHeld && !this.holdsReplies) client.output.flushSoon();
    // The reply for a timeout would make the application give up. Without a reply, its client asks again.
    if (this.isBarred && this.hasWaitedInVain) {
      client.closeWhenAnswered();
      client.blocked?.('LEFT');
    }
  }

  /** Call this when replies have left. Once they are no longer held, this is the only moment between two pipelines of a busy client. */
  flushed(): void {
    if (!this.isBarred && !this.isPatient && this.client.output.isDone && this.mayEnd) this.bar();
  }

  private bar(): void {
    const { client } = this;
    this.isBarred = true;
    if (!this.staysOpen) client.closeWhenAnswered();
    else if (client.interpreter.blocking.isRunning) client.interpreter.blocking.leave();
    client.output.flushSoon();
  }

  private get mayEnd(): boolean {
    const { client, times } = this;
    const { blocking } = client.interpreter;
    const { input } = client;
    if (client.isProbe || client.isClosing || this.readsNothing || this.hasTimedOut(times.inputMs))
      return true;
    // What follows would wait for a fault or a pause to end, or for an element.
    if (client.gates.postponed !== null || blocking.isWaiting) return true;
    if (client.blocked !== null) return this.hasWaitedInVain;
    if (this.hasUnstarted || blocking.isRunning) return false;
    if (this.isInTransaction || input.isHalfRequestPending)
      return this.isOverdue || this.hasTimedOut(times.midwayMs, input.receivedMs);
    // conclave's own clients send the rest of a pipeline elsewhere. A client that does not wait for its replies never falls silent.
    return client.isTool || !this.isPatient || this.isSilent;
  }

  /** A client that gets replies sends more, so on a slow machine some of its requests might always be waiting to start. */
  private get hasAllInput(): boolean {
    const { isReading } = this.client;
    return this.isOverdue || (!this.isPatient && this.hasUnstarted && this.isSilent && isReading);
  }

  /** Whether the request that was taken last has arrived too late. */
  private get isBeyondLastByte(): boolean {
    const { pendingBytes, totalBytes } = this.client.input;
    if (this.lastByte === null || totalBytes - pendingBytes <= this.lastByte) return false;
    return !this.isInTransaction || this.isOverdue;
  }

  /** WAIT and LOCK often end soon, and the client then gets the replies to its whole pipeline. */
  private get hasWaitedInVain(): boolean {
    const { blocked, blockedAtMs, interpreter } = this.client;
    if (blocked === null || interpreter.blocking.isRunning) return false;
    return this.hasPassed(this.times.patienceMs, Math.max(blockedAtMs, this.sinceMs));
  }

  private get hasUnstarted(): boolean {
    return this.client.gates.isHolding || this.client.input.hasMore;
  }

  private get isInTransaction(): boolean {
    const { transaction, watched } = this.client.interpreter;
    return transaction !== null || watched.length > 0;
  }

  private get isPatient(): boolean {
    return !this.hasPassed(this.times.patienceMs);
  }

  private get isOverdue(): boolean {
    return this.hasPassed(this.times.inputMs);
  }

  private get isSilent(): boolean {
    return this.hasPassed(this.times.silenceMs, this.client.input.receivedMs);
  }

  private get readsNothing(): boolean {
    const { awaitsReader, sentMs } = this.client.output;
    return awaitsReader && this.hasPassed(this.times.readMs, Math.max(sentMs, this.sinceMs));
  }

  /** Counts all time, because it is the client's. */
  private hasPassed(durationMs: number, sinceMs = this.sinceMs): boolean {
    return this.clock.nowMs() - sinceMs >= durationMs;
  }

  /** Leaves out the delays of a slow machine. */
  private hasTimedOut(durationMs: number, sinceMs = this.sinceMs): boolean {
    return this.clock.leftMs(sinceMs, durationMs, SLOW_MACHINE) <= 0;
  }
}
