/**
 * A connection to one member of etcd. It is kept up in the background.
 *
 * It uses `@grpc/grpc-js` directly, because the package `etcd3`, which is built on it, has had no release since 2023.
 */

import { type Channel, connectivityState, Metadata, type StatusObject, status } from '@grpc/grpc-js';
import { attempt } from '../../../base/errors/user-error.js';
import { SLOW_MACHINE } from '../../../base/progress/timeouts.js';
import { timeouts } from '../../../base/system/process-timeouts.js';
import type { Method } from '../../../contracts/etcd/messages.js';
import type { Certificates } from './access.js';
import type { CallError } from './call-failure.js';
import { MemberStreams } from './member-streams.js';
import { FOR_STREAMS, openChannel, RECONNECT_MS_MIN } from './open-channel.js';

/** The library itself would wait forever for a handshake. */
const CONNECT_MS_MAX = 20_000;
/** A member that says nothing for so long gets a new connection, which a balancer may lead to another one. */
const SILENCE_MS_MAX = 2000;
/** The balancer may also choose the silent member again. So the first handshake gets only this time, and each further one twice as much. */
const RECONNECT_MS_MAX = 1000;
/** A longer one was probably a pause of the member. */
const ROUND_TRIP_MS_MAX = 2000;
/** Serves as a ping: it needs neither a leader nor a user, and an error is an answer, too. */
const HEALTH_CHECK = '/grpc.health.v1.Health/Check';
/** How the library reports a call of which no byte has left. A refused stream is none, because HAProxy also refuses calls that it has passed on. */
const UNSENT = /^(No connection established|Channel closed before call started)/;
const UNREACHABLE: CallError = { status: status.UNAVAILABLE, text: 'there is no connection', isUnsent: true };
export const UNREADABLE: CallError = {
  status: status.INTERNAL,
  text: 'the answer cannot be read',
  isUnsent: false,
};

export interface CallOptions {
  /** For the work of the member. The time on the network is added. */
  readonly timeoutMs: number;
  /** Whether the member answers at once, so that the call measures the round trip. */
  readonly isProbe?: boolean;
  readonly token: string | null;
  /** A member without a leader then refuses at once, before it has done anything. */
  readonly needsLeader: boolean;
}

export class MemberConnection {
  roundTripMs = 0;
  /** Changes whenever another server may be at the other end. */
  generation = 0;
  private channel: Channel;
  /** Those with which `channel` was opened. */
  private presented: Certificates;
  /** Opened by the first stream, and closed with `channel`. */
  private streams: MemberStreams | null = null;
  /** Those in progress. Closing a channel does not end them. */
  private readonly calls = new Set<ReturnType<Channel['createCall']>>();
  /** How many calls have ended before their deadline. */
  private answers = 0;
  /** While a member that seems to be silent has not answered a ping. */
  private isSuspected = false;
  private connectMsMax = CONNECT_MS_MAX;
  private isClosed = false;

  constructor(
    readonly endpoint: string,
    private readonly certificates: () => Certificates,
    /** Called once for each new connection. */
    private readonly connected: () => void = () => undefined,
  ) {
    this.presented = certificates();
    this.channel = openChannel(endpoint, this.presented);
    this.keepConnected(this.channel);
  }

  /** Whether a call would be sent at once, to a member that answers. */
  get isReady(): boolean {
    return !this.isSuspected && this.isConnected;
  }

  /** Whether the last attempt to connect has failed. */
  get hasFailed(): boolean {
    return this.channel.getConnectivityState(false) === connectivityState.TRANSIENT_FAILURE;
  }

  /** One of the functions is called later. */
  call<Request, Answer>(
    { answer, path, request }: Method<Request, Answer>,
    sent: Request,
    options: CallOptions,
    done: (answer: Answer) => void,
    failed: (error: CallError) => void,
  ): void {
    if (!this.isConnected) {
      setImmediate(failed, UNREACHABLE);
      return;
    }
    const { answers } = this;
    this.send(path, request.encode(sent), options, (result, message) => {
      if (result.code !== status.DEADLINE_EXCEEDED) this.answers += 1;
      else if (answers === this.answers) this.suspect();
      if (result.code !== status.OK) {
        failed(errorOf(result));
        return;
      }
      const decoded = (message && attempt(() => answer.decode(message))) ?? null;
      if (decoded === null) failed(UNREADABLE);
      else done(decoded);
    });
  }

  /**
   * Opens a stream of answers, which a member without a leader ends. The connection must be ready. After `ended`, or a call of the
   * returned function, nothing more is reported. If that function is told that the stream was silent, later streams get a new connection.
   */
  stream<Request, Answer>(
    method: Method<Request, Answer>,
    sent: Request,
    token: string | null,
    received: (answer: Answer) => void,
    ended: (error: CallError) => void,
  ): (isSilent?: boolean) => void {
    // Left alone, it would try again with certificates that may have been renewed since.
    if (this.streams?.hasFailed) this.retireStreams();
    this.streams ??= new MemberStreams(openChannel(this.endpoint, this.certificates(), FOR_STREAMS));
    const { streams } = this;
    const end = streams.open(method, sent, metadataOf(true, token), {
      received,
      ended: (result) => ended(result === null || isTooLarge(result) ? UNREADABLE : errorOf(result)),
    });
    return (isSilent) => {
      if (isSilent && streams === this.streams) this.retireStreams();
      end();
    };
  }

  /** A connection that works is kept, because certificates count only in the handshake. */
  retryIfRenewed(): void {
    if (!this.isConnected && this.presented !== this.certificates()) this.replace(this.channel);
  }

  close(): void {
    this.isClosed = true;
    this.generation += 1;
    for (const call of this.calls) call.cancelWithStatus(status.CANCELLED, 'the connection was lost');
    this.channel.close();
    this.streams?.close();
  }

  private get isConnected(): boolean {
    return this.channel.getConnectivityState(false) === connectivityState.READY;
  }

  /** Uses the channel directly, because the library's `Client` adds a stack trace and a chain of interceptors to each call. */
  private send(
    path: string,
    request: Buffer,
    { isProbe, needsLeader, timeoutMs, token }: CallOptions,
    ended: (result: StatusObject, message: Buffer | null) => void,
  ): void {
    const sentMs = performance.now();
    // A deadline of gRPC would also count the time in which the machine stands still, both here and in the member.
    const call = this.channel.createCall(path, Number.POSITIVE_INFINITY, null, null, null);
    const timeout = timeouts.start(
      timeoutMs + 2 * this.roundTripMs,
      () => call.cancelWithStatus(status.DEADLINE_EXCEEDED, ''),
      { excuses: SLOW_MACHINE },
    );
    this.calls.add(call);
    let message: Buffer | null = null;
    call.start(metadataOf(needsLeader, token), {
      onReceiveMetadata: () => undefined,
      onReceiveMessage: (received: Buffer) => {
        message = received;
        call.startRead();
      },
      onReceiveStatus: (result) => {
        this.calls.delete(call);
        timeout.cancel();
        if (isProbe && result.code !== status.DEADLINE_EXCEEDED) {
          this.roundTripMs = Math.min(ROUND_TRIP_MS_MAX, Math.round(performance.now() - sentMs));
        }
        ended(result, message);
      },
    });
    call.startRead();
    call.sendMessageWithContext({}, request);
    call.halfClose();
  }

  /** Left alone, a channel would connect only when a call needs it. */
  private keepConnected(channel: Channel): void {
    if (this.isClosed || channel !== this.channel) return;
    const state = channel.getConnectivityState(true);
    if (state === connectivityState.READY) {
      // A channel serves one connection only, or it could send a waiting call to a server that no one has identified.
      channel.watchConnectivityState(state, Number.POSITIVE_INFINITY, () => this.replace(channel));
      this.connectMsMax = CONNECT_MS_MAX;
      this.connected();
      return;
    }
    channel.watchConnectivityState(state, Date.now() + this.connectMsMax, (overdue) => {
      if (overdue) this.replace(channel, Math.min(CONNECT_MS_MAX, 2 * this.connectMsMax));
      else if (this.isConnected) this.keepConnected(channel);
      else this.connectSoon(channel);
    });
  }

  private connectSoon(channel: Channel): void {
    setTimeout(() => this.keepConnected(channel), RECONNECT_MS_MIN).unref();
  }

  /** Nothing has arrived since a call was sent that is overdue now. */
  private suspect(): void {
    if (!this.isReady) return;
    this.isSuspected = true;
    const { channel } = this;
    const options = { timeoutMs: SILENCE_MS_MAX, isProbe: true, token: null, needsLeader: false };
    this.send(HEALTH_CHECK, Buffer.alloc(0), options, ({ code }) => {
      this.isSuspected = false;
      if (code === status.DEADLINE_EXCEEDED) this.replace(channel, RECONNECT_MS_MAX);
    });
  }

  /** Calls in progress may still be answered. */
  private replace(channel: Channel, connectMsMax: number = CONNECT_MS_MAX): void {
    if (this.isClosed || channel !== this.channel) return;
    this.connectMsMax = connectMsMax;
    this.generation += 1;
    this.presented = this.certificates();
    this.channel = openChannel(this.endpoint, this.presented);
    channel.close();
    this.retireStreams();
    this.connectSoon(this.channel);
  }

  private retireStreams(): void {
    this.streams?.retire();
    this.streams = null;
  }
}

function metadataOf(needsLeader: boolean, token: string | null): Metadata {
  const metadata = new Metadata();
  if (needsLeader) metadata.set('hasleader', 'true');
  if (token) metadata.set('token', token);
  return metadata;
}

/** The answer exceeds the limit of the channel, or the 2 GiB that a member can send. */
function isTooLarge({ code, details }: StatusObject): boolean {
  return code === status.RESOURCE_EXHAUSTED && details.includes('larger than max');
}

export function errorOf({ code, details }: Pick<StatusObject, 'code' | 'details'>): CallError {
  const text = code === status.DEADLINE_EXCEEDED ? 'there was no answer in time' : details;
  return { status: code, text, isUnsent: code === status.UNAVAILABLE && UNSENT.test(details) };
}
