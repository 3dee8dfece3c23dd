/**
 * One end of a simulated TCP connection on loopback, with what makes TCP hard: finite buffers, arbitrary splits, stalls, and input that is
 * still readable after the other side has gone. What the system does happens at once. What Node.js does needs the process to run.
 *
 * One set of tests runs on these links and on real sockets, which keeps the two alike.
 */

import type { Link, LinkEvents, LinkTarget } from '../../../../base/host/link.js';
import type { Random } from '../../../../base/random/random.js';
import type { LinkPlan } from '../../plan.js';
import type { EventQueue } from '../../world/event-queue.js';

/** As in Node.js: a write that leaves this much unsent returns false, and one read takes at most this much. */
const WRITE_BYTES_HIGH = 16 * 1024;
const READ_BYTES_MAX = 64 * 1024;
const TRAVEL_MS = 0.05;
const SPLIT_MS_MAX = 2;
const STALL_MS_MAX = 300;

export interface LinkOwner {
  /** The open ones, which close when the process ends. */
  readonly links: Set<SimulatedLink>;
  plan(delayMs: number, action: () => void): void;
  soon(action: () => void): void;
}

export interface Medium {
  readonly queue: EventQueue;
  readonly random: Random;
  readonly plan: LinkPlan;
}

interface Segment {
  /** Null: the sender has closed its side. */
  bytes: Buffer | null;
  readonly readableMs: number;
}

type Listener = (value: never) => void;

export class SimulatedLink implements Link {
  readonly localAddress = '127.0.0.1';
  readonly remoteAddress = '127.0.0.1';
  bytesRead = 0;
  bytesWritten = 0;
  readableEnded = false;
  writableLength = 0;
  writableNeedDrain = false;
  writableEnded = false;
  writableCorked = 0;
  destroyed = false;
  /** Null until it is connected. */
  private peer: SimulatedLink | null = null;
  private readonly listeners = new Map<keyof LinkEvents, readonly Listener[]>();
  /** What the process has written and the system has not taken, and what the system holds for the process. */
  private readonly unsent: Buffer[] = [];
  private unread: Segment[] = [];
  private unreadBytes = 0;
  /** Null until someone has said whether to read. */
  private isFlowing: boolean | null;
  private isReadPlanned = false;
  private isReset = false;
  private isClogged = false;
  private hasSentEnd = false;
  private afterEnd: (() => void) | undefined;
  private idle: { readonly timeoutMs: number } | null = null;
  private activeMs = 0;

  /** Unless `allowsHalfOpen`, it closes its own side once the other has. */
  constructor(
    private readonly medium: Medium,
    private readonly owner: LinkOwner,
    readonly localPort: number,
    readonly remotePort: number,
    private readonly allowsHalfOpen: boolean,
    private readonly onread?: LinkTarget['onread'],
  ) {
    this.isFlowing = onread === undefined ? null : true;
    owner.links.add(this);
  }

  get readable(): boolean {
    return !this.readableEnded && !this.destroyed;
  }

  get hasEndedAtBothSides(): boolean {
    return this.destroyed && this.peer?.destroyed !== false;
  }

  /** Null: nothing listens at the other side. */
  connectTo(peer: SimulatedLink | null): void {
    if (peer !== null) peer.peer = this;
    this.peer = peer;
    this.owner.plan(TRAVEL_MS, () => {
      if (peer === null) this.close('ECONNREFUSED');
      else if (!this.destroyed) this.emit('connect');
    });
  }

  on<Event extends keyof LinkEvents>(event: Event, listener: LinkEvents[Event]): this {
    this.listeners.set(event, [...(this.listeners.get(event) ?? []), listener]);
    return event === 'data' && this.isFlowing === null ? this.resume() : this;
  }

  once<Event extends keyof LinkEvents>(event: Event, listener: LinkEvents[Event]): this {
    const call: Listener = (value) => {
      this.listeners.set(event, this.listeners.get(event)?.filter((other) => other !== call) ?? []);
      listener(value);
    };
    return this.on(event, call as LinkEvents[Event]);
  }

  removeAllListeners(event: keyof LinkEvents): this {
    this.listeners.delete(event);
    return this;
  }

  write(given: Buffer | string): boolean {
    if (this.writableEnded) this.close('EPIPE');
    if (this.destroyed) return false;
    const bytes = typeof given === 'string' ? Buffer.from(given, 'latin1') : given;
    if (bytes.length > 0) this.unsent.push(bytes);
    this.bytesWritten += bytes.length;
    this.writableLength += bytes.length;
    const hasRoom = this.writableLength < WRITE_BYTES_HIGH;
    this.writableNeedDrain ||= !hasRoom;
    this.send();
    return hasRoom && !this.destroyed;
  }

  cork(): void {
    this.writableCorked += 1;
  }

  uncork(): void {
    this.writableCorked = Math.max(0, this.writableCorked - 1);
    this.send();
  }

  end(last?: string | (() => void), sent?: () => void): this {
    const callback = typeof last === 'function' ? last : sent;
    if (typeof last === 'string') this.write(last);
    if (this.destroyed || this.hasSentEnd) {
      if (callback !== undefined) this.owner.soon(callback);
      return this;
    }
    this.afterEnd ??= callback;
    this.writableEnded = true;
    this.writableNeedDrain = false;
    this.writableCorked = 0;
    this.send();
    return this;
  }

  pause(): this {
    this.isFlowing = false;
    return this;
  }

  resume(): this {
    this.isFlowing = true;
    this.planRead();
    return this;
  }

  isPaused(): boolean {
    return this.isFlowing === false;
  }

  setTimeout(timeoutMs: number): this {
    const { queue } = this.medium;
    const idle = { timeoutMs };
    const check = (): void => {
      if (this.idle !== idle || this.destroyed) return;
      const leftMs = this.activeMs + timeoutMs - queue.nowMs;
      if (leftMs > TRAVEL_MS) this.owner.plan(leftMs, check);
      else this.emit('timeout');
    };
    this.idle = idle;
    this.activeMs = queue.nowMs;
    if (timeoutMs > 0) this.owner.plan(timeoutMs, check);
    return this;
  }

  destroy(): this {
    this.close(null);
    return this;
  }

  resetAndDestroy(): this {
    if (!this.destroyed) this.peer?.takeReset();
    return this.destroy();
  }

  /** Both sides are on one machine, whose system answers every probe. */
  setKeepAlive(): this {
    return this;
  }

  ref(): this {
    return this;
  }

  unref(): this {
    return this;
  }

  /** Nothing arrives in a clogged direction, so the buffers fill up, until a later call frees it. */
  clog(output: boolean, input: boolean): void {
    this.clogInput(input);
    this.peer?.clogInput(output);
  }

  /** The network resets the connection, so both sides get an error. */
  breakOff(): void {
    this.takeReset();
    this.peer?.takeReset();
  }

  private clogInput(isClogged: boolean): void {
    this.isClogged = isClogged;
    this.planRead();
  }

  private emit<Event extends keyof LinkEvents>(event: Event, value?: Parameters<LinkEvents[Event]>[0]): void {
    const listeners = this.listeners.get(event) ?? [];
    if (event === 'error' && listeners.length === 0) throw value;
    for (const listener of listeners) listener(value as never);
  }

  /** `code` is that of the error, if there is one. */
  private close(code: string | null): void {
    if (this.destroyed) return;
    this.destroyed = true;
    this.owner.links.delete(this);
    if (this.unreadBytes > 0) this.peer?.takeReset();
    else if (!this.hasSentEnd) this.peer?.take(null);
    this.unsent.length = 0;
    this.unread = [];
    this.writableLength = 0;
    this.writableNeedDrain = false;
    if (code !== null) this.owner.soon(() => this.emit('error', Object.assign(new Error(code), { code })));
    this.owner.plan(0, () => this.emit('close', code !== null));
  }

  /** Passes to the system as much as its buffers take. */
  private send(): void {
    const { peer, unsent } = this;
    if (peer === null || this.destroyed || this.writableCorked > 0) return;
    if (this.isReset && unsent.length > 0) this.close('EPIPE');
    const room = peer.destroyed ? this.writableLength : this.medium.plan.bufferBytes - peer.unreadBytes;
    if (unsent.length > 0 && room > 0) {
      const bytes = takeBytes(unsent, Math.min(room, this.writableLength));
      this.writableLength -= bytes.length;
      this.activeMs = this.medium.queue.nowMs;
      if (peer.destroyed) this.takeReset();
      else peer.take(bytes);
    }
    if (unsent.length > 0 || this.destroyed) return;
    if (this.writableNeedDrain) this.owner.soon(() => this.drain());
    if (!this.writableEnded || this.hasSentEnd) return;
    this.hasSentEnd = true;
    peer.take(null);
    this.owner.soon(() => {
      this.afterEnd?.();
      if (this.readableEnded) this.destroy();
    });
  }

  private drain(): void {
    if (!this.writableNeedDrain || this.writableLength > 0) return;
    this.writableNeedDrain = false;
    this.emit('drain');
  }

  /** The system has taken this from the other side. */
  private take(bytes: Buffer | null): void {
    if (this.destroyed || this.isReset) return;
    const { plan, queue, random } = this.medium;
    const add = (part: Buffer | null, afterMs: number): void => {
      const readableMs = Math.max(queue.nowMs + TRAVEL_MS, this.unread.at(-1)?.readableMs ?? 0) + afterMs;
      this.unread.push({ bytes: part, readableMs });
      this.unreadBytes += part?.length ?? 0;
    };
    const isSplit = bytes !== null && bytes.length > 1 && random.chance(plan.splitChance);
    const at = isSplit ? random.integer(1, bytes.length - 1) : 0;
    if (isSplit) add(bytes.subarray(0, at), 0);
    const stallMs = random.chance(plan.stallChance) ? random.between(0, STALL_MS_MAX) : 0;
    add(bytes?.subarray(at) ?? null, stallMs + (isSplit ? random.between(0, SPLIT_MS_MAX) : 0));
    this.planRead();
  }

  /** What has arrived stays readable, unless the process writes first. */
  private takeReset(): void {
    if (this.destroyed || this.isReset) return;
    this.isReset = true;
    this.unread = this.unread.filter(({ readableMs }) => readableMs <= this.medium.queue.nowMs + TRAVEL_MS);
    this.unreadBytes = this.unread.reduce((sum, { bytes }) => sum + (bytes?.length ?? 0), 0);
    this.owner.plan(0, () => this.send());
    this.planRead();
  }

  /** Even a paused link notices an end or a reset, unless bytes are unread before it. */
  private get mayRead(): boolean {
    const [first] = this.unread;
    if (!this.readable || this.isClogged) return false;
    return first === undefined ? this.isReset : first.bytes === null || this.isFlowing === true;
  }

  private planRead(): void {
    if (this.isReadPlanned || !this.mayRead) return;
    this.isReadPlanned = true;
    this.owner.plan((this.unread[0]?.readableMs ?? 0) - this.medium.queue.nowMs, () => {
      this.isReadPlanned = false;
      if (this.mayRead) this.read();
      this.planRead();
    });
  }

  private read(): void {
    const [first] = this.unread;
    if (first === undefined) this.close('ECONNRESET');
    else if (first.bytes === null) {
      this.readableEnded = true;
      this.emit('end');
      if (this.hasSentEnd) this.destroy();
      else if (!this.allowsHalfOpen) this.end();
    } else this.deliver(this.takeReadable(Math.max(first.readableMs, this.medium.queue.nowMs)));
  }

  private takeReadable(nowMs: number): Buffer {
    const parts: Buffer[] = [];
    let room = Math.min(READ_BYTES_MAX, this.onread?.buffer.length ?? READ_BYTES_MAX);
    for (
      let [next] = this.unread;
      next?.bytes && next.readableMs <= nowMs && room > 0;
      [next] = this.unread
    ) {
      const part = next.bytes.subarray(0, room);
      parts.push(part);
      room -= part.length;
      next.bytes = next.bytes.subarray(part.length);
      if (next.bytes.length === 0) this.unread.shift();
    }
    return Buffer.concat(parts);
  }

  private deliver(chunk: Buffer): void {
    const { onread, peer } = this;
    this.unreadBytes -= chunk.length;
    this.bytesRead += chunk.length;
    this.activeMs = this.medium.queue.nowMs;
    if (peer !== null && peer.unsent.length > 0) peer.owner.plan(TRAVEL_MS, () => peer.send());
    if (onread === undefined) this.emit('data', chunk);
    else if (!onread.callback(chunk.copy(onread.buffer))) this.pause();
  }
}

/** Removes the first `count` bytes. Like the system, it reads a buffer only now, so a writer that has reused one sends wrong bytes. */
function takeBytes(buffers: Buffer[], count: number): Buffer {
  const taken = Buffer.allocUnsafe(count);
  for (let at = 0, [first] = buffers; first !== undefined && at < count; [first] = buffers) {
    const copied = first.copy(taken, at);
    at += copied;
    if (copied === first.length) buffers.shift();
    else buffers[0] = first.subarray(copied);
  }
  return taken;
}
