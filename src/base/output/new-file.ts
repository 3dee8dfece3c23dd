/** A file that gets its name only once it is complete and on disk, so a half-written one is never mistaken for it. */
import { randomUUID } from 'node:crypto';
import { lstatSync, readlinkSync, type Stats, statSync } from 'node:fs';
import { type FileHandle, open, readdir, rename, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { basename, dirname, isAbsolute, join } from 'node:path';
import { systemErrorCode, UserError, usageError } from '../errors/user-error.js';
import { writeFailure } from '../input/user-file.js';
import { isInUse } from '../process/process-identity.js';

/** Only the owner may read the data of a new file, as in the folder of the cluster. */
const MODE = 0o600;
const GROUP_RIGHTS = 0o070;

export class NewFile {
  private bytes = 0;

  private constructor(
    private readonly name: string,
    /** What `name` refers to, if it is a link. */
    private readonly target: string,
    private readonly draft: string,
    private readonly file: FileHandle,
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
      const draft = draftOf(target, process.pid);
      return new NewFile(name, target, draft, await open(draft, 'w', old === undefined ? mode : MODE));
    } catch (error) {
      throw error instanceof UserError ? error : writeFailure(error, name);
    }
  }

  async write(pieces: readonly Buffer[]): Promise<void> {
    await this.attempt(async () => {
      for (const piece of pieces) {
        await this.file.writeFile(piece);
        this.bytes += piece.length;
      }
    });
  }

  async replaceBeginning(bytes: Buffer): Promise<void> {
    await this.attempt(async () => void (await this.file.write(bytes, 0, bytes.length, 0)));
  }

  /** The file is complete: makes it durable and gives it its name. */
  async finish(): Promise<void> {
    await this.attempt(async () => {
      const replaced = statSync(this.target, { throwIfNoEntry: false });
      if (replaced !== undefined) await inheritAccess(this.file, replaced);
      await this.file.sync();
      await this.file.close();
      await rename(this.draft, this.target);
      await syncFolder(dirname(this.target));
    });
  }

  /** Deletes the unfinished file. Does nothing after `finish`. */
  async discard(): Promise<void> {
    await this.file.close();
    await rm(this.draft, { force: true });
  }

  private async attempt(operation: () => Promise<void>): Promise<void> {
    try {
      await operation();
    } catch (error) {
      throw writeFailure(error, this.name);
    }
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
function draftOf(target: string, pid: number): string {
  return `${target}.conclave-${pid}.part`;
}

/** A process that was killed could not delete its draft. One that cannot be deleted now is no reason to refuse the new file. */
async function removeAbandonedDrafts(target: string): Promise<void> {
  for (const name of await readdir(dirname(target)).catch(() => [])) {
    const pid = Number(/(\d+)\.part$/.exec(name)?.[1] ?? 0);
    if (pid > 0 && name === draftOf(basename(target), pid) && !isInUse(pid))
      await rm(draftOf(target, pid)).catch(() => undefined);
  }
}

/** The path, and each one that its links lead to. Unlike `realpath`, it also follows a link to a file that does not exist yet. */
export function linkChain(path: string): readonly string[] {
  if (!lstatSync(path, { throwIfNoEntry: false })?.isSymbolicLink()) return [path];
  const target = readlinkSync(path);
  return [path, ...linkChain(isAbsolute(target) ? target : `${dirname(path)}/${target}`)];
}

async function inheritAccess(file: FileHandle, { gid, mode, uid }: Stats): Promise<void> {
  // Only root can give a file away, and other users only to their own groups.
  await file
    .chown(uid, gid)
    .catch(() => file.chown(-1, gid))
    .catch(() => undefined);
  const own = await file.stat();
  // Another group must not gain the rights of the former one.
  const rights = mode & 0o777 & ~(own.gid === gid ? 0 : GROUP_RIGHTS);
  // A file system without permissions gives all files the same ones, and refuses to change them.
  if (rights !== (own.mode & 0o777)) await file.chmod(rights);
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
