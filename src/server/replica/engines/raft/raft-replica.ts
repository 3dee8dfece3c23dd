/**
 * One Raft replica: disk, core, machine and engine. A node runs it in a process with real sockets; the
 * simulator runs the same code with virtual time, network and disk.
 *
 * Connections and clients are deliberately left out.
 */

import { isProxyName } from '../../../../contracts/members/proxy-name.js';
import { isQuorum, votersOf } from '../../../../protocols/consensus/quorum.js';
import { GROUP_ID, type GroupId, type NodeId, type Term } from '../../../../protocols/consensus/types.js';
import { RaftCore } from '../../../../protocols/raft/core.js';
import type { ProxyLeaseOptions, RaftOptions, RecoveredState } from '../../../../protocols/raft/options.js';
import { LostWritesError } from '../../../wal/errors.js';
import type { GroupStorage } from '../../../wal/group-log.js';
import { forgetLoss, type Loss } from '../../../wal/loss.js';
import type { Host } from '../../contract/host.js';
import type { GroupRole, NodeReplica } from '../../contract/node-replica.js';
import { APPLIED_QUESTION, type ReplicaMessage } from '../../contract/replica-message.js';
import { Turns } from '../../shared/batcher.js';
import { runOffline } from '../../shared/data-folder.js';
import { Barriers } from './background-sync.js';
import { HandOver } from './hand-over.js';
import { LogClock } from './log-clock.js';
import { RaftDriver } from './raft-driver.js';
import { type EngineSettings, RaftEngine } from './raft-engine.js';
import { type NodeShares, type RaftReplicaSettings, soleShares } from './raft-parts.js';
import { type RecoveredMachine, recoverMachine } from './recover-machine.js';
import { SharedMachine } from './shared-machine.js';
import { SnapshotKeeper } from './snapshot-keeper.js';
import { becomeSoleVoter } from './sole-voter.js';
import type { WriteRouter } from './writes/write-router.js';

/** Contexts of forwarded reads must differ between two runs of a node. */
const INCARNATIONS = 2 ** 47;

/** Creates the core of a replica; the simulator passes one with a planted bug. */
export type MakeRaftCore = (options: RaftOptions, recovered: RecoveredState) => RaftCore;

/** What a group gets from a node that runs several. */
export interface SharedNode {
  readonly storage: GroupStorage;
  readonly shares: NodeShares;
  readonly router: WriteRouter | null;
}

export class RaftReplica implements NodeReplica {
  readonly core: RaftCore;
  readonly engine: RaftEngine;
  readonly keeper: SnapshotKeeper;
  readonly shares: NodeShares;
  private readonly turns: Turns;
  private readonly driver: RaftDriver;
  private readonly leaving: HandOver;
  private readonly barriers = new Barriers((command, answer) => this.engine.write(command, answer));
  private forgetting: Promise<void> = Promise.resolve();

  private constructor(
    private readonly settings: RaftReplicaSettings,
    private readonly host: Host,
    private readonly machine: RecoveredMachine,
    makeCore: MakeRaftCore,
    node: SharedNode | undefined,
  ) {
    const { store, wal, state } = machine;
    this.core = makeCore(this.coreOptions(), state);
    this.turns = new Turns(
      host,
      () => this.driver.turn(),
      () => this.driver.collect(),
    );
    const { dataBytesMax = Number.POSITIVE_INFINITY } = settings;
    this.shares = node?.shares ?? soleShares(host, this.turns.wake, dataBytesMax);
    const sharedMachine = new SharedMachine(store, host);
    this.keeper = this.createKeeper(sharedMachine);
    const { core, keeper, shares, turns } = this;
    const clock = new LogClock(host);
    const times: EngineSettings = {
      tickMs: settings.tickMs,
      heartbeatMs: settings.raft.heartbeatTicks * settings.tickMs,
      idleHeartbeatMs: settings.idleHeartbeatMs,
      requestMs: settings.requestTimeoutMs,
      electionMs: settings.raft.electionTimeoutTicksMin * settings.tickMs,
      writeProtocol: settings.writeProtocol,
      lossReason: machine.loss?.reason ?? null,
    };
    this.engine = new RaftEngine(
      {
        core,
        store,
        wal,
        clock,
        dataBytesMax,
        shard: settings.shard,
        syncsInBackground: settings.syncsInBackground,
        host,
        shares,
        turns,
        machine: sharedMachine,
        snapshots: keeper,
        router: node?.router ?? null,
        catchUp: () => this.driver.ticker.catchUp(),
      },
      times,
    );
    const { engine } = this;
    const recoveryEnded = (): void => this.forgetLoss();
    this.driver = new RaftDriver({ core, wal, engine, keeper, host, shares, turns, recoveryEnded }, times);
    this.leaving = new HandOver(core, engine, host, turns);
  }

  /**
   * Recovers the state on disk. The replica does nothing before `start`. Throws the errors of the `wal` module.
   */
  static async open(
    settings: RaftReplicaSettings,
    host: Host,
    makeCore: MakeRaftCore = (options, recovered) => new RaftCore(options, recovered),
    node?: SharedNode,
  ): Promise<RaftReplica> {
    if (settings.isSoleSurvivor === true) await runOffline(host, (host) => becomeSoleVoter(settings, host));
    const machine = await recoverMachine(settings, host, node?.storage);
    const replica = new RaftReplica(settings, host, machine, makeCore, node);
    const { loss } = machine;
    if (loss !== null && isAlone(replica.core, loss)) throw new LostWritesError(loss.reason);
    return replica;
  }

  get groupId(): GroupId {
    return this.settings.groupId ?? GROUP_ID;
  }

  get formerMembers(): readonly NodeId[] {
    return this.core.committedConfiguration.removed;
  }

  get term(): Term {
    return this.core.term;
  }

  start(): void {
    const { core, machine, host } = this;
    const { term } = core;
    host.record({ type: 'nodeStarted', term, lastLogIndex: core.lastLogIndex });
    if (machine.loss !== null) {
      const { reason } = machine.loss;
      host.record({ type: 'recoveryStarted', term, reason });
      host.log.warn({ reason }, 'lost data: not voting until recovered from the cluster');
    }
    this.driver.start();
  }

  /** The first of the voters does it, so that no votes are split. If it is down, the others elect a leader as usual. */
  startFirstElection(isLinked: (peer: NodeId) => boolean): void {
    const { configuration, id, lastLogIndex, term } = this.core;
    const isNew = term === 0 && lastLogIndex === 0;
    // The only voter has no leader to wait for, even after a restart.
    const isAlone =
      this.core.role === 'follower' &&
      this.core.leader === null &&
      isQuorum(configuration, (voter) => voter === id);
    if (!(isNew || isAlone) || configuration.voters[0] !== id) return;
    if (!isQuorum(configuration, (voter) => voter === id || isLinked(voter))) return;
    this.core.startElection(isNew ? 'the cluster is new' : 'it is the only voter');
    this.turns.wake();
  }

  /** Sends heartbeats and repeats requests as a tick would, but leaves the election timer alone. */
  repeatMessages(): void {
    this.core.sendHeartbeats();
    this.engine.tick();
    this.turns.wake();
  }

  receive(from: NodeId, message: ReplicaMessage): void {
    const { proposer, replicaCounts, router } = this.engine;
    switch (message.type) {
      case 'raft':
        this.driver.step(message.message);
        return;
      case 'forward':
        this.driver.ticker.catchUp();
        proposer.writeForwarded(from, message);
        // Writes that have overtaken others cause no turn, and wait for a tick.
        this.driver.ticker.plan();
        return;
      case 'forwardReminder':
        proposer.remind(from, message);
        return;
      case 'forwardGap':
      case 'forwardReply':
        router.receive(from, message);
        return;
      case 'progressQuestion':
        if (message.requestId === APPLIED_QUESTION) this.leaving.asked(from);
        else replicaCounts.asked(from, message.term, message.requestId);
        return;
      case 'progressAnswer':
        if (message.requestId === APPLIED_QUESTION) {
          this.leaving.answered(from, message);
          replicaCounts.applied(from, message.commitIndex);
        } else replicaCounts.answered(message.term, message.requestId, message);
        return;
    }
  }

  noteActivity(peer: NodeId): void {
    this.driver.ticker.catchUp();
    this.core.noteActivity(peer);
    this.driver.starvedPeers.noteWork(peer);
    this.turns.wake();
  }

  activeGroups(): readonly GroupRole[] {
    return this.driver.maySend ? [{ groupId: this.groupId, leads: this.core.role === 'leader' }] : [];
  }

  noteAlive(peer: NodeId, { leads }: GroupRole): void {
    this.driver.ticker.catchUp();
    // A leader that has stepped down must not keep its former followers from electing another.
    if (leads !== (this.core.leader === peer)) return;
    this.core.noteAlive(peer);
    this.driver.starvedPeers.noteWork(peer);
  }

  peerUp(peer: NodeId): void {
    this.host.record({ type: 'peerUp', term: this.core.term, peer });
    this.engine.router.peerBack(peer);
  }

  peerDown(peer: NodeId): void {
    this.host.record({ type: 'peerDown', term: this.core.term, peer });
    this.engine.router.peerLost(peer);
    this.core.peerUnreachable(peer);
    this.turns.wake();
  }

  /** See `RaftCore.peerDisconnected` for `successor`. */
  peerDisconnected(peer: NodeId, successor?: NodeId): void {
    if (!this.core.usesAdaptiveHeartbeat) return;
    this.driver.ticker.catchUp();
    this.core.peerDisconnected(peer, successor);
    this.turns.wake();
  }

  leaderEnded(term: Term): void {
    this.driver.ticker.catchUp();
    this.core.leaderEnded(term);
    this.turns.wake();
  }

  /** A proxy with a lease learns only from an entry that keys are due earlier than it thinks, so that must not wait for a tick. */
  clockChanged(): void {
    if (this.core.role !== 'leader') return;
    this.expectInput();
    this.engine.clockEntries.proposeDue();
  }

  /** Call this before the core gets an input from outside this replica. A turn then carries out its effects. */
  expectInput(): void {
    this.driver.ticker.catchUp();
    this.turns.wake();
  }

  /** Requests may be waiting that have not passed through this replica, so it must not sleep over their ticks. */
  planTicks(): void {
    this.driver.ticker.plan();
  }

  checkDisk(): void {
    this.machine.wal.checkDisk();
  }

  handOver(isConnected: (peer: NodeId) => boolean, timeoutMs: number): Promise<void> {
    return this.leaving.run(isConnected, timeoutMs);
  }

  stop(): void {
    this.driver.stop();
    this.barriers.stop();
    this.engine.receipts.remove(this.engine.store);
  }

  async close(): Promise<void> {
    await this.machine.wal.close();
    await this.forgetting;
    await this.machine.snapshots.close();
  }

  /** The recovered data was passed to the disk before this, so it is durable once this is. */
  private forgetLoss(): void {
    const { core, driver, machine, host } = this;
    // The leader of a shard changes the voters as soon as it hears of the recovery. If a restart then undid the recovery, the
    // new voters might have no majority without this one, which it would need to recover again.
    driver.isSilent = core.configuration.mayRejoin === true && core.role !== 'leader';
    machine.wal.append({ sequence: 0, hardState: null, entries: [] }, () => {
      this.forgetting = forgetLoss(host.fileSystem, machine.folder).then(
        () => {
          driver.isSilent = false;
          host.log.info({}, 'recovered the lost data');
        },
        (error: unknown) => host.failed(error),
      );
    });
  }

  private coreOptions(): RaftOptions {
    const { settings, host, machine } = this;
    const elections = `elections of ${this.groupId}`;
    const { idleHeartbeatMs, leaseMs: durationMs, tickMs } = settings;
    const { machineMs: nowMs } = host;
    const proxies = settings.leasesToProxy === true ? proxyLeaseOptions(host) : undefined;
    return {
      ...settings.raft,
      lease: durationMs === undefined || nowMs === undefined ? undefined : { durationMs, nowMs, proxies },
      idleHeartbeatTicks: idleHeartbeatMs === undefined ? undefined : Math.ceil(idleHeartbeatMs / tickMs),
      id: settings.id,
      groupId: this.groupId,
      incarnation: 1 + Math.floor(host.random('incarnations') * INCARNATIONS),
      random: () => host.random(elections),
      readEntries: (from, to) => machine.wal.read(from, to),
      readSnapshotChunk: (index, offset, bytesMax) => machine.snapshots.readChunk(index, offset, bytesMax),
    };
  }

  private createKeeper(sharedMachine: SharedMachine): SnapshotKeeper {
    const { core, machine, settings, host } = this;
    return new SnapshotKeeper(
      {
        core,
        store: machine.store,
        machine: sharedMachine,
        wal: machine.wal,
        files: machine.snapshots,
        host,
        writeEmptyEntry: () => this.engine.write({ kind: 'clock' }, () => undefined),
        restored: (metadata) => {
          this.driver.machineReplaced();
          this.engine.restored(metadata);
        },
        turns: this.turns,
        barriers: settings.syncsInBackground ? this.barriers : undefined,
      },
      settings.snapshotLogBytes,
    );
  }
}

function proxyLeaseOptions(host: Host): ProxyLeaseOptions {
  return { includes: isProxyName, wallMs: () => host.wallMs() };
}

/**
 * No other node can vote or has the data that this node lost. A node without any data cannot judge that: it knows only
 * the founders, and others may have joined since. Its data is only given up if others have it.
 */
function isAlone({ configuration, id }: RaftCore, { of }: Loss): boolean {
  return of !== 'disk' && votersOf(configuration).every((voter) => voter === id);
}
