/** Writes the file of a backup, part by part. */
import type { ArchiveDescription } from './description.js';
import { type Checksum, encodeBeginning, encodePartHeader, PartKind } from './format.js';
import type { ArchivedPiece } from './record.js';

export class ArchiveWriter {
  private parts = 0;
  private keys = 0;

  constructor(private readonly checksum: Checksum) {}

  /** The number of keys so far. */
  get keyCount(): number {
    return this.keys;
  }

  /** The first bytes of the file. */
  begin(description: ArchiveDescription): readonly Buffer[] {
    return [encodeBeginning(this.checksum), ...this.part(PartKind.Description, json(description))];
  }

  add({ bytes, keyCount }: ArchivedPiece): readonly Buffer[] {
    this.keys += keyCount;
    return this.part(PartKind.Records, bytes);
  }

  /** The last bytes. Without them, the file is incomplete. `highestToken` replaces that of the description. */
  end(highestToken: number | null = null): readonly Buffer[] {
    return this.part(PartKind.End, json({ keys: this.keys, highestToken: highestToken ?? undefined }));
  }

  private part(kind: PartKind, content: Buffer): readonly Buffer[] {
    const header = encodePartHeader(kind, this.parts, content, this.checksum);
    this.parts += 1;
    return [header, content];
  }
}

function json(value: object): Buffer {
  return Buffer.from(JSON.stringify(value), 'utf8');
}
