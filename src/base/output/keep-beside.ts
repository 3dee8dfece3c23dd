/** Keeps the content of a file that is about to be replaced, under a name beside it. */
import { createHash } from 'node:crypto';
import { constants, createReadStream } from 'node:fs';
import { copyFile, link, lstat, realpath, rm, stat } from 'node:fs/promises';
import { systemErrorCode } from '../errors/user-error.js';

/** For each name. They are the user's data, so none of them ever makes room for another. */
export const KEPT_FILES_MAX = 10;

export interface KeptFile {
  readonly name: string;
  /** For a replacement that has failed. Deletes the kept file if it is new and the original is intact. */
  undo(): Promise<void>;
}

/**
 * Null if all names are taken. Throws errors of the system. `staysIntact`: the new content goes into another file that takes over the
 * name. Then a hard link is enough, which needs neither time nor space.
 */
export async function keepBeside(original: string, staysIntact: boolean): Promise<KeptFile | null> {
  const source = await realpath(original);
  for (let number = 1; number <= KEPT_FILES_MAX; number += 1) {
    const name = `${original}.replaced${number === 1 ? '' : `-${number}`}`;
    if (await createCopy(source, name, staysIntact)) {
      const undo = async (): Promise<void> => {
        if (await isCopy(source, name)) await rm(name);
      };
      return { name, undo: () => undo().catch(() => undefined) };
    }
    // A script that makes the same slip in each run needs only one copy.
    if (await isCopy(source, name)) return { name, undo: async () => undefined };
  }
  return null;
}

/** False if the name is taken. */
async function createCopy(source: string, name: string, mayLink: boolean): Promise<boolean> {
  const copy = (): Promise<void> =>
    copyFile(source, name, constants.COPYFILE_EXCL | constants.COPYFILE_FICLONE);
  try {
    await (mayLink ? link(source, name).catch(copy) : copy());
    return true;
  } catch (error) {
    if (systemErrorCode(error) === 'EEXIST') return false;
    throw error;
  }
}

async function isCopy(source: string, name: string): Promise<boolean> {
  const [original, kept] = await Promise.all([stat(source), lstat(name)]);
  if (!kept.isFile() || kept.size !== original.size) return false;
  return (await digestOf(source)) === (await digestOf(name).catch(() => null));
}

async function digestOf(file: string): Promise<string> {
  const hash = createHash('sha256');
  for await (const piece of createReadStream(file)) hash.update(piece);
  return hash.digest('hex');
}
