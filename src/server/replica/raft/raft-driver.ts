/**
 * Drives this node's Raft core: passes input to it and carries out its effects once per turn (`turns.ts`).
 */
import { carryOut, type EffectPorts } from '../../../protocols/consensus/drive.js';
import type { Effects } from '../../../protocols/consensus/effects.js';
import type { LogEntry, LogIndex, Term } from '../../../protocols/consensus/types.js';
import type { RaftCore } from '../../../protocols/raft/core.js';
import type { RaftMessage } from '../../../protocols/raft/messages.js';
import type { GroupLog } from '../../wal/group-log.js';
import type { Host } from '../host.js';
import { Queue } from '../queue.js';
import type { Turns } from '../turns.js';
import { Applier } from './applier.js';
import { DiskWatchdog } from './disk-watchdog.js';
import type { NodeShares } from './node-shares.js';
import type { EngineSettings, RaftEngine } from './raft-engine.js';
import type { SnapshotKeeper } from './snapshot-keeper.js';

/** What the driver needs in addition to the core. */
export interface DriverParts {
  readonly core: RaftCore;
  readonly wal: GroupLog;
  readonly engine: RaftEngine;
  readonly keeper: SnapshotKeeper;
  readonly host: Host;
  readonly shares: NodeShares;
  readonly turns: Turns;
  /** The core has recovered its lost data, and that data was passed to the disk. */
  recoveryEnded(): void;
}

export class RaftDriver {
  /** While this is set, the messages of the core are dropped. */
  isSilent = false;
  private cancelTick: (() => void) | null = null;
  private announcedCommit = 0;
  private readonly core: RaftCore;
  private readonly engine: RaftEngine;
  private readonly host: Host;
  private readonly applier: Applier;
  private readonly disk: DiskWatchdog;
  private diskHangs = false;
  /** Requests for a read index that wait until the entry which expires due keys is committed. */
  private readonly heldReads = new Queue<{ index: LogIndex; term: Term; message: RaftMessage }>();
  private tickIsDue = false;
  private tickedMs: number;
  private isAnnouncing = false;

  constructor(
    private readonly parts: DriverParts,
    private readonly times: EngineSettings,
  ) {
    const { core, engine, host, shares } = parts;
    this.core = core;
    this.engine = engine;
    this.host = host;
    this.disk = new DiskWatchdog(times.electionMs, times.requestMs);
    this.tickedMs = host.nowMs();
    this.applier = new Applier(host, engine, shares.applyMs);
  }

  /**
   * A tick is handled at the end of a turn, after all messages that have arrived, so a process that was
   * stalled reads its peers' messages before it can consider them lost.
   */
  start(): void {
    this.cancelTick = this.host.every(this.times.tickMs, () => {
      this.tickIsDue = true;
      this.parts.turns.wake();
    });
    this.parts.turns.wake();
  }

  stop(): void {
    this.parts.turns.stop();
    this.cancelTick?.();
  }

  /** A node whose disk hangs must stop sending, so that the others can replace it. */
  get maySend(): boolean {
    return !this.diskHangs && !this.isSilent;
  }

  step(message: RaftMessage): void {
    // Like a read on the leader, that of a follower must not see a key whose time was over before it began.
    const index = message.type === 'readIndex' ? this.engine.expireDueKeys() : 0;
    if (index > this.core.commitIndex) this.heldReads.push({ index, term: this.core.term, message });
    else this.deliver(message);
    this.parts.turns.wake();
  }

  /** A snapshot replaced the machine and covers all entries that were still to be applied. */
  machineReplaced(): void {
    this.applier.clear();
  }

  private deliver(message: RaftMessage): void {
    if (message.type === 'readIndex') this.host.steps.readQueued(message, this.core.readRound);
    this.core.step(message);
  }

  /** To the core, a held request is only a message that was slow. */
  private releaseReads(): void {
    const { core, heldReads } = this;
    for (let held = heldReads.first; held !== undefined; held = heldReads.first) {
      if (core.role === 'leader' && core.term === held.term && core.commitIndex < held.index) return;
      heldReads.shift();
      this.deliver(held.message);
    }
  }

  private tick(): void {
    const nowMs = this.host.nowMs();
    const passed = Math.round((nowMs - this.tickedMs) / this.times.tickMs);
    this.tickIsDue = false;
    this.disk.overlook(nowMs - this.tickedMs - this.times.heartbeatMs, nowMs);
    this.tickedMs = nowMs;
    this.diskHangs = this.disk.hangs(nowMs);
    this.core.tick(Math.max(1, passed));
    this.engine.tick();
    this.announceCommit();
  }

  /** The work of one turn. */
  turn(): void {
    if (this.tickIsDue) this.tick();
    this.releaseReads();
    this.engine.beforeEffects();
    this.applier.beginTurn();
    this.applyDue();
    while (this.core.hasEffects()) this.carryOut(this.core.takeEffects());
  }

  private carryOut(effects: Effects<RaftMessage>): void {
    // Recorded before any of the messages leave.
    this.host.steps.entries('committed', effects.committed);
    carryOut(effects, this.effectPorts);
    if (effects.committed.length > 0) this.announceSoon();
    this.applyDue();
  }

  /** Groups that share a node tick rarely, and their followers should not wait that long for a commit. */
  private announceSoon(): void {
    if (this.isAnnouncing || this.core.role !== 'leader') return;
    this.isAnnouncing = true;
    this.parts.shares.aheadOfTick(() => {
      this.isAnnouncing = false;
      this.engine.proposer.commitIsDue();
      this.parts.turns.wake();
    });
  }

  private applyDue(): void {
    if (this.applier.isDone) return;
    const applied = this.applier.applySlice();
    if (!this.applier.isDone) {
      this.host.workContinues?.();
      this.parts.turns.wake();
    }
    const last = applied.at(-1);
    if (last === undefined) return;
    this.host.steps.entries('applied', applied);
    this.core.applied(last.index);
    this.engine.applied(last.index);
    // Called after the core, because a new snapshot reads the last of these entries from it.
    this.parts.keeper.applied(applied, this.applier.busyMs);
  }

  private readonly effectPorts: EffectPorts<RaftMessage> = {
    send: (message) => {
      if (this.maySend) this.host.send(message.to, { type: 'raft', message });
    },
    persist: (persist) => {
      this.disk.began(bytesOf(persist.entries), this.host.nowMs());
      this.parts.wal.append(persist, () => {
        if (this.parts.turns.isStopped) return;
        this.disk.ended(this.host.nowMs());
        // The votes and acknowledgements that waited for this write leave before the next tick.
        this.diskHangs = false;
        this.host.steps.entries('entriesDurable', persist.entries);
        this.core.persisted(persist.sequence);
        this.parts.turns.wake();
      });
    },
    receiveSnapshotPiece: (piece) => this.parts.keeper.receive(piece),
    apply: (entries) => this.applier.add(entries),
    answerRead: (read) => this.engine.answerRead(read),
    refuseRead: (read) => this.engine.refuseRead(read),
    record: (event) => {
      this.host.record(event);
      this.engine.observe(event);
      if (event.type === 'recoveryEnded') this.parts.recoveryEnded();
    },
  };

  /** There are thousands of commits; one sample per tick is enough. */
  private announceCommit(): void {
    const commitIndex = this.core.commitIndex;
    if (commitIndex === this.announcedCommit) return;
    this.announcedCommit = commitIndex;
    this.host.record({ type: 'commitAdvanced', term: this.core.term, commitIndex });
  }
}

function bytesOf(entries: readonly LogEntry[]): number {
  let bytes = 0;
  for (const entry of entries) bytes += entry.dataBytes;
  return bytes;
}
