/** Damages the end of a log on a real disk: wipes the last fsynced batch, from some point in it. */
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { readDurableMark } from '../../../src/server/wal/log/durable-mark.js';
import { decodeSegmentHeader, segmentSequence } from '../../../src/server/wal/log/segment-header.js';

/** `part` is the share of the batch to keep, from 0 to less than 1. */
export function wipeLastBatch(logFolder: string, part: number): void {
  const names = readdirSync(logFolder).filter((name) => segmentSequence(name) !== null);
  const path = join(logFolder, names.sort().at(-1) ?? 'no segment');
  const bytes = readFileSync(path);
  const header = decodeSegmentHeader(bytes);
  if (typeof header === 'string') throw new Error(`${path}: ${header}`);
  const mark = readDurableMark(bytes, header.salt);
  if (mark === null || mark.start === mark.end) throw new Error(`${path} has no batch`);
  bytes.fill(0, mark.start + Math.floor(part * (mark.end - mark.start)), mark.end);
  writeFileSync(path, bytes);
}
