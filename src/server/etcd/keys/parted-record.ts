/** A collection that etcd has in parts. Its content is fetched only when a command asks for it, which TYPE, TTL and DEL never do. */
import { type BinaryString, ErrorReply } from '../../../base/resp/reply.js';
import type { Collection, ReadonlyCollection } from '../../store/collections/collection.js';
import { applySplices } from '../../store/collections/splices.js';
import { ScriptAborted } from '../../store/commands/scripts/interpreter.js';
import { SingleRecord } from '../../store/keyspace/single-record.js';
import { type Head, splicesSince } from './head.js';

/** Ends a trial, which runs again once the record is loaded. */
export class ContentNeeded extends ErrorReply {
  constructor(readonly record: PartedRecord) {
    super('TRYAGAIN the collection was replaced again and again while it was being read; nothing was done');
  }
}

/** The content that belongs to a head. */
export interface Version {
  readonly head: Head;
  readonly collection: ReadonlyCollection;
}

export class PartedRecord extends SingleRecord {
  /** Its own version once it is loaded. Until then, the nearest earlier one that is known, from which loading can continue. */
  known: Version | null = null;

  constructor(
    /** The name and the value of its key in etcd. */
    readonly name: string,
    readonly stored: BinaryString,
    readonly head: Head,
    expiresAtMs: number | null,
  ) {
    super('', head.encoding, expiresAtMs);
  }

  get isLoaded(): boolean {
    return this.known?.head === this.head;
  }

  override get value(): BinaryString {
    return this.read().pack();
  }

  override get valueLength(): number {
    return this.head.packedBytes;
  }

  override get layout(): number {
    return this.head.layout;
  }

  override copy(): Collection {
    return this.edit();
  }

  /** No script can catch `ScriptAborted`, so that is what it throws until it is loaded. */
  override read(): ReadonlyCollection {
    if (this.known?.head !== this.head) throw new ScriptAborted(new ContentNeeded(this));
    return this.known.collection;
  }

  /** Uses what another record has, if that is an earlier version. It is then loaded if its head has all that is new. */
  continueFrom(other: SingleRecord | null | undefined): this {
    const { head } = this;
    const earlier = other instanceof PartedRecord ? other.known : null;
    if (this.isLoaded || earlier?.head.id !== head.id) return this;
    const { logBytes } = earlier.head;
    if (logBytes > head.logBytes || logBytes < (this.known?.head.logBytes ?? 0)) return this;
    this.known = earlier;
    const splices = splicesSince(earlier.head, head);
    if (splices === null) return this;
    const collection = earlier.collection.fork();
    applySplices(collection, Buffer.from(splices, 'latin1'));
    return this.load(collection);
  }

  /** Takes over the collection that the log of its head gives. */
  load(collection: Collection): this {
    collection.layout = this.head.layout;
    this.known = { head: this.head, collection };
    return this;
  }
}

/** With its type, this tells a record from every other one, and it takes no time for a large collection. */
export function contentOrHead(record: SingleRecord): BinaryString {
  return record instanceof PartedRecord ? record.stored : record.value;
}
