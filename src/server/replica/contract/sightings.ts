/**
 * When the consumers of streams last asked for entries and found none. To store that would change the stream, so it is kept in memory, and
 * XINFO adds it to what the stream has stored. Nodes pass their sightings to each other, in any order and as often as they like, since the
 * later one wins. A deleted consumer leaves a sighting that says so, or an earlier one would bring it back.
 */

import type { BinaryString } from '../../../base/resp/reply.js';
import { packTexts, unpackTexts } from '../../store/commands/streams/packed-texts.js';

export interface StreamName {
  readonly database: number;
  readonly key: BinaryString;
}

export interface GroupName extends StreamName {
  readonly group: BinaryString;
}

export interface ConsumerName extends GroupName {
  readonly consumer: BinaryString;
}

export interface Sighting extends ConsumerName {
  /** Milliseconds since the epoch. The fraction orders what happens within one millisecond. */
  readonly timeMs: number;
  readonly isGone: boolean;
}

/** Beyond this, the oldest sightings are forgotten. */
const BYTES_MAX = 16 * 1024 * 1024;
/** About the memory of a sighting besides its names. */
const SIGHTING_BYTES = 256;
const STEP_MS = 1 / 1024;
/** Other nodes hear of a consumer that keeps asking once in each period of this length. */
const SHARING_MS = 100;

export class Sightings {
  /** By `streamId`, and then by `consumerId`. */
  private readonly streams = new Map<BinaryString, Map<BinaryString, Sighting>>();
  /** In the order of their arrival. */
  private readonly known = new Set<Sighting>();
  private bytes = 0;
  private latestMs = 0;

  /** `share` gets the sightings of this node that the others need. */
  constructor(
    protected readonly wallMs: () => number,
    private readonly share: (sighting: Sighting) => void,
    private readonly bytesMax: number = BYTES_MAX,
  ) {}

  /** A time after all that were given or heard of before. */
  nextMs(): number {
    this.latestMs = Math.max(this.wallMs(), this.latestMs + STEP_MS);
    return this.latestMs;
  }

  /** The oldest first. */
  all(): Iterable<Sighting> {
    return this.known;
  }

  /** When each consumer of a group was last seen. */
  timesIn(name: GroupName): ReadonlyMap<BinaryString, number> {
    return new Map(
      present(this.sightingsIn(name)).map((sighting) => [
        sighting.consumer,
        Math.floor(this.seenMs(sighting)),
      ]),
    );
  }

  see(name: ConsumerName, timeMs: number): void {
    const last = this.find(name);
    const sighting = { ...name, timeMs, isGone: false };
    const isRecent =
      last?.isGone === false && Math.floor(last.timeMs / SHARING_MS) === Math.floor(timeMs / SHARING_MS);
    if (this.merge(sighting) && !isRecent) this.share(sighting);
  }

  /** The consumer is blocked until the returned function is called. */
  wait(name: ConsumerName): () => void {
    this.see(name, this.nextMs());
    return () => undefined;
  }

  /**
   * Forgets one consumer, or all of a group, unless they were seen after `timeMs`. Returns their last sightings. One that is named is
   * marked as gone even if it is unknown, because an earlier sighting may yet arrive.
   */
  forget(name: GroupName, consumer: BinaryString | null, timeMs: number): readonly Sighting[] {
    if (consumer === null)
      return present(this.sightingsIn(name)).flatMap((last) => this.forget(name, last.consumer, timeMs));
    const gone = { ...name, consumer, timeMs, isGone: true };
    const last = this.find(gone);
    if (!this.merge(gone)) return [];
    this.share(gone);
    return last?.isGone === false ? [last] : [];
  }

  /** A key has been copied or moved over another. */
  copy(from: StreamName, to: StreamName, timeMs: number): void {
    if (streamId(from) === streamId(to)) return;
    this.replace(
      this.sightingsOf(to),
      present(this.sightingsOf(from)).map((each) => ({ ...each, ...to })),
      timeMs,
    );
  }

  /** Two databases have exchanged their keys. */
  swap(one: number, other: number, timeMs: number): void {
    if (one === other) return;
    const former = present(this.all()).filter(({ database }) => database === one || database === other);
    this.replace(
      former,
      former.map((each) => ({ ...each, database: each.database === one ? other : one })),
      timeMs,
    );
  }

  /** Any key may have got another value. */
  forgetAll(): void {
    this.replace(this.all(), [], this.nextMs());
  }

  /** The consumers that arrive count as seen at `timeMs`, since only a later sighting can replace those there. */
  private replace(former: Iterable<Sighting>, arrived: readonly ConsumerName[], timeMs: number): void {
    const leaving = present(former);
    for (const name of arrived) this.see(name, timeMs);
    for (const name of leaving) this.forget(name, name.consumer, timeMs);
  }

  /** Takes back a `forget`, on this node alone. */
  restore(sighting: Sighting): void {
    const last = this.find(sighting);
    if (last?.isGone) this.remove(last);
    this.merge(sighting);
  }

  /** Returns false if a later sighting is known. */
  merge(sighting: Sighting): boolean {
    const last = this.find(sighting);
    if ((last !== undefined && last.timeMs >= sighting.timeMs) || bytesOf(sighting) > this.bytesMax)
      return false;
    if (last !== undefined) this.remove(last);
    // A clock that is far ahead must not move the times of this node.
    if (sighting.timeMs < this.wallMs() + 1) this.latestMs = Math.max(this.latestMs, sighting.timeMs);
    const id = streamId(sighting);
    this.streams.set(id, (this.streams.get(id) ?? new Map()).set(consumerId(sighting), sighting));
    this.known.add(sighting);
    this.bytes += bytesOf(sighting);
    if (this.bytes > this.bytesMax) this.makeRoom();
    return true;
  }

  /** Calls `done` once the sightings of other nodes have arrived. Peers send theirs at once. */
  catchUp(done: () => void): void {
    done();
  }

  /** Calls `done` once other nodes can know which consumers are new or gone, or if they cannot be told. */
  settle(done: () => void): void {
    done();
  }

  find(name: ConsumerName): Sighting | undefined {
    return this.streams.get(streamId(name))?.get(consumerId(name));
  }

  seenMs(sighting: Sighting): number {
    return sighting.timeMs;
  }

  private sightingsIn(name: GroupName): readonly Sighting[] {
    return this.sightingsOf(name).filter(({ group }) => group === name.group);
  }

  sightingsOf(name: StreamName): readonly Sighting[] {
    return [...(this.streams.get(streamId(name))?.values() ?? [])];
  }

  private makeRoom(): void {
    for (const oldest of this.known) {
      if (this.bytes <= this.bytesMax) return;
      this.remove(oldest);
    }
  }

  private remove(sighting: Sighting): void {
    if (!this.known.delete(sighting)) return;
    const id = streamId(sighting);
    const stream = this.streams.get(id);
    stream?.delete(consumerId(sighting));
    if (stream?.size === 0) this.streams.delete(id);
    this.bytes -= bytesOf(sighting);
  }
}

/** This layout travels between nodes, so later releases may only add texts at its end. */
export function packSighting({ consumer, database, group, isGone, key, timeMs }: Sighting): BinaryString {
  return packTexts([`${database}`, key, group, consumer, `${timeMs}`, isGone ? '1' : '']);
}

/** Null if the text is not a sighting. */
export function unpackSighting(packed: BinaryString): Sighting | null {
  const [number, key = '', group = '', consumer = '', time, gone] = unpackTexts(packed);
  const [database, timeMs] = [Number(number), Number(time)];
  if (gone === undefined || !Number.isInteger(database) || !(Math.abs(timeMs) < Number.MAX_SAFE_INTEGER))
    return null;
  return { database, key, group, consumer, timeMs, isGone: gone !== '' };
}

export function consumerId(name: ConsumerName): BinaryString {
  return packTexts([streamId(name), name.group, name.consumer]);
}

function present(sightings: Iterable<Sighting>): readonly Sighting[] {
  return [...sightings].filter(({ isGone }) => !isGone);
}

function streamId({ database, key }: StreamName): BinaryString {
  return packTexts([`${database}`, key]);
}

function bytesOf({ consumer, group, key }: Sighting): number {
  return SIGHTING_BYTES + key.length + group.length + consumer.length;
}
