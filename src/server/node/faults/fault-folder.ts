/**
 * The folder with the injected faults of this node; the tools write to it as well (see `FAULTS_FOLDER`). All methods are
 * synchronous, since the files are tiny and rarely change, and throw the errors of the file system.
 */
import { existsSync, mkdirSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { systemErrorCode } from '../../../base/errors/user-error.js';
import { FAULTS_ACTIVE_FILE } from '../../../contracts/configuration/configuration.js';
import {
  decodeFault,
  encodeFault,
  faultFileName,
  faultIdOf,
  type SavedFault,
} from '../../../contracts/faults/saved-fault.js';

export class FaultFolder {
  constructor(private readonly folder: string) {}

  /**
   * The faults that have not ended at `nowMs`, in the order in which they began. Removes all others, and damaged files.
   */
  read(nowMs: number): readonly SavedFault[] {
    const names = unlessAbsent(() => readdirSync(this.folder)) ?? [];
    const ids = names.flatMap((name) => faultIdOf(name) ?? []);
    return ids.flatMap((id) => this.readFault(id, nowMs) ?? []).sort(inOrder);
  }

  save(fault: SavedFault): void {
    if (!existsSync(this.folder)) mkdirSync(this.folder, { mode: 0o700 });
    this.write(faultFileName(fault.id), encodeFault(fault));
  }

  remove(id: string): void {
    rmSync(join(this.folder, faultFileName(id)), { force: true });
  }

  /** Shows the tools which faults are in force. They expect none if the folder does not exist. */
  confirm(faults: readonly SavedFault[]): void {
    const lines = faults.map(({ id }) => `${id}\n`).sort();
    unlessAbsent(() => this.write(FAULTS_ACTIVE_FILE, lines.join('')));
  }

  private readFault(id: string, nowMs: number): SavedFault | null {
    const file = join(this.folder, faultFileName(id));
    const text = unlessAbsent(() => readFileSync(file, 'utf8'));
    // A tool has just removed it.
    if (text === null) return null;
    const fault = decodeFault(text, file);
    if (fault !== null && (fault.untilMs === null || fault.untilMs > nowMs)) return fault;
    this.remove(id);
    return null;
  }

  /** A reader sees either the old or the new content. */
  private write(name: string, content: string): void {
    const file = join(this.folder, name);
    const draft = `${file}.${process.pid}`;
    writeFileSync(draft, content, { mode: 0o600 });
    renameSync(draft, file);
  }
}

/** Faults that began at the same time are in the order of their ids. */
function inOrder(one: SavedFault, other: SavedFault): number {
  return one.sinceMs - other.sinceMs || one.id.localeCompare(other.id, 'en', { numeric: true });
}

/** Null if the file or folder does not exist. */
function unlessAbsent<Result>(access: () => Result): Result | null {
  try {
    return access();
  } catch (error) {
    if (systemErrorCode(error) === 'ENOENT') return null;
    throw error;
  }
}
