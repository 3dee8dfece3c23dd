/** The files that say which process runs as a node, and whether it makes progress with long work. */

import { existsSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { attempt } from '../../../base/errors/user-error.js';
import { isProcessIdentity, stateOf } from '../../../base/process/process-identity.js';
import { replaceFile } from '../../../base/system/replace-file.js';
import {
  CONFIGURATION_FILE,
  PROCESS_FILE,
  PROGRESS_FILE,
} from '../../../contracts/configuration/configuration.js';

interface Recorded {
  readonly pid?: unknown;
  readonly isStopping?: unknown;
  readonly isDrained?: unknown;
}

/**
 * From now on, the end of this process does not count as a crash, and commands that need the node wait for that end to start it
 * again. The file stays, since the process exists for a while after its last line of code. Does nothing if the file names another
 * process or cannot be read. Returns whether a tool had marked it already.
 */
export function markAsStopping(configurationFile: string, pid: number): boolean {
  const file = join(dirname(configurationFile), PROCESS_FILE);
  if (readRecorded(file)?.isStopping === true) return true;
  mark(file, pid, { isStopping: true });
  return false;
}

/** The node needs the others no longer. */
export function markAsDrained(folder: string, pid: number): void {
  mark(join(folder, PROCESS_FILE), pid, { isDrained: true });
}

/** The other nodes of the cluster whose processes are stopping. */
export function stoppingNodes(
  folder: string,
): readonly { readonly id: string; readonly isDrained: boolean }[] {
  const others = (attempt(() => readdirSync(dirname(folder))) ?? []).filter((id) => id !== basename(folder));
  return others.flatMap((id) => {
    const recorded = readRecorded(join(folder, '..', id, PROCESS_FILE));
    // The endpoint has no such configuration.
    if (recorded?.isStopping !== true || !existsSync(join(folder, '..', id, CONFIGURATION_FILE))) return [];
    const isDrained = recorded.isDrained === true;
    return isDrained || (isProcessIdentity(recorded) && stateOf(recorded) !== 'ended')
      ? { id, isDrained }
      : [];
  });
}

function mark(file: string, pid: number, marks: Recorded): void {
  const recorded = readRecorded(file);
  if (recorded === null || recorded.pid !== pid) return;
  try {
    // Not a secret: other users who may enter the folder need to see whose process it is.
    replaceFile(file, JSON.stringify({ ...recorded, ...marks }), {
      mode: 0o644,
      suffix: String(pid),
    });
  } catch {
    // The disk is full, or read-only. Without the file, no process is expected.
    attempt(() => rmSync(file));
  }
}

export function markProgress(folder: string): void {
  // Without the mark, the tools only give up sooner.
  attempt(() => writeFileSync(join(folder, PROGRESS_FILE), '', { mode: 0o600 }));
}

function readRecorded(file: string): Recorded | null {
  const parsed: unknown = attempt(() => JSON.parse(readFileSync(file, 'utf8')));
  return typeof parsed === 'object' ? parsed : null;
}
