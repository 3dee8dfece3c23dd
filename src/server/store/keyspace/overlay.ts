/** Changes on top of other keys, which stay as they are. While the overlay is used, only those may change that it has changed, too. */

import type { BinaryString } from '../../../base/resp/reply.js';
import type { Collection } from '../collections/collection.js';
import type { Publication } from '../publication.js';
import { hashText } from './key-hash.js';
import { isCollection, isDue, type KeyRecord } from './key-record.js';
import type { Databases, Keys, ListedKey } from './keys.js';
import { LONG_VALUE_BYTES_MIN } from './record-memory.js';
import { SingleRecord } from './single-record.js';

/** No watched key has this version. */
const CHANGED = -1;

/** One database. */
interface Layer {
  /** The database of the base that shows through; null after a flush. */
  readonly source: number | null;
  readonly changes: Map<BinaryString, SingleRecord | null>;
  /** A stored collection may be edited in place, so commands get a copy. */
  readonly copies: Map<BinaryString, SingleRecord>;
}

/** A large collection that the overlay has changed before. Like a stored one, it is edited in place. */
class OwnRecord extends SingleRecord {
  override edit(): Collection {
    return typeof this.content === 'string' ? super.edit() : this.content;
  }
}

export class Overlay implements Keys {
  /** The size of the strings that it holds. Collections share most of their memory with their originals. */
  bytes = 0;
  readonly databases?: Databases;
  private readonly layers: Layer[] = [];
  private readonly publications: Publication[] = [];
  /** Databases that were flushed or swapped: all their keys count as changed. */
  readonly replaced = new Set<number>();

  constructor(
    private readonly base: Keys,
    /** Called with `bytes` after each change. */
    private readonly checkBytes: (bytes: number) => void,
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
    if (changed && typeof changed.content !== 'string' && changed.valueLength >= LONG_VALUE_BYTES_MIN)
      return new OwnRecord(changed.content, changed.encoding, changed.expiresAtMs);
    if (changed !== undefined || source === null) return changed ?? null;
    const record = copies.get(key) ?? this.base.find(source, key);
    if (record === null || record instanceof SingleRecord || !isCollection(record.encoding)) return record;
    const copy = new SingleRecord(record.copy(), record.encoding, record.expiresAtMs);
    copies.set(key, copy);
    return copy;
  }

  put(database: number, key: BinaryString, record: SingleRecord | null): void {
    const { changes } = this.layer(database);
    this.base.checkKey?.(database, key);
    this.bytes += bytesOf(record) - bytesOf(changes.get(key) ?? null);
    changes.set(key, record);
    this.checkBytes(this.bytes);
  }

  version(database: number, key: BinaryString, nowMs: number): number {
    const isChanged = this.replaced.has(database) || this.layer(database).changes.has(key);
    return isChanged ? CHANGED : this.base.version(database, key, nowMs);
  }

  publish(publication: Publication): void {
    this.publications.push(publication);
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

  private count(databases: Databases, { changes, source }: Layer, nowMs: number): number {
    const countOf = (record: KeyRecord | null): number =>
      Number(record !== null && !isDue(record.expiresAtMs, nowMs));
    let count = source === null ? 0 : databases.count(source, nowMs);
    for (const [key, record] of changes) {
      count += countOf(record) - (source === null ? 0 : countOf(this.base.find(source, key)));
    }
    return count;
  }
}

function newLayer(source: number | null): Layer {
  return { source, changes: new Map(), copies: new Map() };
}

/** Merges the changed keys with the others. */
function* inOrder(databases: Databases, { changes, source }: Layer, fromHash: number): Iterable<ListedKey> {
  const changed: ListedKey[] = [];
  for (const [key, record] of changes) {
    const hash = hashText(key);
    if (record !== null && hash >= fromHash)
      changed.push({ key, hash, encoding: record.encoding, expiresAtMs: record.expiresAtMs });
  }
  changed.sort((one, other) => one.hash - other.hash);
  let at = 0;
  for (const listed of source === null ? [] : databases.inOrder(source, fromHash)) {
    for (let next = changed[at]; next !== undefined && next.hash <= listed.hash; next = changed[at]) {
      at += 1;
      yield next;
    }
    if (!changes.has(listed.key)) yield listed;
  }
  yield* changed.slice(at);
}

function bytesOf(record: SingleRecord | null): number {
  return typeof record?.content === 'string' ? record.content.length : 0;
}
