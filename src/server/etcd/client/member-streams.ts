/**
 * The streams to one member of etcd, on a channel of their own. etcd counts a stream that its client cancels as a failed request, and
 * the alerts that it ships then fire. So a stream that has served is ended in a way that etcd does not count.
 */

import { type Channel, connectivityState, type Metadata, type StatusObject, status } from '@grpc/grpc-js';
import { attempt } from '../../../base/errors/user-error.js';
import { METHODS, type Method, type WatchAnswer } from '../../../contracts/etcd/messages.js';

/** A member that takes longer to end a stream, or sends more until then, has it cancelled after all. */
const ENDING_MS_MAX = 2000;
const ENDING_BYTES_MAX = 1024 * 1024;
/** Watch streams without a watcher. Further ones are cancelled. */
const IDLE_MAX = 16;

export interface StreamListener<Answer> {
  received(answer: Answer): void;
  /** Null if an answer cannot be decoded. */
  ended(result: StatusObject | null): void;
}

/** One call of gRPC. Its listener changes, because a watch stream serves one watcher after the other. */
class Stream {
  listener: StreamListener<Buffer> | null = null;

  constructor(
    readonly call: ReturnType<Channel['createCall']>,
    readonly metadata: Metadata,
    forget: (stream: Stream) => void,
  ) {
    call.start(metadata, {
      onReceiveMetadata: () => undefined,
      onReceiveMessage: (message: Buffer) => {
        this.listener?.received(message);
        call.startRead();
      },
      onReceiveStatus: (result) => {
        forget(this);
        this.listener?.ended(result);
      },
    });
    call.startRead();
  }

  send(message: Buffer): void {
    this.call.sendMessageWithContext({}, message);
  }

  cancel(): void {
    this.listener = null;
    this.call.cancelWithStatus(status.CANCELLED, 'the stream is no longer needed');
  }
}

export class MemberStreams {
  /** Closing the channel does not end them. */
  private readonly all = new Set<Stream>();
  /** etcd 3.4 counts every end of a watch stream as a failure, so these wait for the next watcher. */
  private readonly idle = new Set<Stream>();
  private isRetired = false;

  constructor(private readonly channel: Channel) {}

  get hasFailed(): boolean {
    return this.channel.getConnectivityState(false) === connectivityState.TRANSIENT_FAILURE;
  }

  /** After `ended`, or a call of the returned function, nothing more is reported. */
  open<Request, Answer>(
    { answer, path, request }: Method<Request, Answer>,
    sent: Request,
    metadata: Metadata,
    listener: StreamListener<Answer>,
  ): () => void {
    const isWatch = path === METHODS.watch.path;
    const reused = isWatch ? this.takeIdle(metadata) : undefined;
    const stream = reused ?? this.start(path, metadata);
    // Its fields count only for a watch.
    let first: WatchAnswer | null = null;
    let isOpen = true;
    stream.listener = {
      received: (message) => {
        const decoded = attempt(() => answer.decode(message)) ?? null;
        if (decoded === null) {
          isOpen = false;
          stream.cancel();
          listener.ended(null);
        } else if (reused === undefined || !isLeftOver(decoded as unknown as WatchAnswer, first)) {
          first ??= decoded as unknown as WatchAnswer;
          listener.received(decoded);
        }
      },
      ended: (result) => {
        isOpen = false;
        listener.ended(result);
      },
    };
    stream.send(request.encode(sent));
    return () => {
      if (!isOpen) return;
      isOpen = false;
      // etcd's gRPC proxy drops the request of a stream that ends before its answer, so only an answered one can end in order.
      if (first === null || this.isRetired) stream.cancel();
      else if (isWatch) this.endWatcher(stream, first);
      else {
        this.awaitEnd(stream, () => false);
        stream.call.halfClose();
      }
    };
  }

  /** Opens no more streams. Those in use may still get answers. An idle one would delay a member that is stopping. */
  retire(): void {
    this.isRetired = true;
    for (const stream of this.idle) stream.cancel();
    this.channel.close();
  }

  close(): void {
    this.retire();
    for (const { call } of this.all) call.cancelWithStatus(status.CANCELLED, 'the connection was lost');
  }

  private start(path: string, metadata: Metadata): Stream {
    const call = this.channel.createCall(path, Number.POSITIVE_INFINITY, null, null, null);
    const stream = new Stream(call, metadata, (ended) => {
      this.all.delete(ended);
      this.idle.delete(ended);
    });
    this.all.add(stream);
    return stream;
  }

  /** A stream keeps the token with which it was opened, so those of an earlier login are of no use. */
  private takeIdle(metadata: Metadata): Stream | undefined {
    for (const stream of this.idle) {
      this.idle.delete(stream);
      if (stream.metadata.get('token')[0] === metadata.get('token')[0]) return stream;
      stream.cancel();
    }
    return undefined;
  }

  private endWatcher(stream: Stream, { canceled, watchId }: WatchAnswer): void {
    if (canceled) {
      stream.cancel();
      return;
    }
    this.awaitEnd(stream, (message) => {
      const answer = attempt(() => METHODS.watch.answer.decode(message));
      if (!answer?.canceled || answer.compactRevision > 0) return false;
      stream.listener = null;
      if (this.isRetired || this.idle.size >= IDLE_MAX) stream.cancel();
      else this.idle.add(stream);
      return true;
    });
    stream.send(METHODS.watch.request.encode({ cancel: { watchId } }));
  }

  /** Drops the answers until `isEnd` accepts one, or the stream ends. */
  private awaitEnd(stream: Stream, isEnd: (message: Buffer) => boolean): void {
    const timer = setTimeout(() => stream.cancel(), ENDING_MS_MAX).unref();
    let bytes = 0;
    stream.listener = {
      received: (message) => {
        bytes += message.length;
        if (bytes > ENDING_BYTES_MAX) stream.cancel();
        else if (isEnd(message)) clearTimeout(timer);
      },
      ended: () => clearTimeout(timer),
    };
  }
}

/** Whether an answer is for an earlier watcher of the stream. `first` has confirmed the present one. */
function isLeftOver({ created, watchId }: WatchAnswer, first: WatchAnswer | null): boolean {
  return !created && watchId !== first?.watchId;
}
