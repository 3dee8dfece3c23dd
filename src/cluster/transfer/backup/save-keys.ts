/** Copies all keys of a running cluster to a file. */
import { crc32 } from 'node:zlib';
import { OutputBuffer } from '../../../base/bytes/output-buffer.js';
import type { NewFile } from '../../../base/output/new-file.js';
import { ArchiveWriter } from '../../../contracts/archive/archive-writer.js';
import { type ArchivedPiece, readRecords, writeRecord } from '../../../contracts/archive/record.js';
import type { Backend } from '../../api/backend.js';
import { fromServerClock, type MeasureClocks } from './clocks.js';
import type { KeyCopies, ShardMoment } from './copied-keys.js';

/** A new file, or a stream. */
export type BackupSink = Pick<NewFile, 'discard' | 'finish' | 'length' | 'write'>;

export interface EmptyCheck {
  /** Called before a file without keys gets its name. If it throws, an older file of that name stays. */
  readonly onEmpty?: (() => Promise<void> | undefined) | undefined;
}

/** What was saved, as `--json` prints it. */
export interface SavedKeys {
  readonly keys: number;
  /** The size of the file. */
  readonly bytes: number;
  /** The log entry up to which every write is included, and its term; null if the engine has no common log. */
  readonly index: number | null;
  readonly term: number | null;
  readonly savedAt: string;
  /** Only with shards, where each has its own log. */
  readonly shards?: readonly ShardMoment[];
}

/** `onProgress` gets the number of keys so far and the approximate total. */
export async function saveKeys(
  { engine, name, password, sharding }: Backend,
  copies: KeyCopies,
  clocks: MeasureClocks,
  file: BackupSink,
  { onEmpty, onProgress }: EmptyCheck & { onProgress(saved: number, about: number): void },
): Promise<SavedKeys> {
  const savedAt = new Date().toISOString();
  const copy = await copies.open();
  const { highestToken, index, keyCount, term } = copy.report;
  const writer = new ArchiveWriter(crc32);
  try {
    await file.write(
      writer.begin({
        cluster: name,
        engine,
        savedAt,
        index,
        term,
        ...(sharding ? { shards: sharding.shards } : {}),
        ...(password === null ? {} : { hadPassword: true }),
        ...(engine === 'etcd' && { hasWholeKeys: true }),
        ...(highestToken === null ? {} : { highestToken }),
      }),
    );
    for await (const piece of copy.pieces) {
      await file.write(writer.add(await onOwnClock(piece, clocks)));
      onProgress(writer.keyCount, keyCount);
    }
  } finally {
    copy.close();
  }
  const ending = await copy.ending?.();
  await file.write(writer.end(ending?.highestToken));
  if (writer.keyCount === 0) await onEmpty?.();
  await file.finish();
  return {
    keys: writer.keyCount,
    bytes: file.length,
    index,
    term,
    savedAt,
    ...(ending && { shards: ending.shards }),
  };
}

async function onOwnClock(piece: ArchivedPiece, clocks: MeasureClocks): Promise<ArchivedPiece> {
  // Usually the clocks agree, and the piece need not be decoded.
  if ((await clocks()) === null) return piece;
  const output = new OutputBuffer();
  for (const record of await fromServerClock(readRecords(piece.bytes), clocks)) writeRecord(output, record);
  return { ...piece, bytes: Buffer.concat(output.take()) };
}
