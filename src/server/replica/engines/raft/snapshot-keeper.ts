/**
 * Keeps the log short: writes a snapshot of the machine when the log has grown, and installs snapshots from
 * the leader.
 *
 * A snapshot is due when the log has grown by 64 MiB, or by the size of the last snapshot if that is larger. With shards,
 * `log-trimmer.ts` decides instead.
 *
 * A restart applies the log again, so a log that is slow to apply makes the restart slow. A snapshot is therefore also due once
 * the new entries have taken about two seconds to apply, for each 64 MiB of the threshold. This second rule applies only after
 * the log has grown by an eighth of the threshold.
 */

import type { ErrorReply } from '../../../../base/resp/reply.js';
import type { SnapshotReport } from '../../../../contracts/report/snapshot-report.js';
import type { SnapshotPiece } from '../../../../protocols/consensus/effects.js';
import { invariant } from '../../../../protocols/consensus/invariant.js';
import type { LogEntry, SnapshotMetadata } from '../../../../protocols/consensus/types.js';
import type { RaftCore } from '../../../../protocols/raft/core.js';
import { SnapshotLoader } from '../../../store/codec/snapshot-loader.js';
import type { Store } from '../../../store/store.js';
import { DamagedSnapshotError, isOutOfRoom } from '../../../wal/errors.js';
import type { GroupLog } from '../../../wal/group-log.js';
import type { SnapshotFiles } from '../../../wal/snapshots/snapshot-files.js';
import { snapshotFailed, snapshotIsBusy, snapshotNotSafe } from '../../contract/error-replies.js';
import type { Host } from '../../contract/host.js';
import { waitUntil } from '../../contract/node-replica.js';
import type { Turns } from '../../shared/batcher.js';
import { inSlices } from '../../shared/data-folder.js';
import type { Barriers } from './background-sync.js';
import type { SharedMachine } from './shared-machine.js';

const ROOM_RETRY_MS = 1000;
/** How long a requested snapshot waits for entries to be applied, and for a snapshot that is being written. */
const READY_MS_MAX = 2000;
const LOG_BYTES_PER_APPLY_MS = 32 * 1024;
const APPLY_THRESHOLD_MS_MIN = 2000;
/** On an overloaded machine every log is slow, and one snapshot after another would only add to the load. */
const EARLY_FACTOR_MAX = 8;

export interface SnapshotKeeperParts {
  readonly core: RaftCore;
  readonly store: Store;
  /** No snapshot begins while an entry is partly applied. */
  readonly machine: Pick<SharedMachine, 'isWhole'>;
  readonly wal: GroupLog;
  readonly files: SnapshotFiles;
  readonly host: Host;
  /** The machine was replaced; answer the requests that waited for this. */
  restored(metadata: SnapshotMetadata): void;
  writeEmptyEntry(): void;
  readonly turns: Pick<Turns, 'wake'>;
  /** Present if the log is synced in the background. */
  readonly barriers?: Pick<Barriers, 'commit'> | undefined;
}

export class SnapshotKeeper {
  private bytesSinceSnapshot = 0;
  private busyMs = 0;
  private busyMsAtSnapshot = 0;
  /** The size of the newest snapshot that was written or received. */
  lastSnapshotBytes = 0;
  isWriting = false;
  private installing = false;
  private replacing = false;
  private installation: Promise<void> = Promise.resolve();
  /** Why the last snapshot was thrown away, if its barrier was not committed. */
  private refusal: ErrorReply | null = null;
  private loggedDamage: DamagedSnapshotError | null = null;
  /** Durable, but the log is kept for a while, for followers that are only slightly behind. */
  private uncompacted: SnapshotMetadata | null = null;
  /** Whether the receipts in the newest snapshot may have values, which could be deleted ones. */
  private hasValuesInReceipts: boolean;

  constructor(
    private readonly parts: SnapshotKeeperParts,
    private readonly snapshotLogBytes: number,
  ) {
    this.hasValuesInReceipts = parts.store.receipts.hasValues;
    parts.files.onDamage((error) => {
      this.replaceDamaged(error).catch((failure: unknown) => parts.host.failed(failure));
    });
  }

  /** Counts applied entries and starts a snapshot when one is due. `busyMs` is how long all entries so far have taken. */
  applied(entries: readonly LogEntry[], busyMs: number): void {
    const { thresholdBytes } = this;
    for (const entry of entries) this.bytesSinceSnapshot += entry.dataBytes;
    this.busyMs = busyMs;
    const thresholdMs = Math.max(APPLY_THRESHOLD_MS_MIN, thresholdBytes / LOG_BYTES_PER_APPLY_MS);
    const byBytes = this.bytesSinceSnapshot / thresholdBytes;
    const byTime = Math.min((busyMs - this.busyMsAtSnapshot) / thresholdMs, EARLY_FACTOR_MAX * byBytes);
    const share = Math.max(byBytes, byTime);
    if (share >= 1 / 2) this.compact();
    if (share < 1 || !this.mayWrite) return;
    this.write().catch((error: unknown) => this.parts.host.failed(error));
  }

  /** Takes a snapshot now, and deletes the log that it covers, even if a follower still needs some of it. */
  take(answer: (taken: SnapshotReport | ErrorReply) => void): void {
    this.takeNow().then(answer, (error: unknown) => this.parts.host.failed(error));
  }

  /** Adds a piece of a snapshot from the leader; the last piece replaces the machine. */
  receive(piece: SnapshotPiece): void {
    const { receiver } = this.parts.files;
    if (piece.offset === 0) receiver.begin(piece.metadata);
    receiver.append(piece.offset, piece.data);
    if (!piece.done) return;
    this.installation = this.install(piece.metadata).catch((error: unknown) => this.parts.host.failed(error));
  }

  /** Writes a snapshot if there is something new and no other is under way. Keeps the log until `compact`. */
  async writeIfNew(): Promise<void> {
    const { core, files, store } = this.parts;
    if (core.snapshotIndex >= store.lastApplied) this.uncompacted ??= files.latest();
    else if (this.mayWrite && !this.cannotCommitBarrier) await this.write();
  }

  /** Whether the last snapshot was thrown away because its barrier was not committed, or the next one would be. */
  get lacksBarrier(): boolean {
    return this.refusal !== null || this.cannotCommitBarrier;
  }

  /** Resolves once no snapshot is being installed. */
  installed(): Promise<void> {
    return this.installation;
  }

  private async takeNow(): Promise<SnapshotReport | ErrorReply> {
    const { core, files, host, store, wal } = this.parts;
    const logBytesBefore = wal.bytes;
    await this.outdateValues();
    const { lastLogIndex } = core;
    await new Promise<void>((resolve) => wal.beginSegment(resolve));
    // Older segments can be deleted once a snapshot covers all of their entries.
    const isReady = (): boolean => this.mayWrite && store.lastApplied >= lastLogIndex;
    await waitUntil(isReady, READY_MS_MAX, host);
    if (!this.mayWrite) return snapshotIsBusy();
    const { lastApplied } = store;
    if (core.snapshotIndex >= lastApplied) this.uncompacted = files.latest();
    else if (!(await this.write())) {
      // A snapshot of the leader may have overtaken this one, and then covers all that was asked for.
      await this.installation;
      if (core.snapshotIndex < lastApplied)
        return this.refusal === null ? snapshotFailed() : snapshotNotSafe(this.refusal);
    }
    this.compact();
    return { index: core.snapshotIndex, logBytesBefore, logBytesAfter: wal.bytes };
  }

  /** Only a later entry allows another snapshot. So the log gets an empty one if the newest has values that the store has forgotten. */
  private async outdateValues(): Promise<void> {
    const { core, host, store } = this.parts;
    const isAhead = (): boolean => store.lastApplied > core.snapshotIndex;
    if (isAhead() || !this.hasValuesInReceipts || store.receipts.hasValues) return;
    this.parts.writeEmptyEntry();
    await waitUntil(isAhead, READY_MS_MAX, host);
  }

  private get cannotCommitBarrier(): boolean {
    return this.parts.barriers !== undefined && this.parts.core.leader === null;
  }

  private get mayWrite(): boolean {
    return this.parts.machine.isWhole && !this.isWriting && !this.installing;
  }

  /** Grows with the machine, so a large one is not rewritten after little new log. */
  private get thresholdBytes(): number {
    return Math.max(this.snapshotLogBytes, this.lastSnapshotBytes);
  }

  /** Returns false if the disk was full, the barrier was not committed, or no snapshot was needed. */
  private async write(): Promise<boolean> {
    const { core, store, files, host } = this.parts;
    invariant(this.mayWrite, 'a snapshot begins during another one, or within an entry');
    this.isWriting = true;
    this.bytesSinceSnapshot = 0;
    this.busyMsAtSnapshot = this.busyMs;
    const metadata = core.snapshotMetadataAt(store.lastApplied);
    const { hasValues } = store.receipts;
    let bytes = 0;
    const chunks = inSlices(store.snapshot('borrowed'), host, (chunkBytes) => {
      bytes += chunkBytes;
    });
    const written = await files.write(metadata, chunks, this.becomesSafe()).catch((error: unknown) => {
      if (!isOutOfRoom(error)) throw error;
      // Only the snapshot fails; the log is kept and no data is lost.
      host.log.warn({}, 'disk full: could not take a snapshot');
      return false;
    });
    this.isWriting = false;
    if (!written) return false;
    this.lastSnapshotBytes = bytes;
    this.hasValuesInReceipts = hasValues;
    this.uncompacted = metadata;
    core.snapshotTaken(metadata);
    host.record({ type: 'snapshotTaken', term: core.term, index: metadata.index, bytes });
    host.log.info({ index: metadata.index, bytes }, 'took a snapshot');
    return true;
  }

  /** Whether the entries that are applied now will survive a power failure; undefined if that is certain already. */
  private becomesSafe(): Promise<boolean> | undefined {
    const { barriers, host } = this.parts;
    this.refusal = null;
    return barriers?.commit().then((refusal) => {
      this.refusal = refusal;
      if (refusal !== null)
        host.log.warn(
          { reason: refusal.message },
          'could not take a snapshot: no majority has synced its log',
        );
      return refusal === null;
    });
  }

  /** The machine in memory is intact, so a new snapshot for followers is written from it. */
  private async replaceDamaged(error: DamagedSnapshotError): Promise<void> {
    const { host } = this.parts;
    if (this.loggedDamage !== error) {
      const { file, reason } = error;
      host.log.warn({ file, reason }, 'the snapshot on disk is damaged: taking a new one');
    }
    this.loggedDamage = error;
    if (!this.mayWrite || this.replacing) return;
    this.replacing = true;
    if (!(await this.write())) {
      await new Promise<void>((resolve) => host.after(ROOM_RETRY_MS, resolve));
    }
    this.replacing = false;
  }

  /** Drops the log that the newest snapshot covers. */
  compact(): void {
    const metadata = this.uncompacted;
    if (metadata === null) return;
    this.uncompacted = null;
    this.parts.core.compact(metadata);
    this.parts.wal.truncatePrefix(metadata.index);
  }

  private async install(metadata: SnapshotMetadata): Promise<void> {
    const { core, store, files } = this.parts;
    this.installing = true;
    try {
      if (await files.receiver.finish()) {
        const loader = new SnapshotLoader();
        this.lastSnapshotBytes = await files.read((piece) => loader.add(piece));
        store.replace(loader.finish());
        this.hasValuesInReceipts = store.receipts.hasValues;
        this.replaceLog(metadata);
      } else core.snapshotRejected(metadata);
    } catch (error) {
      await this.refuse(metadata, error);
    } finally {
      this.installing = false;
    }
    this.parts.turns.wake();
  }

  /** The leader sends the snapshot again: at once if it was damaged, after a while if the disk was full. */
  private async refuse(metadata: SnapshotMetadata, error: unknown): Promise<void> {
    const { core, host } = this.parts;
    if (error instanceof DamagedSnapshotError) {
      host.log.warn({ reason: error.reason }, 'rejected a damaged snapshot from the leader');
    } else if (isOutOfRoom(error)) {
      host.log.warn({}, 'disk full: could not save a snapshot from the leader');
      await new Promise<void>((resolve) => host.after(ROOM_RETRY_MS, resolve));
    } else throw error;
    core.snapshotRejected(metadata);
  }

  /** The core and the disk change in the same turn, because the core's next writes belong to the new log. */
  private replaceLog(metadata: SnapshotMetadata): void {
    const { core, wal, host } = this.parts;
    core.snapshotInstalled(metadata);
    if (core.lastLogIndex === metadata.index) wal.reset(metadata, () => {});
    else wal.truncatePrefix(metadata.index);
    this.uncompacted = null;
    this.bytesSinceSnapshot = 0;
    this.busyMsAtSnapshot = this.busyMs;
    host.log.info({ index: metadata.index }, 'caught up from a snapshot sent by the leader');
    this.parts.restored(metadata);
  }
}
