/**
 * Decides when a node starts the requests of its clients, for engines where each key is decided separately. What is
 * sent in one turn shares a message, and an fsync on each node. Clients that are answered together write again a
 * moment later, one after the other. Starting each request on arrival would make many small turns on all nodes. So
 * requests are gathered while the previous batch is being chosen, and start together once most of the answered clients
 * have sent the next one.
 *
 * No request waits long. If a batch takes long, as when some of its keys are contended, or if clients do not return,
 * the node waits less and less often. A few clients, or occasional requests, never have to wait. Raft's leader does
 * the same for its log (`WriteGathering`).
 */
import type { Host } from './host.js';

/** With fewer clients than this, waiting costs more than it saves. */
const CLIENTS_MIN = 8;
/** The share of a batch, or of the clients, to wait for. The others join the next batch. */
const AWAITED_SHARE = 0.9;
/** How long to wait for clients, in milliseconds. */
const GATHERING_MS_MAX = 6;
/** How long a batch delays the next one, in milliseconds. */
const CHOOSING_MS_MAX = 20;
/** With fewer requests per millisecond than this, the CPU is not the bottleneck, and waiting only adds latency. */
const REQUESTS_PER_MS_MIN = 1;
/** More requests than this are spread over several batches, because each is handled without a pause. */
const BATCH_SIZE_MAX = 400;
/** After n futile waits in a row, 2^n batches start without waiting; this is the maximum of n. */
const FUTILE_WAITS_MAX = 6;

interface Batch {
  readonly size: number;
  /** When the previous batch was started; the requests of this one arrived later. */
  readonly sinceMs: number;
}

export class RequestGathering {
  /** Each of these starts a request. */
  private readonly gathered: (() => void)[] = [];
  /** Requests that were started and are not answered. */
  private unanswered = 0;
  /** The batch that delays the next one; null once most requests are answered. */
  private batch: Batch | null = null;
  /** How many requests the next batch waits for. */
  private awaited = 0;
  /** Whether the gathered requests have waited long enough. */
  private isOverdue = false;
  private startedMs: number;
  private futileWaits = 0;
  private batchesWithoutWait = 0;
  private cancelTimer: (() => void) | null = null;

  constructor(
    private readonly host: Pick<Host, 'after' | 'nowMs'>,
    /** Called when a batch may have become due. */
    private readonly wake: () => void,
  ) {
    this.startedMs = host.nowMs();
  }

  add(start: () => void): void {
    this.gathered.push(start);
  }

  /** A request that was started has its answer. */
  answered(): void {
    this.unanswered -= 1;
  }

  /** Starts the gathered requests if they are due. Call it once everything that has arrived is handled. */
  startDue(): void {
    const { batch } = this;
    if (batch !== null && batch.size - this.unanswered >= mostOf(batch.size)) this.chosen(batch);
    if (this.gathered.length === 0 || !this.isDue()) return;
    const started = this.gathered.splice(0, BATCH_SIZE_MAX);
    this.awaited = 0;
    this.unanswered += started.length;
    this.batch = { size: this.unanswered, sinceMs: this.startedMs };
    this.startedMs = this.host.nowMs();
    this.wait(CHOOSING_MS_MAX);
    for (const start of started) start();
  }

  private isDue(): boolean {
    const clients = this.unanswered + this.gathered.length;
    if (clients < CLIENTS_MIN && this.awaited === 0) return true;
    if (this.batch === null && this.gathered.length >= this.awaited) {
      if (this.awaited > 0) this.futileWaits = 0;
      return true;
    }
    if (this.batchesWithoutWait > 0) {
      this.batchesWithoutWait -= 1;
      return true;
    }
    if (!this.isOverdue) return false;
    this.futileWaits = Math.min(this.futileWaits + 1, FUTILE_WAITS_MAX);
    this.batchesWithoutWait = 2 ** this.futileWaits;
    return true;
  }

  /** Most requests of a batch are answered. If there are many, their clients will be back in a moment. */
  private chosen({ sinceMs, size }: Batch): void {
    this.batch = null;
    this.cancelTimer?.();
    this.isOverdue = false;
    const clients = size + this.gathered.length;
    const isBusy = clients >= REQUESTS_PER_MS_MIN * (this.host.nowMs() - sinceMs);
    if (clients < CLIENTS_MIN || !isBusy) return;
    this.awaited = mostOf(Math.min(clients, BATCH_SIZE_MAX));
    if (this.gathered.length < this.awaited) this.wait(GATHERING_MS_MAX);
  }

  /** If the process was busy in the meantime, what it waits for may have arrived. So `startDue` decides. */
  private wait(delayMs: number): void {
    this.cancelTimer?.();
    this.isOverdue = false;
    this.cancelTimer = this.host.after(delayMs, () => {
      this.cancelTimer = null;
      this.isOverdue = true;
      this.wake();
    });
  }
}

function mostOf(count: number): number {
  return Math.ceil(count * AWAITED_SHARE);
}
