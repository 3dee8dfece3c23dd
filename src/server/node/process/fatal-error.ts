/** Why a node could not start or keep running, worded for the person who has to repair it. */

import { errorMessage, systemErrorCode } from '../../../base/errors/user-error.js';
import { NewerFormatError } from '../../../contracts/versions/newer-format.js';
import { UnknownEntryError } from '../../../contracts/versions/unknown-entry.js';
import { NameTooLongError } from '../../peers/peer-transport.js';
import { WrongEngineError } from '../../replica/shared/data-folder.js';
import { isAllocationFailure } from '../../store/request-bugs.js';
import {
  DamagedLogError,
  DamagedSnapshotError,
  DiskFailureError,
  FolderLockedError,
  LostWritesError,
} from '../../wal/errors.js';

/** Written to the log as `code`, so that the cluster manager can distinguish the cases. */
export type FatalCode =
  | 'PORT_TAKEN'
  | 'DAMAGED_LOG'
  | 'DATA_TOO_NEW'
  | 'FOLDER_LOCKED'
  | 'LOST_WRITES'
  | 'WRONG_ENGINE'
  | 'BAD_CONFIGURATION'
  | 'DISK_FAILURE'
  | 'FILES_GONE'
  | 'OUT_OF_MEMORY'
  | 'ETCD_NOT_FOUND'
  | 'ETCD_ENDED'
  | 'INTERNAL_ERROR';

/** The last message of a node before it ends. */
export class FatalError extends Error {
  constructor(
    readonly code: FatalCode,
    message: string,
    cause?: unknown,
  ) {
    super(message, cause === undefined ? {} : { cause });
    this.name = 'FatalError';
  }
}

/** Converts any error to one that ends the node. An unknown error is a bug, and keeps its cause. */
export function asFatal(error: unknown): FatalError {
  if (error instanceof FatalError) return error;
  if (error instanceof NameTooLongError) return new FatalError('BAD_CONFIGURATION', error.message);
  if (error instanceof FolderLockedError) return new FatalError('FOLDER_LOCKED', error.message);
  if (error instanceof LostWritesError) return new FatalError('LOST_WRITES', error.message);
  if (error instanceof WrongEngineError) return new FatalError('WRONG_ENGINE', error.message);
  if (error instanceof UnknownEntryError) return new FatalError('DATA_TOO_NEW', error.message);
  if (error instanceof DiskFailureError) return new FatalError('DISK_FAILURE', error.message);
  if (error instanceof DamagedLogError || error instanceof DamagedSnapshotError) {
    return new FatalError('DAMAGED_LOG', error.message);
  }
  if (error instanceof NewerFormatError)
    return new FatalError('DATA_TOO_NEW', `${error.message} ${error.hint}`);
  if (isFileError(error)) return new FatalError('DISK_FAILURE', error.message);
  if (isAllocationFailure(error))
    return new FatalError('OUT_OF_MEMORY', 'The node ran out of memory.', error);
  return new FatalError('INTERNAL_ERROR', `The node stopped because of a bug: ${errorMessage(error)}`, error);
}

/** An error of the operating system about a path, such as a folder that is not writable. */
function isFileError(error: unknown): error is Error {
  return error instanceof Error && 'code' in error && 'path' in error && 'syscall' in error;
}

/** A node cannot resolve a port conflict itself: the user has to choose another port. */
export async function openPort(port: number, listen: () => Promise<void>): Promise<void> {
  try {
    await listen();
  } catch (error) {
    const code = systemErrorCode(error);
    if (code !== 'EADDRINUSE' && code !== 'EACCES') throw error;
    const reason = code === 'EACCES' ? 'cannot be opened by this user' : 'is in use by another process';
    throw new FatalError('PORT_TAKEN', `Port ${port} ${reason}.`);
  }
}
