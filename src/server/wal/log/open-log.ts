/** Opens a log for writing: recovers and checks everything first, and only then repairs it. */

import { dirname, join } from 'node:path';
import type { Log } from '../../../base/host/log.js';
import { EntryList } from '../../../protocols/consensus/entry-list.js';
import type { GroupId, HardState, LogEntry } from '../../../protocols/consensus/types.js';
import { BEGUN_FILE, checkLogIsNew, logHasExisted, recordLogExists } from '../begun.js';
import { type Clock, nodeClock } from '../clock.js';
import type { DiskFailureError } from '../errors.js';
import { attempt } from '../files/disk-attempt.js';
import type { FileSystem } from '../files/file-system.js';
import { nodeFileSystem } from '../files/node-file-system.js';
import { addLoss, type Loss, readLoss } from '../loss.js';
import { DurableMarkEncoder } from './durable-mark.js';
import { WholeEntries } from './kept-entries.js';
import {
  assertRecovered,
  EMPTY_LOG,
  INITIAL_HARD_STATE,
  type LogPosition,
  type LogState,
} from './log-checks.js';
import { connectToSnapshot, type RecoveredSegments, recoverSegments } from './recovery.js';
import { SegmentCatalog } from './segment-catalog.js';
import { SEGMENT_SUFFIX, TEMPORARY_SUFFIX } from './segment-header.js';
import { Segments } from './segments.js';
import type { SegmentsOptions } from './segments-options.js';
import { judgeTail, repairTail, type TailVerdict } from './tail.js';

export const SEGMENT_BYTES = 8 * 1024 * 1024;

export interface WriteAheadLogOptions {
  readonly groupId: GroupId;
  /**
   * The last entry of the newest durable snapshot, which the log has to connect to; null without a snapshot.
   */
  readonly snapshot: LogPosition | null;
  readonly log?: Log;
  readonly fileSystem?: FileSystem;
  readonly clock?: Clock;
  /**
   * Called once if the disk fails; the process must then end. No `done` is called afterwards. Without a handler, the error is
   * thrown.
   */
  readonly onFailure?: ((error: DiskFailureError) => void) | undefined;
  /** Default 8 MiB. */
  readonly segmentBytes?: number;
  /**
   * With this, an append counts as done once it is written, and is synced in the background. It still waits for the disk if it has a hard
   * state, no entries, or an entry for which this returns true. Ignored without a boot id, because a power loss could not be told from damage.
   */
  readonly mustSync?: ((entry: LogEntry) => boolean) | undefined;
}

/** The incomplete write that was cut off at the end of the newest segment. */
interface TornTail {
  readonly file: string;
  readonly offset: number;
  readonly bytes: number;
}

export interface RecoveredLog {
  readonly hardState: HardState;
  /** Consecutive, starting right after the snapshot. */
  readonly entries: EntryList;
  readonly tornTail?: TornTail;
  /** What this node may have acknowledged and lost, now or since an earlier start; null if nothing. */
  readonly loss: Loss | null;
}

export interface OpenedLog {
  readonly segments: Segments;
  readonly state: LogState;
  /** The position to reset the log to before use, because it does not match the snapshot. */
  readonly resetTo: LogPosition | null;
  readonly recovered: RecoveredLog;
}

/** `onFailure` receives later errors of background work. Throws DamagedLogError or DiskFailureError. */
export async function openLog(
  folder: string,
  options: WriteAheadLogOptions,
  onFailure: (error: unknown) => void,
): Promise<OpenedLog> {
  const fileSystem = options.fileSystem ?? nodeFileSystem;
  const names = await attempt(folder, 'read', () => fileSystem.list(folder));
  await removeUnfinished(fileSystem, folder, names);
  const kept = new WholeEntries();
  const { groupId } = options;
  const recovered = await recoverSegments(fileSystem, folder, names, groupId, kept);
  const bootId = await attempt(folder, 'read', () => fileSystem.bootId());
  if (options.mustSync !== undefined && bootId === null) {
    options.log?.warn({}, 'syncing every write, because this system does not tell when it has restarted');
  }
  const segmentsOptions: SegmentsOptions = {
    fileSystem,
    folder,
    clock: options.clock ?? nodeClock,
    groupId,
    segmentBytes: options.segmentBytes ?? SEGMENT_BYTES,
    bootId,
    isBackground: options.mustSync !== undefined && bootId !== null,
    catalog: recovered?.catalog ?? new SegmentCatalog(),
    log: options.log,
    onFailure,
  };
  return recovered === null
    ? beginLog(segmentsOptions, options.snapshot)
    : resumeLog(segmentsOptions, options, recovered, kept.entries);
}

async function beginLog(options: SegmentsOptions, snapshot: LogPosition | null): Promise<OpenedLog> {
  const { fileSystem, folder } = options;
  await checkLogIsNew(fileSystem, folder, snapshot);
  const parent = dirname(folder);
  const loss = await readLoss(fileSystem, parent);
  const state: LogState = { hardState: INITIAL_HARD_STATE, end: EMPTY_LOG, batchSequence: 1 };
  const segments = await Segments.begin(options, state);
  await recordLogExists(fileSystem, parent);
  return {
    segments,
    state,
    resetTo: null,
    recovered: { hardState: INITIAL_HARD_STATE, entries: new EntryList(), loss },
  };
}

/** Removes segments that were still being prepared when the node crashed. */
async function removeUnfinished(
  fileSystem: FileSystem,
  folder: string,
  names: readonly string[],
): Promise<void> {
  for (const name of names) {
    if (!name.endsWith(SEGMENT_SUFFIX + TEMPORARY_SUFFIX)) continue;
    const path = join(folder, name);
    await attempt(path, 'remove', () => fileSystem.remove(path));
  }
}

async function resumeLog(
  segmentsOptions: SegmentsOptions,
  options: WriteAheadLogOptions,
  recovered: RecoveredSegments,
  kept: EntryList,
): Promise<OpenedLog> {
  const { image, newest } = recovered;
  const { fileSystem, folder, bootId } = segmentsOptions;
  const dataFolder = dirname(folder);
  // A killed process may have left changes that this one sees and builds on, but that a power failure would undo.
  await attempt(dataFolder, 'sync', () => fileSystem.syncFolder(dataFolder));
  const names = await attempt(dataFolder, 'read', () => fileSystem.list(dataFolder));
  const verdict = judgeTail(newest, bootId, names.includes(BEGUN_FILE));
  const resetTo = connectToSnapshot(recovered, options.snapshot);
  const first = (options.snapshot ?? EMPTY_LOG).index + 1;
  if (resetTo === null) kept.dropFirst(Math.min(first - image.firstIndex, kept.length));
  const entries = resetTo === null ? kept : new EntryList();
  assertRecovered(options.snapshot ?? EMPTY_LOG, entries, resetTo ?? image.end);
  // Must be on disk before the tail is cut off: the next start could no longer detect the loss.
  const loss =
    verdict.loss === null
      ? await readLoss(fileSystem, dataFolder, names)
      : await addLoss(fileSystem, dataFolder, verdict.loss);
  const segments = await resumeSegments(segmentsOptions, recovered, verdict);
  const tornTail: TornTail = { file: newest.path, offset: newest.end, bytes: verdict.tornBytes };
  if (verdict.lostPower) {
    options.log?.warn(tornTail, 'the machine went down while this node ran: its last writes may be missing');
  } else if (tornTail.bytes > 0) {
    options.log?.warn(tornTail, 'cut off an incomplete write at the end of the log');
  }
  // The log was just migrated, or the node crashed right after creating its first segment.
  if (!(await logHasExisted(fileSystem, dataFolder))) await recordLogExists(fileSystem, dataFolder);
  return {
    segments,
    state: { hardState: image.hardState, end: image.end, batchSequence: image.batchSequence },
    resetTo,
    recovered: { hardState: image.hardState, entries, loss, ...(tornTail.bytes > 0 ? { tornTail } : {}) },
  };
}

async function resumeSegments(
  options: SegmentsOptions,
  { newest, older }: RecoveredSegments,
  verdict: TailVerdict,
): Promise<Segments> {
  const { fileSystem, folder, bootId } = options;
  const { path, header, lastBatchStart: start, end } = newest;
  const file = await attempt(path, 'open', () => fileSystem.open(path, 'modify'));
  const marks = new DurableMarkEncoder(header.salt, bootId, options.isBackground);
  await repairTail(newest, verdict, file, marks);
  await attempt(folder, 'sync', () => fileSystem.syncFolder(folder));
  return Segments.resume(options, { file, path, header, marks, start, end }, older);
}
