/** Changes on top of other keys, which stay as they are. While the overlay is used, only those may change that it has changed, too. */

import type { BinaryString } from '../../../base/resp/reply.js';
import { Collection } from '../collections/collection.js';
import type { Publication } from '../publication.js';
import { HASH_LIMIT, hashText } from './key-hash.js';
import { isCollection, isDue, type KeyRecord } from './key-record.js';
import type { Databases, Keys, ListedKey } from './keys.js';
import { LongString } from './long-string.js';
import { LONG_VALUE_BYTES_MIN } from './record-memory.js';
import { SingleRecord } from './single-record.js';
import { StoredRecord } from './stored-record.js';

/** No watched key has this version. */
const CHANGED = -1;
const HASH_BYTES = 4;
/** A collection this small is stored packed, so no command edits it in place. Unpacking it each time costs less than keeping a copy. */
const UNCOPIED_BYTES_MAX = LONG_VALUE_BYTES_MIN / 8;
/** From so many changed keys on, small collections are packed. As objects, they would let the garbage collector stop the node for a second. */
const PACKING_KEYS_MIN = 8192;

/** One database. */
interface Layer {
  /** The database of the base that shows through; null after a flush. */
  readonly source: number | null;
  readonly changes: Map<BinaryString, SingleRecord | null>;
  /** A stored collection may be edited in place, so commands get a copy. */
  readonly copies: Map<BinaryString, SingleRecord>;
  /** For each long string that was changed in part: its length in the base, which does not count in `bytes`. */
  readonly sharedBytes: Map<BinaryString, number>;
  /** The latest count of all keys. Changes keep it current, because a script may ask after each of them. */
  counted: { readonly nowMs: number; count: number } | null;
  /** The changed keys that were not deleted, each after its hash. Null until keys are listed, and then kept current. */
  ordered: Collection | null;
}

/** A large collection that the overlay has changed before. Like a stored one, it is edited in place. */
class OwnRecord extends SingleRecord {
  override edit(): Collection {
    return this.content instanceof Collection ? this.content : super.edit();
  }
}

/** A small collection that the overlay has packed. Like any collection, it does not count in `bytes`. */
class PackedRecord extends SingleRecord {}

export class Overlay implements Keys {
  /** The size of the strings that it adds. Collections and long strings share most of their memory with their originals. */
  bytes = 0;
  readonly databases?: Databases;
  private readonly layers: Layer[] = [];
  private readonly publications: Publication[] = [];
  /** Databases that were flushed or swapped: all their keys count as changed. */
  readonly replaced = new Set<number>();

  constructor(
    private readonly base: Keys,
    /** Called after each change, with `bytes` and the number of changed keys in its database. */
    private readonly checkSize: (bytes: number, keyCount: number) => void,
  ) {
    const { databases } = base;
    if (databases === undefined) return;
    this.databases = {
      count: (database, nowMs) => this.count(databases, this.layer(database), nowMs),
      inOrder: (database, fromHash) => inOrder(databases, this.layer(database), fromHash),
      flush: (database) => this.replace(database, newLayer(null)),
      swap: (first, second) => {
        const layer = this.layer(first);
        this.replace(first, this.layer(second));
        this.replace(second, layer);
      },
    };
  }

  find(database: number, key: BinaryString): KeyRecord | null {
    const { changes, copies, source } = this.layer(database);
    const changed = changes.get(key);
    if (changed?.content instanceof Collection && changed.valueLength >= LONG_VALUE_BYTES_MIN)
      return new OwnRecord(changed.content, changed.encoding, changed.expiresAtMs);
    if (changed !== undefined || source === null) return changed ?? null;
    const record = copies.get(key) ?? this.base.find(source, key);
    if (record === null || record instanceof SingleRecord || !isCollection(record.encoding)) return record;
    if (record instanceof StoredRecord && isSmallCollection(record)) return record;
    const copy = new SingleRecord(record.copy(), record.encoding, record.expiresAtMs);
    copies.set(key, copy);
    return copy;
  }

  put(database: number, key: BinaryString, record: SingleRecord | null): void {
    const layer = this.layer(database);
    const { changes, counted, ordered, sharedBytes } = layer;
    this.base.checkKey?.(database, key);
    const changed = changes.get(key);
    if (counted !== null) {
      const old = changed === undefined ? this.findInBase(layer, key) : changed;
      counted.count += countOf(record, counted.nowMs) - countOf(old, counted.nowMs);
    }
    if (ordered !== null) reorder(ordered, key, record);
    if (changed === undefined && record?.content instanceof LongString)
      sharedBytes.set(key, this.findInBase(layer, key)?.valueLength ?? 0);
    const shared = sharedBytes.get(key) ?? 0;
    const kept =
      changes.size >= PACKING_KEYS_MIN && this.databases !== undefined ? packedIfSmall(record) : record;
    this.bytes += bytesOf(kept, shared) - bytesOf(changed ?? null, shared);
    changes.set(key, kept);
    this.checkSize(this.bytes, changes.size);
  }

  version(database: number, key: BinaryString, nowMs: number): number {
    const isChanged = this.replaced.has(database) || this.layer(database).changes.has(key);
    return isChanged ? CHANGED : this.base.version(database, key, nowMs);
  }

  publish(publication: Publication): void {
    this.publications.push(publication);
  }

  noteIdle(atMs: number): void {
    this.base.noteIdle?.(atMs);
  }

  /** How many keys it has changed or copied. */
  get keyCount(): number {
    return this.layers.reduce((count, { changes, copies }) => count + changes.size + copies.size, 0);
  }

  get hasMessages(): boolean {
    return this.publications.length > 0;
  }

  /** The keys that were put or deleted, with what they hold now. */
  written(): { database: number; key: BinaryString; record: SingleRecord | null }[] {
    return this.layers.flatMap(({ changes }, database) =>
      [...changes].map(([key, record]) => ({ database, key, record })),
    );
  }

  /** Passes everything on to a base without `databases`. Messages come first, because the base may refuse them. */
  writeThrough(): void {
    for (const publication of this.publications) this.base.publish?.(publication);
    this.layers.forEach(({ changes }, database) => {
      for (const [key, record] of changes) this.base.put(database, key, record);
    });
  }

  private layer(database: number): Layer {
    this.layers[database] ??= newLayer(database);
    return this.layers[database];
  }

  private replace(database: number, layer: Layer): void {
    this.layers[database] = layer;
    this.replaced.add(database);
  }

  private count(databases: Databases, layer: Layer, nowMs: number): number {
    if (layer.counted?.nowMs === nowMs) return layer.counted.count;
    const { changes, source } = layer;
    let count = source === null ? 0 : databases.count(source, nowMs);
    for (const [key, record] of changes)
      count += countOf(record, nowMs) - countOf(this.findInBase(layer, key), nowMs);
    layer.counted = { nowMs, count };
    return count;
  }

  private findInBase({ source }: Layer, key: BinaryString): KeyRecord | null {
    return source === null ? null : this.base.find(source, key);
  }
}

function newLayer(source: number | null): Layer {
  return {
    source,
    changes: new Map(),
    copies: new Map(),
    sharedBytes: new Map(),
    counted: null,
    ordered: null,
  };
}

function isSmallCollection({ encoding, valueLength }: KeyRecord): boolean {
  return isCollection(encoding) && valueLength <= UNCOPIED_BYTES_MAX;
}

function packedIfSmall(record: SingleRecord | null): SingleRecord | null {
  return record !== null && isSmallCollection(record)
    ? new PackedRecord(record.value, record.encoding, record.expiresAtMs)
    : record;
}

function countOf(record: KeyRecord | null, nowMs: number): number {
  return Number(record !== null && !isDue(record.expiresAtMs, nowMs));
}

/** Merges the changed keys with the others. */
function* inOrder(databases: Databases, layer: Layer, fromHash: number): Iterable<ListedKey> {
  const { changes, source } = layer;
  const ordered = orderOf(layer);
  const changedAt = (rank: number): ListedKey | null => {
    if (rank === ordered.size) return null;
    const key = ordered.keyAt(rank).slice(HASH_BYTES);
    const { encoding, expiresAtMs } = changes.get(key) as SingleRecord;
    return { key, hash: hashText(key), encoding, expiresAtMs };
  };
  let rank = fromHash < HASH_LIMIT ? ordered.rankOf(sortable(fromHash)) : ordered.size;
  let next = changedAt(rank);
  for (const listed of source === null ? [] : databases.inOrder(source, fromHash)) {
    for (; next !== null && next.hash <= listed.hash; next = changedAt(++rank)) yield next;
    if (!changes.has(listed.key)) yield listed;
  }
  for (; next !== null; next = changedAt(++rank)) yield next;
}

function orderOf(layer: Layer): Collection {
  if (layer.ordered !== null) return layer.ordered;
  const ordered = new Collection();
  for (const [key, record] of layer.changes) if (record !== null) reorder(ordered, key, record);
  layer.ordered = ordered;
  return ordered;
}

function reorder(ordered: Collection, key: BinaryString, record: SingleRecord | null): void {
  const entry = sortable(hashText(key)) + key;
  if (record === null) ordered.delete(entry);
  else ordered.set(entry, '');
}

function sortable(hash: number): BinaryString {
  return String.fromCharCode(hash >>> 24, (hash >>> 16) & 255, (hash >>> 8) & 255, hash & 255);
}

function bytesOf(record: SingleRecord | null, sharedBytes: number): number {
  if (record?.content instanceof LongString) return Math.max(0, record.valueLength - sharedBytes);
  return typeof record?.content === 'string' && !(record instanceof PackedRecord) ? record.content.length : 0;
}
