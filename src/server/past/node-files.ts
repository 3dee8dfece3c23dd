/**
 * Reads the snapshots and the log of a node that may be running, together with what it keeps for the past. It changes none of them and
 * takes no lock, so a file may move to the past, or disappear, at any time.
 */
import { basename, dirname, join } from 'node:path';
import { errorMessage, systemErrorCode } from '../../base/errors/user-error.js';
import { CLOCK_NOTES_FILE, type ClockNote, parseClockNotes } from '../../contracts/past/clock-notes.js';
import { PAST_FOLDER } from '../../contracts/past/past.js';
import type { EntryList } from '../../protocols/consensus/entry-list.js';
import { GROUP_ID } from '../../protocols/consensus/types.js';
import { type RestoredMachine, SnapshotLoader } from '../store/codec/snapshot-loader.js';
import { DamagedLogError, DamagedSnapshotError, DiskFailureError } from '../wal/errors.js';
import type { ReadOnlyFileSystem } from '../wal/files/file-system.js';
import type { MachineDisk } from '../wal/files/machine-disk.js';
import { WholeEntries } from '../wal/log/kept-entries.js';
import type { LogPosition } from '../wal/log/log-checks.js';
import { recoverSegments } from '../wal/log/recovery.js';
import { segmentNextIndex, segmentSequence } from '../wal/log/segment-header.js';
import { openSnapshot } from '../wal/snapshots/open-snapshot.js';
import { snapshotContent, snapshotPosition } from '../wal/snapshots/snapshot-format.js';

export interface SnapshotFile {
  readonly revision: number;
  readonly path: string;
}

/** The end of a log. It may have entries that are not committed. */
export interface LogTail {
  readonly entries: EntryList;
  readonly firstIndex: number;
  readonly end: LogPosition;
}

function inPast(path: string): string {
  return join(dirname(path), '..', PAST_FOLDER, basename(path));
}

/** Follows a file that was moved to the past after it was listed. */
function following(disk: MachineDisk): ReadOnlyFileSystem {
  return {
    ...disk,
    open: (path, mode) =>
      disk.open(path, mode).catch((error: unknown) => {
        if (systemErrorCode(error) !== 'ENOENT') throw error;
        return disk.open(inPast(path), mode);
      }),
  };
}

/**
 * Names the file and its damage, without the advice that these errors have for a node that cannot start. Null if the file is gone,
 * since a node may drop it at any time. `path` is what was being read.
 */
export function damageOf(disk: MachineDisk, error: unknown, path: string): string | null {
  const found = (file: string): string => (disk.exists(file) ? file : inPast(file));
  if (error instanceof DamagedLogError || error instanceof DamagedSnapshotError)
    return `${found(error.file)}: ${error.reason}`;
  if (!(error instanceof DiskFailureError)) return `${path}: ${errorMessage(error)}`;
  return systemErrorCode(error.cause) === 'ENOENT'
    ? null
    : `${found(error.file)}: ${errorMessage(error.cause)}`;
}

/** The paths in a subfolder and in the past, by name. The past is listed last, so a file that moves meanwhile is not missed. */
async function listWithPast(
  disk: MachineDisk,
  dataFolder: string,
  subfolder: string,
): Promise<ReadonlyMap<string, string>> {
  const paths = new Map<string, string>();
  for (const folder of [join(dataFolder, subfolder), join(dataFolder, PAST_FOLDER)]) {
    for (const name of await disk.list(folder).catch(() => [])) paths.set(name, join(folder, name));
  }
  return paths;
}

export async function listSnapshots(disk: MachineDisk, dataFolder: string): Promise<readonly SnapshotFile[]> {
  return [...(await listWithPast(disk, dataFolder, 'snapshots'))].flatMap(([name, path]) => {
    const position = snapshotPosition(name);
    return position === null ? [] : { revision: position.index, path };
  });
}

/** Gives the files that a node has now a second name under `target`, which can then be read like a data folder. */
export async function linkFiles(disk: MachineDisk, dataFolder: string, target: string): Promise<void> {
  const kinds = { snapshots: snapshotPosition, log: segmentSequence };
  for (const [subfolder, parseName] of Object.entries(kinds)) {
    for (const [name, path] of await listWithPast(disk, dataFolder, subfolder)) {
      if (parseName(name) === null) continue;
      await disk.makeFolder(join(target, subfolder));
      const linked = join(target, subfolder, name);
      if (!(await linkOrCopy(disk, path, linked))) await linkOrCopy(disk, inPast(path), linked);
    }
  }
  await linkOrCopy(disk, join(dataFolder, CLOCK_NOTES_FILE), join(target, CLOCK_NOTES_FILE));
}

/** Returns false if the file is gone. Some file systems, such as the shared folders of virtual machines, have no hard links. */
async function linkOrCopy(disk: MachineDisk, from: string, to: string): Promise<boolean> {
  try {
    await disk.link(from, to).catch(async (error: unknown) => {
      if (systemErrorCode(error) === 'EEXIST') return;
      await disk.copy(from, `${to}.part`);
      await disk.rename(`${to}.part`, to);
    });
    return true;
  } catch (error) {
    if (systemErrorCode(error) !== 'ENOENT') throw error;
    return false;
  }
}

export function readClockNotes(disk: MachineDisk, dataFolder: string): Promise<readonly ClockNote[]> {
  return disk.readText(join(dataFolder, CLOCK_NOTES_FILE)).then(parseClockNotes, () => []);
}

/** Throws if the file is missing or damaged. */
export async function loadSnapshot(
  disk: MachineDisk,
  { path }: SnapshotFile,
  onProgress: (share: number) => void,
): Promise<RestoredMachine> {
  const { file, shape } = await openSnapshot(following(disk), path);
  try {
    const loader = new SnapshotLoader();
    let bytes = 0;
    for await (const piece of snapshotContent(file, path, shape)) {
      loader.add(piece);
      bytes += piece.length;
      onProgress(bytes / shape.contentBytes);
    }
    return loader.finish();
  } finally {
    await file.close();
  }
}

/** Null if the node has no log, or no longer has the entry after `index`. Throws if a segment is missing or damaged. */
export async function readLogAfter(
  disk: MachineDisk,
  dataFolder: string,
  index: number,
  onRead: (bytes: number) => void,
): Promise<LogTail | null> {
  const paths = await listWithPast(disk, dataFolder, 'log');
  const names = [...paths.keys()].filter((name) => segmentSequence(name) !== null).sort();
  // When that segment began, the log had no entry after `index`, so earlier segments have none that still counts.
  const first = names.findLastIndex((name) => segmentNextIndex(name) <= index + 1);
  if (first < 0) return null;
  const kept = new WholeEntries();
  const folder = join(dataFolder, 'log');
  const recovered = await recoverSegments(
    following(disk),
    folder,
    names.slice(first),
    GROUP_ID,
    kept,
    onRead,
  );
  if (recovered === null || recovered.image.firstIndex > index + 1) return null;
  return { entries: kept.entries, firstIndex: recovered.image.firstIndex, end: recovered.image.end };
}
