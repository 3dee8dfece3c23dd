/** Reads and writes the small files that a gateway needs to connect to etcd. */
import { readFileSync } from 'node:fs';
import { errorMessage } from '../../../base/errors/user-error.js';
import { replaceFile } from '../../../base/system/replace-file.js';
import { FatalError } from '../process/fatal-error.js';

export function readNeeded(file: string): Buffer {
  try {
    return readFileSync(file);
  } catch (error) {
    throw unreadable(file, error);
  }
}

export function saveLines(file: string, lines: readonly string[]): void {
  replaceFile(file, `${lines.join('\n')}\n`, { flush: true, mode: 0o600, suffix: 'new' });
}

export function unreadable(file: string, error: unknown): FatalError {
  const reason = errorMessage(error);
  return new FatalError(
    'BAD_CONFIGURATION',
    `Cannot read ${file}, which is needed to connect to etcd: ${reason}`,
  );
}
