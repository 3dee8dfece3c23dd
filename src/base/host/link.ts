/**
 * A stream of bytes in both directions, with backpressure, a half-close and a reset. It is the part of a TCP socket of Node that conclave's
 * connections use, under the same names, so a socket is a link without an adapter and without a cost, also with TLS. The simulator has the other kind.
 * `test/verify/sim/connections/link.test.ts` states how both behave.
 */

export interface LinkEvents {
  /** Only on the side that has connected. With TLS, the handshake follows, and writes wait for it. */
  connect(): void;
  data(chunk: Buffer): void;
  /** The other side sends no more, and all that it has sent was read. */
  end(): void;
  /** A write has returned false, and everything has left since. */
  drain(): void;
  /** See `setTimeout`. */
  timeout(): void;
  /** `close` follows. Every link needs a listener for this. */
  error(error: Error): void;
  close(hasFailed: boolean): void;
}

export interface Link {
  readonly localAddress?: string | undefined;
  readonly localPort?: number | undefined;
  readonly remoteAddress?: string | undefined;
  readonly remotePort?: number | undefined;
  readonly bytesRead: number;
  readonly bytesWritten: number;
  /** Whether more input may come. */
  readonly readable: boolean;
  /** Whether `end` was emitted. */
  readonly readableEnded: boolean;
  /** The bytes that were written, and that the system has not taken yet. With TLS, they count at least until the end of the turn. */
  readonly writableLength: number;
  /** Whether `drain` is still to come. */
  readonly writableNeedDrain: boolean;
  /** Whether `end` was called. */
  readonly writableEnded: boolean;
  readonly writableCorked: number;
  readonly destroyed: boolean;

  on<Event extends keyof LinkEvents>(event: Event, listener: LinkEvents[Event]): this;
  once<Event extends keyof LinkEvents>(event: Event, listener: LinkEvents[Event]): this;
  removeAllListeners(event: keyof LinkEvents): this;

  /** Takes all of the bytes. Returns false if the writer should wait for `drain`. */
  write(bytes: Buffer | string, encoding?: 'latin1'): boolean;
  /** Keeps writes back until `uncork`, so that they leave together. */
  cork(): void;
  uncork(): void;
  /** Closes the sending side behind `last`. `sent` is called once the system has taken everything. */
  end(last: string, sent?: () => void): this;
  end(sent?: () => void): this;
  /** Leaves further input to the system, whose buffers then fill up and slow the sender down. */
  pause(): this;
  resume(): this;
  isPaused(): boolean;
  /** Gives back what a `data` listener has just received, after it has paused the link. */
  unshift(chunk: Buffer): void;
  /** Emits `timeout` after this long without progress in either direction; 0 turns that off. */
  setTimeout(timeoutMs: number): this;
  /** See `keepalive.ts`. */
  setKeepAlive(isOn: boolean, silenceMs: number): this;
  /**
   * Closes both sides, and drops what `writableLength` counts. If input is unread or arrives later, the other side gets a reset, and may lose
   * what it has not read.
   */
  destroy(): this;
  /** With TLS, only on the side that has accepted. */
  resetAndDestroy(): this;
  /** Whether the link keeps its process running. */
  ref(): this;
  unref(): this;
}

export interface LinkTarget {
  readonly host: string;
  readonly port: number;
  /** The port speaks TLS. The server must know this secret of its cluster, or else have a `certificate` that the process trusts. */
  readonly tls?: { readonly secret: string } | 'certificate' | undefined;
  /** Input goes into this buffer, and not to `data`. Returning false pauses the link, with TLS once all that it has read is passed on. */
  readonly onread?: { readonly buffer: Buffer; callback(bytes: number): boolean };
}

/** Begins to connect. The link then emits `connect` or `error`. It closes by itself once the other side has. */
export type Connect = (target: LinkTarget) => Link;

/** For a link of conclave's own programs to a node of this cluster. */
export function linkTlsOf(cluster?: {
  readonly clusterSecret?: string | undefined;
  readonly tls?: boolean | undefined;
}): LinkTarget['tls'] {
  return cluster?.tls && cluster.clusterSecret !== undefined ? { secret: cluster.clusterSecret } : undefined;
}
