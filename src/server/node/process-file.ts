/** Marks a node that stops by itself in the file that says which process runs as the node. */
import { readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { PROCESS_FILE } from '../../contracts/configuration/configuration.js';

/**
 * From now on, the end of this process does not count as a crash, and commands that need the node wait for that end to start it
 * again. The file stays, since the process exists for a while after its last line of code. Does nothing if the file names another
 * process or cannot be read.
 */
export function markAsStopping(configurationFile: string, pid: number): void {
  const file = join(dirname(configurationFile), PROCESS_FILE);
  const recorded = readRecorded(file);
  if (recorded === null || recorded.pid !== pid) return;
  try {
    // Not a secret: other users who may enter the folder need to see whose process it is.
    writeFileSync(`${file}.${pid}`, JSON.stringify({ ...recorded, isStopping: true }), { mode: 0o644 });
    renameSync(`${file}.${pid}`, file);
  } catch {
    removeQuietly(`${file}.${pid}`);
    // The disk is full, or read-only. Without the file, no process is expected.
    removeQuietly(file);
  }
}

function removeQuietly(file: string): void {
  try {
    rmSync(file, { force: true });
  } catch {
    // Nothing can be changed on this disk.
  }
}

function readRecorded(file: string): { readonly pid?: unknown } | null {
  try {
    const parsed: unknown = JSON.parse(readFileSync(file, 'utf8'));
    return typeof parsed === 'object' ? parsed : null;
  } catch {
    return null;
  }
}
