/** Writes a text to a file that the user names. If that fails, an older file of that name stays whole. */
import { constants, statSync } from 'node:fs';
import { access, open, writeFile } from 'node:fs/promises';
import { systemErrorCode, UserError } from '../errors/user-error.js';
import { writeFailure } from '../input/user-file.js';
import { linkChain, NewFile } from './new-file.js';

/** Reports and pictures are made to be shared, so only the umask limits who may read them. */
const MODE = 0o666;
const DESCRIPTOR = /^\/(?:dev|proc\/[^/]+)\/fd\/\d+$/;
/** The folder takes no draft, or the name cannot be given to another file, as when it is mounted into a container. */
const NAME_IS_FIXED = ['EACCES', 'EPERM', 'EROFS', 'EBUSY', 'ENAMETOOLONG'];

/** Whether the name stands for a pipe, a device, or a file that is already open, such as `/dev/stdout`. Throws errors of the system. */
export function isStream(name: string): boolean {
  const stats = statSync(name, { throwIfNoEntry: false });
  return stats !== undefined && (!stats.isFile() || linkChain(name).some((path) => DESCRIPTOR.test(path)));
}

/** Throws `FILE_FAILED`. */
export async function writeTextFile(name: string, text: string): Promise<void> {
  const bytes = Buffer.from(text);
  try {
    if (isStream(name)) return await writeFile(name, bytes);
    const old = statSync(name, { throwIfNoEntry: false });
    // A rename would ignore that the file is read-only.
    if (old !== undefined) await access(name, constants.W_OK);
    const hasOtherNames = old !== undefined && old.nlink > 1;
    if (hasOtherNames || !(await writeByRename(name, bytes))) await writeInPlace(name, bytes);
  } catch (error) {
    throw error instanceof UserError ? error : writeFailure(error, name);
  }
}

/** Returns false if the file can only be written in place. */
async function writeByRename(name: string, bytes: Buffer): Promise<boolean> {
  let file: NewFile | undefined;
  try {
    file = await NewFile.create(name, MODE);
    await file.write([bytes]);
    await file.finish();
    return true;
  } catch (error) {
    if (error instanceof UserError && NAME_IS_FIXED.includes(systemErrorCode(error.cause) ?? ''))
      return false;
    throw error;
  } finally {
    await file?.discard();
  }
}

/** The file grows first, so a full disk shows before any of the old bytes is overwritten. */
async function writeInPlace(name: string, bytes: Buffer): Promise<void> {
  const end = await open(name, 'a', MODE);
  try {
    const { size } = await end.stat();
    await end.appendFile(bytes.subarray(size)).catch(async (error: unknown) => {
      await end.truncate(size);
      throw error;
    });
    await writeFile(name, bytes.subarray(0, size), { flag: 'r+' });
    await end.truncate(bytes.length);
  } finally {
    await end.close();
  }
}
