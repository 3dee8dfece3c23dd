/**
 * One end of a simulated TCP connection on loopback, with what makes TCP hard: finite buffers, arbitrary splits, stalls, and input that is
 * still readable after the other side has gone. What the system does happens at once. What Node.js does needs the process to run.
 *
 * One set of tests runs on these links and on real sockets, which keeps the two alike.
 */

import type { Link, LinkEvents, LinkTarget } from '../../../../base/host/link.js';
import { type SimulatedSocket, type SocketUser, TRAVEL_MS } from './simulated-socket.js';

/** As in Node.js: a write that leaves this much unsent returns false, and one read takes at most this much. */
const WRITE_BYTES_HIGH = 16 * 1024;
const READ_BYTES_MAX = 64 * 1024;

export interface LinkOwner {
  /** The open ones, which close when the process ends. */
  readonly links: Set<SimulatedLink>;
  readonly user?: number;
  plan(delayMs: number, action: () => void): void;
  soon(action: () => void): void;
}

type Listener = (value: never) => void;

export class SimulatedLink implements Link, SocketUser {
  readonly localAddress = '127.0.0.1';
  readonly remoteAddress = '127.0.0.1';
  readonly localPort: number;
  readonly remotePort: number;
  bytesRead = 0;
  bytesWritten = 0;
  readableEnded = false;
  writableLength = 0;
  writableNeedDrain = false;
  writableEnded = false;
  writableCorked = 0;
  destroyed = false;
  private readonly listeners = new Map<keyof LinkEvents, readonly Listener[]>();
  /** What the process has written and the system has not taken. */
  private readonly unsent: Buffer[] = [];
  /** What was given back with `unshift`. As with the endpoint's sockets, that fills the buffer, so the link reads nothing from the system. */
  private held: Buffer | null = null;
  /** Null until someone has said whether to read. */
  private isFlowing: boolean | null;
  private isReadPlanned = false;
  private isOnItsWay = false;
  private hasSentEnd = false;
  private afterEnd: (() => void) | undefined;
  private idle: { readonly timeoutMs: number } | null = null;
  private activeMs = 0;

  /** Unless `allowsHalfOpen`, it closes its own side once the other has. */
  constructor(
    private readonly socket: SimulatedSocket,
    private readonly owner: LinkOwner,
    private readonly allowsHalfOpen: boolean,
    private readonly onread?: LinkTarget['onread'],
  ) {
    this.isFlowing = onread === undefined ? null : true;
    this.localPort = socket.localPort;
    this.remotePort = socket.remotePort;
    socket.users.add(this);
    owner.links.add(this);
  }

  /** Opens the same socket in another process. On its way, it keeps the socket open and notices nothing. */
  sendTo(owner: LinkOwner, delayMs: number, arrived: (copy: SimulatedLink) => void): void {
    new SimulatedLink(this.socket, owner, this.allowsHalfOpen).travel(delayMs, arrived);
  }

  private travel(delayMs: number, arrived: (copy: SimulatedLink) => void): void {
    this.isOnItsWay = true;
    this.owner.plan(delayMs, () => {
      this.isOnItsWay = false;
      arrived(this);
      this.planRead();
    });
  }

  get readable(): boolean {
    return !this.readableEnded && !this.destroyed;
  }

  get user(): number {
    return this.owner.user ?? 0;
  }

  /** As on Linux, it is null once nobody has the other end open. */
  get otherUser(): number | null {
    const [other] = this.socket.peer?.users ?? [];
    return other?.user ?? null;
  }

  get hasEndedAtBothSides(): boolean {
    return this.destroyed && this.socket.peer?.isClosed !== false;
  }

  /** Null: nothing listens at the other side. */
  connectTo(peer: SimulatedLink | null): void {
    if (peer !== null) peer.socket.peer = this.socket;
    this.socket.peer = peer?.socket ?? null;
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
    if (typeof last === 'string' && last !== '') this.write(last);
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

  unshift(chunk: Buffer): void {
    this.held = chunk;
  }

  setTimeout(timeoutMs: number): this {
    const { queue } = this.socket.medium;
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
    if (!this.destroyed) this.socket.resetsAtClose = true;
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
    this.socket.clog(input);
    this.socket.peer?.clog(output);
  }

  /** The network resets the connection, so both sides get an error. */
  breakOff(): void {
    this.socket.takeReset();
    this.socket.peer?.takeReset();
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
    this.socket.release(this);
    this.unsent.length = 0;
    this.writableLength = 0;
    this.writableNeedDrain = false;
    if (code !== null) this.owner.soon(() => this.emit('error', Object.assign(new Error(code), { code })));
    this.owner.plan(0, () => this.emit('close', code !== null));
  }

  /** Passes to the system as much as its buffers take. */
  private send(): void {
    const { socket, unsent } = this;
    const { peer } = socket;
    if (peer === null || this.destroyed || this.writableCorked > 0) return;
    if ((socket.isReset || socket.isShutDown) && unsent.length > 0) this.close('EPIPE');
    const room = peer.isClosed ? this.writableLength : socket.medium.plan.bufferBytes - peer.unreadBytes;
    if (unsent.length > 0 && room > 0) {
      const bytes = takeBytes(unsent, Math.min(room, this.writableLength));
      this.writableLength -= bytes.length;
      this.activeMs = this.nowMs;
      if (peer.isClosed) socket.takeReset();
      else peer.take(bytes);
    }
    if (unsent.length > 0 || this.destroyed) return;
    if (this.writableNeedDrain) this.owner.soon(() => this.drain());
    if (!this.writableEnded || this.hasSentEnd) return;
    this.hasSentEnd = true;
    socket.shutDown();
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

  /** Even a paused link notices an end or a reset, unless bytes are unread before it. */
  private get mayRead(): boolean {
    const { isClogged, isReset, unread } = this.socket;
    const [first] = unread;
    if (!this.readable || isClogged || this.isOnItsWay) return false;
    if (this.held !== null) return this.isFlowing === true;
    return first === undefined ? isReset : first.bytes === null || this.isFlowing === true;
  }

  planRead(): void {
    if (this.isReadPlanned || !this.mayRead) return;
    this.isReadPlanned = true;
    const readableMs = this.held === null ? (this.socket.unread[0]?.readableMs ?? 0) : 0;
    this.owner.plan(readableMs - this.nowMs, () => {
      this.isReadPlanned = false;
      if (this.mayRead) this.read();
      this.planRead();
    });
  }

  planSend(cause: 'room' | 'reset'): void {
    if (cause === 'reset') this.owner.plan(0, () => this.send());
    else if (this.unsent.length > 0) this.owner.plan(TRAVEL_MS, () => this.send());
  }

  private read(): void {
    const { held } = this;
    const [first] = this.socket.unread;
    this.held = null;
    if (held !== null) this.emit('data', held);
    else if (first === undefined) this.close('ECONNRESET');
    else if (first.bytes === null) {
      this.readableEnded = true;
      this.emit('end');
      if (this.hasSentEnd) this.destroy();
      else if (!this.allowsHalfOpen) this.end();
    } else this.deliver(Math.max(first.readableMs, this.nowMs));
  }

  private deliver(untilMs: number): void {
    const { onread } = this;
    const chunk = this.socket.read(
      untilMs,
      Math.min(READ_BYTES_MAX, onread?.buffer.length ?? READ_BYTES_MAX),
    );
    this.bytesRead += chunk.length;
    this.activeMs = this.nowMs;
    if (onread === undefined) this.emit('data', chunk);
    else if (!onread.callback(chunk.copy(onread.buffer))) this.pause();
  }

  private get nowMs(): number {
    return this.socket.medium.queue.nowMs;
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
