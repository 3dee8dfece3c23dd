/**
 * Keeps a node's previous snapshot and the log since then: what the replica removes is moved to `PAST_FOLDER` instead. The replica
 * does not know of it. The past is expendable, so it goes after any error in that folder, and before the disk refuses anything.
 */
import { basename, dirname, join } from 'node:path';
import { errorMessage, systemErrorCode } from '../../base/errors/user-error.js';
import type { Log } from '../../base/host/log.js';
import { SerialQueue } from '../../base/host/serial-queue.js';
import { PAST_FOLDER } from '../../contracts/past/past.js';
import { isRoomCode } from './errors.js';
import type { DiskFile, Done, FileSystem } from './files/file-system.js';
import { ForwardingFile, forwardingTo } from './files/forwarding.js';
import type { MachineDisk } from './files/machine-disk.js';
import { SEGMENT_BYTES } from './log/open-log.js';
import { segmentNextIndex, segmentSequence } from './log/segment-header.js';
import { snapshotPosition } from './snapshots/snapshot-format.js';

/** The most that the log asks for before it accepts writes; see `SpareSegment`. */
const FREE_BYTES_MIN = 2 * SEGMENT_BYTES;

export const GIVEN_UP = 'deleted the key history to make room on the disk';

export interface PastOptions {
  readonly machine: MachineDisk;
  readonly dataFolder: string;
  /** The data folders of the other nodes. They usually share the disk, and a node that is idle or stopped does not notice that it is full. */
  readonly neighbours: readonly string[];
  readonly log: Log;
}

/** Never throws. Returns whether there was anything to delete. */
export async function deletePast(machine: MachineDisk, dataFolder: string): Promise<boolean> {
  const folder = join(dataFolder, PAST_FOLDER);
  const names = await machine.list(folder).catch(() => []);
  return machine.removeFolder(folder).then(
    () => names.length > 0,
    () => false,
  );
}

/** The same disk, for a replica that keeps its past. */
export async function keepingPast(disk: FileSystem, options: PastOptions): Promise<FileSystem> {
  const past = new PastFiles(disk, options);
  await past.tidy();
  const withRoom = <Result>(action: () => Promise<Result>): Promise<Result> =>
    action().catch(async (error: unknown) => {
      if (!lacksRoom(error)) throw error;
      await past.giveUp();
      return action();
    });
  return {
    ...forwardingTo(disk),
    open: async (path, mode) =>
      mode === 'create'
        ? new GrowingFile(await withRoom(() => disk.open(path, mode)), past)
        : disk.open(path, mode),
    rename: (from, to) => withRoom(() => disk.rename(from, to)),
    remove: (path) => (isPartOfPast(basename(path)) ? past.receive(path) : disk.remove(path)),
    freeBytes: (folder) => past.freeBytes(folder),
  };
}

class PastFiles {
  private readonly folder: string;
  /** Snapshots and segments arrive independently, and each change depends on what the folder has. */
  private readonly queue = new SerialQueue();

  constructor(
    private readonly disk: FileSystem,
    private readonly options: PastOptions,
  ) {
    this.folder = join(options.dataFolder, PAST_FOLDER);
  }

  /** A crash may have left files that are of no use. */
  tidy(): Promise<void> {
    return this.queue.run(() => this.prune().catch((error: unknown) => this.abandon(error)));
  }

  /** Afterwards, nothing is at `path`. Throws only what its removal would. */
  async receive(path: string): Promise<void> {
    await this.queue.run(async () => {
      let isMoved = false;
      try {
        // This creates the folder.
        await this.disk.list(this.folder);
        await this.disk.rename(path, join(this.folder, basename(path)));
        isMoved = true;
        await this.prune();
      } catch (error) {
        await this.abandon(error);
        if (!isMoved) await this.disk.remove(path);
      }
    });
    // The file may have been removed to make room.
    await this.freeBytes(dirname(path)).catch(() => {});
  }

  async freeBytes(folder: string): Promise<number> {
    const bytes = await this.disk.freeBytes(folder);
    if (bytes >= FREE_BYTES_MIN) return bytes;
    await this.giveUp();
    return this.disk.freeBytes(folder);
  }

  /** Never throws. The disks of the neighbours are measured without the faults of this node. */
  giveUp(): Promise<void> {
    const { dataFolder, log, machine, neighbours } = this.options;
    return this.queue.run(async () => {
      const folders = (await deletePast(machine, dataFolder)) ? [dataFolder] : [];
      for (const folder of neighbours) {
        const bytes = await machine.freeBytes(folder).catch(() => FREE_BYTES_MIN);
        if (bytes < FREE_BYTES_MIN && (await deletePast(machine, folder))) folders.push(folder);
      }
      if (folders.length > 0) log.warn({ folders }, GIVEN_UP);
    });
  }

  private async prune(): Promise<void> {
    const { dataFolder, machine } = this.options;
    const names = await machine.list(this.folder);
    if (names.length === 0) return;
    const needed = neededFiles(names, [
      ...(await machine.list(join(dataFolder, 'log'))),
      ...(await machine.list(join(dataFolder, 'snapshots'))),
    ]);
    // Oldest first, so that a crash leaves no gap.
    for (const name of names.filter(isPartOfPast).sort()) {
      if (!needed.includes(name)) await this.disk.remove(join(this.folder, name));
    }
  }

  private async abandon(error: unknown): Promise<void> {
    this.options.log.warn({ reason: errorMessage(error) }, 'could not keep the key history');
    await deletePast(this.options.machine, this.options.dataFolder);
  }
}

/** Those of the files in `past` that lead to the files in use: the newest snapshot and the segments since then, or none. */
function neededFiles(past: readonly string[], inUse: readonly string[]): readonly string[] {
  const snapshot = newestSnapshot(past);
  const segments = [...segmentsIn(past), ...segmentsIn(inUse)];
  const start = segments.findLastIndex((name) => segmentNextIndex(name) <= indexOf(snapshot) + 1);
  if (start === -1) return [];
  const chain = segments.slice(start);
  const first = segmentSequence(chain[0] ?? '') ?? 0;
  if (chain.some((name, at) => segmentSequence(name) !== first + at)) return [];
  // The segment began after the snapshot in use, so that was taken again with nothing new, and is its own predecessor.
  // Otherwise each such request would add an empty segment.
  const newest = segmentsIn(past).at(-1);
  if (newest !== undefined && segmentNextIndex(newest) > indexOf(newestSnapshot(inUse))) return [];
  return snapshot === undefined ? chain : [snapshot, ...chain];
}

function segmentsIn(names: readonly string[]): readonly string[] {
  return names.filter((name) => segmentSequence(name) !== null).sort();
}

function newestSnapshot(names: readonly string[]): string | undefined {
  return names.toSorted().findLast((name) => snapshotPosition(name) !== null);
}

function indexOf(snapshot: string | undefined): number {
  return snapshotPosition(snapshot ?? '')?.index ?? 0;
}

function isPartOfPast(name: string): boolean {
  return segmentSequence(name) !== null || snapshotPosition(name) !== null;
}

function lacksRoom(error: unknown): boolean {
  return isRoomCode(systemErrorCode(error) ?? '');
}

/** Only `write` makes a file longer. A failed sync is not repeated, because a second one could succeed without the data. */
class GrowingFile extends ForwardingFile {
  constructor(
    file: DiskFile,
    private readonly past: PastFiles,
  ) {
    super(file);
  }

  override write(data: Uint8Array, position: number, done: Done): void {
    this.file.write(data, position, (error) => {
      if (error === null || !lacksRoom(error)) done(error);
      else void this.past.giveUp().then(() => this.file.write(data, position, done));
    });
  }

  override sync(): Promise<void> {
    return this.file.sync().catch(async (error: unknown) => {
      if (lacksRoom(error)) await this.past.giveUp();
      throw error;
    });
  }
}
