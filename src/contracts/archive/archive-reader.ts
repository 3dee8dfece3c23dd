/** Reads the file of a backup and checks every byte. Anything that the writer did not write is an `ArchiveError`. */

import { MalformedBytesError } from '../../base/bytes/payload-reader.js';
import { ArchiveError } from './archive-error.js';
import { type ArchiveDescription, parseDescription, parseEnd } from './description.js';
import { unpackElements } from './elements.js';
import {
  BEGINNING_BYTES,
  type Checksum,
  decodePartHeader,
  FORMAT_VERSION,
  isBeginning,
  PART_HEADER_BYTES,
  PartKind,
  versionIn,
} from './format.js';
import { type ArchivedKey, beginsKey, endsKey, readRecords } from './record.js';

/** Returns the next `length` bytes of the file, or fewer at its end. */
export type ReadBytes = (length: number) => Promise<Buffer>;

interface Part {
  readonly kind: number;
  readonly content: Buffer;
  /** Where it starts in the file. */
  readonly offset: number;
}

export class ArchiveReader {
  private offset = 0;
  private parts = 0;
  private keys = 0;
  private lastToken: number | null = null;
  /** The latest record of a collection that has not ended. */
  private unfinished: ArchivedKey | null = null;

  constructor(
    private readonly read: ReadBytes,
    private readonly checksum: Checksum,
  ) {}

  /** Where the next part begins. */
  get position(): number {
    return this.offset;
  }

  /** The number of keys so far. */
  get keyCount(): number {
    return this.keys;
  }

  /** Known after the last part. If it is not null, it replaces that of the description. */
  get highestToken(): number | null {
    return this.lastToken;
  }

  /** Call it first. */
  async open(): Promise<ArchiveDescription> {
    const beginning = await this.read(BEGINNING_BYTES);
    if (beginning.length === 0) throw new ArchiveError('empty', 'it is empty');
    if (!isBeginning(beginning)) {
      throw new ArchiveError('foreign', 'it is not a backup, or its first 8 bytes are damaged');
    }
    if (beginning.length < BEGINNING_BYTES) throw cutShort(beginning.length);
    const version = versionIn(beginning, this.checksum);
    if (version === null) throw damaged('its first 16 bytes have a wrong checksum');
    if (version < 1 || version > FORMAT_VERSION) {
      const reason = `it has format ${version}, but this version of conclave reads formats 1 to ${FORMAT_VERSION}`;
      throw new ArchiveError('newer', reason);
    }
    this.offset = BEGINNING_BYTES;
    const part = await this.nextPart();
    const description = part.kind === PartKind.Description ? parseDescription(part.content) : null;
    return description ?? this.refuse(part, 'it does not describe the backup');
  }

  /** The keys of the next part; null after the last one. */
  async next(): Promise<readonly ArchivedKey[] | null> {
    const part = await this.nextPart();
    if (part.kind === PartKind.Records) return this.recordsOf(part);
    if (part.kind !== PartKind.End) this.refuse(part, `its kind ${part.kind} is unknown`);
    if (this.unfinished !== null) this.refuse(part, 'the last collection has no end');
    const { highestToken, keys: expected } = parseEnd(part.content);
    this.lastToken = highestToken;
    if (expected !== this.keys) this.refuse(part, `it counts ${expected} keys, but there are ${this.keys}`);
    if ((await this.read(1)).length > 0) throw damaged(`it continues after its end at byte ${this.offset}`);
    return null;
  }

  private recordsOf(part: Part): readonly ArchivedKey[] {
    try {
      const records = readRecords(part.content);
      for (const record of records) this.check(record, part);
      return records;
    } catch (error) {
      if (error instanceof MalformedBytesError) this.refuse(part, error.message);
      throw error;
    }
  }

  private check(record: ArchivedKey, part: Part): void {
    const { unfinished } = this;
    const isInOrder = unfinished === null ? beginsKey(record) : continues(record, unfinished);
    if (!isInOrder) this.refuse(part, 'the records of a collection are out of order');
    if (record.part !== undefined) unpackElements(record.part.type, record.value);
    this.unfinished = endsKey(record) ? null : record;
    if (endsKey(record)) this.keys += 1;
  }

  private async nextPart(): Promise<Part> {
    const { offset, parts: number } = this;
    const bytes = await this.read(PART_HEADER_BYTES);
    if (bytes.length < PART_HEADER_BYTES) throw cutShort(offset + bytes.length);
    const header = decodePartHeader(bytes, this.checksum);
    const place = `part ${number} at byte ${offset}`;
    if (header === null) throw damaged(`the beginning of ${place} has a wrong checksum`);
    const { contentBytes, kind } = header;
    if (header.number !== number) throw damaged(`part ${header.number} follows where ${place} should`);
    const content = await this.read(contentBytes);
    this.offset += PART_HEADER_BYTES + content.length;
    if (content.length < contentBytes) throw cutShort(this.offset);
    if (this.checksum(content) !== header.contentChecksum) throw damaged(`${place} has a wrong checksum`);
    this.parts += 1;
    return { kind, content, offset };
  }

  private refuse({ offset }: Part, reason: string): never {
    throw damaged(`part ${this.parts - 1} at byte ${offset} is invalid: ${reason}`);
  }
}

function continues(record: ArchivedKey, before: ArchivedKey): boolean {
  const isSameKey = record.key === before.key && record.database === before.database;
  return isSameKey && !beginsKey(record) && record.part?.type === before.part?.type;
}

function damaged(reason: string): ArchiveError {
  return new ArchiveError('damaged', `it is damaged: ${reason}`);
}

function cutShort(length: number): ArchiveError {
  return new ArchiveError(
    'cut short',
    `it is cut short: it ends after ${length} bytes, before its last part`,
  );
}
