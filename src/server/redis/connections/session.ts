/**
 * One client connection: reads requests and starts them (`request-runner.ts`) as soon as they may run, and as fast as the client
 * reads the replies (`client-output.ts`).
 */

import type { Link } from '../../../base/host/link.js';
import { ProtocolError } from '../../../base/resp/protocol-error.js';
import { type BinaryString, ErrorReply, PushReply, type Reply } from '../../../base/resp/reply.js';
import type { ProtocolVersion } from '../../../base/resp/reply-writer.js';
import type { Reader } from '../../../contracts/draining/unread-replies.js';
import { ID_WORDS } from '../../../contracts/versions/write-ids.js';
import { requestFailed } from '../../store/request-bugs.js';
import { ClientCache } from '../context/client-cache.js';
import { FollowedFeeds } from '../context/followed-feeds.js';
import { isQuick, type Request } from '../context/request.js';
import type { Client, ServerContext } from '../context/server-context.js';
import type { Interceptor } from '../interception/interceptor.js';
import type { MemoryHolder } from '../limits/client-memory.js';
import { endCopy } from '../node-commands/backup.js';
import { ClientOutput } from '../replies/client-output.js';
import type { ReplyMode } from '../replies/reply-mode.js';
import { identityIn } from '../requests/identified-requests.js';
import { RequestInterpreter } from '../requests/request-interpreter.js';
import { type RequestRecord, recordOf } from '../requests/request-record.js';
import { RequestRunner } from '../requests/request-runner.js';
import { ClientInput } from './client-input.js';
import type { ConnectionDrain } from './connection-drain.js';

/** If a request has to wait and more than this many bytes follow it, reading stops. */
const WAITING_BYTES_PAUSE = 64 * 1024;
/** The same once the spools are full. A client whose remaining requests fit can finish writing, however long their replies are. */
const READ_AHEAD_BYTES_MAX = 32 * 1024 * 1024;

/**
 * How many quick requests are taken for one look at the time that is left in the turn. Batches begin small and double, so a slow engine is
 * noticed early.
 */
const QUICK_BATCH_MIN = 2;
const QUICK_BATCH_MAX = 16;

const TOO_MUCH_UNFINISHED = new ErrorReply(
  'ERR unfinished requests and transactions take too much memory on this node, and this connection holds the most; send less at a time',
);

export class Session implements Client, MemoryHolder {
  name: BinaryString = '';
  libraryName: BinaryString = '';
  libraryVersion: BinaryString = '';
  isTool = false;
  isProbe = false;
  isNoEvict = false;
  isNoTouch = false;
  protocol: ProtocolVersion = 2;
  database = 0;
  stale = false;
  endpoint: Client['endpoint'] = null;
  generation: Client['generation'] = undefined;
  shardScope: Client['shardScope'] = 'LED';
  defaultShardScope = this.shardScope;
  readonly writtenShards: Client['writtenShards'] = new Set();
  hasNewWrites = false;
  readonly address: string;
  readonly localAddress: string;
  readonly connectedMs: number;
  readonly openedAtMs: number;
  lastCommand: BinaryString = 'NULL';

  readonly input: ClientInput;
  readonly interpreter: RequestInterpreter;
  readonly output: ClientOutput;
  readonly feeds: FollowedFeeds;
  readonly cache: ClientCache = new ClientCache(this);
  interceptor: Interceptor | null = null;
  drain: ConnectionDrain | null = null;
  heldCopy: Client['heldCopy'] = null;
  /** Interpreted, but waiting for the running requests. */
  private held: { readonly record: RequestRecord; readonly request: Request } | null = null;
  private readonly runner: RequestRunner;
  isExecuting = false;
  private endBlocking: Client['blocked'] = null;
  blockedAtMs = 0;
  awaited: Client['awaited'] = null;
  /** There is no time left for its requests in this turn. */
  private awaitsTurn = false;
  /** The bytes of this connection that are counted in the memory of all connections. */
  private notedInputBytes = 0;
  private isPumping = false;
  inputEnded = false;
  /** No more requests are taken. */
  isClosing = false;
  isClosed = false;

  constructor(
    readonly id: number,
    readonly server: ServerContext,
    private readonly socket: Link,
    private readonly ended: () => void,
  ) {
    const { limits, password } = server.configuration;
    this.input = new ClientInput(limits, { authenticated: password === null });
    this.connectedMs = server.scheduler.nowMs();
    this.openedAtMs = server.scheduler.wallMs();
    this.input.receivedMs = this.connectedMs;
    this.interpreter = new RequestInterpreter(this);
    this.output = new ClientOutput(socket, server, this);
    this.runner = new RequestRunner(this, this.output, this.interpreter.consumers, () => this.note());
    this.feeds = new FollowedFeeds((items) =>
      this.output.push('push', new PushReply(items), this.protocol, null),
    );
    this.address = `${socket.remoteAddress}:${socket.remotePort}`;
    this.localAddress = `${socket.localAddress}:${socket.localPort}`;
    socket.on('data', (chunk: Buffer) => this.receive(chunk));
    socket.on('end', () => {
      this.inputEnded = true;
      if (this.interceptor?.isCut && this.isHolding) {
        // The client has given up, so its request must not run once the fault ends.
        this.destroy();
        return;
      }
      this.interpreter.blocking.leave();
      // Only the client could end the wait, and usually it can no longer read the answer.
      this.blocked?.('TIMEOUT');
      this.output.flushSoon();
    });
    socket.on('error', () => socket.destroy());
    socket.on('close', () => this.cleanUp());
  }

  get authenticated(): boolean {
    return this.input.authenticated;
  }

  set authenticated(value: boolean) {
    this.input.authenticated = value;
  }

  /** The endpoint lets no client go on elsewhere without a fence, so its connections need no guess. */
  get hasLeft(): boolean {
    return this.generation === undefined && (this.inputEnded || this.isClosed);
  }

  get replyMode(): ReplyMode {
    return this.runner.replyMode;
  }

  get watchedKeys(): Client['watchedKeys'] {
    return this.interpreter.watched;
  }

  get totals(): Client['totals'] {
    const { bytesRead, bytesWritten } = this.socket;
    return { bytesIn: bytesRead, bytesOut: bytesWritten, commands: this.runner.answeredCount };
  }

  /** Whether the client has a reason to be silent: it waits for replies or messages, or is one of conclave's own. */
  get mayBeSilent(): boolean {
    const { monitors, subscriptions } = this.server;
    if (this.isTool || this.isProbe || this.isHolding || !this.output.isDone) return true;
    return subscriptions.has(this) || monitors.clients.has(this) || this.feeds.isFollowing;
  }

  get queuedCommands(): number {
    return this.interpreter.queuedCommands;
  }

  get queuedBytes(): number {
    return this.interpreter.queuedBytes;
  }

  get lastRequestMs(): number {
    return this.input.receivedMs;
  }

  get inputBytes(): number {
    return this.isPumping ? this.input.receivedBytes : this.input.pendingBytes;
  }

  get inputRoomBytes(): number {
    return this.input.roomBytesAt(this.server.scheduler.nowMs());
  }

  /** Call this when a pause is over, a command has blocked, or the next turn has come. */
  resume(): void {
    this.pump();
    // If the input has ended with requests that get no reply, or with none, nothing else would end the connection.
    if (this.inputEnded) this.output.flushSoon();
  }

  get unfinishedBytes(): number {
    return this.isClosing ? 0 : this.input.heldBytes + this.interpreter.heldBytes;
  }

  get outputBytes(): number {
    return this.output.bytes + this.output.spool.bytes;
  }

  get hasBacklog(): boolean {
    return (this.isHolding || this.input.pendingBytes > 0) && !this.isClosing && this.isFull;
  }

  get isStuck(): boolean {
    return this.output.spool.isFull && !this.isReading;
  }

  get isReading(): boolean {
    return !this.socket.isPaused();
  }

  /** The connection and its greeting were counted before it could say what it is. */
  markAsProbe(): void {
    if (this.isProbe) return;
    const { statistics } = this.server;
    this.isProbe = true;
    this.output.isCounted = false;
    statistics.connectionsReceived = Math.max(0, statistics.connectionsReceived - 1);
    statistics.bytesReceived = Math.max(0, statistics.bytesReceived - this.socket.bytesRead);
  }

  giveUpInput(): void {
    this.reportClosing('held the most when the memory for requests was used up');
    this.endWith(TOO_MUCH_UNFINISHED);
    this.input.close();
    this.discardTransaction();
    this.note();
  }

  /** Whether an incomplete request has waited for `timeoutMs` or longer. */
  hasHalfRequestFor(timeoutMs: number): boolean {
    return !this.isClosing && this.input.hasHalfRequestFor(timeoutMs, this.server.scheduler.timeouts);
  }

  /** Answers the running requests, then sends the error and ends the connection. */
  endWith(error: ErrorReply): void {
    if (this.isClosing) return;
    this.runner.sendError(error);
    this.closeWhenAnswered();
  }

  push(reply: Reply): void {
    this.runner.push('pushInOrder', reply);
  }

  pushBehindReplies(reply: Reply): void {
    this.runner.push('pushBehindReplies', reply);
  }

  discardTransaction(): void {
    this.interpreter.discardTransaction();
  }

  closeWhenAnswered(): void {
    this.isClosing = true;
    this.held = null;
    this.interpreter.blocking.leave();
    // Further input is dropped, since the client may read its last replies only when it has sent everything.
    this.socket.resume();
    this.output.flushSoon();
  }

  destroy(): void {
    this.socket.destroy();
  }

  /** Ends the session, but leaves its socket open for the replies that it has been passed. */
  release(): Reader {
    this.socket.end();
    this.cleanUp();
    return { socket: this.socket, sentMs: this.output.sentMs };
  }

  get blocked(): Client['blocked'] {
    return this.endBlocking;
  }

  set blocked(end: Client['blocked']) {
    if (end !== null && this.endBlocking === null) this.blockedAtMs = this.server.scheduler.nowMs();
    this.endBlocking = end;
  }

  private receive(chunk: Buffer): void {
    if (!this.isProbe) this.server.statistics.bytesReceived += chunk.length;
    if (this.isClosing || this.output.isLost) return;
    this.server.loop.beginInput(this.id);
    this.input.receive(chunk, this.server.loop.checkedMs);
    // The peers must hear of long work before it begins.
    if (this.input.hasLongRequest || this.interpreter.hasLongTransaction) this.server.expectLongWork();
    this.pump();
    if (this.hasBacklog) this.output.flushSoon();
    this.note();
    this.server.loop.endInput();
  }

  /** Updates the memory count of all connections. */
  private note(): void {
    const inputBytes = this.unfinishedBytes + this.runner.runningBytes;
    const change = inputBytes - this.notedInputBytes;
    this.notedInputBytes = inputBytes;
    if (change !== 0) this.server.memory.changeInput(change);
    this.output.note();
  }

  /** Takes requests as long as they may start. */
  private pump(): void {
    if (this.isPumping || this.isClosed) return;
    if (this.generation !== undefined && this.server.isFenced(this.generation)) {
      this.destroy();
      return;
    }
    this.isPumping = true;
    this.awaitsTurn = false;
    let batchSize = QUICK_BATCH_MIN;
    let batchLeft = 0;
    while (!this.isClosing && !this.isFull && !this.runner.isBlocked) {
      if (batchLeft === 0) {
        this.awaitsTurn = !this.server.loop.allows(this);
        if (this.awaitsTurn) break;
        batchLeft = batchSize;
        batchSize = Math.min(2 * batchSize, QUICK_BATCH_MAX);
      }
      const record = this.held?.record ?? this.nextRecord();
      if (record === null) break;
      const request = this.held?.request ?? this.interpret(record);
      this.held = null;
      if (request === null) break;
      if (!this.runner.mayStart(request)) {
        this.held = { record, request };
        break;
      }
      batchLeft = isQuick(request, record.bytes) ? batchLeft - 1 : 0;
      this.runner.start(record, request, this.server.loop.checkedMs);
      // Most inputs have one request, so another round of this loop would double its work.
      this.input.needsMore = this.input.pendingBytes === 0;
      if (this.input.needsMore) break;
    }
    this.isPumping = false;
    if (!this.isClosing) this.regulateInput();
    if (this.output.isHeld && !this.holdsReplies) this.output.flushSoon();
  }

  /** Whether replies wait for the other requests that have arrived. As in Redis, they never wait for a blocked or paused command. */
  get holdsReplies(): boolean {
    if (this.drain?.holdsReplies && !this.isClosing && !this.hasBacklog) return true;
    if (!this.interceptor?.holdsBatch || this.isClosing) return false;
    if (this.blocked !== null || this.input.isPostponed || this.isFull) return false;
    const hasMore = !this.input.needsMore && this.input.pendingBytes > 0;
    return this.interceptor.awaitsReply || this.held !== null || hasMore;
  }

  /**
   * Unread bytes stay in the buffers of the operating system, which slows the client down. While a fault cuts the
   * connection or a blocking command waits, everything is read, to notice when the client gives up.
   */
  private regulateInput(): void {
    if (this.input.pendingBytes > this.waitingBytesMax && this.mustWait) this.socket.pause();
    else if (this.socket.isPaused()) {
      // The time in which the node did not read does not count against a half request.
      this.input.receivedMs = this.server.scheduler.nowMs();
      this.socket.resume();
    }
  }

  private get mustWait(): boolean {
    const isBusy = this.isHolding || this.awaitsTurn || this.isFull || this.runner.isBlocked;
    return isBusy && !this.interceptor?.needsInput && !this.interpreter.blocking.isWaiting;
  }

  private get waitingBytesMax(): number {
    return this.output.spool.isFull && this.server.memory.mayReadAhead
      ? READ_AHEAD_BYTES_MAX
      : WAITING_BYTES_PAUSE;
  }

  /** Whether a request was taken but not started. */
  get isHolding(): boolean {
    return this.held !== null || this.input.isPostponed;
  }

  /** Whether too many requests are unanswered, or too many replies unread. */
  private get isFull(): boolean {
    return (
      this.output.replies.waiting >= this.server.configuration.limits.pipelineDepthMax ||
      this.output.isBackedUp
    );
  }

  private nextRecord(): RequestRecord | null {
    try {
      const given = this.input.next();
      if (given === null) return null;
      const identity = identityIn(this, given);
      const commandArguments = identity === null ? given : given.slice(ID_WORDS);
      if (this.drain?.stops(commandArguments[0] ?? '')) return null;
      if (this.interceptor?.isFinished) this.interceptor = null;
      const isPaused = this.server.pause.isActive && this.interpreter.isPaused(commandArguments);
      if (this.interceptor?.stops(commandArguments[0] ?? '') || isPaused) {
        if (!this.isClosed) this.input.postpone(given);
        return null;
      }
      const record = recordOf(this, commandArguments, this.input.givenBytes, identity);
      this.lastCommand = record.name;
      return record;
    } catch (error) {
      return this.fail(error);
    }
  }

  private interpret(record: RequestRecord): Request | null {
    try {
      const refusal = this.drain?.refusalOf(record.words[0] ?? '') ?? this.input.refusalOfGiven;
      return (this.interceptor ?? this.interpreter).interpret(record, refusal);
    } catch (error) {
      return this.fail(error);
    }
  }

  /** After a bug, the place in the input and the state of a transaction are in doubt, so the connection ends, too. */
  private fail(error: unknown): null {
    if (error instanceof ProtocolError && error.reply.message.includes('may have at most'))
      this.reportClosing(
        `sent a request of more than ${this.server.configuration.limits.requestBytesMax} bytes`,
      );
    this.endWith(
      error instanceof ProtocolError ? error.reply : requestFailed(this.server.log, this.lastCommand, error),
    );
    return null;
  }

  /**
   * Continues with requests that waited for room, and ends the connection once there is nothing left to do.
   */
  afterFlush(): void {
    this.runner.flushed();
    if (this.isHolding || !this.input.needsMore) this.pump();
    this.drain?.flushed();
    const { blocking } = this.interpreter;
    if (this.output.isLost && this.inputEnded && blocking.isWaiting) blocking.leave();
    const hasAllInput = this.isClosing || (this.inputEnded && this.input.needsMore && !this.isHolding);
    if (hasAllInput && this.output.isDone) {
      this.isClosing = true;
      this.cache.stop();
      this.output.end(this.drain?.lastWords, this.drain?.lingerMs);
    } else if (!this.isClosing && this.socket.isPaused()) this.regulateInput();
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
    this.socket.resetAndDestroy();
    this.cleanUp();
  }

  private cleanUp(): void {
    if (this.isClosed) return;
    this.isClosed = true;
    this.isClosing = true;
    this.held = null;
    this.interpreter.blocking.leave();
    this.blocked?.('TIMEOUT');
    this.input.close();
    this.discardTransaction();
    this.runner.close();
    this.note();
    this.output.close();
    this.feeds.stop();
    this.cache.stop();
    this.server.subscriptions.removeAll(this);
    this.server.monitors.clients.delete(this);
    endCopy(this);
    this.ended();
  }
}
