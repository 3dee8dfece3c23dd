/** A backup that is compressed while it is written. Each write is a member of its own, and gzip reads them as one stream. */

import { constants, gzipSync } from 'node:zlib';
import type { NewFile } from '../../../base/output/new-file.js';
import { BEGINNING_BYTES } from '../../../contracts/archive/format.js';
import type { BackupSink } from './save-keys.js';

export class CompressedFile implements BackupSink {
  constructor(private readonly file: NewFile) {}

  /** The compressed bytes written so far. */
  get length(): number {
    return this.file.length;
  }

  write(pieces: readonly Buffer[]): Promise<void> {
    const bytes = Buffer.concat(pieces);
    if (this.length > 0) return this.file.write([gzipSync(bytes)]);
    const [beginning, rest] = [bytes.subarray(0, BEGINNING_BYTES), bytes.subarray(BEGINNING_BYTES)];
    return this.file.write([storedMember(beginning), gzipSync(rest)]);
  }

  replaceBeginning(bytes: Buffer): Promise<void> {
    return this.file.replaceBeginning(storedMember(bytes));
  }

  finish(): Promise<void> {
    return this.file.finish();
  }

  discard(): Promise<void> {
    return this.file.discard();
  }
}

/** Without compression, a member's length does not depend on its content, so the beginning can be replaced in place. */
function storedMember(bytes: Buffer): Buffer {
  return gzipSync(bytes, { level: constants.Z_NO_COMPRESSION });
}
