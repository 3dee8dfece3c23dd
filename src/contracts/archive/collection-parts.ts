/**
 * Reads a collection of any size part by part, with the commands of Redis. It does no I/O, so a node runs it on a frozen key,
 * and a move on a server of Redis. If the collection changes meanwhile, the parts are still those of a valid collection.
 */
import { formatRounded } from '../../base/resp/double.js';
import { type BinaryString, ErrorReply, type Reply } from '../../base/resp/reply.js';
import { type CollectionType, type Element, packElement } from './elements.js';
import { RecentNames } from './recent-names.js';
import type { ArchivedKey, KeyHead } from './record.js';

/** A command, whose reply in the shape of RESP2 is passed to the next step, or a finished part. */
type ReadingStep = { readonly command: readonly BinaryString[] } | { readonly record: ArchivedKey };

/** Throws the `ErrorReply` of a command that has failed. */
export type Reading<Result = void> = Generator<ReadingStep, Result, Reply>;

/** Made or written in a few milliseconds, even with the shortest elements. */
const PART_BYTES = 64 * 1024;
const FIRST_PAGE_SIZE = 100;
const PAGE_SIZE_MAX = 1000;
const LAST_ID = '18446744073709551615-18446744073709551615';
const SCANS = { hash: 'HSCAN', set: 'SSCAN', zset: 'ZSCAN' } as const;

/** `nowMs` is the clock of whoever answers. A key that no longer exists has no parts. The times of fields cost a command for each page. */
export function readParts(
  head: KeyHead,
  type: CollectionType,
  nowMs: () => number,
  withFieldTimes = false,
): Reading {
  return new PartReader(head, type, nowMs, withFieldTimes && type === 'hash').read();
}

class PartReader {
  private packed = '';
  private isFirst = true;
  private hasFieldTimes = false;
  private pageSize = FIRST_PAGE_SIZE;

  constructor(
    private readonly head: KeyHead,
    private readonly type: CollectionType,
    private readonly nowMs: () => number,
    private readonly withFieldTimes: boolean,
  ) {}

  *read(): Reading {
    const { type } = this;
    if (type === 'list') yield* this.readList();
    else if (type === 'stream') yield* this.readStream();
    else yield* this.scan(type);
    if (this.packed !== '') yield this.cut(true);
  }

  private *readList(): Reading {
    for (let start = 0; ;) {
      const range = (size: number): BinaryString[] => [String(start), String(start + size - 1)];
      const { items, isFull } = yield* this.page((size) => ['LRANGE', this.head.key, ...range(size)]);
      yield* this.addPage(items.map((item) => [String(item)]));
      if (!isFull) return;
      start += items.length;
    }
  }

  private *scan(type: keyof typeof SCANS): Reading {
    const recent = new RecentNames();
    let cursor = '0';
    do {
      const { items } = yield* this.page((size) => [
        SCANS[type],
        this.head.key,
        cursor,
        'COUNT',
        String(size),
      ]);
      const words = itemsOf(items[1]).map(String);
      const elements: Element[] = [];
      for (let at = 0; at < words.length; at += type === 'set' ? 1 : 2) {
        const [name = '', value = ''] = [words[at], words[at + 1]];
        if (!recent.isNew(name)) continue;
        elements.push(type === 'set' ? [name] : type === 'hash' ? [name, value] : [scoreText(value), name]);
      }
      yield* this.addPage(
        this.withFieldTimes && elements.length > 0 ? yield* this.timed(elements) : elements,
      );
      cursor = String(items[0]);
    } while (cursor !== '0');
  }

  /** Adds the times of those fields that expire, and leaves out those that have gone since the scan. */
  private *timed(elements: readonly Element[]): Reading<readonly Element[]> {
    const fields = elements.map(([field = '']) => field);
    const times = yield* ask(['HPEXPIRETIME', this.head.key, 'FIELDS', String(fields.length), ...fields]);
    return elements.flatMap((element, at) => {
      const time = String(times[at] ?? -1);
      if (time === '-2') return [];
      return [time === '-1' ? element : [...element, time]];
    });
  }

  private *readStream(): Reading {
    const { key } = this.head;
    // The groups are read first, so that none has read more entries than were added.
    const groups = (yield* ask(['XINFO', 'GROUPS', key])).map(fieldsOf);
    const state = fieldsOf(yield* ask(['XINFO', 'STREAM', key]));
    const lastId = state('last-generated-id');
    for (const group of groups) yield* this.readGroup(group('name'));
    yield* this.readById(
      lastId,
      (start, size) => ['XRANGE', key, start, lastId, 'COUNT', size],
      ([id, words]) => [['entry', String(id), ...itemsOf(words).map(String)]],
    );
    yield* this.add([
      ['state', lastId, state('entries-added'), state('max-deleted-entry-id')],
      ...groups.map((group) => [
        'position',
        group('name'),
        group('last-delivered-id'),
        group('entries-read'),
      ]),
    ]);
  }

  private *readGroup(group: BinaryString): Reading {
    const { key } = this.head;
    const consumers = new Set(
      (yield* ask(['XINFO', 'CONSUMERS', key, group])).map((one) => fieldsOf(one)('name')),
    );
    yield* this.add([['group', group], ...[...consumers].map((name) => ['consumer', group, name])]);
    yield* this.readById(
      LAST_ID,
      (start, size) => ['XPENDING', key, group, start, '+', size],
      (words) => {
        const [id = '', consumer = '', idleMs, deliveries = ''] = words.map(String);
        // An entry that XNACK has released has no idle time. With the earliest time, its copy can also be claimed at once.
        const timeMs = idleMs === '-1' && consumer === '' ? 0 : this.nowMs() - Number(idleMs);
        const pending = ['pending', group, id, consumer, deliveries, String(timeMs)];
        if (consumers.has(consumer)) return [pending];
        consumers.add(consumer);
        return [['consumer', group, consumer], pending];
      },
    );
  }

  /** For replies whose items begin with ascending ids. */
  private *readById(
    lastId: BinaryString,
    command: (start: BinaryString, size: BinaryString) => BinaryString[],
    elementsOf: (item: readonly Reply[]) => readonly Element[],
  ): Reading {
    for (let start = '-'; ;) {
      const { items, isFull } = yield* this.page((size) => command(start, String(size)));
      yield* this.addPage(items.map(itemsOf).flatMap(elementsOf));
      const [id] = itemsOf(items.at(-1));
      if (!isFull || id === lastId) return;
      start = `(${String(id)}`;
    }
  }

  private *page(
    command: (size: number) => BinaryString[],
  ): Reading<{ items: readonly Reply[]; isFull: boolean }> {
    try {
      const items = yield* ask(command(this.pageSize));
      return { items, isFull: items.length === this.pageSize };
    } catch (error) {
      if (!(error instanceof ErrorReply) || this.pageSize === 1) throw error;
      // The reply may have been too long.
      this.pageSize = 1;
      return yield* this.page(command);
    }
  }

  /** Long elements make the next page shorter. */
  private *addPage(elements: readonly Element[]): Reading {
    const bytes = yield* this.add(elements);
    if (bytes > 0) this.pageSize = Math.min(PAGE_SIZE_MAX, Math.ceil((elements.length * PART_BYTES) / bytes));
  }

  /** A part is cut only once another element follows, so the last one is known as such. Returns the bytes added. */
  private *add(elements: readonly Element[]): Reading<number> {
    let bytes = 0;
    for (const element of elements) {
      if (this.packed.length >= PART_BYTES) yield this.cut(false);
      const packed = packElement(element);
      this.packed += packed;
      this.hasFieldTimes ||= this.withFieldTimes && element.length > 2;
      bytes += packed.length;
    }
    return bytes;
  }

  private cut(isLast: boolean): ReadingStep {
    const { hasFieldTimes, head, isFirst, packed: value, type } = this;
    this.packed = '';
    this.isFirst = false;
    this.hasFieldTimes = false;
    return {
      record: { ...head, value, part: { type, isFirst, isLast, ...(hasFieldTimes && { hasFieldTimes }) } },
    };
  }
}

function* ask(command: readonly BinaryString[]): Reading<readonly Reply[]> {
  const reply = yield { command };
  if (reply instanceof ErrorReply) throw reply;
  return itemsOf(reply);
}

function itemsOf(reply: Reply | undefined): readonly Reply[] {
  return Array.isArray(reply) ? reply : [];
}

/** Looks names up in a reply of XINFO. A number that is not known is -1, as in commands. */
export function fieldsOf(reply: Reply): (name: string) => BinaryString {
  const items = itemsOf(reply);
  return (name) => String(items.find((_, at) => at % 2 === 1 && items[at - 1] === name) ?? -1);
}

/** Versions and layouts differ in their digits, and in whether they keep the sign of zero. Stored fingerprints need 17 digits. */
function scoreText(score: BinaryString): BinaryString {
  return score.endsWith('inf') ? score : formatRounded(Number(score) + 0);
}
