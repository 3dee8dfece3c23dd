/**
 * The snapshot of a shared log. The groups have snapshots of their own, so it has only what else they would lose with the log
 * before it: that they exist, their hard state, and how far their snapshots reach. Its content is a magic and one part for each group.
 */
import { FORMATS, magicOf } from '../../../contracts/versions/formats.js';
import { refuseNewer } from '../../../contracts/versions/newer-format.js';
import { DamagedSnapshotError } from '../errors.js';
import { encodeParts, type Part, partBytes } from './parts.js';

export function encodeCheckpoint(parts: readonly Part[]): Buffer {
  const bytes = parts.reduce((sum, part) => sum + partBytes(part), 0);
  return Buffer.concat([Buffer.from(magicOf('sharedLog'), 'latin1'), encodeParts(parts, bytes)]);
}

/** The encoded parts. `folder` is named in errors. Throws DamagedSnapshotError or NewerFormatError. */
export function partsOfCheckpoint(content: Buffer, folder: string): Buffer {
  const { magic } = FORMATS.sharedLog;
  const found = content.toString('latin1', 0, magic.length + 1);
  if (!found.startsWith(magic))
    throw new DamagedSnapshotError(folder, 'it belongs to a cluster without shards');
  refuseNewer('sharedLog', folder, Number(found.at(-1)));
  return content.subarray(found.length);
}
