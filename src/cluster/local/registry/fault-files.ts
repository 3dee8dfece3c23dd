/** The files in which the nodes keep their faults; see `contracts/faults/saved-fault.ts`. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { withFileErrors } from '../../../base/errors/user-error.js';
import { makeFolder } from '../../../base/system/make-folder.js';
import { describeNodeFault } from '../../../contracts/faults/node-fault.js';
import {
  decodeFault,
  encodeFault,
  faultFileName,
  faultIdOf,
  type SavedFault,
} from '../../../contracts/faults/saved-fault.js';
import { withFormatErrors } from '../../../contracts/versions/file-format.js';
import type { Home } from './home.js';
import { ifPresent, listFolder } from './presence.js';
import { remove } from './remove.js';
import { writeWhole } from './write-whole.js';

/** The faults of a node that have not ended, whether it runs or not. */
export function readFaults(home: Home, cluster: string, node: string): readonly SavedFault[] {
  const folder = home.nodeFaultsFolder(cluster, node);
  const nowMs = Date.now();
  return listFolder(folder)
    .flatMap((name) => (faultIdOf(name) === null ? [] : (readFault(join(folder, name)) ?? [])))
    .filter(({ untilMs }) => untilMs === null || untilMs > nowMs);
}

/** The faults as in the status of the node. */
export function faultNames(home: Home, cluster: string, node: string): readonly string[] {
  return readFaults(home, cluster, node).flatMap(({ parts }) => parts.map(describeNodeFault));
}

export function writeFault(home: Home, cluster: string, node: string, fault: SavedFault): void {
  const folder = home.nodeFaultsFolder(cluster, node);
  withFileErrors(home.folder, () => {
    makeFolder(folder);
    writeWhole(join(folder, faultFileName(fault.id)), encodeFault(fault));
  });
}

export function removeFault(home: Home, cluster: string, node: string, id: string): void {
  const file = join(home.nodeFaultsFolder(cluster, node), faultFileName(id));
  withFileErrors(file, () => remove(file));
}

/** Null if the node has just removed it. */
function readFault(file: string): SavedFault | null {
  return ifPresent(file, () => withFormatErrors(() => decodeFault(readFileSync(file, 'utf8'), file)));
}
