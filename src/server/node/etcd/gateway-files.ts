/** Reads and writes the small files that a gateway needs to connect to etcd. */
import { readFileSync, renameSync, writeFileSync } from 'node:fs';
import { errorMessage } from '../../../base/errors/user-error.js';
import { FatalError } from '../process/fatal-error.js';

export function readNeeded(file: string): Buffer {
  try {
    return readFileSync(file);
  } catch (error) {
    throw unreadable(file, error);
  }
}

export function saveLines(file: string, lines: readonly string[]): void {
  writeFileSync(`${file}.new`, `${lines.join('\n')}\n`, { flush: true, mode: 0o600 });
  renameSync(`${file}.new`, file);
}

export function unreadable(file: string, error: unknown): FatalError {
  const reason = errorMessage(error);
  return new FatalError(
    'BAD_CONFIGURATION',
    `Cannot read ${file}, which is needed to connect to etcd: ${reason}`,
  );
}
