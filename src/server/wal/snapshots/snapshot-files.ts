/**
 * The newest snapshot on disk, written by this node or received from a leader. A new snapshot is a temporary
 * file until it is durable. Then it is renamed and the folder synced, and only then the older one is removed.
 * A newer snapshot is never replaced by an older one.
 */
import { join } from 'node:path';
import { crc32 } from 'node:zlib';
import { SerialQueue } from '../../../base/host/serial-queue.js';
import { invariant } from '../../../protocols/consensus/invariant.js';
import type { LogIndex, SnapshotMetadata } from '../../../protocols/consensus/types.js';
import { DamagedSnapshotError } from '../errors.js';
import { attempt, readNow } from '../files/disk-attempt.js';
import type { DiskFile, FileSystem } from '../files/file-system.js';
import { nodeFileSystem } from '../files/node-file-system.js';
import { findSnapshot, type OpenSnapshot, openSnapshot } from './open-snapshot.js';
import {
  encodeSnapshotHeader,
  encodeSnapshotTrailer,
  type SnapshotShape,
  snapshotName,
  verifySnapshotContent,
} from './snapshot-format.js';
import { SnapshotReceiver } from './snapshot-receiver.js';
import { SnapshotWriter } from './snapshot-writer.js';

export interface SnapshotChunk {
  readonly data: Uint8Array;
  /** Whether this is the last chunk. */
  readonly done: boolean;
  /** The size of the whole file in bytes. */
  readonly totalBytes: number;
}

export class SnapshotFiles {
  readonly receiver: SnapshotReceiver;
  private temporaryCount = 0;
  /** Serializes the operations that replace, read or close the newest file. */
  private readonly queue = new SerialQueue();
  /** Settles once no snapshot is being written. */
  private writing: Promise<unknown> = Promise.resolve();
  private isClosing = false;
  private sendingCheck: SnapshotSendingCheck | null = null;
  private damage: DamagedSnapshotError | null = null;
  private damageFound: (error: DamagedSnapshotError) => void = () => {};

  private constructor(
    private readonly fileSystem: FileSystem,
    private readonly folder: string,
    private newest: OpenSnapshot | null,
  ) {
    this.receiver = new SnapshotReceiver({
      create: () => this.createTemporary(),
      install: (file, path, metadata) => this.install(file, path, metadata),
      discard: (file, path) => this.discard(file, path),
    });
  }

  /**
   * Opens the newest snapshot in `folder`, checks its header and trailer, and removes what a crash left
   * behind. Throws DamagedSnapshotError or DiskFailureError.
   */
  static async open(folder: string, { fileSystem = nodeFileSystem } = {}): Promise<SnapshotFiles> {
    return new SnapshotFiles(fileSystem, folder, await findSnapshot(fileSystem, folder));
  }

  /** If the newest snapshot is damaged, `listener` is called each time a chunk of it is requested. */
  onDamage(listener: (error: DamagedSnapshotError) => void): void {
    this.damageFound = listener;
  }

  latest(): SnapshotMetadata | null {
    return this.newest?.shape.metadata ?? null;
  }

  /**
   * Makes a snapshot durable. Returns false and changes nothing if one with the same or a later index exists, if
   * `close` is called before the end, or if `mayInstall` resolves to false; a damaged one with the same index is replaced. Throws DiskFailureError, or what
   * `chunks` throws.
   */
  write(
    metadata: SnapshotMetadata,
    chunks: Iterable<Uint8Array> | AsyncIterable<Uint8Array>,
    mayInstall?: Promise<boolean>,
  ): Promise<boolean> {
    if (this.isClosing) return Promise.resolve(false);
    const written = this.writeNew(metadata, chunks, mayInstall);
    this.writing = Promise.allSettled([this.writing, written]);
    return written;
  }

  private async writeNew(
    metadata: SnapshotMetadata,
    chunks: Iterable<Uint8Array> | AsyncIterable<Uint8Array>,
    mayInstall: Promise<boolean> | undefined,
  ): Promise<boolean> {
    const { file, path } = await this.createTemporary();
    const writer = new SnapshotWriter(file, path, metadata);
    try {
      for await (const chunk of chunks) {
        if (this.isClosing) break;
        await writer.add(chunk);
      }
      if (this.isClosing || (mayInstall !== undefined && !(await mayInstall))) {
        await this.discard(file, path);
        return false;
      }
      await writer.finish();
    } catch (error) {
      await this.discard(file, path);
      throw error;
    }
    return this.install(file, path, metadata);
  }

  /**
   * Passes the content of the newest snapshot to `take`, piece by piece, and returns its length. Other work is
   * done between the pieces. Throws DamagedSnapshotError at the end if the checksum is wrong; otherwise the error
   * of `take`, which gets no more pieces after it has thrown.
   */
  read(take: (piece: Uint8Array) => void): Promise<number> {
    return this.queue.run(async () => {
      if (this.newest === null) throw new Error('There is no snapshot to read.');
      const { file, path, shape } = this.newest;
      let failure: { readonly error: unknown } | null = null;
      const visit = (piece: Uint8Array): void => {
        if (failure !== null) return;
        try {
          take(piece);
        } catch (error) {
          failure = { error };
        }
      };
      await attempt(path, 'read', () => verifySnapshotContent(file, path, shape, visit));
      const { error } = failure ?? { error: null };
      if (error !== null) throw error;
      return shape.contentBytes;
    });
  }

  /**
   * Up to `bytesMax` bytes from `offset` of the newest snapshot file, header and trailer included, to send to
   * a follower. Null if `index` is not that of the newest snapshot, or if it is damaged: the last chunk is
   * returned only if the checksum of the content matches. Reads synchronously. Throws DiskFailureError.
   */
  readChunk(index: LogIndex, offset: number, bytesMax: number): SnapshotChunk | null {
    if (this.newest === null || this.newest.shape.metadata.index !== index) return null;
    const { file, path, shape } = this.newest;
    const data = Buffer.allocUnsafeSlow(Math.max(Math.min(bytesMax, shape.fileBytes - offset), 0));
    if (this.damage === null) {
      const read = readNow(file, path, data, offset);
      this.sendingCheck ??= new SnapshotSendingCheck(shape);
      const reason = read === data.length ? this.sendingCheck.pass(data, offset) : 'it is truncated';
      if (reason === null)
        return { data, done: offset + data.length >= shape.fileBytes, totalBytes: shape.fileBytes };
      this.damage = new DamagedSnapshotError(path, reason);
    }
    this.damageFound(this.damage);
    return null;
  }

  /** Gives up a snapshot that is being written: the next process must find no one else in its folder. */
  async close(): Promise<void> {
    this.isClosing = true;
    await this.writing;
    await this.receiver.abort();
    await this.queue.run(async () => {
      const closing = this.newest;
      this.newest = null;
      if (closing !== null) await attempt(closing.path, 'close', () => closing.file.close());
    });
  }

  private async createTemporary(): Promise<{ file: DiskFile; path: string }> {
    this.temporaryCount += 1;
    const path = join(this.folder, `${this.temporaryCount}.snapshot.tmp`);
    return { path, file: await attempt(path, 'create', () => this.fileSystem.open(path, 'create')) };
  }

  private install(file: DiskFile, temporary: string, metadata: SnapshotMetadata): Promise<boolean> {
    return this.queue.run(async () => {
      const older = this.newest;
      if (older !== null && !this.isReplacedBy(older, metadata)) {
        await this.discard(file, temporary);
        return false;
      }
      // Recovery would take a snapshot with a wrong term for a conflict, and drop the log after it.
      invariant(metadata.term >= (this.latest()?.term ?? 0), 'a newer snapshot has an older term');
      const path = join(this.folder, snapshotName(metadata));
      await attempt(temporary, 'rename', () => this.fileSystem.rename(temporary, path));
      await attempt(this.folder, 'sync', () => this.fileSystem.syncFolder(this.folder));
      await attempt(path, 'close', () => file.close());
      this.newest = await openSnapshot(this.fileSystem, path);
      this.sendingCheck = null;
      this.damage = null;
      // The rename has already overwritten a snapshot of the same position.
      if (older?.path === path) await attempt(path, 'close', () => older.file.close());
      else if (older !== null) await this.discard(older.file, older.path);
      return true;
    });
  }

  private isReplacedBy(older: OpenSnapshot, { index }: SnapshotMetadata): boolean {
    const olderIndex = older.shape.metadata.index;
    return index > olderIndex || (index === olderIndex && this.damage !== null);
  }

  private async discard(file: DiskFile, path: string): Promise<void> {
    await attempt(path, 'close', () => file.close());
    await attempt(path, 'remove', () => this.fileSystem.remove(path));
  }
}

/**
 * Checks a snapshot while it is read for sending, so a file damaged after it was opened is never sent
 * completely.
 */
class SnapshotSendingCheck {
  private readonly header: Buffer;
  private readonly trailer: Buffer;
  private readonly contentEnd: number;
  /** Checksum of the content before each offset. Several followers may be at different offsets. */
  private readonly checksums = new Map<number, number>([[0, 0]]);

  constructor(private readonly shape: SnapshotShape) {
    this.header = encodeSnapshotHeader(shape.metadata);
    this.trailer = encodeSnapshotTrailer(shape.contentBytes, shape.contentChecksum);
    this.contentEnd = shape.contentStart + shape.contentBytes;
  }

  /**
   * Returns what is wrong with the file, judging by the piece at `offset`; null if nothing is. If the
   * previous piece was not checked, only header and trailer can be: the follower verifies the whole file.
   */
  pass(piece: Buffer, offset: number): string | null {
    const end = offset + piece.length;
    if (!repeats(piece, offset, this.header, 0)) return 'its header has changed';
    if (!repeats(piece, offset, this.trailer, this.contentEnd)) return 'its trailer has changed';
    const before = this.checksums.get(offset);
    if (before === undefined) return null;
    const content = part(piece, offset, this.shape.contentStart, this.contentEnd);
    const checksum = crc32(content, before);
    this.checksums.set(end, checksum);
    const wrong = end >= this.contentEnd && checksum !== this.shape.contentChecksum;
    return wrong ? 'its content has a wrong checksum' : null;
  }
}

/**
 * Whether the piece at `offset` matches `expected`, located at `start` of the file, where the two overlap.
 */
function repeats(piece: Buffer, offset: number, expected: Buffer, start: number): boolean {
  const here = part(piece, offset, start, start + expected.length);
  return here.equals(part(expected, start, offset, offset + piece.length));
}

/** The bytes of a piece, located at `offset` of the file, that are between `start` and `end` of the file. */
function part(piece: Buffer, offset: number, start: number, end: number): Buffer {
  const from = Math.min(Math.max(start - offset, 0), piece.length);
  return piece.subarray(from, Math.max(Math.min(end - offset, piece.length), from));
}
