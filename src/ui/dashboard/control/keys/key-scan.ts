/** Fills an index with the keys that pass a filter, and renews it from time to time. A scan that was stopped goes on where it was. */
import { errorMessage } from '../../../../base/errors/user-error.js';
import type { BinaryString, Reply } from '../../../../base/resp/reply.js';
import { KeyIndex } from '../../../../cluster/api/key-index.js';
import type { ShardId } from '../../../../contracts/shards/slots.js';
import type { KeyFilter } from '../../model/keys/key-filter.js';
import { PAUSE_FACTOR, repeat } from './repeat.js';
import { type ReadSizes, SizeScan } from './size-scan.js';

/** The first call is short, for a first screen at once. */
const FIRST_COUNT = 1000;
/** A node serves nobody else during a call. */
const LATER_COUNT = 2500;
/** Drawing after every call would take longer than the scan. */
const PROGRESS_MS = 200;
/** Half a minute for 100,000 keys. */
const PAUSE_MS_PER_KEY = 0.3;

interface Pass {
  readonly index: KeyIndex;
  cursor: string;
  searched: number;
}

/** One database, and what divides its keys. */
export interface KeySpace {
  readonly send: (command: readonly BinaryString[], shard?: ShardId) => Promise<Reply>;
  /** The shards to scan one after the other; null: the whole database. A change needs a `refresh`. */
  readonly shards: () => readonly ShardId[] | null;
  readonly readSizes: ReadSizes;
  readonly separator: BinaryString;
}

export class KeyScan {
  /** The first scan fills it in sight. A later one replaces it at its end. */
  index: KeyIndex;
  /** It follows each scan, so that the names need not wait for it. */
  readonly memory: SizeScan;
  /** Why the last call failed; null if it did not. */
  failure: string | null = null;
  /** When the last scan ended. */
  readMs: number | null = null;
  /** From then until the next one. */
  pauseMs = 0;
  private busyMs = 0;
  private dueMs = 0;
  private pass: Pass | null = null;
  private isAwaited = true;
  private reading: AbortController | null = null;
  private isFrozen = false;

  constructor(
    private readonly space: KeySpace,
    private readonly filter: KeyFilter,
    private readonly onChange: () => void,
  ) {
    this.index = new KeyIndex(space.separator);
    this.memory = new SizeScan(space.readSizes, (cursor, count) => this.readPage(cursor, count), onChange);
  }

  /** About how many keys a scan that the user waits for has looked at; null if there is none. */
  get searched(): number | null {
    return this.isAwaited ? (this.pass?.searched ?? 0) : null;
  }

  /** While frozen, or with more keys than the index has room for, it only finishes a scan that the user waits for. */
  start(isFrozen = this.isFrozen): void {
    this.stop();
    this.isFrozen = isFrozen;
    this.reading = new AbortController();
    const { signal } = this.reading;
    const isDue = (): boolean =>
      this.isAwaited || (!isFrozen && this.index.missing === 0 && performance.now() >= this.dueMs);
    void repeat(async () => !isDue() || this.scan(signal), signal);
    this.memory.start();
  }

  stop(): void {
    this.reading?.abort();
    this.reading = null;
    this.memory.stop();
  }

  /** Scans from the beginning, now or at the next `start`. */
  refresh(): void {
    this.pass = null;
    this.isAwaited = true;
    this.memory.cancel();
    // Two full indexes would take twice the bound.
    if (this.index.missing > 0) this.index = new KeyIndex(this.space.separator);
    if (this.reading !== null) this.start();
    this.onChange();
  }

  private async scan(signal: AbortSignal): Promise<boolean> {
    const startedMs = performance.now();
    this.pass ??= { index: new KeyIndex(this.space.separator), cursor: '0', searched: 0 };
    const { pass } = this;
    try {
      await this.fill(pass, signal);
      const busyMs = performance.now() - startedMs;
      this.pauseMs = Math.max(
        PAUSE_MS_PER_KEY * pass.index.count,
        PAUSE_FACTOR * Math.min(busyMs, this.busyMs),
      );
      this.busyMs = busyMs;
      this.dueMs = performance.now() + this.pauseMs;
      this.readMs = Date.now();
      this.index = pass.index;
      this.memory.renew(pass.index, this.isAwaited);
      this.isAwaited = false;
    } catch (error) {
      if (signal.aborted) return true;
      this.failure = errorMessage(error);
    }
    this.pass = null;
    this.onChange();
    return this.failure === null;
  }

  private async fill(pass: Pass, signal: AbortSignal): Promise<void> {
    const { index } = pass;
    let shownMs = Number.NEGATIVE_INFINITY;
    while (!index.isComplete) {
      const count = pass.searched === 0 ? FIRST_COUNT : LATER_COUNT;
      const [next, keys] = await this.readPage(pass.cursor, count);
      signal.throwIfAborted();
      for (const key of keys) index.add(key);
      pass.cursor = next;
      pass.searched += count;
      index.isComplete = next === '0';
      if (!this.index.isComplete && index.count > this.index.count) {
        this.index = index;
        this.failure = null;
      }
      if (this.isAwaited && performance.now() - shownMs > PROGRESS_MS) {
        this.onChange();
        shownMs = performance.now();
      }
    }
    this.failure = null;
  }

  /** The first page has the exact match, which the scan might find last, or when the index is full. */
  private async readPage(cursor: string, count: number): Promise<readonly [string, readonly BinaryString[]]> {
    const { exact, passes, pattern } = this.filter;
    const { send } = this.space;
    const shards = this.space.shards();
    // With `shards`, a cursor also has its place among them.
    const [own = '0', place = '0'] = cursor.split(' ');
    const at = Number(place);
    const reply = await send(['SCAN', own, 'MATCH', pattern, 'COUNT', String(count)], shards?.[at]);
    const [next, found] = reply as readonly [string, readonly BinaryString[]];
    const keys = found.filter((key) => passes(key));
    if (shards !== null && next !== '0') return [`${next} ${at}`, keys];
    if (shards !== null) return [at + 1 < shards.length ? `0 ${at + 1}` : '0', keys];
    if (cursor !== '0' || next === '0' || exact === null) return [next, keys];
    return [next, Number(await send(['EXISTS', exact])) > 0 ? [exact, ...keys] : keys];
  }
}
