/**
 * The figures of a database for INFO, which clients send on each connection and monitors every few seconds. etcd walks its index to
 * count the keys, whatever the limit of the read, so a larger database is counted seldom. Only their names with their leases show which
 * keys expire, and those are listed even less often.
 */

import type { Host } from '../../replica/contract/host.js';

/** A database of up to this many keys has exact figures. */
const EXACT_KEYS_MAX = 100;
const KEPT_MS = 60_000;
/** A count is kept for longer the more keys etcd has had to visit, within these bounds. */
const COUNT_KEPT = { msPerKey: 0.25, minMs: 1000, maxMs: KEPT_MS };
/** A database that has grown or shrunk by this share is listed again sooner. That costs about ten names for each key of the difference. */
const CHANGE_MAX = 0.1;

/** What the first names of a database show. */
export interface Sample {
  /** All keys in etcd, also those that have expired and are not deleted yet. */
  readonly stored: number;
  readonly isWhole: boolean;
  /** Among the names that were read: the keys that have not expired, those of them that will, and their mean time to live. */
  readonly keys: number;
  readonly expires: number;
  readonly averageMs: number;
}

/** Reads up to `limit` names, or else a whole page of them. */
type Sampler = (limit?: number) => Promise<Sample>;

interface Listing {
  readonly sample: Promise<Sample>;
  readonly stored: number;
  readonly listedMs: number;
}

interface Count {
  /** Null if the database has turned out to be small. */
  readonly figures: Promise<number[] | null>;
  keptUntilMs: number;
}

export class KeyspaceFigures {
  /** By database. A count is here while it is under way, and while it is kept. */
  private readonly counts = new Map<number, Count>();
  /** By database. */
  private readonly listings = new Map<number, Listing>();

  constructor(private readonly host: Pick<Host, 'nowMs'>) {}

  /** The reply to `KEYSPACE_READ`. */
  async of(database: number, read: Sampler): Promise<number[]> {
    const kept = this.counts.get(database);
    // Exact figures must have every write that was answered before this request, so they are never shared.
    if (kept && this.host.nowMs() < kept.keptUntilMs)
      return (await kept.figures) ?? this.figuresFrom(database, await read(EXACT_KEYS_MAX), read);
    return this.count(database, read);
  }

  /** Call it after a flush, whose client expects to see no keys. */
  forget(): void {
    this.counts.clear();
  }

  private async count(database: number, read: Sampler): Promise<number[]> {
    const first = read(EXACT_KEYS_MAX);
    const figures = first.then((sample) => this.figuresFrom(database, sample, read));
    const count: Count = {
      figures: Promise.all([first, figures]).then(([{ isWhole }, found]) => (isWhole ? null : found)),
      keptUntilMs: Number.POSITIVE_INFINITY,
    };
    this.counts.set(database, count);
    try {
      await count.figures;
      count.keptUntilMs = this.host.nowMs() + keptMsOf(await first);
    } catch {
      count.keptUntilMs = Number.NEGATIVE_INFINITY;
    }
    return figures;
  }

  private async figuresFrom(database: number, first: Sample, read: Sampler): Promise<number[]> {
    if (first.isWhole) {
      this.listings.delete(database);
      return [first.keys, first.expires, first.averageMs];
    }
    const { averageMs, expires, keys } = await this.listingOf(database, first.stored, read);
    return [first.stored, Math.round((first.stored * expires) / Math.max(1, keys)), averageMs];
  }

  private listingOf(database: number, stored: number, read: Sampler): Promise<Sample> {
    const nowMs = this.host.nowMs();
    const kept = this.listings.get(database);
    if (kept && nowMs - kept.listedMs < KEPT_MS && Math.abs(stored - kept.stored) <= CHANGE_MAX * kept.stored)
      return kept.sample;
    const sample = read();
    this.listings.set(database, { sample, stored, listedMs: nowMs });
    sample.catch(() => this.listings.delete(database));
    return sample;
  }
}

function keptMsOf({ isWhole, stored }: Sample): number {
  const { maxMs, minMs, msPerKey } = COUNT_KEPT;
  return isWhole ? 0 : Math.min(maxMs, Math.max(minMs, msPerKey * stored));
}
