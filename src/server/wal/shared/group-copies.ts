/** Reads what the data folder of a node with shards has of each group. Changes nothing. */
import { join } from 'node:path';
import { decodeConfiguration } from '../../../protocols/consensus/configuration.js';
import type { EntryList } from '../../../protocols/consensus/entry-list.js';
import {
  type Configuration,
  EntryKind,
  GROUP_ID,
  type GroupId,
  type HardState,
  type SnapshotMetadata,
} from '../../../protocols/consensus/types.js';
import { attempt } from '../files/disk-attempt.js';
import type { ReadOnlyFileSystem } from '../files/file-system.js';
import { WholeEntries } from '../log/kept-entries.js';
import { EMPTY_LOG, type LogPosition } from '../log/log-checks.js';
import { connectToSnapshot, recoverSegments } from '../log/recovery.js';
import { peekSnapshot, snapshotIn } from '../snapshots/open-snapshot.js';
import { snapshotContent } from '../snapshots/snapshot-format.js';
import { partsOfCheckpoint } from './checkpoint.js';
import { groupFolder } from './group-folders.js';
import { type GroupImage, groupImages } from './group-images.js';

export interface GroupCopy {
  readonly hardState: HardState;
  readonly snapshot: SnapshotMetadata | null;
  /** Consecutive, starting right after the snapshot. */
  readonly entries: EntryList;
  readonly end: LogPosition;
  /** The newest one, committed or not; null while the first one is in force. */
  readonly configuration: Configuration | null;
}

/** Positive if a log that ends at `one` is more up to date (Raft, section 5.4.1). */
export function compareEnds(one: LogPosition, other: LogPosition): number {
  return one.term - other.term || one.index - other.index;
}

/** A copy whose entries do not reach back to its snapshot ends with that. Throws the errors of `SharedLog.open`. */
export async function readGroupCopies(
  fileSystem: ReadOnlyFileSystem,
  dataFolder: string,
): Promise<ReadonlyMap<GroupId, GroupCopy>> {
  const copies = new Map<GroupId, GroupCopy>();
  for (const [group, image] of await readImages(fileSystem, dataFolder)) {
    const snapshot = await snapshotIn(fileSystem, groupFolder(dataFolder, group));
    if (image.connect(snapshot ?? EMPTY_LOG) === 'gap') image.restartAt(snapshot ?? EMPTY_LOG);
    const { end, entries, hardState } = image;
    let configuration = snapshot?.configuration ?? null;
    for (const { data, kind } of entries) {
      if (kind === EntryKind.Configuration) configuration = decodeConfiguration(data);
    }
    copies.set(group, { hardState, snapshot, entries, end: end ?? EMPTY_LOG, configuration });
  }
  return copies;
}

/** The content of the newest snapshot in `folder`, if any. Each piece is valid until the next one is read. */
export async function* contentOfSnapshotIn(
  fileSystem: ReadOnlyFileSystem,
  folder: string,
): AsyncGenerator<Buffer, void, undefined> {
  const found = await peekSnapshot(fileSystem, folder);
  if (found === null) return;
  try {
    yield* snapshotContent(found.file, found.path, found.shape);
  } finally {
    await found.file.close();
  }
}

async function readImages(
  fileSystem: ReadOnlyFileSystem,
  dataFolder: string,
): Promise<ReadonlyMap<GroupId, GroupImage>> {
  const checkpoints = join(dataFolder, 'snapshots');
  const checkpoint = await snapshotIn(fileSystem, checkpoints);
  const pieces: Buffer[] = [];
  for await (const piece of contentOfSnapshotIn(fileSystem, checkpoints)) pieces.push(Buffer.from(piece));
  const content = Buffer.concat(pieces);
  const folder = join(dataFolder, 'log');
  const names = await attempt(folder, 'read', () => fileSystem.list(folder));
  const kept = new WholeEntries();
  const recovered = await recoverSegments(fileSystem, folder, names, GROUP_ID, kept);
  const isConnected = recovered !== null && connectToSnapshot(recovered, checkpoint) === null;
  const entries = isConnected
    ? [...kept.entries].filter(({ index }) => index > (checkpoint?.index ?? 0))
    : [];
  return groupImages(
    checkpoint === null ? content : partsOfCheckpoint(content, checkpoints),
    entries,
    folder,
  );
}
