/**
 * Recognizes the data folder of a newer version before anything in it is changed. Every version keeps the magic and the
 * checksum of a header where they are: only the checksum distinguishes a later version from a flipped bit. Files that are
 * damaged or cannot be read pass here, since recovery reports those.
 */

import { closeSync, fstatSync, openSync, readdirSync, readSync } from 'node:fs';
import { join } from 'node:path';
import { crc32 } from 'node:zlib';
import { CLUSTER_VERSION_PREFIX } from '../../contracts/configuration/configuration.js';
import { type BinaryFormat, FORMATS } from '../../contracts/versions/formats.js';
import { NewerFormatError, refuseNewer } from '../../contracts/versions/newer-format.js';
import { DURABLE_MARK_POSITION, MARK_BYTES } from './log/durable-mark.js';
import { SEGMENT_HEADER_BYTES, SEGMENT_SUFFIX } from './log/segment-header.js';
import { GROUPS_FOLDER } from './shared/group-folders.js';
import { HEADER_BYTES_MAX, TRAILER_BYTES } from './snapshots/snapshot-format.js';

const CHECKSUM_BYTES = 4;
const PIECE_BYTES = 1024 * 1024;

/** Throws NewerFormatError if the cluster has moved past this version of conclave, or the error of the disk. */
export function readClusterVersion(
  dataFolder: string,
  files: readonly string[] = readdirSync(dataFolder),
): number {
  const names = files.filter((name) => name.startsWith(CLUSTER_VERSION_PREFIX));
  const version = Math.max(1, ...names.map((name) => Number(name.slice(CLUSTER_VERSION_PREFIX.length)) || 0));
  refuseNewer('clusterVersion', dataFolder, version);
  return version;
}

/** Reads only the beginning of each file. Throws NewerFormatError. */
export function refuseNewerData(dataFolder: string): void {
  ifReadable(() => readClusterVersion(dataFolder));
  forEachFile(join(dataFolder, 'log'), SEGMENT_SUFFIX, (file, path) => {
    checkHeader('log', path, read(file, 0, SEGMENT_HEADER_BYTES));
    checkHeader('durableMark', path, read(file, DURABLE_MARK_POSITION, MARK_BYTES));
  });
  forEachFile(join(dataFolder, 'snapshots'), '.snapshot', checkSnapshot);
  const groups = join(dataFolder, GROUPS_FOLDER);
  ifReadable(() => {
    for (const group of readdirSync(groups)) forEachFile(join(groups, group), '.snapshot', checkSnapshot);
  });
}

function checkSnapshot(file: number, path: string): void {
  const headerBytes = Math.min(read(file, 12, 4).readUInt32LE(), HEADER_BYTES_MAX);
  checkHeader('snapshot', path, read(file, 0, headerBytes));
  const content = read(file, headerBytes, 32);
  for (const format of ['store', 'registers', 'sharedLog'] as const) {
    // The magic of the store follows its length.
    const version = versionAt(format, content, format === 'store' ? 1 : 0);
    if (version > FORMATS[format].version && isContentIntact(file, headerBytes)) {
      throw new NewerFormatError(format, path, version);
    }
  }
}

function checkHeader(format: BinaryFormat, path: string, header: Buffer): void {
  const found = versionAt(format, header, CHECKSUM_BYTES);
  if (found > 0 && crc32(header.subarray(CHECKSUM_BYTES)) === header.readUInt32LE())
    refuseNewer(format, path, found);
}

/** The digit after the magic; 0 if either is missing. */
function versionAt(format: BinaryFormat, bytes: Buffer, start: number): number {
  const { magic } = FORMATS[format];
  const text = bytes.toString('latin1', start, start + magic.length + 1);
  return (text.startsWith(magic) && Number(text.at(-1))) || 0;
}

function isContentIntact(file: number, start: number): boolean {
  const end = Math.max(fstatSync(file).size - TRAILER_BYTES, 0);
  let checksum = 0;
  for (let at = start; at < end; at += PIECE_BYTES) {
    checksum = crc32(read(file, at, Math.min(PIECE_BYTES, end - at)), checksum);
  }
  return checksum === read(file, end, TRAILER_BYTES).readUInt32LE(8);
}

/** Bytes beyond the end of the file are zero. */
function read(file: number, position: number, length: number): Buffer {
  const bytes = Buffer.alloc(length);
  readSync(file, bytes, 0, length, position);
  return bytes;
}

function forEachFile(folder: string, suffix: string, check: (file: number, path: string) => void): void {
  ifReadable(() => {
    for (const name of readdirSync(folder).filter((each) => each.endsWith(suffix))) {
      const file = openSync(join(folder, name), 'r');
      try {
        check(file, join(folder, name));
      } finally {
        closeSync(file);
      }
    }
  });
}

function ifReadable(check: () => void): void {
  try {
    check();
  } catch (error) {
    if (!(error instanceof Error && 'syscall' in error)) throw error;
  }
}
