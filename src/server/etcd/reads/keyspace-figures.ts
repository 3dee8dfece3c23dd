/**
 * The figures of a database for INFO, which clients send on each connection and monitors every few seconds. etcd counts the keys, but
 * only their names with their leases show which of them expire. So those of a larger database are listed seldom.
 */

import type { Host } from '../../replica/contract/host.js';

/** A database of up to this many keys has exact figures. */
const EXACT_KEYS_MAX = 100;
const KEPT_MS = 60_000;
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

export class KeyspaceFigures {
  /** By database. */
  private readonly listings = new Map<number, Listing>();

  constructor(private readonly host: Pick<Host, 'nowMs'>) {}

  /** The reply to `KEYSPACE_READ`. */
  async of(database: number, read: Sampler): Promise<number[]> {
    const first = await read(EXACT_KEYS_MAX);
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
