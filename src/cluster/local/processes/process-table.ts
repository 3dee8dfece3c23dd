/** Finds node processes by their command line. Unlike files, the process table is always right. */

import { readdirSync } from 'node:fs';
import { sep } from 'node:path';
import { identityOf, type ProcessIdentity } from '../../../base/process/process-identity.js';
import { psTable } from '../../../base/process/ps-table.js';
import { commandLineOf } from '../../../base/system/process-texts.js';
import { ENDPOINT, ENDPOINT_FILE } from '../registry/endpoint-file.js';
import type { Home } from '../registry/home.js';

export interface NodeProcess {
  readonly identity: ProcessIdentity;
  readonly cluster: string;
  readonly node: string;
}

/** Every process that was started as a node of a cluster in this home folder, or as its `ENDPOINT`. */
export function findNodeProcesses(home: Home): readonly NodeProcess[] {
  const commandLines = process.platform === 'linux' ? commandLinesByProc() : psTable.all();
  const found: NodeProcess[] = [];
  for (const { pid, line } of commandLines) {
    const place = parsePlace(home, line);
    const identity = place === null ? null : identityOf(pid);
    if (place !== null && identity !== null) found.push({ identity, ...place });
  }
  return found;
}

/** Parses the command line that `launch.ts` uses: `node …/main.js HOME/clusters/CLUSTER/NODE/node.json`. */
function parsePlace(home: Home, line: string): { cluster: string; node: string } | null {
  const prefix = `${home.clustersFolder}${sep}`;
  const start = line.indexOf(prefix);
  if (start < 0 || !line.slice(0, start).includes('main.js')) return null;
  const rest = line.slice(start + prefix.length).replace(/[\0\s]+$/, '');
  const [cluster, node, file, ...more] = rest.split(sep);
  const expected = node === ENDPOINT ? ENDPOINT_FILE : 'node.json';
  if (cluster === undefined || node === undefined || file !== expected || more.length > 0) return null;
  return { cluster, node };
}

interface CommandLine {
  readonly pid: number;
  readonly line: string;
}

function commandLinesByProc(): CommandLine[] {
  const lines: CommandLine[] = [];
  for (const name of readdirSync('/proc')) {
    if (!/^\d+$/.test(name)) continue;
    try {
      lines.push({ pid: Number(name), line: commandLineOf(Number(name)) });
    } catch {
      // It has just ended, or belongs to another user.
    }
  }
  return lines;
}
