/** Fills new files with zeros, because overwriting existing blocks later changes no metadata. */
import { isOutOfRoom } from '../errors.js';
import { attempt, attemptCallback } from '../files/disk-attempt.js';
import type { DiskFile, Done, FileSystem } from '../files/file-system.js';

/**
 * Linux may keep all that one write adds to a file in a single block of its page cache, and each later write there
 * visits all pages of that block. In larger pieces, a log batch would cost a third more.
 */
const PIECE_BYTES = 262_144;
/**
 * Waiting for pieces takes a turn of the event loop, and a busy node must have the next segment ready before this one
 * is full. Few enough that a log batch does not wait long behind them in the disk's queue.
 */
const PIECES_AT_ONCE = 8;
const ZEROS = Buffer.alloc(PIECE_BYTES);

/**
 * Returns an open, durable file of `sizeBytes` zeros, whose name is not yet durable. Throws DiskFailureError.
 * If the disk is full, the file is removed: nothing relies on it yet, so the caller may retry.
 *
 * `isAhead`: the log continues meanwhile. The file is then synced in steps, because a batch would wait behind one long sync.
 */
export async function preallocate(
  fileSystem: FileSystem,
  path: string,
  sizeBytes: number,
  isAhead = false,
): Promise<DiskFile> {
  const file = await attempt(path, 'create', () => fileSystem.open(path, 'create'));
  try {
    await fill(file, path, sizeBytes, isAhead);
    return file;
  } catch (error) {
    if (isOutOfRoom(error)) {
      await attempt(path, 'close', () => file.close());
      await attempt(path, 'remove', () => fileSystem.remove(path));
    }
    throw error;
  }
}

async function fill(file: DiskFile, path: string, sizeBytes: number, isAhead: boolean): Promise<void> {
  for (let start = 0; start < sizeBytes; start += PIECES_AT_ONCE * PIECE_BYTES) {
    const end = Math.min(start + PIECES_AT_ONCE * PIECE_BYTES, sizeBytes);
    await attemptCallback(path, 'preallocate', (done) => writeZeros(file, start, end, done));
    // Synced now, in the background, and not with the header when a batch is waiting for the segment.
    if (isAhead || end === sizeBytes) await attempt(path, 'sync', () => file.sync());
  }
}

/** Waits for all pieces even if one fails, so that the file can be closed. */
function writeZeros(file: DiskFile, start: number, end: number, done: Done): void {
  let failure: Error | null = null;
  let left = Math.ceil((end - start) / PIECE_BYTES);
  const written: Done = (error) => {
    failure ??= error;
    left -= 1;
    if (left === 0) done(failure);
  };
  for (let position = start; position < end; position += PIECE_BYTES) {
    file.write(ZEROS.subarray(0, Math.min(PIECE_BYTES, end - position)), position, written);
  }
}
