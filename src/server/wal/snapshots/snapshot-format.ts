/**
 * The snapshot file format. Followers receive the same bytes.
 *
 * Header: CRC-32 of the rest of the header (4), magic and version (8), length of the header (4), index
 * (8), term (8), the configuration. Then the content. Trailer: length of the content (8), its
 * CRC-32 (4), magic (4), CRC-32 of the trailer so far (4).
 */
import { crc32 } from 'node:zlib';
import { readInteger, writeInteger } from '../../../base/bytes/integers.js';
import { reportProgress } from '../../../base/progress/work-meter.js';
import { magicOf } from '../../../contracts/versions/formats.js';
import { decodeConfiguration, encodeConfiguration } from '../../../protocols/consensus/configuration.js';
import type { LogIndex, SnapshotMetadata, Term } from '../../../protocols/consensus/types.js';
import { DamagedSnapshotError } from '../errors.js';
import type { DiskFile } from '../files/file-system.js';

const MAGIC = Buffer.from(magicOf('snapshot'), 'latin1');
const TRAILER_MAGIC = Buffer.from('CEND', 'latin1');
const FIXED_BYTES = 32;
export const TRAILER_BYTES = 20;
/** A configuration lists only a few nodes, so a longer header means damage. */
export const HEADER_BYTES_MAX = 1_048_576;
const READ_BYTES = 1_048_576;

/** Layout of a snapshot file whose header and trailer are valid. */
export interface SnapshotShape {
  readonly metadata: SnapshotMetadata;
  readonly contentStart: number;
  readonly contentBytes: number;
  readonly contentChecksum: number;
  readonly fileBytes: number;
}

export function snapshotName(metadata: SnapshotMetadata): string {
  return `${String(metadata.index).padStart(16, '0')}-${metadata.term}.snapshot`;
}

/** The position in a snapshot's file name; null for any other file. */
export function snapshotPosition(name: string): { index: LogIndex; term: Term } | null {
  const match = /^(\d{16})-(\d+)\.snapshot$/.exec(name);
  return match === null ? null : { index: Number(match[1]), term: Number(match[2]) };
}

export function encodeSnapshotHeader(metadata: SnapshotMetadata): Buffer {
  const configuration = encodeConfiguration(metadata.configuration);
  const header = Buffer.alloc(FIXED_BYTES + configuration.length);
  header.set(MAGIC, 4);
  header.writeUInt32LE(header.length, 12);
  writeInteger(header, metadata.index, 16);
  writeInteger(header, metadata.term, 24);
  header.set(configuration, FIXED_BYTES);
  header.writeUInt32LE(crc32(header.subarray(4)), 0);
  return header;
}

export function encodeSnapshotTrailer(contentBytes: number, contentChecksum: number): Buffer {
  const trailer = Buffer.alloc(TRAILER_BYTES);
  writeInteger(trailer, contentBytes, 0);
  trailer.writeUInt32LE(contentChecksum, 8);
  trailer.set(TRAILER_MAGIC, 12);
  trailer.writeUInt32LE(crc32(trailer.subarray(0, 16)), 16);
  return trailer;
}

/** Reads header and trailer. Throws DamagedSnapshotError and any error of the file. */
export async function readSnapshotShape(file: DiskFile, path: string): Promise<SnapshotShape> {
  const fileBytes = await file.sizeBytes();
  const fixed = await readPart(file, path, 0, Buffer.alloc(FIXED_BYTES));
  const headerBytes = fixed.readUInt32LE(12);
  if (MAGIC.compare(fixed, 4, 12) !== 0 || headerBytes < FIXED_BYTES || headerBytes > HEADER_BYTES_MAX) {
    throw new DamagedSnapshotError(path, 'it is not a snapshot of this version');
  }
  const header = await readPart(file, path, 0, Buffer.alloc(headerBytes));
  if (crc32(header.subarray(4)) !== header.readUInt32LE(0)) {
    throw new DamagedSnapshotError(path, 'its header has a wrong checksum');
  }
  const trailer = await readPart(file, path, fileBytes - TRAILER_BYTES, Buffer.alloc(TRAILER_BYTES));
  const contentBytes = readInteger(trailer, 0);
  if (crc32(trailer.subarray(0, 16)) !== trailer.readUInt32LE(16)) {
    throw new DamagedSnapshotError(path, 'its trailer has a wrong checksum');
  }
  if (headerBytes + contentBytes + TRAILER_BYTES !== fileBytes) {
    throw new DamagedSnapshotError(
      path,
      `its size of ${fileBytes} bytes does not match a content of ${contentBytes} bytes`,
    );
  }
  const configuration = decodeConfiguration(header.subarray(FIXED_BYTES));
  if (configuration === null) throw new DamagedSnapshotError(path, 'its configuration cannot be read');
  return {
    metadata: { index: readInteger(header, 16), term: readInteger(header, 24), configuration },
    contentStart: headerBytes,
    contentBytes,
    contentChecksum: trailer.readUInt32LE(8),
    fileBytes,
  };
}

/** Reads the content in pieces, each valid during its visit, and verifies its checksum. Throws DamagedSnapshotError. */
export async function verifySnapshotContent(
  file: DiskFile,
  path: string,
  shape: SnapshotShape,
  visit: (piece: Buffer) => void,
): Promise<void> {
  // Not through `snapshotContent`: its longer chain of promises would change every simulated run that reads a snapshot.
  let checksum = 0;
  for (const [position, target] of contentRanges(shape)) {
    const piece = await readPart(file, path, position, target);
    checksum = crc32(piece, checksum);
    reportProgress();
    visit(piece);
  }
  checkContent(path, shape, checksum);
}

/** The same pieces for a caller that has to wait between them. Throws DamagedSnapshotError after the last one. */
export async function* snapshotContent(
  file: DiskFile,
  path: string,
  shape: SnapshotShape,
): AsyncGenerator<Buffer, void, undefined> {
  let checksum = 0;
  for (const [position, target] of contentRanges(shape)) {
    const piece = await readPart(file, path, position, target);
    checksum = crc32(piece, checksum);
    reportProgress();
    yield piece;
  }
  checkContent(path, shape, checksum);
}

/** The position of each piece, and the buffer for it, which is reused. */
function* contentRanges({ contentBytes, contentStart }: SnapshotShape): Iterable<readonly [number, Buffer]> {
  const buffer = Buffer.allocUnsafeSlow(Math.min(READ_BYTES, contentBytes));
  for (let offset = 0; offset < contentBytes; offset += READ_BYTES)
    yield [contentStart + offset, buffer.subarray(0, Math.min(READ_BYTES, contentBytes - offset))];
}

function checkContent(path: string, { contentChecksum }: SnapshotShape, checksum: number): void {
  if (checksum !== contentChecksum) throw new DamagedSnapshotError(path, 'its content has a wrong checksum');
}

/** Fills `target` and returns it. */
async function readPart(file: DiskFile, path: string, position: number, target: Buffer): Promise<Buffer> {
  const read = position < 0 ? 0 : await file.read(target, position);
  if (read !== target.length) throw new DamagedSnapshotError(path, 'it is truncated');
  return target;
}
