/** The keys of a frozen machine, as a backup stores them: read piece by piece while entries are applied. */

import type { ErrorReply } from '../../../base/resp/reply.js';
import { type ArchivedPiece, beginRecord } from '../../../contracts/archive/record.js';
import { isCollection, isDue } from '../keyspace/key-record.js';
import type { RecordMemory } from '../keyspace/record-memory.js';
import { SingleRecord } from '../keyspace/single-record.js';
import type { Address } from '../keyspace/slabs.js';
import type { FrozenMachine } from './frozen-machine.js';
import { KeyArchiver } from './key-archiver.js';

/** Read in about a millisecond. */
const PIECE_BYTES = 256 * 1024;

export class FrozenKeys {
  private readonly archiver = new KeyArchiver();
  /** Position of the database that is being read. */
  private at = 0;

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
  read(): ArchivedPiece | ErrorReply | null {
    if (!this.archiver.isIdle) return this.archiver.take();
    for (const { number, records } of this.machine.databases.slice(this.at)) {
      if (records.read(PIECE_BYTES, (memory, address) => this.write(number, memory, address))) {
        return this.archiver.take();
      }
      this.at += 1;
    }
    return null;
  }

  /** Until this is called or everything is read, replaced records stay in memory. */
  end(): void {
    for (const { records } of this.machine.databases.slice(this.at)) records.end();
    this.at = this.machine.databases.length;
    this.archiver.end();
  }

  private write(database: number, memory: RecordMemory, address: Address): void {
    const expiresAtMs = memory.expiresAtMs(address);
    if (isDue(expiresAtMs, this.machine.timeMs)) return;
    const encoding = memory.encoding(address);
    if (isCollection(encoding)) {
      const content =
        memory.largeCollection(address)?.fork() ?? memory.valueText(address, 0, memory.valueLength(address));
      this.archiver.add(
        database,
        memory.keyText(address),
        new SingleRecord(content, encoding, expiresAtMs),
        this.machine.timeMs,
      );
      return;
    }
    const { output } = this.archiver;
    this.archiver.keyCount += 1;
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
