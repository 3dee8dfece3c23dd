/** Reads files that the user names, and explains errors. */
import { closeSync, openSync, readSync } from 'node:fs';
import { systemErrorCode, usageError } from '../errors/user-error.js';

/** What is wrong with a file, by system error code. */
const REASONS: Readonly<Record<string, string>> = {
  ENOENT: 'it does not exist',
  EISDIR: 'it is a folder',
  EACCES: 'you have no permission',
  EPERM: 'you have no permission',
  ENOTDIR: 'a part of its path is a file, not a folder',
  ELOOP: 'its symbolic links form a loop',
  ENAMETOOLONG: 'its name is too long',
};

const FILE_BYTES_MAX = 16 * 2 ** 20;
const CHUNK_BYTES = 2 ** 16;

/** Throws errors of the system, and a usage error with `code` for a long file. Pipes and devices have no size to check first. */
export function readBounded(file: string, code: string): Buffer {
  const descriptor = openSync(file, 'r');
  try {
    const chunk = Buffer.allocUnsafe(CHUNK_BYTES);
    const chunks: Buffer[] = [];
    for (let bytes = 0; bytes <= FILE_BYTES_MAX;) {
      const count = readSync(descriptor, chunk);
      if (count === 0) return Buffer.concat(chunks);
      chunks.push(Buffer.from(chunk.subarray(0, count)));
      bytes += count;
    }
    throw fileTooLong(file, code);
  } finally {
    closeSync(descriptor);
  }
}

export function fileTooLong(name: string, code: string): Error {
  return usageError(
    code,
    `${name} is longer than ${FILE_BYTES_MAX / 2 ** 20} MiB.`,
    'Check that it is the right file.',
  );
}

/** Throws a usage error with `code` if the file cannot be read. */
export function readNamedFile(file: string, code: string): Buffer {
  try {
    return readBounded(file, code);
  } catch (error) {
    throw readFailure(error, file, code);
  }
}

/** Returns errors that do not come from the operating system unchanged. */
export function readFailure(
  error: unknown,
  file: string,
  code: string,
  hint = 'Give the name of a file that you can read.',
): unknown {
  const cause = systemErrorCode(error);
  if (cause === null || !/^E[A-Z0-9]+$/.test(cause)) return error;
  const reason = REASONS[cause] ?? `system error ${cause}`;
  return usageError(code, `${file} cannot be read: ${reason}.`, hint);
}
