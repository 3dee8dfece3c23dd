/** A record read from the memory of a table, field by field. */

import { type BinaryString, BytesReply } from '../../../base/resp/reply.js';
import { invariant } from '../../../protocols/consensus/invariant.js';
import type { Encoding, KeyRecord } from './key-record.js';
import type { RecordMemory } from './record-memory.js';
import type { Address } from './slabs.js';

export class StoredRecord implements KeyRecord {
  private readonly changes: number;

  /** Valid until the next change of the memory; reading it later throws `InvariantError`. */
  constructor(
    private readonly memory: RecordMemory,
    readonly address: Address,
  ) {
    this.changes = memory.changes;
  }

  get value(): BinaryString {
    return this.part(0, this.valueLength);
  }

  get reply(): BinaryString | BytesReply {
    const long = this.memory.longValue(this.current);
    return long === null ? this.value : new BytesReply(long);
  }

  part(start: number, end: number): BinaryString {
    return this.memory.valueText(this.current, start, Math.min(end, this.valueLength));
  }

  get valueLength(): number {
    return this.memory.valueLength(this.current);
  }

  get encoding(): Encoding {
    return this.memory.encoding(this.current) as Encoding;
  }

  get expiresAtMs(): number | null {
    return this.memory.expiresAtMs(this.current);
  }

  private get current(): Address {
    invariant(this.changes === this.memory.changes, 'a record was read after its table had changed');
    return this.address;
  }
}
