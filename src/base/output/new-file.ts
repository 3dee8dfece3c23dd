/** A draft of a file that the user names. It follows links, explains errors, and does not block the event loop for long content. */
import { randomUUID } from 'node:crypto';
import { fsync, lstatSync, readlinkSync, statSync, writeFile } from 'node:fs';
import { type FileHandle, open, readdir, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { basename, dirname, isAbsolute, join } from 'node:path';
import { promisify } from 'node:util';
import { systemErrorCode, UserError, usageError } from '../errors/user-error.js';
import { SerialQueue } from '../host/serial-queue.js';
import { writeFailure } from '../input/user-file.js';
import { isInUse } from '../process/process-identity.js';
import { Draft } from '../system/replace-file.js';

/** Only the owner may read the data of a new file, as in the folder of the cluster. */
const MODE = 0o600;

export class NewFile {
  private bytes = 0;
  /** The descriptor must not be closed during a write. */
  private readonly operations = new SerialQueue();

  private constructor(
    private readonly name: string,
    /** What `name` refers to, if it is a link. */
    private readonly target: string,
    private readonly draft: Draft,
  ) {}

  /** Bytes written so far. */
  get length(): number {
    return this.bytes;
  }

  /** An existing file of this name is kept until `finish`, and passes on its owner and permissions. `mode` is for a new one. */
  static async create(name: string, mode = MODE): Promise<NewFile> {
    try {
      const old = statSync(name, { throwIfNoEntry: false });
      if (old?.isFile() === false)
        throw usageError('FILE_FAILED', `${name} is not a regular file.`, 'Give the name of a new file.');
      const target = linkChain(name).at(-1) ?? name;
      await removeAbandonedDrafts(target);
      const options = { suffix: suffixOf(process.pid), flush: true, keepsOwner: true, keepsMode: true };
      return new NewFile(
        name,
        target,
        new Draft(target, { ...options, mode: old === undefined ? mode : MODE }),
      );
    } catch (error) {
      throw error instanceof UserError ? error : writeFailure(error, name);
    }
  }

  async write(pieces: readonly Buffer[]): Promise<void> {
    await this.attempt(async () => {
      for (const piece of pieces) {
        await promisify(writeFile)(this.draft.descriptor, piece);
        this.bytes += piece.length;
      }
    });
  }

  /** The file is complete: makes it durable and gives it its name. */
  async finish(): Promise<void> {
    await this.attempt(async () => {
      await promisify(fsync)(this.draft.descriptor);
      this.draft.finish();
      await syncFolder(dirname(this.target));
    });
  }

  /** Deletes the unfinished file. Does nothing after `finish`. */
  discard(): Promise<void> {
    return this.attempt(async () => this.draft.discard());
  }

  private async attempt(operation: () => Promise<unknown>): Promise<void> {
    await this.operations.run(operation).catch((error: unknown) => {
      throw writeFailure(error, this.name);
    });
  }
}

/** A user may write into a folder without being able to open it, and some file systems cannot sync folders. */
async function syncFolder(path: string): Promise<void> {
  try {
    const folder = await open(path, 'r');
    await folder.sync().finally(() => folder.close());
  } catch (error) {
    if (!['EACCES', 'EINVAL', 'ENOTSUP'].includes(systemErrorCode(error) ?? '')) throw error;
  }
}

/** The name has "conclave" in it, so that no file of the user is mistaken for a draft. */
function suffixOf(pid: number): string {
  return `conclave-${pid}.part`;
}

/** A process that was killed could not delete its draft. One that cannot be deleted now is no reason to refuse the new file. */
async function removeAbandonedDrafts(target: string): Promise<void> {
  for (const name of await readdir(dirname(target)).catch(() => [])) {
    const pid = Number(/(\d+)\.part$/.exec(name)?.[1] ?? 0);
    if (pid > 0 && name === `${basename(target)}.${suffixOf(pid)}` && !isInUse(pid))
      await rm(`${target}.${suffixOf(pid)}`).catch(() => undefined);
  }
}

/** The path, and each one that its links lead to. Unlike `realpath`, it also follows a link to a file that does not exist yet. */
export function linkChain(path: string): readonly string[] {
  if (!lstatSync(path, { throwIfNoEntry: false })?.isSymbolicLink()) return [path];
  const target = readlinkSync(path);
  return [path, ...linkChain(isAbsolute(target) ? target : `${dirname(path)}/${target}`)];
}

/** Opens a temporary file for reading and writing. It has no name, so it disappears however the process ends. */
export async function openUnnamedFile(): Promise<FileHandle> {
  const path = join(tmpdir(), `conclave-copy-${randomUUID()}`);
  try {
    const file = await open(path, 'wx+', MODE);
    await rm(path);
    return file;
  } catch (error) {
    throw writeFailure(error, path);
  }
}
