/** A backup on disk: checked as a whole before anything is restored from it. */

import { type FileHandle, open } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { crc32 } from 'node:zlib';
import { isAbort } from '../../../base/errors/interrupted.js';
import { hasCode, UserError, usageError } from '../../../base/errors/user-error.js';
import { readFailure } from '../../../base/input/read-failure.js';
import { writeFailure } from '../../../base/input/user-file.js';
import { openUnnamedFile } from '../../../base/output/new-file.js';
import { ArchiveError } from '../../../contracts/archive/archive-error.js';
import { ArchiveReader } from '../../../contracts/archive/archive-reader.js';
import type { ArchiveDescription } from '../../../contracts/archive/description.js';
import { isBeginning } from '../../../contracts/archive/format.js';
import type { ArchivedKey } from '../../../contracts/archive/record.js';
import { DataInput } from '../data/data-input.js';
import { isBareHead } from './migrations/bare-heads.js';
import type { KeyName } from './refused-keys.js';

/** What a file that passed the check contains. */
export interface CheckedArchive extends ArchiveDescription {
  readonly keys: number;
}

/** The errors by what is wrong with the file. */
const FAULTS = {
  empty: ['BACKUP_DAMAGED', 'Use another copy of the backup.'],
  'cut short': ['BACKUP_DAMAGED', 'Copy the file again, or use another backup.'],
  damaged: ['BACKUP_DAMAGED', 'Copy the file again, or use another backup.'],
  foreign: ['NOT_A_BACKUP', 'Create a backup with: conclave backup FILE'],
  newer: ['BACKUP_TOO_NEW', 'Restore it with the version of conclave that wrote it, or a newer one.'],
} as const;

export class ArchiveFile {
  /** The keys whose content the file lacks. `check` finds them, and `read` leaves them out. */
  readonly bareHeads: KeyName[] = [];

  private constructor(
    readonly name: string,
    private readonly file: FileHandle,
    /** The size of the uncompressed file, in bytes. */
    readonly length: number,
  ) {}

  /** Throws a usage error if the file cannot be read. */
  static async open(name: string, signal?: AbortSignal): Promise<ArchiveFile> {
    const file = await open(name, 'r').catch((error: unknown) => {
      throw readFailure(error, name, 'FILE_FAILED');
    });
    if ((await file.stat()).isFile()) return ArchiveFile.uncompressed(name, file, signal);
    await file.close();
    // It is read twice, which a pipe does not allow.
    throw usageError(
      'FILE_FAILED',
      `${name} is not a regular file.`,
      'Save the backup to a file first, or pipe it to: conclave restore -',
    );
  }

  /** Copies a stream to a temporary file. */
  static async receive(name: string, stream: AsyncIterable<Buffer>): Promise<ArchiveFile> {
    return ArchiveFile.uncompressed(name, await temporaryCopy(stream));
  }

  /** The content decides, and not the name, because a pipe has none, and FILE.gz may be plain. */
  private static async uncompressed(
    name: string,
    file: FileHandle,
    signal?: AbortSignal,
  ): Promise<ArchiveFile> {
    const input = DataInput.of(name, file);
    let plain: FileHandle | undefined;
    try {
      plain = (await input.isPlainFile()) ? file : await temporaryCopy(backupChunks(input, signal));
      return new ArchiveFile(name, plain, (await plain.stat()).size);
    } catch (error) {
      if (!(error instanceof UserError && hasCode(error, 'BAD_DATA'))) throw error;
      throw usageError('BACKUP_DAMAGED', error.message, error.hint);
    } finally {
      if (plain !== file) await input.close();
    }
  }

  /** Reads the whole file. Throws a usage error with what is wrong and where. `onPart` also gets the bytes read so far. */
  async check(
    signal: AbortSignal,
    onPart: (bytes: number, keys: readonly ArchivedKey[]) => void,
  ): Promise<CheckedArchive> {
    return this.explained(async () => {
      const reader = this.reader();
      const description = await reader.open();
      for (let keys = await reader.next(); keys !== null; keys = await reader.next()) {
        signal.throwIfAborted();
        for (const one of keys)
          if (isBareHead(description, one)) this.bareHeads.push({ database: one.database, key: one.key });
        onPart(reader.position, keys);
      }
      const { highestToken, keyCount } = reader;
      return { ...description, ...(highestToken === null ? {} : { highestToken }), keys: keyCount };
    });
  }

  /** Passes all keys to `take`, part by part, and waits for it. Every byte is checked again. */
  async read(take: (keys: readonly ArchivedKey[]) => Promise<void>): Promise<void> {
    const reader = this.reader();
    const next = (): Promise<readonly ArchivedKey[] | null> => this.explained(() => reader.next());
    const description = await this.explained(() => reader.open());
    for (let keys = await next(); keys !== null; keys = await next())
      await take(keys.filter((one) => !isBareHead(description, one)));
  }

  async close(): Promise<void> {
    await this.file.close();
  }

  private reader(): ArchiveReader {
    let position = 0;
    const read = async (length: number): Promise<Buffer> => {
      const target = Buffer.allocUnsafe(Math.min(length, Math.max(this.length - position, 0)));
      const { bytesRead } = await this.file.read(target, 0, target.length, position);
      position += bytesRead;
      return target.subarray(0, bytesRead);
    };
    return new ArchiveReader(read, crc32);
  }

  private async explained<T>(operation: () => Promise<T>): Promise<T> {
    try {
      return await operation();
    } catch (error) {
      if (!(error instanceof ArchiveError)) throw readFailure(error, this.name, 'FILE_FAILED');
      const [code, hint] = FAULTS[error.fault];
      throw usageError(code, `${this.name} cannot be restored: ${error.reason}.`, hint);
    }
  }
}

/** Of another kind of file, it yields only the start. That is enough to refuse the file, and cannot fill the disk. */
async function* backupChunks(input: DataInput, signal?: AbortSignal): AsyncGenerator<Buffer> {
  const start = Buffer.from(await input.start(), 'latin1');
  if (!isBeginning(start)) {
    yield start;
    return;
  }
  for await (const chunk of input.chunks()) {
    signal?.throwIfAborted();
    yield chunk;
  }
}

async function temporaryCopy(stream: AsyncIterable<Buffer>): Promise<FileHandle> {
  const file = await openUnnamedFile();
  try {
    for await (const chunk of stream) await file.writeFile(chunk);
    return file;
  } catch (error) {
    await file.close();
    throw error instanceof UserError || isAbort(error)
      ? error
      : writeFailure(error, `a temporary file in ${tmpdir()}`);
  }
}
