/**
 * Decides when a node starts the requests of its clients, for every engine. Clients that are answered together write again
 * a moment later, one after the other. Starting each request on arrival would make many small batches, and each costs an
 * fsync and a message on every node. So the next batch is collected while the previous one is being decided, and it starts
 * once most of the answered clients have sent another request.
 *
 * No request waits long: a slow batch stops delaying the next one, and after futile waits the node waits less and less
 * often. It never waits for a few clients, or for occasional requests.
 *
 * `Batcher` has these rules. An engine adds its requests as they arrive, and asks in each of its `Turns` which of them are due. It
 * does so through `GroupBatcher` under Raft, and through `RequestBatcher` otherwise.
 */
import type { NodeId } from '../../../protocols/consensus/types.js';
import type { Host } from '../contract/host.js';
import type { ReplicaMessage } from '../contract/replica-message.js';

/** With fewer clients than this, waiting costs more than it saves. */
const CLIENTS_MIN = 8;
/** The share of a batch, or of the clients, to wait for. The others join the next batch. */
const AWAITED_SHARE = 0.9;
/** How long to wait for clients, in milliseconds. */
const WAIT_MS_MAX = 6;
/** A larger batch is worth its own message and fsync immediately. */
const QUEUED_BYTES_MAX = 64 * 1024;
/** After n futile waits in a row, 2^n batches start without waiting; this is the maximum of n. */
const FUTILE_WAITS_MAX = 6;
const NONE: readonly never[] = [];

export interface BatchLimits {
  /** No batch can overtake the previous one, so waiting for all of that one is never futile. */
  readonly isOrdered: boolean;
  /** How long an undecided batch delays the next one. */
  readonly decidingMsMax: number;
  /** Below this rate the CPU is not the bottleneck, and waiting for clients only adds latency. */
  readonly requestsPerMsMin: number;
  /** More requests are spread over several batches, because each batch is handled without a pause. Only for requests that are added singly. */
  readonly sizeMax: number;
}

/** For entries of one log. */
export const IN_ORDER: BatchLimits = {
  isOrdered: true,
  decidingMsMax: 10,
  requestsPerMsMin: 2,
  sizeMax: Infinity,
};
/** With shards, each node gets only a part of the requests, so the machine is busy at a lower rate. */
const SHARED: BatchLimits = { ...IN_ORDER, requestsPerMsMin: IN_ORDER.requestsPerMsMin / 4 };
/** For keys that are decided separately, which takes more work for each request. */
const BY_KEY: BatchLimits = { isOrdered: false, decidingMsMax: 20, requestsPerMsMin: 1, sizeMax: 400 };

interface Batch {
  readonly size: number;
  /** When the previous batch was started; the requests of this one arrived later. */
  readonly sinceMs: number;
}

export class Batcher<Request> {
  private queued: Request[] = [];
  /** The number of queued requests. An item of the queue may stand for several. */
  count = 0;
  private bytes = 0;
  /** The batch that delays the next one. */
  private batch: Batch | null = null;
  /** How many requests the next batch waits for. */
  private awaited = 0;
  /** Whether the queued requests have waited long enough. */
  private isOverdue = false;
  private startedMs: number;
  private futileWaits = 0;
  private batchesWithoutWait = 0;
  private cancelTimer: (() => void) | null = null;

  constructor(
    private readonly host: Pick<Host, 'after' | 'nowMs'>,
    /** Called when a batch may have become due. */
    private readonly wake: () => void,
    private readonly limits: BatchLimits = BY_KEY,
  ) {
    this.startedMs = host.nowMs();
  }

  get isEmpty(): boolean {
    return this.queued.length === 0;
  }

  /** Whether a batch is waiting for clients and will be due soon. */
  get isWaiting(): boolean {
    return this.awaited > 0 && !this.isOverdue && this.batchesWithoutWait === 0;
  }

  add(request: Request, bytes = 0, count = 1): void {
    this.queued.push(request);
    this.count += count;
    this.bytes += bytes;
    if (this.batch !== null && this.cancelTimer === null && !this.isOverdue) this.limitDeciding();
  }

  /** The requests to start now, in order of arrival; usually none. `undecided`: how many earlier ones are still open. */
  takeDue(undecided: number): readonly Request[] {
    const { batch, queued, limits } = this;
    if (batch !== null && undecided <= (limits.isOrdered ? 0 : batch.size - mostOf(batch.size)))
      this.decided(batch);
    if (queued.length === 0 || !this.isDue(undecided)) return NONE;
    this.awaited = 0;
    if (queued.length <= limits.sizeMax) return this.takeAll();
    this.count -= limits.sizeMax;
    return queued.splice(0, limits.sizeMax);
  }

  takeAll(): readonly Request[] {
    const { queued } = this;
    this.queued = [];
    this.count = 0;
    this.bytes = 0;
    return queued;
  }

  /** A batch of `size` requests is now being decided. */
  started(size: number): void {
    this.batch = { size, sinceMs: this.startedMs };
    this.startedMs = this.host.nowMs();
    this.awaited = 0;
    this.isOverdue = false;
    this.cancelTimer?.();
    this.cancelTimer = null;
    if (!this.isEmpty) this.limitDeciding();
  }

  private isDue(undecided: number): boolean {
    if (this.batch === null && this.count >= this.awaited) {
      if (this.awaited > 0) this.futileWaits = 0;
      return true;
    }
    if (this.bytes > QUEUED_BYTES_MAX) return true;
    if (this.batch !== null && this.limits.isOrdered) return false;
    if (this.batch !== null && undecided + this.count < CLIENTS_MIN) return true;
    if (this.batchesWithoutWait > 0) {
      this.batchesWithoutWait -= 1;
      return true;
    }
    if (!this.isOverdue) return false;
    this.futileWaits = Math.min(this.futileWaits + 1, FUTILE_WAITS_MAX);
    this.batchesWithoutWait = 2 ** this.futileWaits;
    return true;
  }

  /** Only a request that waits for the previous batch needs a timer, so a lone client causes none. */
  private limitDeciding(): void {
    const leftMs = this.startedMs + this.limits.decidingMsMax - this.host.nowMs();
    if (leftMs > 0) this.wait(leftMs);
    else this.becomeOverdue();
  }

  /** If the batch was large, its clients will be back in a moment. */
  private decided({ sinceMs, size }: Batch): void {
    this.batch = null;
    this.cancelTimer?.();
    this.cancelTimer = null;
    this.isOverdue = false;
    const clients = size + this.count;
    const isBusy = clients >= this.limits.requestsPerMsMin * (this.host.nowMs() - sinceMs);
    if (clients < CLIENTS_MIN || !isBusy) return;
    this.awaited = mostOf(Math.min(clients, this.limits.sizeMax));
    if (this.count < this.awaited) this.wait(WAIT_MS_MAX);
  }

  /** If the process was busy in the meantime, what it waits for may have arrived. So `takeDue` decides. */
  private wait(delayMs: number): void {
    this.cancelTimer?.();
    this.isOverdue = false;
    this.cancelTimer = this.host.after(delayMs, () => {
      this.cancelTimer = null;
      this.becomeOverdue();
      this.wake();
    });
  }

  private becomeOverdue(): void {
    this.isOverdue = true;
    if (this.limits.isOrdered) this.batch = null;
  }
}

function mostOf(count: number): number {
  return Math.ceil(count * AWAITED_SHARE);
}

/** Batches requests for engines without a commit index, which count their answers instead. Each request is the function that starts it. */
export class RequestBatcher extends Batcher<() => void> {
  private unanswered = 0;

  /** A request that was started has its answer. */
  answered(): void {
    this.unanswered -= 1;
  }

  /** Starts the queued requests if they are due. Call it once everything that has arrived is handled. */
  startDue(): void {
    const due = this.takeDue(this.unanswered);
    if (due.length === 0) return;
    this.unanswered += due.length;
    this.started(this.unanswered);
    for (const start of due) start();
  }
}

export interface BatchingGroup {
  /** Its writes are to be proposed in its next turn. The group clears this. */
  isDue: boolean;
  /** How many of its proposed entries are not committed. */
  undecided(): number;
  /** Schedules a turn of the group. */
  wake(): void;
}

/**
 * Decides when the groups that a node leads propose their writes, by the rules of `Batcher`. Shards do so together. Each on its own would
 * see too few clients to wait for, and the node would pay a sync and a message to each peer for every write or two.
 */
export class GroupBatcher {
  private readonly batcher: Batcher<BatchingGroup>;
  /** The groups of the newest batch. Earlier ones do not count, so a shard without a majority delays no other. */
  private deciding: readonly BatchingGroup[] = [];

  constructor(
    host: Pick<Host, 'after' | 'nowMs'>,
    /** Schedules a turn of the node. */
    private readonly wake: () => void,
    /** The node has one group, whose turns are those of the node. */
    readonly isSole: boolean,
  ) {
    this.batcher = new Batcher(host, wake, isSole ? IN_ORDER : SHARED);
  }

  get isWaiting(): boolean {
    return this.batcher.isWaiting;
  }

  /** Whether the newest batch was for several shards. */
  get isLoaded(): boolean {
    return this.deciding.length > 1;
  }

  add(group: BatchingGroup, bytes: number, count: number): void {
    if (!group.isDue) this.batcher.add(group, bytes, count);
    this.wake();
  }

  /** A group has left the node, and the newest batch must not keep its keys in memory. */
  forget(): void {
    this.deciding = [];
  }

  /** Call this at the beginning of each turn of the node. It marks the groups whose writes are due. */
  release(): void {
    let undecided = 0;
    for (const group of this.deciding) undecided += Math.max(group.undecided(), 0);
    const { count } = this.batcher;
    const due = this.batcher.takeDue(undecided);
    if (due.length === 0) return;
    this.deciding = due.length === 1 ? due : [...new Set(due)];
    for (const group of this.deciding) {
      group.isDue = true;
      if (!this.isSole) group.wake();
    }
    this.batcher.started(count);
  }
}

/**
 * The turns of a replica: everything that arrives within one turn of the event loop is handled together, and
 * its effects are carried out once. A turn is therefore a batch: one disk write, one fsync, one socket write
 * per peer.
 */
export class Turns {
  private isDue = false;
  isStopped = false;

  constructor(
    private readonly host: Pick<Host, 'defer' | 'flush' | 'send' | 'soon'>,
    /** The work of a turn. */
    private readonly carryOut: () => void,
    /** Runs first, and only prepares work for `carryOut`. So that work needs no further turn. */
    private readonly collect: () => void = () => {},
  ) {}

  /** Schedules a turn, because there is work to do. */
  readonly wake = (): void => {
    if (this.isDue) return;
    this.isDue = true;
    if (this.host.soon === undefined) this.host.defer(this.run);
    else this.host.soon(this.run);
  };

  /** Sends a message that does not come from a core. Returns false if it was not sent and never will be. */
  send(to: NodeId, message: ReplicaMessage): boolean {
    this.wake();
    return this.host.send(to, message);
  }

  /** No more turns run after this. */
  stop(): void {
    this.isStopped = true;
  }

  private readonly run = (): void => {
    if (this.isStopped) return;
    this.collect();
    this.isDue = false;
    this.carryOut();
    this.host.flush();
  };
}
