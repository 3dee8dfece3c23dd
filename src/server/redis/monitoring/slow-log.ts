/** The commands for which clients of this node have waited long, with the settings and bounds of Redis's SLOWLOG. */
import type { Scheduler } from '../../../base/host/scheduler.js';
import type { BinaryString, Reply } from '../../../base/resp/reply.js';
import { Queue } from '../../replica/shared/queue.js';
import { withoutPasswords } from './passwords.js';
import type { ObservedRequest, RequestObserver } from './request-observer.js';

const WORDS_MAX = 32;
const WORD_BYTES_MAX = 128;
/** The words of a longer request are not kept whole. */
const KEPT_BYTES_MAX = 4096;

interface SlowCommand {
  readonly id: number;
  readonly timeMs: number;
  readonly tookMs: number;
  readonly words: readonly BinaryString[];
  readonly address: string;
  readonly name: BinaryString;
}

export class SlowLog implements RequestObserver {
  /** Infinity while nothing is logged. */
  thresholdMs = 10;
  private lengthMax = 128;
  private readonly entries = new Queue<SlowCommand>();
  private nextId = 0;
  private sharedWallMs: number | null = null;

  constructor(private readonly scheduler: Scheduler) {}

  get length(): number {
    return this.entries.size;
  }

  /** `slowlog-log-slower-than`. It is -1 while nothing is logged. */
  get thresholdMicroseconds(): number {
    return Number.isFinite(this.thresholdMs) ? Math.round(this.thresholdMs * 1000) : -1;
  }

  set thresholdMicroseconds(microseconds: number) {
    this.thresholdMs = microseconds < 0 ? Number.POSITIVE_INFINITY : microseconds / 1000;
  }

  /** `slowlog-max-len`. */
  get capacity(): number {
    return this.lengthMax;
  }

  set capacity(length: number) {
    this.lengthMax = length;
    this.trim();
  }

  /** With a threshold of 0, the log is a list of all commands. As in Redis, it then has those of a transaction in place of EXEC. */
  executed(request: ObservedRequest, _reply: Reply, shareMs: number): void {
    if (this.thresholdMs === 0) this.add(request, shareMs);
  }

  /** As in Redis, the log has no rejected commands. A slow transaction is one entry, since no one knows which of its commands was slow. */
  answered(request: ObservedRequest, _reply: Reply, waitedMs: number, blockedMs: number): void {
    if (waitedMs - blockedMs < this.thresholdMs || request.stage !== 'accepted') return;
    if (this.thresholdMs > 0 || request.specification?.name !== 'EXEC')
      this.add(request, waitedMs - blockedMs);
  }

  reset(): void {
    this.entries.clear();
  }

  /** The reply to SLOWLOG GET, newest first. */
  newest(count: number): Reply {
    const { entries } = this;
    return Array.from(
      { length: Math.min(count, entries.size) },
      (_, back) => entries.at(entries.size - 1 - back) as SlowCommand,
    ).map(({ address, id, name, timeMs, tookMs, words }) => [
      id,
      Math.floor(timeMs / 1000),
      Math.round(tookMs * 1000),
      withoutPasswords(slowLogWords(words)),
      address,
      name,
    ]);
  }

  private add(request: ObservedRequest, tookMs: number): void {
    const { address, name } = request.client;
    this.entries.push({
      id: this.nextId,
      timeMs: this.wallMs(),
      tookMs,
      words: wordsToLog(request),
      address,
      name,
    });
    this.nextId += 1;
    this.trim();
  }

  /** Every command of a deep pipeline is slow, so those that are answered together share one reading of the clock. */
  private wallMs(): number {
    if (this.sharedWallMs === null) {
      this.sharedWallMs = this.scheduler.wallMs();
      void Promise.resolve().then(() => {
        this.sharedWallMs = null;
      });
    }
    return this.sharedWallMs;
  }

  private trim(): void {
    while (this.entries.size > this.lengthMax) this.entries.shift();
  }
}

/** Short words are kept as they are and cut when they are read, because every command of a deep pipeline is slow. */
export function wordsToLog({ bytes, words }: ObservedRequest): readonly BinaryString[] {
  return bytes > KEPT_BYTES_MAX ? slowLogWords(words) : words;
}

const CUT = new WeakSet<readonly BinaryString[]>();

/** The words as Redis cuts them, in memory of their own. Words that were cut before stay as they are. */
function slowLogWords(words: readonly BinaryString[]): readonly BinaryString[] {
  if (CUT.has(words)) return words;
  const kept = words.length > WORDS_MAX ? words.slice(0, WORDS_MAX - 1) : words;
  const cut = kept.map((word) =>
    word.length > WORD_BYTES_MAX
      ? `${Buffer.from(word.slice(0, WORD_BYTES_MAX), 'latin1').toString('latin1')}... (${word.length - WORD_BYTES_MAX} more bytes)`
      : word,
  );
  if (kept !== words) cut.push(`... (${words.length - kept.length} more arguments)`);
  CUT.add(cut);
  return cut;
}
