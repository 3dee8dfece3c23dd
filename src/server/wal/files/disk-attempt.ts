/** Adds the file and the operation to file system errors. */
import { DamagedLogError, DamagedSnapshotError, DiskFailureError } from '../errors.js';
import type { DiskFile, Done } from './file-system.js';

/** `operation` is a verb that fits "could not … FILE". Turns any error into a DiskFailureError. */
export async function attempt<Result>(
  file: string,
  operation: string,
  action: () => Promise<Result>,
): Promise<Result> {
  try {
    return await action();
  } catch (error) {
    throw isNamed(error) ? error : new DiskFailureError(file, operation, error);
  }
}

/** Whether the error already names the file and the reason. */
function isNamed(error: unknown): boolean {
  return [DiskFailureError, DamagedLogError, DamagedSnapshotError].some((kind) => error instanceof kind);
}

/** Turns a callback operation into a promise, for anything that is not on the write path. */
export function attemptCallback(file: string, operation: string, start: (done: Done) => void): Promise<void> {
  return new Promise((resolve, reject) => {
    start((error) => {
      if (error === null) resolve();
      else reject(new DiskFailureError(file, operation, error));
    });
  });
}

export function readNow(file: DiskFile, path: string, target: Buffer, offset: number): number {
  try {
    return file.readSync(target, offset);
  } catch (error) {
    throw new DiskFailureError(path, 'read', error);
  }
}
