/**
 * Gateways share the sightings of consumers through their entries. Each write of an entry is a revision of etcd, so it does not repeat
 * that a consumer is still there. It marks one that is blocked or keeps asking as _present_, and other gateways count that one as seen
 * just now, until the mark goes or the entry ends with its lease.
 *
 * Other gateways may therefore show an idle time of 0 for some seconds after a consumer has left. `XINFO` and `XGROUP`
 * read the entries first, but a script sees them only as they were last read. While etcd refuses the entries, as when
 * it is full, each gateway learns only of its own consumers.
 */

import type { BinaryString } from '../../../base/resp/reply.js';
import {
  type ConsumerName,
  consumerId,
  type GroupName,
  packSighting,
  type Sighting,
  Sightings,
  unpackSighting,
} from '../../replica/contract/sightings.js';
import { packTexts, unpackTexts } from '../../store/commands/streams/packed-texts.js';

/** A consumer that asks again within this time stays present. */
const PAUSE_MS_MAX = 1500;
/** An entry has the newest sightings that fit. */
const PACKED_BYTES_MAX = 256 * 1024;
/** They are all looked at twice a second, so a gateway keeps fewer than a node. */
const BYTES_MAX = 2 * 1024 * 1024;
const PRESENT = 'p';
const ABSENT = '-';

/** By `consumerId`. */
export type Listing = ReadonlyMap<BinaryString, { readonly sighting: Sighting; readonly isPresent: boolean }>;

export interface SightingPorts {
  wallMs(): number;
  /** Reads the entries anew, and passes them to `adopt`. */
  read(): Promise<unknown>;
  /** Writes this gateway's entry. */
  write(): Promise<unknown>;
}

interface Visitor {
  waits: number;
  untilMs: number;
  isPresent: boolean;
}

export class GatewaySightings extends Sightings {
  /** What this gateway's entry has. */
  written: Listing = new Map();
  /** What the other entries have, by their keys. */
  private others: ReadonlyMap<string, Listing> = new Map();
  private adoptedMs = 0;
  /** The consumers that have asked this gateway lately, by `consumerId`. */
  private readonly visitors = new Map<BinaryString, Visitor>();
  /** Whether a consumer is new or gone since the last write began. */
  private hasNews = false;
  private settled: Promise<unknown> | null = null;

  constructor(private readonly ports: SightingPorts) {
    super(ports.wallMs, () => undefined, BYTES_MAX);
  }

  override see(name: ConsumerName, timeMs: number): void {
    this.hasNews ||= this.find(name)?.isGone !== false;
    const id = consumerId(name);
    const visitor = this.visitors.get(id);
    const untilMs = this.wallMs() + PAUSE_MS_MAX;
    if (visitor === undefined) this.visitors.set(id, { waits: 0, untilMs, isPresent: false });
    else Object.assign(visitor, { untilMs, isPresent: true });
    super.see(name, timeMs);
  }

  override wait(name: ConsumerName): () => void {
    super.wait(name);
    const visitor = this.visitors.get(consumerId(name));
    if (visitor === undefined) return () => undefined;
    visitor.waits += 1;
    visitor.isPresent = true;
    this.settle(() => undefined);
    return () => {
      visitor.waits -= 1;
      visitor.untilMs = this.wallMs() + PAUSE_MS_MAX;
    };
  }

  override forget(name: GroupName, consumer: BinaryString | null, timeMs: number): readonly Sighting[] {
    const forgotten = super.forget(name, consumer, timeMs);
    this.hasNews ||= forgotten.length > 0;
    return forgotten;
  }

  override catchUp(done: () => void): void {
    void this.ports.read().then(done);
  }

  override settle(done: () => void): void {
    if (!this.hasNews) done();
    else {
      // The news of one turn share a write.
      this.settled ??= Promise.resolve().then(() => {
        this.settled = null;
        this.hasNews = false;
        return this.ports.write();
      });
      void this.settled.then(done);
    }
  }

  /** Takes the packed sightings of all other gateways, by the keys of their entries. */
  adopt(entries: ReadonlyMap<string, BinaryString>): void {
    for (const [key, listing] of this.others) {
      if (entries.has(key)) continue;
      for (const { isPresent, sighting } of listing.values())
        if (isPresent && this.find(sighting)?.isGone === false)
          this.merge({ ...sighting, timeMs: this.adoptedMs });
    }
    this.adoptedMs = this.wallMs();
    this.others = new Map([...entries].map(([key, packed]) => [key, unpackListing(packed)]));
    for (const listing of this.others.values())
      for (const { sighting } of [...listing.values()].reverse()) this.merge(sighting);
  }

  /** What this gateway's entry should have now. It includes what others have seen, so that this outlasts them. */
  listing(): Listing {
    const nowMs = this.wallMs();
    for (const [id, { untilMs, waits }] of this.visitors)
      if (waits === 0 && untilMs <= nowMs) this.visitors.delete(id);
    const all = [...this.all()].reverse().map((sighting) => {
      const id = consumerId(sighting);
      return { id, sighting, isPresent: !sighting.isGone && this.visitors.get(id)?.isPresent === true };
    });
    // A consumer may have been blocked for long, so those that are present come first.
    all.sort((one, other) => Number(other.isPresent) - Number(one.isPresent));
    const listing = new Map<BinaryString, (typeof all)[number]>();
    let bytesLeft = PACKED_BYTES_MAX;
    for (const listed of all) {
      const bytes = packSighting(listed.sighting).length;
      if (bytes > bytesLeft) continue;
      listing.set(listed.id, listed);
      bytesLeft -= bytes;
    }
    return listing;
  }

  /** Whether this gateway knows something that no entry says. */
  get isAhead(): boolean {
    const listings = [this.written, ...this.others.values()];
    return [...this.listing()].some(([id, { isPresent, sighting }]) => {
      const own = this.written.get(id);
      if (isPresent !== (own?.isPresent ?? false)) return true;
      const listed = listings.flatMap((listing) => listing.get(id)?.sighting ?? []);
      if (isPresent)
        return listed.some(({ isGone, timeMs }) => isGone && timeMs >= (own?.sighting.timeMs ?? 0));
      return listed.every(({ timeMs }) => timeMs < sighting.timeMs);
    });
  }

  override seenMs(sighting: Sighting): number {
    const id = consumerId(sighting);
    const isPresent = [...this.others.values()].some((listing) => listing.get(id)?.isPresent);
    return isPresent ? this.wallMs() : sighting.timeMs;
  }
}

export function packListing(listing: Listing): BinaryString {
  return packTexts(
    [...listing.values()].map(
      ({ isPresent, sighting }) => (isPresent ? PRESENT : ABSENT) + packSighting(sighting),
    ),
  );
}

function unpackListing(packed: BinaryString): Listing {
  return new Map(
    unpackTexts(packed).flatMap((text) => {
      const sighting = unpackSighting(text.slice(1));
      return sighting === null ? [] : [[consumerId(sighting), { sighting, isPresent: text[0] === PRESENT }]];
    }),
  );
}
