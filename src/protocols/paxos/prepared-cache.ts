/**
 * The prepared ballots of a proposer without a vote (CASPaxos, section 2.2.1). A voter only marks its acceptor's registers, but this
 * proposer has none, so it keeps the most recent values itself. Forgetting one only costs a prepare.
 */
import type { Ballot } from './ballot.js';
import type { Acceptance } from './register.js';

export interface Prepared {
  /** Promised by a majority, and not yet used for a value. */
  readonly ballot: Ballot;
  /** The newest value that this majority has accepted. */
  readonly newest: Acceptance;
}

const BYTES_MAX = 16 * 1024 * 1024;
/** The approximate memory of an entry besides its key and its state. */
const ENTRY_BYTES = 512;

export class PreparedCache {
  /** Once `recent` has half of the memory, it replaces `older`. */
  private recent = new Map<string, Prepared>();
  private older = new Map<string, Prepared>();
  private recentBytes = 0;

  constructor(private readonly bytesMax = BYTES_MAX) {}

  get size(): number {
    return this.recent.size + this.older.size;
  }

  put(key: string, prepared: Prepared): void {
    this.take(key);
    const bytes = bytesOf(key, prepared);
    if (this.recentBytes + bytes > this.bytesMax / 2) this.age();
    this.recent.set(key, prepared);
    this.recentBytes += bytes;
  }

  /** Removes the entry, because a ballot must be used only once. */
  take(key: string): Prepared | null {
    if (this.size === 0) return null;
    const recent = this.recent.get(key);
    const prepared = recent ?? this.older.get(key) ?? null;
    if (recent === undefined) this.older.delete(key);
    else {
      this.recent.delete(key);
      this.recentBytes -= bytesOf(key, recent);
    }
    return prepared;
  }

  clear(): void {
    this.age();
    this.age();
  }

  private age(): void {
    this.older = this.recent;
    this.recent = new Map();
    this.recentBytes = 0;
  }
}

function bytesOf(key: string, { newest }: Prepared): number {
  return ENTRY_BYTES + key.length + (newest.value.state?.length ?? 0);
}
