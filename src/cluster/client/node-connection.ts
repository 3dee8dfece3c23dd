/**
 * One connection to one node: RESP3 over TCP, with pipelined calls and out-of-band pushes. When it breaks,
 * each call learns whether its command certainly had no effect, or whether its outcome is unknown.
 */

import { type ClientHost, replyTimeout } from '../../base/host/client-host.js';
import type { Link, LinkTarget } from '../../base/host/link.js';
import type { Excuses, Timeout } from '../../base/progress/timeouts.js';
import { changesNothing } from '../../base/resp/catalog/read-commands.js';
import { encodeRequest, requestText } from '../../base/resp/encode-request.js';
import { REQUEST_BYTES_MAX } from '../../base/resp/limits.js';
import { ProtocolError } from '../../base/resp/protocol-error.js';
import { type BinaryString, PushReply, type Reply } from '../../base/resp/reply.js';
import { ReplyDecoder } from '../../base/resp/reply-decoder.js';
import { upperCase } from '../../base/resp/upper-case.js';
import { DRAINED } from '../../contracts/draining/draining.js';
import { ID_WORDS } from '../../contracts/versions/write-ids.js';
import { invariant } from '../../protocols/consensus/invariant.js';
import type { NodeAddress } from '../api/backend.js';
import { ClientError } from '../api/client-error.js';
import type { IdSupport } from './id-support.js';
import { describeAddress } from './node-address.js';

export const REPLY_LIMITS = { replyBytesMax: 1024 * 1024 * 1024, depthMax: 32 };

export interface ConnectionHandlers {
  /** Out-of-band data, such as that of `EVENTS FOLLOW`. */
  readonly push?: (items: readonly Reply[]) => void;
  /** Called once when the connection has ended, whichever side closed it. */
  readonly closed?: () => void;
}

export interface OpenOptions {
  readonly host: ClientHost;
  /** For the connection and any handshake together. */
  readonly timeoutMs: number;
  /** Cancels the attempt. Has no effect once the connection is open. */
  readonly signal?: AbortSignal | undefined;
  readonly tls?: LinkTarget['tls'];
}

/** A call waiting for its answer. Answers arrive in the order of the calls. */
interface PendingCall {
  readonly isRead: boolean;
  readonly timer: Timeout | undefined;
  resolve(reply: Reply): void;
  reject(error: ClientError): void;
}

export class NodeConnection {
  /** Null unless the handshake has shown that the node runs Raft. */
  ids: IdSupport | null = null;
  /** Whether MULTI was sent, and WATCH, and nothing since that ends them. */
  isInTransaction = false;
  isWatching = false;
  receivedBytes = 0;
  /** The connection ends if it receives more than this. */
  private receivedBytesMax = Number.POSITIVE_INFINITY;
  private noteClosed = (): void => undefined;
  /** Resolves when the connection has ended, whichever side closed it. */
  readonly closed: Promise<void> = new Promise((resolve) => {
    this.noteClosed = resolve;
  });
  private readonly decoder = new ReplyDecoder(REPLY_LIMITS);
  private readonly pending: PendingCall[] = [];
  private receivedMs: number;
  private ended = false;
  private isRetired = false;
  private follower: ((reply: Reply) => void) | null = null;

  private constructor(
    readonly host: ClientHost,
    readonly address: NodeAddress,
    private readonly socket: Link,
    private handlers: ConnectionHandlers,
  ) {
    this.receivedMs = host.nowMs();
    socket.on('data', (chunk) => this.receive(chunk));
    socket.on('error', (error) => this.end(error.message));
    socket.on('close', () => this.end('the node closed the connection'));
    // Pending calls keep the process alive by their timers. An idle connection should not.
    if (handlers.push === undefined) socket.unref();
  }

  /**
   * Connects without a handshake; see `connectToNode`. Rejects with ClientError UNREACHABLE if there is no
   * connection after `timeoutMs`, or once `signal` is aborted.
   */
  static open(
    address: NodeAddress,
    { host, signal, timeoutMs, tls }: OpenOptions,
    handlers: ConnectionHandlers,
  ): Promise<NodeConnection> {
    return new Promise((resolve, reject) => {
      const socket = host.connect({ host: address.host, port: address.clientPort, tls });
      const settle = (): void => {
        timer.cancel();
        signal?.removeEventListener('abort', giveUp);
        socket.removeAllListeners('error');
      };
      const fail = (reason: string, cause?: Error): void => {
        settle();
        // The socket may still emit an error, which must not crash the process.
        socket.on('error', () => {});
        socket.destroy();
        reject(unreachable(address, reason, cause));
      };
      const giveUp = (): void => fail('the attempt was cancelled');
      const timer = replyTimeout(host, timeoutMs, () => fail(`no connection within ${timeoutMs} ms`));
      signal?.addEventListener('abort', giveUp);
      socket.once('error', (error) => fail(error.message, error));
      socket.once('connect', () => {
        settle();
        resolve(new NodeConnection(host, address, socket, handlers));
      });
    });
  }

  /** `host:port` of this end, as the node sees it. */
  get localAddress(): string {
    return `${this.socket.localAddress}:${this.socket.localPort}`;
  }

  /** See `ClientHost.proofFor`. */
  proofOf(secret: string): string | undefined {
    return this.host.proofFor?.(this.socket, secret);
  }

  /** Whether no call is pending and nothing was received for `ms`. */
  isIdleFor(ms: number): boolean {
    return this.pending.length === 0 && this.host.nowMs() - this.receivedMs > ms;
  }

  get isOpen(): boolean {
    return !this.ended;
  }

  /**
   * Sends a command and returns its answer, which may be an error reply. Rejects with ClientError:
   * UNREACHABLE or TOO_LARGE if it certainly had no effect, TIMEOUT if a command that only reads took longer
   * than `timeoutMs`, UNKNOWN_OUTCOME if any other command was sent and its answer will never be known.
   */
  call(
    commandArguments: readonly BinaryString[],
    timeoutMs: number,
    excuses: Excuses = this.host.awaitingReply,
  ): Promise<Reply> {
    if (this.ended) return Promise.reject(unreachable(this.address, 'the connection is closed'));
    const request = encodeRequest(commandArguments);
    if (request.length > REQUEST_BYTES_MAX) return Promise.reject(tooLarge(request.length));
    this.noteTransaction(commandArguments);
    return new Promise((resolve, reject) => {
      const call: PendingCall = {
        isRead: changesNothing(commandArguments),
        // The call keeps its place after the timeout: its answer may still arrive, and is dropped.
        timer: this.host.timeouts.start(timeoutMs, () => reject(this.late(call.isRead, timeoutMs)), {
          excuses,
        }),
        resolve,
        reject,
      };
      this.pending.push(call);
      this.write(request);
    });
  }

  /**
   * Like `call` for each command on an open connection, with one write and one timer. A timeout ends the connection, and so do
   * replies of more than `bytesMax` together.
   */
  callAll(
    commands: readonly (readonly BinaryString[])[],
    timeoutMs: number,
    bytesMax = Number.POSITIVE_INFINITY,
  ): Promise<readonly (Reply | ClientError)[]> {
    if (commands.length === 0) return Promise.resolve([]);
    this.receivedBytesMax = this.receivedBytes + bytesMax;
    return new Promise((resolve) => {
      const timer = replyTimeout(this.host, timeoutMs, () =>
        this.endWith((isRead) => this.late(isRead, timeoutMs)),
      );
      const outcomes: (Reply | ClientError)[] = [];
      const take = (outcome: Reply | ClientError): void => {
        if (outcomes.push(outcome) < commands.length) return;
        timer.cancel();
        this.receivedBytesMax = Number.POSITIVE_INFINITY;
        resolve(outcomes);
      };
      const call: PendingCall = { isRead: false, timer: undefined, resolve: take, reject: take };
      for (const _ of commands) this.pending.push(call);
      this.write(
        Buffer.from(
          commands.reduce((text, words) => text + requestText(words), ''),
          'latin1',
        ),
      );
    });
  }

  /** Sends the last command of this connection. From then on, everything that arrives goes to `received`. */
  follow(command: readonly BinaryString[], received: (reply: Reply) => void, closed: () => void): void {
    invariant(
      this.follower === null && this.pending.length === 0,
      'a follower would get the replies to other calls',
    );
    this.follower = received;
    this.handlers = { closed };
    this.socket.ref();
    if (this.ended) closed();
    else this.write(encodeRequest(command));
  }

  private noteTransaction(words: readonly BinaryString[]): void {
    const name = upperCase(words[words[0] === 'RAFT' && words.length > ID_WORDS ? ID_WORDS : 0] ?? '');
    if (name === 'MULTI') this.isInTransaction = true;
    else if (name === 'RESET' || (this.isInTransaction && (name === 'EXEC' || name === 'DISCARD'))) {
      this.isInTransaction = false;
      this.isWatching = false;
    } else if (!this.isInTransaction && (name === 'WATCH' || name === 'UNWATCH'))
      this.isWatching = name === 'WATCH';
  }

  /** Requests of the same turn are sent together: a system call for each would take longer than the request. */
  private write(request: Buffer): void {
    if (this.socket.writableCorked === 0) {
      this.socket.cork();
      this.host.soon(() => this.socket.uncork());
    }
    this.socket.write(request);
  }

  /** Ends the connection now. Pending calls are rejected. */
  close(): void {
    this.end('this side closed the connection');
  }

  /** Ends the connection once the pending calls are answered. */
  closeOnceIdle(): void {
    this.isRetired = true;
    if (this.pending.length === 0) this.close();
  }

  private receive(chunk: Buffer): void {
    this.receivedMs = this.host.nowMs();
    this.receivedBytes += chunk.length;
    this.decoder.push(chunk);
    try {
      for (let reply = this.decoder.next(); reply !== undefined && !this.ended; reply = this.decoder.next()) {
        this.deliver(reply);
      }
      if (this.receivedBytes > this.receivedBytesMax) this.end('the replies are too large');
    } catch (error) {
      if (!(error instanceof ProtocolError)) throw error;
      this.endWith((isRead) => (isRead ? notANode(this.address, error.detail) : this.lost(error.message)));
    }
  }

  private deliver(reply: Reply): void {
    // A follower would take this for the reply to its command, which the node has not run.
    if (reply instanceof PushReply && reply.items[0] === DRAINED) {
      this.endWith(() => unreachable(this.address, 'the node is leaving'));
      return;
    }
    if (this.follower !== null) {
      this.follower(reply);
      return;
    }
    if (reply instanceof PushReply) {
      this.handlers.push?.(reply.items);
      return;
    }
    const call = this.pending.shift();
    if (call === undefined) throw new ProtocolError('received a reply without a request');
    call.timer?.cancel();
    call.resolve(reply);
    if (this.isRetired && this.pending.length === 0) this.close();
  }

  private end(reason: string): void {
    this.endWith((isRead) => (isRead ? unreachable(this.address, reason) : this.lost(reason)));
  }

  private endWith(errorFor: (isRead: boolean) => ClientError): void {
    if (this.ended) return;
    this.ended = true;
    this.socket.destroy();
    for (const call of this.pending.splice(0)) {
      call.timer?.cancel();
      call.reject(errorFor(call.isRead));
    }
    this.handlers.closed?.();
    this.noteClosed();
  }

  private lost(reason: string): ClientError {
    return unknownOutcome(
      `the connection to ${describeAddress(this.address)} was lost before a reply arrived: ${reason}`,
    );
  }

  private late(isRead: boolean, timeoutMs: number): ClientError {
    const message = `${describeAddress(this.address)} did not answer within ${timeoutMs} ms`;
    return isRead
      ? new ClientError('TIMEOUT', message, 'it may be paused or busy: see `conclave status`')
      : unknownOutcome(message);
  }
}

function tooLarge(bytes: number): ClientError {
  return new ClientError(
    'TOO_LARGE',
    `the request has ${bytes} bytes, more than the limit of ${REQUEST_BYTES_MAX}; it was not sent`,
    'split it into smaller requests',
  );
}

function unreachable(address: NodeAddress, reason: string, cause?: Error): ClientError {
  return new ClientError(
    'UNREACHABLE',
    `${describeAddress(address)} cannot be reached: ${reason}`,
    reason.includes('certificate')
      ? "connect by the cluster's name, or start Node.js with the file of the authority in NODE_EXTRA_CA_CERTS"
      : 'see `conclave status`; start a stopped node with `conclave node start`',
    cause,
  );
}

function notANode(address: NodeAddress, detail: string): ClientError {
  return new ClientError(
    'PROTOCOL',
    `the program at ${describeAddress(address)} does not speak RESP: ${detail}`,
    'another program may be using the port: run `conclave doctor`',
  );
}

function unknownOutcome(message: string): ClientError {
  return new ClientError(
    'UNKNOWN_OUTCOME',
    `${message}. The command may or may not have taken effect`,
    'read the key to check whether the write was applied before you retry',
  );
}
