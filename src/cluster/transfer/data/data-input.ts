/** The bytes of a file, a pipe or standard input. They can be read twice: first to check them, and then to load them. */

import { type FileHandle, open, stat } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { pipeline } from 'node:stream';
import { createGunzip } from 'node:zlib';
import { errorMessage, systemErrorCode, usageError } from '../../../base/errors/user-error.js';
import { inputChunks, inputName } from '../../../base/input/lines.js';
import { readFailure } from '../../../base/input/read-failure.js';
import { writeFailure } from '../../../base/input/user-file.js';
import { openUnnamedFile } from '../../../base/output/new-file.js';
import type { BinaryString } from '../../../base/resp/reply.js';

const CHUNK_BYTES = 64 * 1024;
/** The annotations of an append-only file come before its first command. */
const START_BYTES = 256;
const GZIP_START = '\x1f\x8b';

export class DataInput {
  private constructor(
    readonly name: string,
    private readonly file: FileHandle,
    /** What a pipe has yet to deliver. It is copied to `file` only as it is read, so wrong input fails before it fills the disk. */
    private readonly pipe: AsyncGenerator<Buffer> | null,
  ) {}

  /** `-` is standard input. Throws a usage error if the file cannot be read. */
  static async open(path: string, signal: AbortSignal): Promise<DataInput> {
    try {
      if (path !== '-' && (await stat(path)).isFile()) return new DataInput(path, await open(path), null);
    } catch (error) {
      throw readFailure(error, path, 'NO_SUCH_FILE');
    }
    return new DataInput(inputName(path), await openUnnamedFile(), inputChunks(path, signal));
  }

  /** Takes over an open file. */
  static of(name: string, file: FileHandle): DataInput {
    return new DataInput(name, file, null);
  }

  /** Whether another reader finds the same bytes under `name`. */
  async isPlainFile(): Promise<boolean> {
    return this.pipe === null && !(await this.isCompressed());
  }

  /** Enough of the first bytes to recognize a format. */
  start(): Promise<BinaryString> {
    return startOf(this.chunks());
  }

  /** Yields the decompressed bytes from the beginning. */
  async *chunks(): AsyncGenerator<Buffer> {
    try {
      if (await this.isCompressed()) yield* this.decompressed();
      else yield* this.storedChunks();
    } catch (error) {
      if (!systemErrorCode(error)?.startsWith('Z_')) throw readFailure(error, this.name, 'FILE_FAILED');
      const message = `Cannot decompress ${this.name}: ${errorMessage(error)}.`;
      throw usageError('BAD_DATA', message, 'The file is damaged or cut short. Copy it again.');
    }
  }

  async close(): Promise<void> {
    await this.pipe?.return(undefined);
    await this.file.close();
  }

  private async isCompressed(): Promise<boolean> {
    return (await startOf(this.storedChunks())).startsWith(GZIP_START);
  }

  private async *decompressed(): AsyncGenerator<Buffer> {
    const stored = this.storedChunks();
    try {
      // An error also destroys the last stream, whose reader then throws it.
      yield* pipeline(stored, createGunzip({ chunkSize: CHUNK_BYTES }), () => undefined);
    } finally {
      // The pipeline reads ahead, and that must end before the next reading begins.
      await stored.return(undefined);
    }
  }

  private async *storedChunks(): AsyncGenerator<Buffer> {
    for (let position = 0; ;) {
      const { buffer, bytesRead } = await this.file.read(Buffer.allocUnsafe(CHUNK_BYTES), { position });
      position += bytesRead;
      if (bytesRead > 0) yield buffer.subarray(0, bytesRead);
      else if (!(await this.receiveMore())) return;
    }
  }

  private async receiveMore(): Promise<boolean> {
    const next = await this.pipe?.next();
    if (next === undefined || next.done) return false;
    await this.file.writeFile(next.value).catch((error: unknown) => {
      throw writeFailure(error, `a copy of ${this.name} in ${tmpdir()}`);
    });
    return true;
  }
}

async function startOf(chunks: AsyncIterable<Buffer>): Promise<BinaryString> {
  let start = '';
  for await (const chunk of chunks) {
    start += chunk.toString('latin1', 0, START_BYTES);
    if (start.length >= START_BYTES) break;
  }
  return start;
}
