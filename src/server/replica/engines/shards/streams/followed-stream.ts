/** The reader's end of a stream. Its source is this node's replica if there is one, otherwise that of another node. */

import { delaysOf } from '../../../../../base/progress/timeouts.js';
import type { NodeId } from '../../../../../protocols/consensus/types.js';
import type { StreamMessage } from '../../../contract/replica-message.js';
import { CONFIRM_MS, type Stream, type StreamReader, WINDOW_BYTES } from '../../../contract/stream.js';
import { timeLeftMs } from '../../../contract/timeouts.js';
import type { RaftEngine } from '../../raft/raft-engine.js';
import { type StreamParts, streamMessage } from './stream-parts.js';

/** The pause after all replicas were tried in vain. */
const RETRY_MS = 100;

/** An opening on another node. */
interface Remote {
  readonly node: NodeId;
  readonly id: number;
  /** Of the latest message that has arrived. */
  sequence: number;
  bytes: number;
  heardMs: number;
  confirmedBytes: number;
  confirmedMs: number;
}

export class FollowedStream implements Stream {
  /** This node's replica when the source was chosen. */
  private local: RaftEngine | null = null;
  private endLocal: (() => void) | null = null;
  private remote: Remote | null = null;
  private readonly tried = new Set<NodeId>();
  private readonly rejected = new Set<NodeId>();
  private retryMs = 0;

  /** `byId` has the streams with a source on another node. */
  constructor(
    private readonly parts: StreamParts,
    private readonly reader: StreamReader,
    private readonly byId: Map<number, FollowedStream>,
    private readonly closed: () => void,
  ) {}

  /** For how long `update` has nothing to do, unless an input arrives. */
  get quietMs(): number {
    const { parts, remote } = this;
    if (this.endLocal !== null) return Number.POSITIVE_INFINITY;
    if (remote === null || this.reader.isFull?.() === true) return 0;
    return remote.confirmedMs + CONFIRM_MS - parts.host.nowMs();
  }

  /** Call it at the start and at every tick. */
  update(): void {
    const { host, route, silenceMs } = this.parts;
    const nowMs = host.nowMs();
    if (
      route.local !== this.local ||
      (this.remote !== null &&
        timeLeftMs(host, this.remote.heardMs, silenceMs, delaysOf(this.remote.node)) < 0)
    )
      this.leave();
    if (this.remote !== null && !this.maySupply(this.remote.node)) this.leave();
    if (this.remote !== null) this.confirm(this.remote, nowMs);
    else if (this.endLocal === null && nowMs >= this.retryMs) this.open(nowMs);
  }

  receive(from: NodeId, { bytes, items, sequence, step }: StreamMessage): void {
    const { reader, remote } = this;
    if (remote?.node !== from) return;
    if (step !== 'items' || sequence !== remote.sequence + 1) {
      this.leave();
      return;
    }
    remote.sequence = sequence;
    remote.bytes = bytes;
    remote.heardMs = this.parts.host.nowMs();
    if (sequence === 1) {
      this.tried.clear();
      this.tried.add(from);
      reader.opened?.();
    }
    for (const item of items) if (this.remote === remote) reader.item(item);
    if (this.remote === remote) this.confirm(remote, remote.heardMs);
    if (items.length > 0) this.parts.awaitTick();
  }

  peerLost(peer: NodeId): void {
    if (this.remote?.node === peer) this.leave();
  }

  rejectSource(): boolean {
    const { route, self } = this.parts;
    this.rejected.add(this.remote?.node ?? self);
    this.leave();
    return route.replicas.some((node) => !this.rejected.has(node));
  }

  forgetRejections(): void {
    if (this.rejected.size > 0) this.rejected.clear();
  }

  close(): void {
    this.leave();
    this.closed();
  }

  private open(nowMs: number): void {
    const { parts, reader } = this;
    this.local = parts.route.local;
    if (this.local === null || this.rejected.has(parts.self)) {
      this.openRemote(nowMs);
      return;
    }
    this.endLocal = parts.sources.serve(this.local, reader.request(), {
      item: (item) => reader.item(item),
      isFull: () => reader.isFull?.() === true,
      giveUp: () => this.leave(),
    });
    reader.opened?.();
  }

  /** The leader is tried first, because it learns of changes first. */
  private openRemote(nowMs: number): void {
    const { parts, rejected, tried } = this;
    for (const node of [parts.route.leader, ...parts.route.replicas]) {
      if (node === null || node === parts.self || tried.has(node) || rejected.has(node)) continue;
      if (!this.maySupply(node)) continue;
      tried.add(node);
      const id = parts.sources.newStreamId();
      if (!parts.send(node, streamMessage('open', id, { items: this.reader.request() }))) continue;
      this.remote = {
        node,
        id,
        sequence: 0,
        bytes: 0,
        heardMs: nowMs,
        confirmedBytes: 0,
        confirmedMs: nowMs,
      };
      this.byId.set(id, this);
      return;
    }
    tried.clear();
    this.retryMs = nowMs + RETRY_MS;
  }

  private maySupply(node: NodeId): boolean {
    return this.reader.needsLeader !== true || node === this.parts.route.leader;
  }

  /** A full reader confirms no more bytes, so its source pauses. */
  private confirm(remote: Remote, nowMs: number): void {
    const bytes = this.reader.isFull?.() === true ? remote.confirmedBytes : remote.bytes;
    if (bytes - remote.confirmedBytes < WINDOW_BYTES / 4 && nowMs - remote.confirmedMs < CONFIRM_MS) return;
    remote.confirmedBytes = bytes;
    remote.confirmedMs = nowMs;
    this.parts.send(remote.node, streamMessage('confirm', remote.id, { bytes }));
  }

  /** The next tick finds another source. */
  private leave(): void {
    const { endLocal, remote } = this;
    this.endLocal = null;
    this.remote = null;
    this.parts.awaitTick();
    endLocal?.();
    this.reader.interrupted?.();
    if (remote === null) return;
    this.byId.delete(remote.id);
    this.parts.send(remote.node, streamMessage('close', remote.id));
  }
}
