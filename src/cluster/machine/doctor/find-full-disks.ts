/** Finds disks that are read-only, full or nearly full. */

import { accessSync, constants, statfsSync, statSync } from 'node:fs';
import { withFileErrors } from '../../../base/errors/user-error.js';
import { nodeDataFolder, readableRecords } from '../../local/registry/cluster-record.js';
import type { Home } from '../../local/registry/home.js';
import { isThere } from '../../local/registry/presence.js';
import { type Problem, problemOfError } from './findings.js';

const MEBIBYTE = 1024 * 1024;
/**
 * With less free space than one segment of its log, a node rejects writes; several nodes may share the disk.
 */
const FULL_BYTES = 16 * MEBIBYTE;
const SHORT_BYTES = 128 * MEBIBYTE;

/** Returns at most one finding per disk. */
export function findFullDisks(home: Home): readonly Problem[] {
  const records = readableRecords(home);
  const folders = records.flatMap((record) =>
    record.members.map(({ id }) => nodeDataFolder(home, record, id)),
  );
  const byDisk = new Map<number, string>();
  for (const folder of [home.folder, ...folders].filter(isThere)) {
    const disk = statSync(folder).dev;
    if (!byDisk.has(disk)) byDisk.set(disk, folder);
  }
  return [...byDisk.values()].flatMap(examineDisk);
}

function examineDisk(folder: string): readonly Problem[] {
  try {
    withFileErrors(folder, () => accessSync(folder, constants.W_OK));
    return describe(folder);
  } catch (error) {
    return [problemOfError(error, null)];
  }
}

function describe(folder: string): readonly Problem[] {
  const { bavail, bsize, files, ffree } = statfsSync(folder);
  const freeBytes = bavail * bsize;
  const hasNames = files === 0 || ffree > 0;
  if (freeBytes >= SHORT_BYTES && hasNames) return [];
  const left = `${Math.floor(freeBytes / MEBIBYTE)} MiB are free`;
  const isFull = freeBytes < FULL_BYTES || !hasNames;
  const message = isFull
    ? `The disk that holds ${folder} is full: ${hasNames ? left : 'no more files can be created'}. Nodes reject writes or cannot start.`
    : `The disk that holds ${folder} is nearly full: ${left}.`;
  const finding = {
    kind: isFull ? 'full disk' : 'nearly full disk',
    cluster: null,
    message,
    remedy: null,
    command: `df -h ${folder} (and free some space)`,
  } as const;
  return [{ finding, repair: null }];
}
