/** The streams of one shard that this node reads, and those that its replica serves to other nodes. */
import type { Reply } from '../../../../../base/resp/reply.js';
import type { NodeId } from '../../../../../protocols/consensus/types.js';
import type { StreamMessage } from '../../../contract/replica-message.js';
import type { Stream, StreamReader } from '../../../contract/stream.js';
import { FollowedStream } from './followed-stream.js';
import { ServedStream } from './served-stream.js';
import { type StreamParts, streamMessage } from './stream-parts.js';

export class ShardStreams {
  private readonly followed = new Set<FollowedStream>();
  private readonly followedById = new Map<number, FollowedStream>();
  /** By the reader's node and its number for the stream. */
  private readonly served = new Map<string, ServedStream>();

  constructor(private readonly parts: StreamParts) {}

  follow(reader: StreamReader): Stream {
    const { followed, followedById, parts } = this;
    const stream: FollowedStream = new FollowedStream(parts, reader, followedById, () =>
      followed.delete(stream),
    );
    followed.add(stream);
    stream.update();
    parts.awaitTick();
    return stream;
  }

  receive(from: NodeId, message: StreamMessage): void {
    const { bytes, items, step, streamId } = message;
    if (step === 'items' || step === 'lost') {
      this.followedById.get(streamId)?.receive(from, message);
      return;
    }
    const name = `${from}/${streamId}`;
    const served = this.served.get(name);
    if (step === 'close') served?.end();
    else if (served !== undefined) served.confirmed(bytes);
    else if (step === 'confirm' || !this.serve(name, from, streamId, items))
      this.parts.send(from, streamMessage('lost', streamId));
  }

  peerLost(peer: NodeId): void {
    for (const stream of this.followed) stream.peerLost(peer);
    for (const stream of this.served.values()) if (stream.reader === peer) stream.end();
  }

  /** A source only answers its reader, so it may notice late that this is gone. */
  get quietMs(): number {
    let quietMs = Number.POSITIVE_INFINITY;
    for (const stream of this.followed) quietMs = Math.min(quietMs, stream.quietMs);
    return quietMs;
  }

  tick(): void {
    for (const stream of this.followed) stream.update();
    for (const stream of this.served.values()) stream.update();
  }

  /** Returns false if this node cannot be a source now. */
  private serve(name: string, reader: NodeId, id: number, request: readonly Reply[]): boolean {
    const { parts, served } = this;
    const { leader, local } = parts.route;
    if (local === null || leader === null) return false;
    const stream = new ServedStream(parts, local, reader, id, () => served.delete(name));
    served.set(name, stream);
    stream.begin(request);
    return true;
  }
}
