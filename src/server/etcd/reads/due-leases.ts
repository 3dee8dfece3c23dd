/**
 * Finds the leases that expire next, whoever has created them. etcd lists all its leases in 12 bytes each, and their ids have the times.
 * Where it refuses that to a limited user, the names of the keys are read instead, which misses the leases without keys.
 */

import { LEASE_LIST, type LeaseList } from '../../../contracts/etcd/lease-list.js';
import type { Host } from '../../replica/contract/host.js';
import { type CallFailure, DENIED } from '../client/call-failure.js';
import type { EtcdClient } from '../client/etcd-client.js';
import type { KeyNames, NameRange } from '../keys/key-names.js';
import { expiryOf } from '../keys/lease-ids.js';
import { PAGE_KEYS_MAX, type RangePages } from './range-pages.js';

const LIST_MS_MAX = 30_000;
/** Reading the keys costs more, so one lost call is no reason for it. */
const LIST_ATTEMPTS = 3;
const KEPT_MAX = 100_000;

export interface DueLease {
  readonly id: bigint;
  readonly expiresAtMs: number;
}

export interface DueLeases {
  /** The earliest last. */
  readonly leases: DueLease[];
  /** Those that expire at this time or later were left out. */
  readonly untilMs: number;
  /** How many leases or keys were read. */
  readonly readCount: number;
}

export interface LeaseSources {
  readonly client: Pick<EtcdClient, 'call'>;
  readonly pages: Pick<RangePages, 'readNames' | 'retry'>;
  readonly names: KeyNames;
  readonly host: Pick<Host, 'defer'>;
}

/** At least the first `keptMax` of those that expire at `fromMs` or later. It rejects with an `ErrorReply`. */
export async function findDueLeases(
  sources: LeaseSources,
  fromMs: number,
  keptMax = KEPT_MAX,
): Promise<DueLeases> {
  let kept = new Map<bigint, number>();
  let untilMs = Number.POSITIVE_INFINITY;
  let readCount = 0;
  const trim = (): void => {
    // A time is never divided, so that the next search gets further.
    const lastMs = Float64Array.from(kept.values()).sort()[keptMax - 1];
    if (lastMs === undefined) return;
    untilMs = lastMs + 1;
    kept = new Map([...kept].filter(([, expiresAtMs]) => expiresAtMs < untilMs));
  };
  for await (const ids of leasesIn(sources)) {
    for (const id of ids) {
      const expiresAtMs = expiryOf(id);
      if (expiresAtMs !== null && expiresAtMs >= fromMs && expiresAtMs < untilMs) kept.set(id, expiresAtMs);
    }
    readCount += ids.length;
    if (kept.size > 1.5 * keptMax) trim();
  }
  const leases = Array.from(kept, ([id, expiresAtMs]) => ({ id, expiresAtMs }));
  return { leases: leases.sort((one, other) => other.expiresAtMs - one.expiresAtMs), untilMs, readCount };
}

async function* leasesIn(sources: LeaseSources): AsyncGenerator<readonly bigint[]> {
  const { host, names, pages } = sources;
  const list = await listLeases(sources);
  if (list === null) for (const range of names.databases) yield* leasesOfKeys(pages, range);
  else
    for (const ids of list.slices(PAGE_KEYS_MAX)) {
      yield ids;
      await new Promise<void>((resume) => host.defer(resume));
    }
}

/** Null if etcd does not give the list. */
async function listLeases({ client, pages }: LeaseSources): Promise<LeaseList | null> {
  // A long answer that takes too long must not make its member count as failing.
  const options = { timeoutMs: LIST_MS_MAX, mayBeStale: true };
  for (let left = LIST_ATTEMPTS; left > 0; left -= 1) {
    const answer = await pages.retry<LeaseList | CallFailure>((done, failed) =>
      client.call(LEASE_LIST, {}, options, done, (failure) =>
        (failure.type === 'notDone' ? failed : done)(failure),
      ),
    );
    if (!('type' in answer)) return answer;
    if (answer.type === 'refused') break;
  }
  return null;
}

/** Each page has its own revision, so a compaction does no harm. */
async function* leasesOfKeys(
  pages: LeaseSources['pages'],
  range: NameRange,
): AsyncGenerator<readonly bigint[]> {
  try {
    for (let rest: NameRange | null = range; rest !== null;) {
      const page = await pages.readNames(rest, { consistency: 'linearizable' });
      yield page.keyValues.map(({ lease }) => lease);
      rest = page.rest;
    }
  } catch (error) {
    // A user may have only some of the databases.
    if (error !== DENIED) throw error;
  }
}
