/**
 * Decides when a leader adds incoming writes to its log. Clients that are answered together write again a
 * moment later, one after the other. Proposing each write on arrival would make many small batches, and each
 * costs an fsync and a message on every node. So the next batch is collected while the previous one is being
 * committed, and it leaves once most of the answered clients have written again.
 *
 * No write waits long: a batch that takes long to commit stops delaying the next one, and if clients do not
 * write again, the leader waits for them less and less often. A few clients, or occasional writes, never have
 * to wait.
 */
import type { LogIndex } from '../../../protocols/consensus/types.js';
import type { Host } from '../host.js';
import type { RoutedWrite } from './waiting-writes.js';

/** With fewer clients than this, waiting costs more than it saves. */
const CLIENTS_MIN = 8;
/** The share of clients to wait for. The others join the next batch while this one is being committed. */
const AWAITED_SHARE = 0.9;
/** How long to wait for clients, in milliseconds. */
const GATHERING_MS_MAX = 6;
/**
 * With fewer writes per millisecond than this, the CPU is not the bottleneck, and waiting would only add
 * latency.
 */
const WRITES_PER_MS_MIN = 2;
/** How long an uncommitted batch delays the next one, in milliseconds. */
const COMMITTING_MS_MAX = 10;
/** A larger batch is worth its own message and fsync immediately. */
const GATHERED_BYTES_MAX = 64 * 1024;
/** After n futile waits in a row, 2^n batches are sent without waiting; this is the maximum of n. */
const FUTILE_WAITS_MAX = 6;

const NONE: readonly RoutedWrite[] = [];

interface Batch {
  readonly lastIndex: LogIndex;
  readonly size: number;
  /** When the previous batch was proposed; the writes of this one arrived later. */
  readonly sinceMs: number;
}

export class WriteGathering {
  private gathered: RoutedWrite[] = [];
  private bytes = 0;
  /** The batch being committed; null once it is committed or takes too long. */
  private batch: Batch | null = null;
  /** How many writes the next batch waits for. */
  private awaited = 0;
  private proposedMs: number;
  private futileWaits = 0;
  private batchesWithoutWait = 0;
  private cancelTimer: (() => void) | null = null;

  constructor(
    private readonly host: Pick<Host, 'after' | 'nowMs'>,
    /** Called when a batch may have become due. */
    private readonly wake: () => void,
  ) {
    this.proposedMs = host.nowMs();
  }

  get size(): number {
    return this.gathered.length;
  }

  /** Whether a batch is waiting for clients and will be due soon. */
  get isWaiting(): boolean {
    return this.awaited > 0;
  }

  add(write: RoutedWrite): void {
    this.gathered.push(write);
    this.bytes += write.payload.length;
  }

  /** The writes to propose now, in order of arrival; usually none. */
  takeDue(commitIndex: LogIndex): readonly RoutedWrite[] {
    const { batch } = this;
    if (batch !== null && commitIndex >= batch.lastIndex) this.committed(batch);
    if (this.gathered.length === 0) return NONE;
    const isComplete = this.batch === null && this.gathered.length >= this.awaited;
    if (isComplete && this.awaited > 0) this.futileWaits = 0;
    return isComplete || this.bytes > GATHERED_BYTES_MAX ? this.takeAll() : NONE;
  }

  takeAll(): readonly RoutedWrite[] {
    const { gathered } = this;
    this.gathered = [];
    this.bytes = 0;
    return gathered;
  }

  /** The writes taken last are in the log, up to `lastIndex`. */
  proposed(lastIndex: LogIndex, size: number): void {
    this.batch = { lastIndex, size, sinceMs: this.proposedMs };
    this.proposedMs = this.host.nowMs();
    this.awaited = 0;
    this.wait(COMMITTING_MS_MAX, () => {
      this.batch = null;
    });
  }

  private committed({ size, sinceMs }: Batch): void {
    this.batch = null;
    this.cancelTimer?.();
    const clients = size + this.gathered.length;
    const isBusy = clients >= WRITES_PER_MS_MIN * (this.host.nowMs() - sinceMs);
    if (clients < CLIENTS_MIN || !isBusy) return;
    if (this.batchesWithoutWait > 0) {
      this.batchesWithoutWait -= 1;
      return;
    }
    this.awaited = Math.ceil(clients * AWAITED_SHARE);
    if (this.gathered.length < this.awaited) this.wait(GATHERING_MS_MAX, () => this.waitTimedOut());
  }

  private waitTimedOut(): void {
    this.awaited = 0;
    this.futileWaits = Math.min(this.futileWaits + 1, FUTILE_WAITS_MAX);
    this.batchesWithoutWait = 2 ** this.futileWaits;
  }

  private wait(delayMs: number, then: () => void): void {
    this.cancelTimer?.();
    this.cancelTimer = this.host.after(delayMs, () => {
      this.cancelTimer = null;
      then();
      this.wake();
    });
  }
}
