/**
 * One client connection: its link, its state (`connection-state.ts`) and its end. The input goes to the gates (`gates.ts`), which start
 * requests (`request-runner.ts`), and the replies leave through `client-output.ts`.
 */

import { probeAfter } from '../../../base/host/keepalive.js';
import type { Link } from '../../../base/host/link.js';
import { ErrorReply, PushReply, type Reply } from '../../../base/resp/reply.js';
import { DRAIN_TIMES } from '../../../contracts/draining/draining.js';
import type { Reader } from '../../../contracts/draining/unread-replies.js';
import type { Ending } from '../../../door/handover/handover.js';
import type { Lifeline } from '../../../door/handover/receiver.js';
import { invariant } from '../../../protocols/consensus/invariant.js';
import { ClientCache } from '../context/client-cache.js';
import { ClientData } from '../context/client-data.js';
import type { ConnectionState } from '../context/connection-state.js';
import { FollowedFeeds } from '../context/followed-feeds.js';
import type { Client, ServerContext } from '../context/server-context.js';
import type { Interceptor } from '../interception/interceptor.js';
import type { MemoryHolder } from '../limits/client-memory.js';
import { endBackup } from '../node-commands/backup.js';
import { ClientOutput } from '../replies/client-output.js';
import { RequestInterpreter } from '../requests/request-interpreter.js';
import { RequestRunner } from '../requests/request-runner.js';
import { ClientInput } from './client-input.js';
import type { ConnectionDrain } from './connection-drain.js';
import { Gates } from './gates.js';

/** If a request has to wait and more than this many bytes follow it, reading stops. */
const WAITING_BYTES_PAUSE = 64 * 1024;
/** The same once the spools are full. A client whose remaining requests fit can finish writing, however long their replies are. */
const READ_AHEAD_BYTES_MAX = 32 * 1024 * 1024;

const TOO_MUCH_UNFINISHED = new ErrorReply(
  'ERR unfinished requests and transactions take too much memory on this node, and this connection holds the most; send less at a time',
);

function addressOf(host: string | undefined, port: number | undefined): string {
  return host?.includes(':') ? `[${host}]:${port}` : `${host}:${port}`;
}

export class Session extends ClientData implements Client, MemoryHolder {
  state: ConnectionState = 'reading';
  inputEnded = false;
  isProbe = false;
  readonly address: string;
  readonly localAddress: string;
  readonly connectedMs: number;
  readonly openedAtMs: number;

  readonly input: ClientInput;
  readonly gates: Gates;
  readonly interpreter: RequestInterpreter;
  private readonly runner: RequestRunner;
  readonly output: ClientOutput;
  readonly feeds: FollowedFeeds;
  readonly cache: ClientCache = new ClientCache(this);
  interceptor: Interceptor | null = null;
  drain: ConnectionDrain | null = null;
  private endBlocking: Client['blocked'] = null;
  blockedAtMs = 0;
  /** The bytes of this connection that are counted in the memory of all connections. */
  private notedInputBytes = 0;
  private isReset = false;

  /** It has a `lifeline` if the endpoint has handed its socket over. */
  constructor(
    readonly id: number,
    readonly server: ServerContext,
    private readonly link: Link,
    private readonly lifeline: Lifeline | undefined,
    private readonly ended: () => void,
  ) {
    super();
    const { limits, password } = server.configuration;
    this.input = new ClientInput(limits, { authenticated: password === null });
    this.connectedMs = server.scheduler.nowMs();
    this.openedAtMs = server.scheduler.wallMs();
    this.input.receivedMs = this.connectedMs;
    this.interpreter = new RequestInterpreter(this);
    this.output = new ClientOutput(link, server, this, lifeline !== undefined);
    this.runner = new RequestRunner(this, this.output, this.interpreter.consumers, () => this.note());
    this.gates = new Gates(this, this.runner);
    this.feeds = new FollowedFeeds((items) =>
      this.output.push('push', new PushReply(items), this.protocol, null),
    );
    this.address = addressOf(link.remoteAddress, link.remotePort);
    this.localAddress = addressOf(link.localAddress, link.localPort);
    link.on('data', (chunk: Buffer) => this.receive(chunk));
    link.on('end', () => this.endInput());
    link.on('error', () => link.destroy());
    link.on('close', () => this.cleanUp());
    this.probeAfter(server.keepalive.seconds);
    if (lifeline === undefined) return;
    // A relayed client gets the same from the commands of its greeting.
    const { endpoint, generation, hasShards } = lifeline.handover;
    this.endpoint = endpoint;
    this.generation = generation;
    this.shardScope = this.defaultShardScope = hasShards ? 'ALL' : 'LED';
    lifeline.ending = () => this.ending;
  }

  private get ending(): Ending {
    if (this.isReset) return 'reset';
    if (this.inputEnded) return 'left';
    const replyAgeMs = Math.min(this.server.scheduler.nowMs() - this.output.sentMs, DRAIN_TIMES.readMs);
    return { replyAgeMs, mayBeLeaving: this.drain !== null };
  }

  probeAfter(seconds: number): void {
    probeAfter(this.link, seconds);
  }

  private receive(chunk: Buffer): void {
    if (!this.isProbe) this.server.statistics.bytesReceived += chunk.length;
    if (this.isClosing || this.output.isLost) return;
    this.server.loop.beginInput(this.id);
    this.input.receive(chunk, this.server.loop.checkedMs);
    // The peers must hear of long work before it begins.
    if (this.input.hasLongRequest || this.interpreter.hasLongTransaction) this.server.expectLongWork();
    this.advance();
    if (this.hasBacklog) this.output.flushSoon();
    this.note();
    this.server.loop.endInput();
    this.lifeline?.reportRequests(this.input.receivedMs);
  }

  private endInput(): void {
    this.inputEnded = true;
    if (this.interceptor?.isCut && this.gates.isHolding) {
      // The client has given up, so its request must not run once the fault ends.
      this.destroy();
      return;
    }
    this.interpreter.blocking.leave();
    // Only the client could end the wait, and usually it can no longer read the answer.
    this.blocked?.('TIMEOUT');
    this.output.flushSoon();
  }

  /** Call this when a pause is over, a command has blocked, or the next turn has come. */
  resume(): void {
    this.advance();
    // If the input has ended with requests that get no reply, or with none, nothing else would end the connection.
    if (this.inputEnded) this.output.flushSoon();
  }

  /** Continues with requests that waited for room, and ends the connection once there is nothing left to do. */
  afterFlush(): void {
    const { gates, input, output } = this;
    this.runner.flushed();
    if (gates.isHolding || !input.needsMore || this.link.isPaused()) this.advance();
    this.drain?.flushed();
    const { blocking } = this.interpreter;
    if (output.isLost && this.inputEnded && blocking.isWaiting) blocking.leave();
    const hasAllInput = this.isClosing || (this.inputEnded && input.needsMore && !gates.isHolding);
    if (hasAllInput && output.isDone) {
      if (!this.isClosed) this.state = 'closing';
      this.cache.stop();
      output.end(this.drain?.lastWords, this.drain?.lingerMs);
    }
    this.note();
  }

  /** Starts all requests that may start, and enters the state that follows. */
  private advance(): void {
    if (this.state === 'starting' || this.state === 'closed') return;
    if (this.state !== 'closing') this.state = 'starting';
    const next = this.gates.startRequests();
    // A request may have ended the connection, and there is no way back from that.
    const isOpen = this.state === 'starting';
    if (isOpen) {
      invariant(
        this.gates.explains(next),
        'the state of a connection does not fit the request that it holds',
      );
      this.state = next;
    }
    if (next === 'waiting:fence') {
      this.destroy();
      return;
    }
    if (isOpen) this.regulateInput();
    if (this.output.isHeld && !this.holdsReplies) this.output.flushSoon();
  }

  /** Unread bytes stay in the buffers of the operating system, which slows the client down. */
  private regulateInput(): void {
    if (this.state !== 'reading' && this.input.pendingBytes > this.waitingBytesMax) this.link.pause();
    else if (this.link.isPaused()) {
      // The time in which the node did not read does not count against a half request.
      this.input.receivedMs = this.server.scheduler.nowMs();
      this.link.resume();
    }
  }

  /** While a fault cuts the connection or a blocking command waits, everything is read, to notice when the client gives up. */
  private get waitingBytesMax(): number {
    if (this.interceptor?.needsInput || this.interpreter.blocking.isWaiting) return Number.POSITIVE_INFINITY;
    const mayReadAhead = this.output.spool.isFull && this.server.memory.mayReadAhead;
    return mayReadAhead ? READ_AHEAD_BYTES_MAX : WAITING_BYTES_PAUSE;
  }

  /** Whether replies wait for the other requests that have arrived. As in Redis, they never wait for a blocked or paused command. */
  get holdsReplies(): boolean {
    const { gates, input, interceptor } = this;
    if (this.drain?.holdsReplies && !this.isClosing && !this.hasBacklog) return true;
    if (!interceptor?.holdsBatch || this.isClosing) return false;
    if (this.blocked !== null || gates.postponed !== null || gates.lacksRoom) return false;
    return interceptor.awaitsReply || gates.isHolding || input.hasMore;
  }

  /** Updates the memory count of all connections. */
  private note(): void {
    const inputBytes = this.unfinishedBytes + this.runner.runningBytes;
    const change = inputBytes - this.notedInputBytes;
    this.notedInputBytes = inputBytes;
    if (change !== 0) this.server.memory.changeInput(change);
    this.output.note();
  }

  closeWhenAnswered(): void {
    if (!this.isClosed) this.state = 'closing';
    this.gates.interpreted = null;
    this.interpreter.blocking.leave();
    // Further input is dropped, since the client may read its last replies only when it has sent everything.
    this.link.resume();
    this.output.flushSoon();
  }

  /** Answers the running requests, then sends the error and ends the connection. */
  endWith(error: ErrorReply): void {
    if (this.isClosing) return;
    this.runner.sendError(error);
    this.closeWhenAnswered();
  }

  giveUpInput(): void {
    this.reportClosing('held the most when the memory for requests was used up');
    this.endWith(TOO_MUCH_UNFINISHED);
    this.discardInput();
    this.note();
  }

  /** Call this before a limit ends the connection. `reason` continues the words "a client that". */
  reportClosing(reason: string, message = 'closed a client at a limit'): void {
    this.server.log.warn({ client: this.address, reason }, message);
    this.server.incidents.limitReached(this, `disconnected a client that ${reason}`);
  }

  drop(reason: string): void {
    this.reportClosing(reason, 'closed a client that does not read its replies');
    this.reset();
  }

  reset(): void {
    this.isReset = true;
    this.link.resetAndDestroy();
    this.cleanUp();
  }

  destroy(): void {
    this.link.destroy();
  }

  /** Ends the session, but leaves its link open for the replies that it has been passed. */
  release(): Reader {
    this.link.end(() => this.lifeline !== undefined && this.link.destroy());
    this.cleanUp();
    return { socket: this.link, sentMs: this.output.sentMs };
  }

  private discardInput(): void {
    this.input.close();
    this.gates.postponed = null;
    this.interpreter.discardTransaction();
  }

  private cleanUp(): void {
    if (this.isClosed) return;
    this.state = 'closed';
    this.gates.interpreted = null;
    this.interpreter.blocking.leave();
    this.blocked?.('TIMEOUT');
    this.discardInput();
    this.runner.close();
    this.note();
    this.output.close();
    this.stopFollowing();
    invariant(this.isClosed, 'a closed connection was opened again');
    this.ended();
  }

  stopFollowing(): void {
    this.feeds.stop();
    this.cache.stop();
    this.server.subscriptions.removeAll(this);
    this.server.monitors.clients.delete(this);
    endBackup(this);
  }

  // The rest is what commands, limits and sweeps ask of a connection.

  get isClosing(): boolean {
    return this.state === 'closing' || this.state === 'closed';
  }

  get isClosed(): boolean {
    return this.state === 'closed';
  }

  get isReading(): boolean {
    return !this.link.isPaused();
  }

  get isStuck(): boolean {
    return this.output.spool.isFull && !this.isReading;
  }

  get hasBacklog(): boolean {
    return (this.gates.isHolding || this.input.pendingBytes > 0) && !this.isClosing && this.gates.lacksRoom;
  }

  /** The endpoint lets no client go on elsewhere without a fence, so its connections need no guess. */
  get hasLeft(): boolean {
    return this.generation === undefined && (this.inputEnded || this.isClosed);
  }

  /** Whether the client has a reason to be silent: it waits for replies or messages, or is one of conclave's own. */
  get mayBeSilent(): boolean {
    return this.isTool || this.isProbe || this.gates.isHolding || !this.output.isDone || this.isFollowing;
  }

  get isFollowing(): boolean {
    const { monitors, subscriptions } = this.server;
    return subscriptions.has(this) || monitors.clients.has(this) || this.feeds.isFollowing;
  }

  get unfinishedBytes(): number {
    return this.isClosing ? 0 : this.input.heldBytes + this.interpreter.heldBytes;
  }

  get inputBytes(): number {
    return this.state === 'starting' ? this.input.receivedBytes : this.input.pendingBytes;
  }

  get totals(): Client['totals'] {
    return {
      bytesIn: this.input.totalBytes,
      bytesOut: this.link.bytesWritten,
      commands: this.runner.answeredCount,
    };
  }

  get authenticated(): boolean {
    return this.input.authenticated;
  }

  set authenticated(value: boolean) {
    this.input.authenticated = value;
  }

  get blocked(): Client['blocked'] {
    return this.endBlocking;
  }

  set blocked(end: Client['blocked']) {
    if (end !== null && this.endBlocking === null) this.blockedAtMs = this.server.scheduler.nowMs();
    this.endBlocking = end;
  }

  /** The connection and its greeting were counted before it could say what it is. */
  markAsProbe(): void {
    if (this.isProbe) return;
    const { statistics } = this.server;
    this.isProbe = true;
    this.output.isCounted = false;
    statistics.connectionsReceived = Math.max(0, statistics.connectionsReceived - 1);
    statistics.bytesReceived = Math.max(0, statistics.bytesReceived - this.totals.bytesIn);
  }

  push(reply: Reply): void {
    this.runner.push('pushInOrder', reply);
  }

  pushBehindReplies(reply: Reply): void {
    this.runner.push('pushBehindReplies', reply);
  }
}
