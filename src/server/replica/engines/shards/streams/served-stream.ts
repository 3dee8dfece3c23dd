/** The source's end of a stream to another node. The items of a turn share a message. */

import { delaysOf } from '../../../../../base/progress/timeouts.js';
import type { Reply } from '../../../../../base/resp/reply.js';
import { replyBytesMax } from '../../../../../base/resp/reply-size.js';
import type { NodeId } from '../../../../../protocols/consensus/types.js';
import { type Sink, WINDOW_BYTES } from '../../../contract/stream.js';
import { timeLeftMs } from '../../../contract/timeouts.js';
import type { RaftEngine } from '../../raft/raft-engine.js';
import { type StreamParts, streamMessage } from './stream-parts.js';

export class ServedStream implements Sink {
  private endSource: (() => void) | null = null;
  private items: Reply[] = [];
  private sequence = 0;
  private bytes = 0;
  private confirmedBytes = 0;
  private heardMs: number;

  constructor(
    private readonly parts: StreamParts,
    private readonly engine: RaftEngine,
    readonly reader: NodeId,
    private readonly id: number,
    private readonly ended: () => void,
  ) {
    this.heardMs = parts.host.nowMs();
  }

  /** The first message tells the reader that the source has begun. */
  begin(request: readonly Reply[]): void {
    this.endSource = this.parts.sources.serve(this.engine, request, this);
    this.send();
  }

  item(item: Reply): void {
    this.bytes += replyBytesMax(item);
    if (this.items.push(item) === 1) this.parts.host.defer(() => this.items.length > 0 && this.send());
  }

  isFull(): boolean {
    return this.bytes - this.confirmedBytes > WINDOW_BYTES;
  }

  giveUp(): void {
    this.end();
    this.parts.send(this.reader, streamMessage('lost', this.id));
  }

  /** The answer shows the reader that the source is alive, and whether the latest message was lost. */
  confirmed(bytes: number): void {
    this.heardMs = this.parts.host.nowMs();
    this.confirmedBytes = Math.max(this.confirmedBytes, bytes);
    this.send();
  }

  /** Call it at every tick. A replica without a leader may be cut off, and would look as if nothing changed. */
  update(): void {
    const { host, route, silenceMs } = this.parts;
    const isSilent = timeLeftMs(host, this.heardMs, silenceMs, delaysOf(this.reader)) < 0;
    if (isSilent || route.local !== this.engine || route.leader === null) this.giveUp();
  }

  end(): void {
    this.endSource?.();
    this.endSource = null;
    this.items = [];
    this.ended();
  }

  private send(): void {
    const { bytes, id, items, parts, reader } = this;
    this.items = [];
    this.sequence += 1;
    if (!parts.send(reader, streamMessage('items', id, { sequence: this.sequence, bytes, items })))
      this.giveUp();
  }
}
