/**
 * Consumer groups, in the collection of their stream. This is a stored format; brackets are `packTexts`, and counts and
 * times are decimal. G and C are the numbers of a group and of a consumer, each an `orderedNumber`.
 *
 *     0x02 name         -> [G, last delivered ID, entries read or nothing if unknown]
 *     0x03 G "c" name   -> [C, time last seen, time last active or -1]
 *     0x03 G "n" C      -> name
 *     0x03 G "o" C ID   -> nothing: the pending entries that a consumer owns
 *     0x03 G "p" ID     -> [C, time of delivery, deliveries]
 *
 * Only commands with the second mark store the active time. Without it, the time last seen counts.
 */

import type { BinaryString } from '../../../../base/resp/reply.js';
import type { ReadonlyCollection } from '../../collections/collection.js';
import type { LongTask } from '../../long-task.js';
import { inSlices, SLICE_ELEMENTS } from '../elements/slices.js';
import type { Execution } from '../execution.js';
import { type Integer, parseInteger } from '../integers.js';
import { packTexts, unpackTexts } from './packed-texts.js';
import type { EditedStream, Stream } from './stream.js';
import type { StreamId } from './stream-id.js';

const GROUPS = '\x02';
const CONTENTS = '\x03';
/** Sorts after every ID. */
export const PAST_IDS = '\xff';
export const NEVER_ACTIVE = -1;
/** Only commands with the second mark and without the third note a request that finds nothing, and at most this often. */
const POLL_NOTE_MS = 100;

type Moment = Pick<Execution, 'isNewer' | 'isQuiet' | 'nowMs'>;

export interface Consumer {
  readonly name: BinaryString;
  readonly number: BinaryString;
  readonly seenMs: number;
  /** When an entry last became pending for it. */
  readonly activeMs: number;
}

/** An entry that was delivered but not acknowledged. */
export interface Pending {
  readonly id: StreamId;
  /** The number of the consumer. */
  readonly owner: BinaryString;
  readonly deliveredMs: number;
  readonly deliveries: Integer;
}

/** Only the group of an `EditedStream` can be changed. */
export class Group<Owner extends Stream = Stream> {
  private readonly prefix: BinaryString;

  constructor(
    readonly stream: Owner,
    readonly name: BinaryString,
    private readonly number: BinaryString,
    public lastId: StreamId,
    public entriesRead: Integer | null,
  ) {
    this.prefix = CONTENTS + number;
  }

  get consumerCount(): number {
    return this.elements.rankOf(`${this.prefix}d`) - this.elements.rankOf(`${this.prefix}c`);
  }

  /** Null if it does not exist. */
  consumer(name: BinaryString): Consumer | null {
    const value = this.elements.get(`${this.prefix}c${name}`);
    return value === null ? null : decodeConsumer(name, value);
  }

  /** In the order of their names. */
  forEachConsumer(visit: (consumer: Consumer) => unknown): void {
    const first = `${this.prefix}c`;
    const start = this.elements.rankOf(first);
    this.elements.forEach(start, start + this.consumerCount, (key, value) =>
      visit(decodeConsumer(key.slice(first.length), value)),
    );
  }

  hasSeenAfter(name: BinaryString, timeMs: number): boolean {
    return (this.consumer(name)?.seenMs ?? timeMs) > timeMs;
  }

  ownerName({ owner }: Pending): BinaryString {
    return this.elements.get(`${this.prefix}n${owner}`) ?? '';
  }

  pending(id: StreamId): Pending | null {
    const value = this.elements.get(`${this.prefix}p${id}`);
    return value === null ? null : decodePending(id, value);
  }

  /** Those of one consumer, or of all. */
  pendingCount(consumer: Consumer | null): number {
    const prefix = this.pendingPrefix(consumer);
    return this.elements.rankOf(prefix + PAST_IDS) - this.elements.rankOf(prefix);
  }

  pendingIdAt(position: number): StreamId {
    const prefix = this.pendingPrefix(null);
    return this.elements.keyAt(this.elements.rankOf(prefix) + position).slice(prefix.length);
  }

  /** Visits those of one consumer, or of all, until `visit` returns false. `end` is excluded. */
  forEachPending(
    consumer: Consumer | null,
    start: BinaryString,
    end: BinaryString,
    visit: (pending: Pending) => unknown,
  ): void {
    const { elements } = this;
    const prefix = this.pendingPrefix(consumer);
    elements.forEach(elements.rankOf(prefix + start), elements.rankOf(prefix + end), (key, value) => {
      const id = key.slice(prefix.length);
      const pending = consumer === null ? decodePending(id, value) : this.pending(id);
      return pending === null || visit(pending);
    });
  }

  /** Like `forEachPending`, with pauses and without an end. */
  *visitPending(
    consumer: Consumer | null,
    start: BinaryString,
    visit: (pending: Pending) => boolean,
  ): LongTask<void> {
    for (let next: BinaryString | null = start; next !== null;) {
      const from: BinaryString = next;
      let left = SLICE_ELEMENTS;
      next = null;
      this.forEachPending(consumer, from, PAST_IDS, (pending) => {
        if (left-- > 0) return visit(pending);
        next = pending.id;
        return false;
      });
      if (next !== null) yield;
    }
  }

  /** Stores the last ID and the entries read. */
  store(this: EditedGroup): void {
    this.stream.elements.set(
      GROUPS + this.name,
      packTexts([this.number, this.lastId, `${this.entriesRead ?? ''}`]),
    );
  }

  destroy(this: EditedGroup): void {
    const { elements } = this.stream;
    elements.removeRange(elements.rankOf(this.prefix), elements.rankOf(this.prefix + PAST_IDS));
    elements.delete(GROUPS + this.name);
  }

  /** Creates a consumer, or notes that it was seen. */
  meet(this: EditedGroup, name: BinaryString, { isNewer, nowMs }: Moment, isActive = false): Consumer {
    const { elements } = this.stream;
    const known = this.consumer(name);
    const number = known?.number ?? this.stream.takeNumber();
    if (known === null) {
      elements.set(`${this.prefix}n${number}`, name);
      this.stream.sideEvent = 'xgroup-createconsumer';
    }
    const activeMs = isActive ? nowMs : (known?.activeMs ?? NEVER_ACTIVE);
    const times = isNewer ? [`${nowMs}`, `${activeMs}`] : [`${nowMs}`];
    elements.set(`${this.prefix}c${name}`, packTexts([number, ...times]));
    return { name, number, seenMs: nowMs, activeMs };
  }

  /** Like `meet`, for a request that has found nothing. Returns whether it has changed anything. */
  notePoll(this: EditedGroup, name: BinaryString, moment: Moment): boolean {
    if (!moment.isNewer || moment.isQuiet || this.hasSeenAfter(name, moment.nowMs - POLL_NOTE_MS))
      return false;
    this.meet(name, moment);
    return true;
  }

  /** Also forgets its pending entries. Returns their number. */
  *deleteConsumer(this: EditedGroup, consumer: Consumer): LongTask<number> {
    const { elements } = this.stream;
    const prefix = this.pendingPrefix(consumer);
    const start = elements.rankOf(prefix);
    const count = this.pendingCount(consumer);
    yield* inSlices(count, (from, to) => {
      const ids: StreamId[] = [];
      elements.forEach(start, start + to - from, (key) => ids.push(key.slice(prefix.length)));
      elements.removeRange(start, start + ids.length);
      for (const id of ids) elements.delete(`${this.prefix}p${id}`);
    });
    elements.delete(`${this.prefix}n${consumer.number}`);
    elements.delete(`${this.prefix}c${consumer.name}`);
    return count;
  }

  /** Makes an entry pending, and takes it from any other consumer. */
  assign(this: EditedGroup, { deliveredMs, deliveries, id, owner }: Pending): void {
    const { elements } = this.stream;
    const key = `${this.prefix}p${id}`;
    const rank = elements.find(key);
    const oldOwner = rank < 0 ? null : decodePending(id, elements.valueAt(rank)).owner;
    const value = packTexts([owner, `${deliveredMs}`, `${deliveries}`]);
    if (rank < 0) elements.insertAt(~rank, key, value);
    else elements.setAt(rank, value);
    if (oldOwner === owner) return;
    if (oldOwner !== null) elements.delete(`${this.prefix}o${oldOwner}${id}`);
    elements.set(`${this.prefix}o${owner}${id}`, '');
  }

  /** Returns whether the entry was pending. */
  acknowledge(this: EditedGroup, id: StreamId): boolean {
    const { elements } = this.stream;
    const rank = elements.find(`${this.prefix}p${id}`);
    if (rank < 0) return false;
    const { owner } = decodePending(id, elements.valueAt(rank));
    elements.removeRange(rank, rank + 1);
    return elements.delete(`${this.prefix}o${owner}${id}`);
  }

  private get elements(): ReadonlyCollection {
    return this.stream.elements;
  }

  private pendingPrefix(consumer: Consumer | null): BinaryString {
    return consumer === null ? `${this.prefix}p` : `${this.prefix}o${consumer.number}`;
  }
}

export type EditedGroup = Group<EditedStream>;

/** Null if the stream or the group does not exist. */
export function findGroup<Owner extends Stream>(
  stream: Owner | null,
  name: BinaryString,
): Group<Owner> | null {
  const value = stream?.elements.get(GROUPS + name) ?? null;
  return stream === null || value === null ? null : decodeGroup(stream, name, value);
}

export function groupCount({ elements }: Stream): number {
  return elements.rankOf(CONTENTS) - elements.rankOf(GROUPS);
}

/** In the order of their names. */
export function forEachGroup(stream: Stream, visit: (group: Group) => unknown): void {
  const { elements } = stream;
  elements.forEach(elements.rankOf(GROUPS), elements.rankOf(CONTENTS), (key, value) =>
    visit(decodeGroup(stream, key.slice(GROUPS.length), value)),
  );
}

function decodeGroup<Owner extends Stream>(
  stream: Owner,
  name: BinaryString,
  value: BinaryString,
): Group<Owner> {
  const [number = '', lastId = '', entriesRead = ''] = unpackTexts(value);
  return new Group(stream, name, number, lastId, parseInteger(entriesRead));
}

function decodeConsumer(name: BinaryString, value: BinaryString): Consumer {
  const [number = '', seenMs, activeMs = seenMs] = unpackTexts(value);
  return { name, number, seenMs: Number(seenMs), activeMs: Number(activeMs) };
}

function decodePending(id: StreamId, value: BinaryString): Pending {
  const [owner = '', deliveredMs, deliveries = ''] = unpackTexts(value);
  return { id, owner, deliveredMs: Number(deliveredMs), deliveries: parseInteger(deliveries) ?? 0 };
}
