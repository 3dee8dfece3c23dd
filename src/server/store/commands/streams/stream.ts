/**
 * A stream as a sorted collection. This is a stored format; brackets are `packTexts`, and counts are decimal.
 *
 *     0x00      -> [last ID, greatest deleted ID, entries added, length, last number of a group or consumer]
 *     0x01      -> [shape, ...], where a shape is [field name, ...]
 *     0x02 ...     consumer groups: see group.ts
 *     0x03 ...
 *     0x04 ...     batches: see batches.ts
 *     ID        -> 0x00 [name, value, ...], or the number of a shape (from 1) as a byte and [value, ...]
 *
 * An ID begins with a byte of at least 0x80, so entries come last. Positions count entries, from the oldest.
 */

import type { BinaryString } from '../../../../base/resp/reply.js';
import { Collection, type ReadonlyCollection } from '../../collections/collection.js';
import { Encoding } from '../../keyspace/key-record.js';
import { RecordWithEvent } from '../../keyspace/single-record.js';
import type { Execution } from '../execution.js';
import { addIntegers, type Integer, parseInteger } from '../integers.js';
import { BATCH_BYTES_MAX, BATCH_ENTRIES_MAX, dropBatchesThrough, dropBatchIfEmpty } from './batches.js';
import { countIn, packText, packTexts, unpackTexts } from './packed-texts.js';
import { FIRST_ID, orderedNumber, type StreamId } from './stream-id.js';

const HEADER = '\x00';
const SHAPES = '\x01';
const HEADER_RANK = 0;
const SHAPES_RANK = 1;
/** Entries mostly repeat the same field names, which are then stored once. Each XADD reads all shapes. */
const SHAPES_BYTES_MAX = 1024;
const SHAPES_MAX = 32;

/** `fields` are names and values in turn. */
export type StreamEntry = readonly [id: StreamId, fields: readonly BinaryString[]];

export class Stream<Elements extends ReadonlyCollection = ReadonlyCollection> {
  lastId: StreamId;
  maxDeletedId: StreamId;
  entriesAdded: Integer;
  length: number;
  protected lastNumber: number;
  private shapes: readonly (readonly BinaryString[])[] | null = null;

  constructor(readonly elements: Elements) {
    const [lastId, maxDeletedId, added, length, lastNumber] = unpackTexts(elements.valueAt(HEADER_RANK));
    this.lastId = lastId ?? FIRST_ID;
    this.maxDeletedId = maxDeletedId ?? FIRST_ID;
    this.entriesAdded = parseInteger(added ?? '') ?? 0;
    this.length = countIn(length ?? '');
    this.lastNumber = countIn(lastNumber ?? '');
  }

  /** That of the oldest entry, or 0-0. */
  get firstId(): StreamId {
    return this.length === 0 ? FIRST_ID : this.idAt(0);
  }

  /** For entries that are in no batch: about how many Redis would keep in one node. */
  get batchSize(): number {
    const fitting = Math.floor((BATCH_BYTES_MAX * this.elements.size) / this.elements.packedBytes);
    return Math.max(1, Math.min(fitting, BATCH_ENTRIES_MAX));
  }

  protected get base(): number {
    return this.elements.size - this.length;
  }

  idAt(position: number): StreamId {
    return this.elements.keyAt(this.base + position);
  }

  /** The number of entries before an ID or a bound. */
  positionOf(bound: BinaryString): number {
    return this.elements.rankOf(bound) - this.base;
  }

  has(id: StreamId): boolean {
    return this.elements.find(id) >= 0;
  }

  fieldsOf(id: StreamId): readonly BinaryString[] | null {
    const value = this.elements.get(id);
    return value === null ? null : this.decode(value);
  }

  forEach(start: number, end: number, visit: (...entry: StreamEntry) => unknown, isReverse = false): void {
    const { base, elements } = this;
    if (start >= end) return;
    this.loadShapes();
    const visitEntry = (id: StreamId, value: BinaryString): unknown => visit(id, this.decode(value));
    if (isReverse) elements.forEachBackward(base + start, base + end, visitEntry);
    else elements.forEach(base + start, base + end, visitEntry);
  }

  private decode(value: BinaryString): readonly BinaryString[] {
    const texts = unpackTexts(value, 1);
    const names = this.loadShapes()[value.charCodeAt(0) - 1];
    if (names === undefined) return texts;
    const fields: BinaryString[] = [];
    for (let at = 0; at < names.length; at += 1) fields.push(names[at] ?? '', texts[at] ?? '');
    return fields;
  }

  private loadShapes(): readonly (readonly BinaryString[])[] {
    this.shapes ??= unpackTexts(this.elements.valueAt(SHAPES_RANK)).map((shape) => unpackTexts(shape));
    return this.shapes;
  }
}

/** Changes may take effect at once: check everything first, and call `save` after the last one. */
export class EditedStream extends Stream<Collection> {
  /** A keyspace event for what a command has done on the side. */
  sideEvent: 'xgroup-createconsumer' | 'xtrim' | null = null;

  /** The ID must be greater than the last. The fields are the arguments from `first` on. */
  append(id: StreamId, commandArguments: readonly BinaryString[], first: number): void {
    let names = '';
    let values = '';
    for (let at = first; at < commandArguments.length; at += 2) {
      names += packText(commandArguments[at] ?? '');
      values += packText(commandArguments[at + 1] ?? '');
    }
    const shape = this.shapeNumber(names);
    const texts = shape === 0 ? packTexts(commandArguments.slice(first)) : values;
    this.elements.insertAt(this.elements.size, id, String.fromCharCode(shape) + texts);
    this.lastId = id;
    this.length += 1;
    this.entriesAdded = addIntegers(this.entriesAdded, 1) ?? this.entriesAdded;
  }

  /** Returns whether the entry existed. */
  delete(id: StreamId): boolean {
    if (!this.elements.delete(id)) return false;
    this.length -= 1;
    if (id > this.maxDeletedId) this.maxDeletedId = id;
    dropBatchIfEmpty(this.elements, id);
    return true;
  }

  deleteOldest(count: number): void {
    if (count === 0) return;
    const newest = this.idAt(count - 1);
    this.elements.removeRange(this.base, this.base + count);
    this.length -= count;
    this.sideEvent = 'xtrim';
    dropBatchesThrough(this.elements, newest);
  }

  /** Stands for the name of a new group or consumer, which may be long, in the keys of pending entries. */
  takeNumber(): BinaryString {
    this.lastNumber += 1;
    return orderedNumber(this.lastNumber);
  }

  save(execution: Execution, key: BinaryString): void {
    const { elements, entriesAdded, lastId, lastNumber, length, maxDeletedId } = this;
    elements.setAt(
      HEADER_RANK,
      packTexts([lastId, maxDeletedId, `${entriesAdded}`, `${length}`, `${lastNumber}`]),
    );
    if (this.sideEvent === null) execution.save(key, Encoding.Stream, elements);
    else {
      const expiresAtMs = execution.find(key)?.expiresAtMs ?? null;
      const record = new RecordWithEvent(elements, Encoding.Stream, expiresAtMs, this.sideEvent);
      execution.keys.put(execution.databaseNumber, key, record);
    }
  }

  /** 0 if there is no room for another shape. Shapes are forgotten once no entry is left. */
  private shapeNumber(names: BinaryString): number {
    const packed = this.length === 0 ? '' : this.elements.valueAt(SHAPES_RANK);
    const shapes = unpackTexts(packed);
    const known = shapes.indexOf(names);
    if (known >= 0) return known + 1;
    if (shapes.length >= SHAPES_MAX || packed.length + names.length > SHAPES_BYTES_MAX) return 0;
    this.elements.setAt(SHAPES_RANK, packed + packText(names));
    return shapes.length + 1;
  }
}

export function newStream(): EditedStream {
  const elements = new Collection();
  elements.set(HEADER, '');
  elements.set(SHAPES, '');
  return new EditedStream(elements);
}

export function readStream(execution: Execution, key: BinaryString): Stream | null {
  const elements = execution.read(key, Encoding.Stream);
  return elements === null ? null : new Stream(elements);
}

export function editStream(execution: Execution, key: BinaryString): EditedStream | null {
  const elements = execution.edit(key, Encoding.Stream);
  return elements === null ? null : new EditedStream(elements);
}
