/** Checks whether a stopped node could start from its data folder on this machine. */

import { closeSync, openSync, readdirSync, readSync } from 'node:fs';
import { readdir, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { readBootId } from './files/boot-id.js';
import { isLocked } from './files/folder-lock.js';
import { readOnlyNodeFileSystem as fileSystem } from './files/node-file-system.js';
import { type DataFault, findFault } from './find-fault.js';
import { BATCHES_START, showsPowerLoss } from './log/durable-mark.js';
import { decodeSegmentHeader, segmentSequence } from './log/segment-header.js';
import { refuseNewerData } from './newer-data.js';

/**
 * Null if the data is sound. Also null if a process uses the folder or changed it during the check, since the
 * result would be meaningless. `onRead` receives the number of bytes of each read. Throws NewerFormatError.
 */
export async function examineData(
  dataFolder: string,
  onRead: (bytes: number) => void = () => {},
): Promise<DataFault | null> {
  if (await isLocked(dataFolder)) return null;
  refuseNewerData(dataFolder);
  const before = await dataFolderStamp(dataFolder);
  const fault = await findFault(fileSystem, dataFolder, onRead);
  if (fault === null || (await isLocked(dataFolder))) return null;
  return (await dataFolderStamp(dataFolder)) === before ? fault : null;
}

/** Two stamps are equal if nothing was written between them. An inaccessible file is compared by its error. */
async function dataFolderStamp(dataFolder: string): Promise<string> {
  const stamps: string[] = [];
  const groups = (await namesIn(join(dataFolder, 'groups'))).map((name) => join('groups', name));
  for (const folder of ['', 'log', 'snapshots', ...groups]) {
    const path = join(dataFolder, folder);
    for (const name of ['.', ...(await namesIn(path))])
      stamps.push(`${name} ${await stampOf(join(path, name))}`);
  }
  return stamps.join('\n');
}

async function namesIn(folder: string): Promise<readonly string[]> {
  try {
    const names = await readdir(folder);
    return names.sort();
  } catch {
    return [];
  }
}

async function stampOf(path: string): Promise<string> {
  try {
    const { ino, size, mtimeNs } = await stat(path, { bigint: true });
    return `${ino} ${size} ${mtimeNs}`;
  } catch (error) {
    return String(error);
  }
}

/**
 * Whether a node synced in the background until the machine went down, and has not started since. False if its log cannot be read, which its
 * start reports.
 */
export function hasLostPower(dataFolder: string): boolean {
  const folder = join(dataFolder, 'log');
  const bytes = Buffer.alloc(BATCHES_START);
  try {
    const segments = readdirSync(folder).filter((name) => segmentSequence(name) !== null);
    const file = openSync(join(folder, segments.sort().at(-1) ?? ''), 'r');
    try {
      readSync(file, bytes);
    } finally {
      closeSync(file);
    }
  } catch {
    return false;
  }
  const header = decodeSegmentHeader(bytes);
  return typeof header !== 'string' && showsPowerLoss(bytes, header.salt, readBootId());
}
