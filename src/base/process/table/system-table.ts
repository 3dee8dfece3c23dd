/** The table of processes for the system on which conclave runs. */
import { procTable } from './proc-table.js';
import type { ProcessRow, ProcessTable } from './process-table.js';
import { PsTable } from './ps-table.js';

const psTable = new PsTable();

export function systemTable(): ProcessTable {
  return process.platform === 'linux' ? procTable : psTable;
}

/** For code that a signal is waiting for. It is also null wherever the answer would need `ps`. */
export function instantRowOf(pid: number): ProcessRow | null {
  return systemTable().isInstant ? systemTable().rowOf(pid) : null;
}
