/**
 * One write-ahead log for all Raft groups of a node, so that a turn costs one sync however many of them write. It is an ordinary
 * log whose entries carry theirs (`parts.ts`), so torn writes, damage and a full disk are handled as without shards.
 *
 * Each entry carries what all groups appended in one turn, so a damaged end puts every group into recovery.
 */
import { newConfiguration } from '../../../protocols/consensus/configuration.js';
import { invariant } from '../../../protocols/consensus/invariant.js';
import type { GroupId, LogIndex } from '../../../protocols/consensus/types.js';
import { DamagedLogError, isOutOfRoom } from '../errors.js';
import type { FileSystem } from '../files/file-system.js';
import type { GroupStorage, OpenedGroupLog } from '../group-log.js';
import { assertRecovered, EMPTY_LOG, type LogPosition } from '../log/log-checks.js';
import { WriteAheadLog, type WriteAheadLogOptions } from '../log/write-ahead-log.js';
import { forgetLoss, type Loss } from '../loss.js';
import { SnapshotFiles } from '../snapshots/snapshot-files.js';
import { encodeCheckpoint, partsOfCheckpoint } from './checkpoint.js';
import { GroupFolders } from './group-folders.js';
import { GroupImage, groupImages } from './group-images.js';
import { LogShare } from './log-share.js';
import { PartWriter, SHARED_TERM, SharedBarriers } from './part-writer.js';
import { emptyPart, type Part } from './parts.js';

export interface SharedLogOptions {
  readonly dataFolder: string;
  readonly fileSystem: FileSystem;
  /** The groups of a log that has none yet. */
  readonly firstGroups: readonly GroupId[];
  /** After their `onFailure`, promises that wait for the disk never settle. */
  logOptions(checkpoint: LogPosition | null): WriteAheadLogOptions;
  /** See `PartWriter`. */
  afterTurn(action: () => void): void;
  /** As for a log of its own, about the entries of the groups. They share one sync, which covers all that any of them has written. */
  readonly mustSync?: WriteAheadLogOptions['mustSync'];
}

export class SharedLog {
  /** A group is an image until its log is opened. */
  private readonly logs: Map<GroupId, GroupImage | LogShare>;
  private readonly folders: GroupFolders;

  private constructor(
    options: SharedLogOptions,
    private readonly writer: PartWriter,
    private readonly checkpoints: SnapshotFiles,
    images: ReadonlyMap<GroupId, GroupImage>,
  ) {
    this.logs = new Map(images);
    this.folders = new GroupFolders(options.fileSystem, options.dataFolder);
  }

  /** Throws the errors of `WriteAheadLog.open` and `SnapshotFiles.open`. The caller must hold the folder's lock. */
  static async open(options: SharedLogOptions): Promise<SharedLog> {
    const { dataFolder, fileSystem } = options;
    const checkpoints = await SnapshotFiles.open(`${dataFolder}/snapshots`, { fileSystem });
    const checkpoint = checkpoints.latest();
    const pieces: Buffer[] = [];
    if (checkpoint !== null) await checkpoints.read((piece) => pieces.push(Buffer.from(piece)));
    const content = Buffer.concat(pieces);
    const parts = checkpoint === null ? content : partsOfCheckpoint(content, `${dataFolder}/snapshots`);
    const barriers = options.mustSync && new SharedBarriers(options.mustSync);
    const { wal, recovered } = await WriteAheadLog.open(`${dataFolder}/log`, {
      ...options.logOptions(checkpoint),
      mustSync: barriers?.has,
    });
    const lastIndex = (checkpoint?.index ?? 0) + recovered.entries.length;
    const writer = new PartWriter(wal, lastIndex, options.afterTurn, barriers);
    const log = new SharedLog(
      options,
      writer,
      checkpoints,
      groupImages(parts, recovered.entries, `${dataFolder}/log`),
    );
    const { loss } = recovered;
    await log.folders.keepOnly(log.groups);
    // Nothing shows whose entries were lost. Each group recovers on its own, so each gets its own record.
    if (loss !== null) for (const group of log.groups) await log.folders.addLoss(group, loss);
    if (log.groups.length === 0) await log.create(options.firstGroups, loss);
    if (loss !== null) await forgetLoss(fileSystem, dataFolder);
    return log;
  }

  get groups(): readonly GroupId[] {
    return [...this.logs.keys()].sort((one, other) => one - other);
  }

  /** The newest entry of the shared log. */
  get lastIndex(): LogIndex {
    return this.writer.lastIndex;
  }

  /** The entries of the shared log up to here are given up. */
  get checkpointIndex(): LogIndex {
    return this.checkpoints.latest()?.index ?? 0;
  }

  /** See `GroupLog`. */
  get bytes(): number {
    return this.writer.wal.bytes;
  }

  get appendedBytes(): number {
    return this.writer.appendedBytes;
  }

  storageOf(group: GroupId): GroupStorage {
    const folder = this.folders.pathOf(group);
    return {
      folder,
      snapshotsFolder: folder,
      openLog: (snapshot) => this.openGroup(group, snapshot ?? EMPTY_LOG),
    };
  }

  /** Begins empty groups, all or none. The record of their loss is durable before they are. Throws DiskFailureError. */
  async create(groups: readonly GroupId[], loss: Loss | null): Promise<void> {
    invariant(!groups.some((group) => this.logs.has(group)), 'a group is created twice');
    await this.folders.prepare(groups, loss).catch(async (error: unknown) => {
      if (isOutOfRoom(error)) for (const group of groups) await this.folders.empty(group);
      throw error;
    });
    for (const group of groups) this.logs.set(group, new GroupImage(EMPTY_LOG));
    await this.writer.write(groups.map((group) => emptyPart(group, 'create')));
  }

  /** Deletes a group whose log and snapshots are closed. Throws DiskFailureError. */
  async drop(group: GroupId): Promise<void> {
    this.logs.delete(group);
    await this.writer.write([emptyPart(group, 'drop')]);
    await this.folders.empty(group);
  }

  /** See `GroupLog`. */
  beginSegment(): Promise<void> {
    this.writer.flush();
    return new Promise((resolve) => this.writer.wal.beginSegment(resolve));
  }

  /**
   * Deletes the segments that no group needs. What groups still need of the entries up to `sharedIndex` is written again first,
   * except for the groups in `spared`. Throws DiskFailureError.
   */
  async trim(sharedIndex: LogIndex, spared: readonly GroupId[] = []): Promise<void> {
    for (const [group, log] of this.logs)
      if (log instanceof LogShare && !spared.includes(group)) log.carryPast(sharedIndex);
    await this.writer.write([]);
    const needed = [...this.logs.values()].map(
      ({ places }) => places.oldest?.sharedIndex ?? Number.POSITIVE_INFINITY,
    );
    const index = Math.min(this.lastIndex, Math.min(...needed) - 1);
    if (index <= this.checkpointIndex) return;
    const content = encodeCheckpoint([...this.logs].map(([group, log]) => stateOf(group, log)));
    // Whatever has replaced the entries to be deleted, and all that the checkpoint says, must be durable before it.
    await this.writer.write([]);
    const metadata = { index, term: SHARED_TERM, configuration: newConfiguration([]) };
    if (await this.checkpoints.write(metadata, [content])) this.writer.wal.truncatePrefix(index);
  }

  checkDisk(): void {
    this.writer.wal.checkDisk();
  }

  /** Close the logs of the groups first. */
  async close(): Promise<void> {
    this.writer.flush();
    await this.writer.wal.close();
    await this.checkpoints.close();
  }

  private async openGroup(group: GroupId, snapshot: LogPosition): Promise<OpenedGroupLog> {
    const image = this.logs.get(group);
    invariant(image instanceof GroupImage, 'a group is opened twice, or does not exist');
    const outcome = image.connect(snapshot);
    if (outcome === 'gap') await this.giveUpEntries(group, image, snapshot);
    const loss = await this.folders.lossOf(group);
    const { end, entries, hardState, places } = image;
    assertRecovered(snapshot, entries, end ?? snapshot);
    const wal = new LogShare(
      group,
      this.writer,
      { hardState, end: end ?? snapshot, batchSequence: 0 },
      places,
    );
    wal.truncatePrefix(snapshot.index);
    if (outcome !== 'connected') wal.reset(snapshot, () => {});
    this.logs.set(group, wal);
    return { wal, recovered: { hardState, entries, loss } };
  }

  /** Only a lost end of the log explains a missing snapshot: it has said that the group was dropped. */
  private async giveUpEntries(group: GroupId, image: GroupImage, snapshot: LogPosition): Promise<void> {
    const loss = await this.folders.lossOf(group);
    const reason = `the entries of group ${group} after its snapshot at ${snapshot.index} are missing`;
    if (loss === null) throw new DamagedLogError(this.folders.pathOf(group), 0, reason);
    await this.folders.addLoss(group, { of: 'disk', reason });
    image.restartAt(snapshot);
  }
}

function stateOf(group: GroupId, log: GroupImage | LogShare): Part {
  const { hardState } = log instanceof LogShare ? log.state : log;
  return { ...emptyPart(group, 'covered'), hardState, reset: { index: log.releasedIndex, term: 0 } };
}
