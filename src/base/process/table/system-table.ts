/** The table of processes for the system on which conclave runs. */

import { procTable } from './proc-table.js';
import type { ProcessRow, ProcessTable } from './process-table.js';
import { PsTable } from './ps-table.js';
import { PsRefusedError } from './system-programs.js';

const psTable = new PsTable();

export function systemTable(): ProcessTable {
  return process.platform === 'linux' ? procTable : psTable;
}

/** For code that a signal is waiting for. It is also null wherever the answer would need `ps`. */
export function instantRowOf(pid: number): ProcessRow | null {
  return systemTable().isInstant ? systemTable().rowOf(pid) : null;
}

let isRefused: boolean | undefined;

/** Whether a sandbox forbids `ps`. Then there is no table, and `unlisted-processes.ts` has all that is known. */
export function isTableRefused(): boolean {
  if (systemTable().isInstant) return false;
  try {
    if (isRefused === undefined) psTable.rowOf(process.pid);
  } catch (error) {
    isRefused = error instanceof PsRefusedError;
  }
  isRefused ??= false;
  return isRefused;
}
