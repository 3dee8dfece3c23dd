/** The keys of a frozen machine, as a backup stores them: read piece by piece while entries are applied. */

import { OutputBuffer } from '../../../base/bytes/output-buffer.js';
import type { ArchivedPiece } from '../../../contracts/archive/record.js';
import { beginRecord } from '../../../contracts/archive/record.js';
import { isDue } from '../keyspace/key-record.js';
import type { RecordMemory } from '../keyspace/record-memory.js';
import type { Address } from '../keyspace/slabs.js';
import type { FrozenMachine } from './frozen-machine.js';

/** Read in about a millisecond. */
const PIECE_BYTES = 256 * 1024;

export class FrozenKeys {
  private readonly output = new OutputBuffer();
  /** Position of the database that is being read. */
  private at = 0;
  private keyCount = 0;

  constructor(private readonly machine: FrozenMachine) {}

  /** The entry up to which everything is included. */
  get lastApplied(): number {
    return this.machine.lastApplied;
  }

  /** The number of keys, including those that have expired and will be left out. */
  get size(): number {
    return this.machine.databases.reduce((size, { records }) => size + records.size, 0);
  }

  /** The next keys, about 256 KiB or one longer value; null after the last ones. A piece may be empty. */
  read(): ArchivedPiece | null {
    for (const { number, records } of this.machine.databases.slice(this.at)) {
      this.keyCount = 0;
      if (records.read(PIECE_BYTES, (memory, address) => this.write(number, memory, address))) {
        return { keyCount: this.keyCount, bytes: Buffer.concat(this.output.take()) };
      }
      this.at += 1;
    }
    return null;
  }

  /** Until this is called or everything is read, replaced records stay in memory. */
  end(): void {
    for (const { records } of this.machine.databases.slice(this.at)) records.end();
    this.at = this.machine.databases.length;
  }

  private write(database: number, memory: RecordMemory, address: Address): void {
    const expiresAtMs = memory.expiresAtMs(address);
    if (isDue(expiresAtMs, this.machine.timeMs)) return;
    const { output } = this;
    this.keyCount += 1;
    beginRecord(output, database, expiresAtMs);
    const bytes = memory.bytes(address);
    const keyStart = memory.keyStart(address);
    const valueStart = keyStart + memory.keyLength(address);
    output.writeCount(valueStart - keyStart);
    output.writeRange(bytes, keyStart, valueStart);
    const length = memory.valueLength(address);
    output.writeCount(length);
    const long = memory.longValue(address);
    if (long === null) output.writeRange(bytes, valueStart, valueStart + length);
    else output.writeLastingBytes(long);
  }
}
