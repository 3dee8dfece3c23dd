/** Disk errors, worded for the person who has to fix them. */

import { errorMessage } from '../../base/errors/user-error.js';
import { REBUILD_REMEDY } from './damage-remedy.js';

/**
 * Data on disk differs from what was written. The node must not start on it: skipping the damage could undo a
 * vote or lose an acknowledged entry.
 */
export class DamagedLogError extends Error {
  constructor(
    readonly file: string,
    /** Bytes from the start of the file to the damage. */
    readonly offset: number,
    readonly reason: string,
    remedy = REBUILD_REMEDY,
  ) {
    super(`The log is damaged: ${file} at offset ${offset}: ${reason}. ${remedy}`);
    this.name = 'DamagedLogError';
  }

  withRemedy(remedy: string): DamagedLogError {
    return new DamagedLogError(this.file, this.offset, this.reason, remedy);
  }
}

/** A snapshot with a wrong checksum, either found on disk at start or received from a leader. */
export class DamagedSnapshotError extends Error {
  constructor(
    readonly file: string,
    readonly reason: string,
    remedy = REBUILD_REMEDY,
  ) {
    super(`The snapshot is damaged: ${file}: ${reason}. ${remedy}`);
    this.name = 'DamagedSnapshotError';
  }

  withRemedy(remedy: string): DamagedSnapshotError {
    return new DamagedSnapshotError(this.file, this.reason, remedy);
  }
}

/** Puts the advice for this cluster into an error about damaged data; returns any other error unchanged. */
export function withRemedy(error: unknown, remedy: string): unknown {
  const isDamage = error instanceof DamagedLogError || error instanceof DamagedSnapshotError;
  return isDamage ? error.withRemedy(remedy) : error;
}

/** Bytes that are not a complete, valid record; `offset` is the start of the record. */
export class DamagedRecordError extends Error {
  constructor(
    readonly offset: number,
    readonly reason: string,
    /** Its checksum is right, but only a newer version knows its kind. */
    readonly isNewer = false,
  ) {
    super(`The record at offset ${offset} is damaged: ${reason}`);
    this.name = 'DamagedRecordError';
  }
}

/**
 * A disk operation failed. It is never retried: after a failed fsync the kernel may have dropped the pages,
 * and a second fsync would report success for lost data.
 */
export class DiskFailureError extends Error {
  constructor(
    readonly file: string,
    readonly operation: string,
    cause: unknown,
  ) {
    super(describeFailure(file, operation, cause), { cause });
    this.name = 'DiskFailureError';
  }
}

/** Whether the disk was full. The operation may be retried only if nothing relies on the file yet. */
export function isOutOfRoom(error: unknown): boolean {
  return error instanceof DiskFailureError && isRoomCode(codeOf(error.cause));
}

/** Another running process has locked the data folder. */
export class FolderLockedError extends Error {
  constructor(
    readonly folder: string,
    /** The process that has the lock; null if it did not answer. */
    readonly holderPid: number | null,
  ) {
    const holder = holderPid === null ? 'another process' : `process ${holderPid}`;
    super(`The data folder ${folder} is in use by ${holder}. Stop that node first.`);
    this.name = 'FolderLockedError';
  }
}

const READS = new Set(['read', 'open']);

function describeFailure(file: string, operation: string, cause: unknown): string {
  const code = codeOf(cause);
  if (code === 'EACCES' || code === 'EPERM' || code === 'EROFS') {
    const wanted = code !== 'EROFS' && READS.has(operation) ? 'readable' : 'writable';
    return (
      `Not allowed to ${operation} ${file}. Make it ${wanted}, or start the node as the user who owns it; ` +
      '"conclave doctor" finds files owned by other users.'
    );
  }
  if (isRoomCode(code)) {
    return `The disk is full: could not ${operation} ${file}. Free some space, then start the node again.`;
  }
  return `Disk error: could not ${operation} ${file}: ${errorMessage(cause)}`;
}

/** The only node of a cluster may have lost writes that it acknowledged; no other node has them. */
export class LostWritesError extends Error {
  constructor(readonly reason: string) {
    super(`Acknowledged writes may be lost: ${reason}. This node has no peers to recover them from.`);
    this.name = 'LostWritesError';
  }
}

function codeOf(cause: unknown): string {
  return cause instanceof Error && 'code' in cause ? String(cause.code) : '';
}

export function isRoomCode(code: string): boolean {
  return code === 'ENOSPC' || code === 'EDQUOT';
}
