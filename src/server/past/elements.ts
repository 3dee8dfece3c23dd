/** Reads the elements of a collection as a backup does, and finds those that differ between two. */
import { ErrorReply } from '../../base/resp/reply.js';
import {
  type CollectionType,
  type Element,
  packElement,
  unpackElements,
  withShortScores,
} from '../../contracts/archive/elements.js';
import { type ArchivedKey, readRecords } from '../../contracts/archive/record.js';
import type { ElementDifference } from '../../contracts/past/past.js';
import type { KeyName } from '../../contracts/past/service.js';
import { KeyArchiver } from '../store/codec/key-archiver.js';
import type { KeyRecord } from '../store/keyspace/key-record.js';
import { SingleRecord } from '../store/keyspace/single-record.js';

/** How many of its words name an element of a stream, by its first word. */
const NAMING_WORDS: Readonly<Record<string, number>> = { consumer: 3, pending: 3, state: 1 };

const archiver = new KeyArchiver();

/** The records of a key in a backup. */
function archive({ database, key }: KeyName, record: KeyRecord, nowMs: number): readonly ArchivedKey[] {
  const records: ArchivedKey[] = [];
  archiver.add(database, key, new SingleRecord(record.copy(), record.encoding, record.expiresAtMs), nowMs);
  do {
    const piece = archiver.take();
    if (piece instanceof ErrorReply) throw new Error(piece.detail);
    records.push(...readRecords(piece.bytes));
  } while (!archiver.isIdle);
  return records;
}

export function elementsOf(name: KeyName, record: KeyRecord, nowMs: number): readonly Element[] {
  return archive(name, record, nowMs).flatMap(({ part, value }) =>
    part ? withShortScores(part.type, unpackElements(part.type, value)) : [],
  );
}

/** In the order of the elements, with removed ones first. */
export function elementDifferences(
  type: CollectionType,
  before: readonly Element[],
  after: readonly Element[],
): readonly ElementDifference[] {
  if (type === 'list') return listDifferences(before, after);
  const nameOf = (element: Element): string => {
    if (type === 'stream') return packElement(element.slice(0, NAMING_WORDS[element[0] ?? ''] ?? 2));
    return element[type === 'zset' ? 1 : 0] ?? '';
  };
  const unmatched = new Map(before.map((element) => [nameOf(element), element]));
  const differences: ElementDifference[] = [];
  for (const element of after) {
    const name = nameOf(element);
    const former = unmatched.get(name) ?? null;
    unmatched.delete(name);
    if (former?.length !== element.length || former.some((word, at) => word !== element[at]))
      differences.push({ before: former, after: element });
  }
  return [...[...unmatched.values()].map((element) => ({ before: element, after: null })), ...differences];
}

/**
 * Pairs each element with the next equal one of the other list, in linear time. That finds the fewest differences for pushes, pops,
 * insertions and removals. For a list that was reordered, it may name more elements than were moved.
 */
function listDifferences(
  before: readonly Element[],
  after: readonly Element[],
): readonly ElementDifference[] {
  const [older, newer] = [new ListCursor(before), new ListCursor(after)];
  const removed: ElementDifference[] = [];
  const added: ElementDifference[] = [];
  while (older.value !== null || newer.value !== null) {
    if (older.value === newer.value) {
      older.take();
      newer.take();
    } else if (
      newer.value === null ||
      (older.value !== null && newer.distanceTo(older.value) >= older.distanceTo(newer.value))
    )
      removed.push({ before: older.take(), after: null });
    else added.push({ before: null, after: newer.take() });
  }
  return [...removed, ...added];
}

class ListCursor {
  private at = 0;
  /** The places of each value from the cursor on, the nearest last. */
  private readonly places = new Map<string, number[]>();

  constructor(private readonly elements: readonly Element[]) {
    for (let at = elements.length - 1; at >= 0; at -= 1) {
      const value = elements[at]?.[0] ?? '';
      const places = this.places.get(value);
      if (places === undefined) this.places.set(value, [at]);
      else places.push(at);
    }
  }

  /** Null at the end. */
  get value(): string | null {
    return this.elements[this.at]?.[0] ?? null;
  }

  distanceTo(value: string): number {
    return (this.places.get(value)?.at(-1) ?? Number.POSITIVE_INFINITY) - this.at;
  }

  /** Returns the index and the value, and moves on. */
  take(): Element {
    const value = this.value ?? '';
    this.places.get(value)?.pop();
    this.at += 1;
    return [String(this.at - 1), value];
  }
}
