/**
 * Keeps the shared log short. Once it has grown enough, every group with something new takes a snapshot, one after the other.
 * The log before that is deleted a while later, so that followers which are only slightly behind need no snapshot.
 */
import { ErrorReply } from '../../../../base/resp/reply.js';
import type { SnapshotReport } from '../../../../contracts/report/snapshot-report.js';
import type { LogIndex } from '../../../../protocols/consensus/types.js';
import { isOutOfRoom } from '../../../wal/errors.js';
import type { SharedLog } from '../../../wal/shared/shared-log.js';
import { snapshotIsBusy } from '../../contract/error-replies.js';
import type { Host } from '../../contract/host.js';
import type { RaftReplica } from '../raft/raft-replica.js';

/** Replicas leave a node one after the other, and a new snapshot would interrupt the sending of an older one. */
const QUIET_MS = 1000;
/** Of the size at which the log is trimmed anyway. A smaller log is not worth the snapshots. */
const RECLAIMED_SHARE_MIN = 1 / 16;

export class LogTrimmer {
  /** `appendedBytes` of the log when the last snapshots began. */
  private sinceBytes: number;
  /** The entry of the shared log that the snapshots cover; null if the log before it is deleted. */
  private coveredIndex: LogIndex | null = null;
  /** Since when the log has entries to get rid of although it may never grow: of a group that left, or of earlier runs. */
  private wasteMs: number | null;
  private isBusy = false;
  private isStopped = false;

  constructor(
    private readonly log: SharedLog,
    private readonly groups: () => readonly RaftReplica[],
    private readonly host: Pick<Host, 'failed' | 'log' | 'nowMs'>,
    private readonly snapshotLogBytes: number,
  ) {
    // The groups have applied nothing yet, so snapshots taken now would cover none of a long log.
    const isLong = log.bytes >= snapshotLogBytes;
    this.sinceBytes = isLong ? 0 : -log.bytes;
    this.wasteMs = isLong ? host.nowMs() : null;
  }

  /** A group has left this node. Its entries have to go, too, even if the log never grows again. */
  groupDropped(): void {
    if (this.log.bytes >= RECLAIMED_SHARE_MIN * this.snapshotLogBytes) this.wasteMs = this.host.nowMs();
  }

  /** Whether later ticks have work even if the log does not grow. */
  get isWaiting(): boolean {
    return this.isBusy || this.wasteMs !== null;
  }

  tick(): void {
    if (this.isReclaimDue()) {
      this.wasteMs = null;
      this.take(() => {});
    }
    const grownBytes = this.log.appendedBytes - this.sinceBytes;
    if (this.isBusy || grownBytes < this.snapshotLogBytes / 2) return;
    // It grows with the data, so that large shards are not rewritten after little new log.
    const snapshotBytes = this.groups().reduce((bytes, { keeper }) => bytes + keeper.lastSnapshotBytes, 0);
    const share = grownBytes / Math.max(this.snapshotLogBytes, snapshotBytes);
    const { coveredIndex } = this;
    if (coveredIndex !== null && share >= 0.5) this.begin(() => this.trim(coveredIndex));
    else if (share >= 1) this.begin(() => this.takeSnapshots());
  }

  /** Takes snapshots now, and deletes the log that they cover. The index in the report is one of the shared log. */
  take(answer: (taken: SnapshotReport | ErrorReply) => void): void {
    if (this.isBusy) answer(snapshotIsBusy());
    else this.begin(async () => answer(await this.takeNow()));
  }

  stop(): void {
    this.isStopped = true;
  }

  private isReclaimDue(): boolean {
    if (this.isBusy || this.wasteMs === null || this.host.nowMs() - this.wasteMs < QUIET_MS) return false;
    // A group without a leader cannot apply its log, and one that is recovering may be busy with a snapshot of its leader.
    return this.groups().every(
      ({ core }) => core.leader !== null && core.lost === null && core.snapshotsSent().length === 0,
    );
  }

  private async takeNow(): Promise<SnapshotReport | ErrorReply> {
    const { log } = this;
    const logBytesBefore = log.bytes;
    const index = log.lastIndex;
    await log.beginSegment();
    for (const group of this.groups()) {
      if (!this.isOpen(group)) continue;
      const taken = await new Promise((resolve) => group.keeper.take(resolve));
      if (taken instanceof ErrorReply && this.isOpen(group)) return taken;
    }
    this.sinceBytes = log.appendedBytes;
    await this.trim(index);
    return { index, logBytesBefore, logBytesAfter: log.bytes };
  }

  private async takeSnapshots(): Promise<void> {
    this.sinceBytes = this.log.appendedBytes;
    this.coveredIndex = this.log.lastIndex;
    for (const group of this.groups()) if (this.isOpen(group)) await group.keeper.writeIfNew();
  }

  private async trim(coveredIndex: LogIndex): Promise<void> {
    this.coveredIndex = null;
    if (this.isStopped) return;
    for (const { keeper } of this.groups()) keeper.compact();
    // The next snapshot of such a group frees its entries. Writing them again could take as long as the whole log has taken.
    // But without syncs, a group that has no majority can take none.
    const spared = this.groups().filter(
      ({ core, keeper }) => core.appliedIndex > core.snapshotIndex && !keeper.lacksBarrier,
    );
    try {
      await this.log.trim(
        coveredIndex,
        spared.map(({ groupId }) => groupId),
      );
    } catch (error) {
      if (!isOutOfRoom(error)) throw error;
      this.host.log.warn({}, 'disk full: could not shorten the log');
    }
  }

  private isOpen(group: RaftReplica): boolean {
    return !this.isStopped && this.groups().includes(group);
  }

  private begin(work: () => Promise<void>): void {
    this.isBusy = true;
    work().then(
      () => {
        this.isBusy = false;
      },
      (error: unknown) => {
        if (!this.isStopped) this.host.failed(error);
      },
    );
  }
}
