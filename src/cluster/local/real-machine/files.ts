/** The files of this computer. Missing permission to see a file never means that it does not exist. */

import {
  appendFileSync,
  closeSync,
  existsSync,
  fstatSync,
  fsyncSync,
  lstatSync,
  openSync,
  readdirSync,
  readFileSync,
  readSync,
  renameSync,
  rmdirSync,
  statfsSync,
  statSync,
  unlinkSync,
} from 'node:fs';
import { dirname, join } from 'node:path';
import {
  attempt,
  explainReadError,
  systemErrorCode,
  withFileErrors,
} from '../../../base/errors/user-error.js';
import { readBounded } from '../../../base/input/read-failure.js';
import { makeFolder } from '../../../base/system/make-folder.js';
import { replaceFile } from '../../../base/system/replace-file.js';
import type { Files } from '../machine.js';
import { parseJsonFile } from '../registry/cluster-record.js';

/** With less than this, a node cannot create the first segment of its log. */
const FREE_BYTES_MIN = 1024 * 1024;

export const files: Files = {
  isThere(path) {
    try {
      lstatSync(path);
      return true;
    } catch (error) {
      return !isAbsence(error);
    }
  },
  listFolder: (folder) => ifPresent(folder, () => readdirSync(folder)) ?? [],
  listSubfolders(folder) {
    try {
      return readdirSync(folder, { withFileTypes: true }).flatMap((one) =>
        one.isDirectory() ? one.name : [],
      );
    } catch (error) {
      if (systemErrorCode(error) === 'ENOENT') return [];
      throw explainReadError(error, folder);
    }
  },
  factsOf: (path) => ifPresent(path, () => statSync(path)),
  readText: (file) => ifPresent(file, () => readFileSync(file, 'utf8')),
  readBytes: (file, start, bytesMax) => ifPresent(file, () => readBytes(file, start, bytesMax)),
  readJson: (file) => parseJsonFile(file, (code) => readBounded(file, code)),
  makeFolder,
  append: (file, text) => appendFileSync(file, text),
  save(file, text, { isPublic, sync } = {}) {
    // In a data folder, the next draft replaces one that a kill has left, and the owner shows who has started the node.
    const draft = sync === 'folder' ? { suffix: 'tmp' } : { keepsOwner: true };
    replaceFile(file, text, { mode: isPublic ? 0o644 : 0o600, flush: sync !== 'nothing', ...draft });
    if (sync === 'folder')
      for (const folder of [dirname(file), dirname(dirname(file))]) withOpen(folder, fsyncSync);
  },
  move: (from, to) =>
    withFileErrors(from, () => {
      makeFolder(dirname(to));
      renameSync(from, to);
    }),
  remove: (path) => withFileErrors(path, () => remove(path)),
  removeIfEmpty: (folder) => attempt(() => rmdirSync(folder)),
  isFull(folder) {
    if (!existsSync(folder)) return false;
    const { bavail, bsize } = statfsSync(folder);
    return bavail * bsize < FREE_BYTES_MIN;
  },
};

function readBytes(file: string, start = 0, bytesMax = Number.POSITIVE_INFINITY): Buffer {
  return withOpen(file, (descriptor) => {
    const bytes = Buffer.alloc(Math.max(0, Math.min(fstatSync(descriptor).size - start, bytesMax)));
    return bytes.subarray(0, readSync(descriptor, bytes, 0, bytes.length, start));
  });
}

function withOpen<T>(path: string, use: (descriptor: number) => T): T {
  const descriptor = openSync(path, 'r');
  try {
    return use(descriptor);
  } finally {
    closeSync(descriptor);
  }
}

/** `rmSync` would do, but its errors may lack a code. */
function remove(path: string): void {
  try {
    if (lstatSync(path).isDirectory()) {
      for (const name of readdirSync(path)) remove(join(path, name));
      rmdirSync(path);
    } else unlinkSync(path);
  } catch (error) {
    if (!isAbsence(error)) throw error;
  }
}

/** Whether an error means that the file does not exist, not that it cannot be seen. */
function isAbsence(error: unknown): boolean {
  const code = systemErrorCode(error);
  return code === 'ENOENT' || code === 'ENOTDIR';
}

/** Null if `path` does not exist. Any other failure of `read` is explained and thrown. */
function ifPresent<Result>(path: string, read: () => Result): Result | null {
  try {
    return read();
  } catch (error) {
    if (isAbsence(error)) return null;
    throw explainReadError(error, path);
  }
}
