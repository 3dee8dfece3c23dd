/** Damages the end of a log on purpose: wipes the last fsynced batch, from some point in it. */
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { readDurableMark } from './log/durable-mark.js';
import { decodeSegmentHeader, segmentSequence } from './log/segment-header.js';

/** `part` is the share of the batch to keep, from 0 to less than 1. False if the log does not end with an fsynced batch. */
export function wipeLastBatch(logFolder: string, part: number): boolean {
  const newest = readdirSync(logFolder)
    .filter((name) => segmentSequence(name) !== null)
    .sort()
    .at(-1);
  if (newest === undefined) return false;
  const path = join(logFolder, newest);
  const bytes = readFileSync(path);
  const header = decodeSegmentHeader(bytes);
  const mark = typeof header === 'string' ? null : readDurableMark(bytes, header.salt);
  if (mark === null || mark.start === mark.end) return false;
  // A killed node may have written one more batch. If that stayed, the damage would not be at the end.
  bytes.fill(0, mark.start + Math.floor(part * (mark.end - mark.start)));
  writeFileSync(path, bytes, { flag: 'r+' });
  return true;
}
