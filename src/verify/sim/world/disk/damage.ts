/** Damages synced data. Unlike a power loss, this can affect acknowledged data. */
import { PAST_FOLDER } from '../../../../contracts/past/past.js';
import { readDurableMark } from '../../../../server/wal/log/durable-mark.js';
import { decodeSegmentHeader, segmentSequence } from '../../../../server/wal/log/segment-header.js';
import type { SimulatedDisk } from './simulated-disk.js';

/**
 * Wipes the log from a random position in the last synced batch on. Returns false if there is no such batch.
 */
export function damageLastBatch(disk: SimulatedDisk, random: () => number): boolean {
  const path = newestSegment(disk);
  const content = path === null ? undefined : disk.names.get(path)?.current;
  if (path === null || content === undefined) return false;
  const bytes = Buffer.from(content);
  const header = decodeSegmentHeader(bytes);
  const mark = typeof header === 'string' ? null : readDurableMark(bytes, header.salt);
  if (mark === null || mark.start === mark.end) return false;
  const from = mark.start + Math.floor(random() * (mark.end - mark.start));
  const other = 0xff ^ bytes.readUInt8(from);
  bytes.fill(0, from).writeUInt8(other, from);
  disk.put(path, bytes);
  return true;
}

function newestSegment(disk: SimulatedDisk): string | null {
  const inUse = [...disk.names.keys()].filter((path) => !path.includes(`/${PAST_FOLDER}/`));
  const segments = inUse.filter((path) => segmentSequence(nameOf(path)) !== null).sort();
  return segments.at(-1) ?? null;
}

function nameOf(path: string): string {
  return path.slice(path.lastIndexOf('/') + 1);
}
