/** Writes this node's own snapshots, in pieces; durable only after `finish`. */
import { crc32 } from 'node:zlib';
import type { SnapshotMetadata } from '../../../protocols/consensus/types.js';
import { attempt, attemptCallback } from '../files/disk-attempt.js';
import type { DiskFile } from '../files/file-system.js';
import { encodeSnapshotHeader, encodeSnapshotTrailer, TRAILER_BYTES } from './snapshot-format.js';

/**
 * This much is collected, then written and synced. Large enough for few steps, because each waits for a turn of a busy
 * node; small enough that log fsyncs never wait for a whole large snapshot.
 */
const WRITE_BYTES = 1024 * 1024;
/** Most snapshots are small, and a simulation writes thousands of them. */
const FIRST_WRITE_BYTES = 64 * 1024;

export class SnapshotWriter {
  /** Reused, because new memory is slow. Has room for the trailer at any time. */
  private gathered = Buffer.allocUnsafeSlow(FIRST_WRITE_BYTES + TRAILER_BYTES);
  private gatheredBytes = 0;
  private position = 0;
  private contentBytes = 0;
  private checksum = 0;

  constructor(
    private readonly file: DiskFile,
    private readonly path: string,
    metadata: SnapshotMetadata,
  ) {
    this.gather(encodeSnapshotHeader(metadata));
  }

  async add(content: Uint8Array): Promise<void> {
    this.checksum = crc32(content, this.checksum);
    this.contentBytes += content.length;
    for (let at = 0; at < content.length;) {
      const room = this.gathered.length - TRAILER_BYTES - this.gatheredBytes;
      const part = content.subarray(at, at + room);
      this.gather(part);
      at += part.length;
      if (part.length < room) continue;
      await this.flush();
      if (this.gathered.length < WRITE_BYTES) {
        this.gathered = Buffer.allocUnsafeSlow(WRITE_BYTES + TRAILER_BYTES);
      }
    }
  }

  async finish(): Promise<void> {
    this.gather(encodeSnapshotTrailer(this.contentBytes, this.checksum));
    await this.flush();
  }

  private gather(bytes: Uint8Array): void {
    this.gathered.set(bytes, this.gatheredBytes);
    this.gatheredBytes += bytes.length;
  }

  private async flush(): Promise<void> {
    const bytes = this.gathered.subarray(0, this.gatheredBytes);
    await attemptCallback(this.path, 'write to', (done) => this.file.write(bytes, this.position, done));
    this.position += bytes.length;
    this.gatheredBytes = 0;
    await attempt(this.path, 'sync', () => this.file.sync());
  }
}
