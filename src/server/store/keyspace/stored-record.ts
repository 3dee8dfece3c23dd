/** A record read from the memory of a table, field by field. */

import { type BinaryString, BytesReply } from '../../../base/resp/reply.js';
import { invariant } from '../../../protocols/consensus/invariant.js';
import { Collection, type ReadonlyCollection } from '../collections/collection.js';
import type { Content, Encoding, KeyRecord, StringContent } from './key-record.js';
import type { KeyTable } from './key-table.js';
import type { RecordMemory } from './record-memory.js';
import type { Address } from './slabs.js';

export class StoredRecord implements KeyRecord {
  private readonly memory: RecordMemory;
  private readonly changes: number;

  /** Valid until the next change of the memory; reading it later throws `InvariantError`. */
  constructor(
    private readonly table: KeyTable,
    readonly address: Address,
  ) {
    this.memory = table.memory;
    this.changes = table.memory.changes;
  }

  get value(): BinaryString {
    return this.large?.pack() ?? this.memory.valueText(this.current, 0, this.valueLength);
  }

  get reply(): BinaryString | BytesReply {
    const long = this.memory.longValue(this.current);
    return long === null ? this.value : new BytesReply(long);
  }

  get string(): StringContent {
    return this.memory.longString(this.current) ?? this.value;
  }

  get valueLength(): number {
    return this.large?.packedBytes ?? this.memory.valueLength(this.current);
  }

  copy(): Content {
    return this.large?.fork() ?? this.string;
  }

  read(): ReadonlyCollection {
    return this.large ?? this.unpack();
  }

  edit(): Collection {
    const { large } = this;
    if (large === null) return this.unpack();
    return this.table.isFrozen(this.address) ? large.fork() : large;
  }

  get layout(): number {
    return this.large?.layout ?? this.memory.firstByte(this.address);
  }

  get encoding(): Encoding {
    return this.memory.encoding(this.current) as Encoding;
  }

  get expiresAtMs(): number | null {
    return this.memory.expiresAtMs(this.current);
  }

  private get large(): Collection | null {
    return this.memory.largeCollection(this.current);
  }

  private unpack(): Collection {
    return Collection.unpackTrusted(this.memory.valueRange(this.current));
  }

  private get current(): Address {
    invariant(this.changes === this.memory.changes, 'a record was read after its table had changed');
    return this.address;
  }
}
