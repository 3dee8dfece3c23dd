/**
 * Drives this node's Raft core: passes input to it and carries out its effects once per turn (`batcher.ts`).
 */

import { carryOut, type EffectPorts } from '../../../../protocols/consensus/drive.js';
import type { Effects } from '../../../../protocols/consensus/effects.js';
import type { LogEntry } from '../../../../protocols/consensus/types.js';
import type { RaftCore } from '../../../../protocols/raft/core.js';
import type { RaftMessage, ReadIndex } from '../../../../protocols/raft/messages.js';
import { isQuickWrite } from '../../../store/long-commands.js';
import type { GroupLog } from '../../../wal/group-log.js';
import type { Host } from '../../contract/host.js';
import type { Turns } from '../../shared/batcher.js';
import { Ticker, ticksWithin } from '../../shared/ticker.js';
import { DiskWatchdog } from './disk-watchdog.js';
import { FollowerReads } from './follower-reads.js';
import type { EngineSettings, RaftEngine } from './raft-engine.js';
import { APPLY_MS, type GroupTicks, type NodeShares, type TickedGroup } from './raft-parts.js';
import type { SnapshotKeeper } from './snapshot-keeper.js';
import { StarvedPeers } from './starved-peers.js';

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

export class RaftDriver implements TickedGroup {
  /** While this is set, the messages of the core are dropped. */
  isSilent = false;
  readonly ticker: GroupTicks;
  private announcedCommit = 0;
  private readonly core: RaftCore;
  private readonly engine: RaftEngine;
  private readonly host: Host;
  private readonly applier: Applier;
  private readonly disk: DiskWatchdog;
  private diskHangs = false;
  readonly starvedPeers: StarvedPeers;
  private readonly followerReads: FollowerReads;
  private tickIsDue = false;
  private isHeartbeatDue = false;
  private tickedMs: number;
  private isAnnouncing = false;
  /** Whether requests were waiting at the last tick. */
  private hadRequests = false;

  constructor(
    private readonly parts: DriverParts,
    private readonly times: EngineSettings,
  ) {
    const { core, engine, host, shares } = parts;
    this.core = core;
    this.engine = engine;
    this.host = host;
    this.disk = new DiskWatchdog(host, times.electionMs, times.requestMs);
    this.starvedPeers = new StarvedPeers(core, host, times);
    this.tickedMs = host.nowMs();
    this.applier = new Applier(host, engine, shares.applyMs);
    this.followerReads = new FollowerReads(engine.clockEntries, {
      appliedIndex: () => core.appliedIndex,
      send: (response) => this.send(response),
      announceCommit: () => engine.proposer.announceCommit(),
    });
    this.ticker = shares.ticksOf?.(this) ?? new Ticker(host, times.tickMs, this, times.idleHeartbeatMs);
  }

  /**
   * A tick is handled at the end of a turn, after all messages that have arrived, so a process that was
   * stalled reads its peers' messages before it can consider them lost.
   */
  tickDue(): void {
    this.tickIsDue = true;
    this.parts.turns.wake();
  }

  get isResting(): boolean {
    return this.core.isResting;
  }

  heartbeatIsDue(): void {
    this.isHeartbeatDue = true;
  }

  quietTicks(): number {
    const { core } = this;
    if (
      this.tickIsDue ||
      !this.disk.isIdle ||
      !this.applier.isDone ||
      core.commitIndex !== this.announcedCommit
    )
      return 0;
    return Math.min(core.quietTicks, ticksWithin(this.engine.quietMs, this.times.tickMs));
  }

  passQuietly(ticks: number): void {
    this.tickedMs += ticks * this.times.tickMs;
    this.hadRequests = false;
    for (let left = ticks - this.core.skipSilence(ticks); left > 0; left -= 1) this.core.tick();
  }

  start(): void {
    this.ticker.start();
    this.parts.turns.wake();
  }

  stop(): void {
    this.parts.turns.stop();
    this.ticker.stop();
  }

  /** A node whose disk hangs must stop sending, so that the others can replace it. */
  get maySend(): boolean {
    return !this.diskHangs && !this.isSilent;
  }

  step(message: RaftMessage): void {
    this.ticker.catchUp();
    this.starvedPeers.received(message);
    if (message.type === 'readIndex') this.stepRead(message);
    else this.core.step(message);
    this.parts.turns.wake();
  }

  /** A snapshot replaced the machine and covers all entries that were still to be applied. */
  machineReplaced(): void {
    this.applier.clear();
  }

  private stepRead(message: ReadIndex): void {
    const { core } = this;
    const { leasedReadCount, readRound } = core;
    this.followerReads.asked();
    core.step(message);
    this.host.steps.readQueued(message, readRound, core.leasedReadCount > leasedReadCount);
  }

  private send(message: RaftMessage): void {
    if (!this.maySend) return;
    this.starvedPeers.sent(message.to, this.tickedMs);
    this.host.send(message.to, { type: 'raft', message });
  }

  private tick(): void {
    const nowMs = this.host.nowMs();
    const { idleHeartbeatMs = 0, tickMs } = this.times;
    // A leader's heartbeats follow the time that has passed, so a whole silence makes them due.
    const passed = this.isHeartbeatDue
      ? Math.ceil(idleHeartbeatMs / tickMs)
      : Math.round((nowMs - this.tickedMs) / tickMs);
    this.isHeartbeatDue = false;
    this.tickIsDue = false;
    this.tickedMs = nowMs;
    this.diskHangs = this.disk.hangs();
    if (this.starvedPeers.admitTick(nowMs)) this.core.tick(Math.max(1, passed));
    this.engine.tick();
    this.wakeForRequests();
    this.announceCommit();
  }

  /** Most requests are answered within a tick, and should not cost an idle cluster any heartbeats. */
  private wakeForRequests(): void {
    const { hasRequests } = this.engine;
    if (hasRequests && this.hadRequests) this.core.wake();
    this.hadRequests = hasRequests;
  }

  /** Passes on the ticks and requests that have arrived since the last turn. */
  collect(): void {
    const { locks, reads, router } = this.engine;
    this.ticker.catchUp();
    if (this.tickIsDue) this.tick();
    this.followerReads.release();
    locks.proposeDue();
    router.flush();
    reads.requestConfirmation();
  }

  /** The work of one turn. */
  turn(): void {
    this.engine.proposer.proposeDue();
    this.applier.beginTurn();
    this.applyDue();
    while (this.core.hasEffects()) this.carryOut(this.core.takeEffects());
    this.ticker.plan();
  }

  private carryOut(effects: Effects<RaftMessage>): void {
    // Recorded before any of the messages leave.
    this.host.steps.entries('committed', effects.committed);
    carryOut(effects, this.effectPorts);
    if (effects.committed.length > 0) {
      this.announceSoon();
      // The messages do not depend on what is applied next, and their receivers are waiting.
      if (effects.messages.length > 0) this.host.flush();
    }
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
    this.followerReads.release();
    // Called after the core, because a new snapshot reads the last of these entries from it.
    this.parts.keeper.applied(applied, this.applier.busyMs);
  }

  private readonly effectPorts: EffectPorts<RaftMessage> = {
    send: (message) => {
      if (message.type === 'readIndexResponse' && message.refused === null)
        this.followerReads.confirmed(message);
      else this.send(message);
    },
    persist: (persist) => {
      // The followers write to their disks while this node writes to its own.
      this.host.flush();
      this.disk.began(bytesOf(persist.entries));
      this.parts.wal.append(persist, () => {
        if (this.parts.turns.isStopped) return;
        this.disk.ended();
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

/** Reading the clock is not free, so up to this many quick entries share one reading. */
const QUICK_ENTRIES_MAX = 16;

/**
 * Applies committed entries in slices. A node that restarts with a long log commits all of it at once, and a single
 * entry may change very many keys. Applied in one go, they would delay heartbeats until the other nodes elect a new
 * leader.
 */
export class Applier {
  /** How long all slices have taken. */
  busyMs = 0;
  private entries: readonly LogEntry[] = [];
  private position = 0;
  /** When to stop in this turn; null if nothing was applied in it. */
  private deadlineMs: number | null = null;

  constructor(
    private readonly host: Pick<Host, 'nowMs'>,
    /** `apply` returns false if it must be called again to continue with the same entry. */
    private readonly machine: { apply(entry: LogEntry): boolean },
    /** How long it may apply entries in this turn. */
    private readonly budgetMs: () => number = () => APPLY_MS,
  ) {}

  get isDone(): boolean {
    return this.position === this.entries.length;
  }

  add(entries: readonly LogEntry[]): void {
    this.entries = this.isDone ? entries : [...this.entries.slice(this.position), ...entries];
    this.position = 0;
  }

  /** A turn begins: there is time to apply entries. */
  beginTurn(): void {
    this.deadlineMs = null;
  }

  /** Applies pending entries for as long as this turn may take, and returns them. */
  applySlice(): readonly LogEntry[] {
    const from = this.position;
    const startedMs = this.host.nowMs();
    const deadlineMs = this.deadlineMs ?? startedMs + this.budgetMs();
    this.deadlineMs = deadlineMs;
    if (startedMs >= deadlineMs) return [];
    for (let entry = this.entries[from]; entry !== undefined; entry = this.entries[this.position]) {
      const isApplied = this.machine.apply(entry);
      if (isApplied) this.position += 1;
      // The size of an entry does not tell how long it takes: a few bytes can ask for the digest of a huge value.
      const wasQuick = isApplied && isQuickWrite(entry.bytes, entry.end - entry.dataBytes, entry.end);
      if ((!wasQuick || this.position % QUICK_ENTRIES_MAX === 0) && this.host.nowMs() >= deadlineMs) break;
    }
    this.busyMs += this.host.nowMs() - startedMs;
    return from === 0 && this.isDone ? this.entries : this.entries.slice(from, this.position);
  }

  /** Drops pending entries, because a snapshot that includes them has replaced the machine. */
  clear(): void {
    this.entries = [];
    this.position = 0;
  }
}
