/** Receives a snapshot from a leader, in pieces, into a temporary file. */
import type { SnapshotMetadata } from '../../../protocols/consensus/types.js';
import { DamagedSnapshotError } from '../errors.js';
import { attempt, attemptCallback } from '../files/disk-attempt.js';
import type { DiskFile } from '../files/file-system.js';
import { readSnapshotShape, verifySnapshotContent } from './snapshot-format.js';

/** The folder that the snapshot goes to. */
export interface SnapshotDestination {
  create(): Promise<{ readonly file: DiskFile; readonly path: string }>;
  /** Takes over a durable file. Returns false if a snapshot with the same or a later index exists. */
  install(file: DiskFile, path: string, metadata: SnapshotMetadata): Promise<boolean>;
  discard(file: DiskFile, path: string): Promise<void>;
}

interface Receiving {
  readonly metadata: SnapshotMetadata;
  readonly opened: Promise<{ readonly file: DiskFile; readonly path: string }>;
  /** Resolves once all writes so far are done, in order. */
  written: Promise<void>;
  bytes: number;
}

export class SnapshotReceiver {
  private receiving: Receiving | null = null;

  constructor(private readonly destination: SnapshotDestination) {}

  /** Discards an unfinished snapshot. Disk errors surface in `finish`. */
  begin(metadata: SnapshotMetadata): void {
    const earlier = this.abort();
    const opened = earlier.then(() => this.destination.create());
    const written = opened.then(() => {});
    written.catch(() => {});
    this.receiving = { metadata, opened, written, bytes: 0 };
  }

  /**
   * `offset` must be the end of the previous piece; anything else is a bug in the caller and throws. The
   * caller must not change `data` afterwards.
   */
  append(offset: number, data: Uint8Array): void {
    const receiving = this.current();
    if (offset !== receiving.bytes) {
      throw new Error(`The piece at ${offset} does not follow the ${receiving.bytes} bytes received.`);
    }
    receiving.bytes += data.length;
    receiving.written = receiving.written.then(async () => {
      const { file, path } = await receiving.opened;
      await attemptCallback(path, 'write to', (done) => file.write(data, offset, done));
    });
    receiving.written.catch(() => {});
  }

  /**
   * Verifies the received file and makes it the newest snapshot. Returns false and changes nothing if one
   * with the same or a later index exists. Throws DamagedSnapshotError, after which the snapshot can be
   * received again, or DiskFailureError.
   */
  async finish(): Promise<boolean> {
    const { metadata, opened, written } = this.current();
    this.receiving = null;
    const { file, path } = await opened;
    try {
      await written;
      await attempt(path, 'sync', () => file.sync());
      await attempt(path, 'read', () => verify(file, path, metadata));
    } catch (error) {
      await this.destination.discard(file, path);
      throw error;
    }
    return this.destination.install(file, path, metadata);
  }

  /** Discards the unfinished snapshot, if there is one. */
  async abort(): Promise<void> {
    if (this.receiving === null) return;
    const { opened, written } = this.receiving;
    this.receiving = null;
    await written.catch(() => {});
    const created = await opened.catch(() => null);
    if (created !== null) await this.destination.discard(created.file, created.path);
  }

  private current(): Receiving {
    if (this.receiving === null) throw new Error('No snapshot is being received.');
    return this.receiving;
  }
}

async function verify(file: DiskFile, path: string, expected: SnapshotMetadata): Promise<void> {
  const shape = await readSnapshotShape(file, path);
  const { index, term } = shape.metadata;
  if (index !== expected.index || term !== expected.term) {
    throw new DamagedSnapshotError(
      path,
      `it ends at entry ${index} of term ${term}, not at the announced entry`,
    );
  }
  await verifySnapshotContent(file, path, shape, () => {});
}
