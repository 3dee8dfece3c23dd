/** A backup that is compressed while it is written. Each write is a member of its own, and gzip reads them as one stream. */

import { gzipSync } from 'node:zlib';
import type { NewFile } from '../../../base/output/new-file.js';
import type { BackupSink } from './save-keys.js';

export class CompressedFile implements BackupSink {
  constructor(private readonly file: NewFile) {}

  /** The compressed bytes written so far. */
  get length(): number {
    return this.file.length;
  }

  write(pieces: readonly Buffer[]): Promise<void> {
    return this.file.write([gzipSync(Buffer.concat(pieces))]);
  }

  finish(): Promise<void> {
    return this.file.finish();
  }

  discard(): Promise<void> {
    return this.file.discard();
  }
}
