/**
 * A simulated node: the replica of a real node, running on virtual time, a simulated network and a simulated
 * disk. It can be killed, paused and slowed down, and can lose power.
 */

import type { Witness } from '../../../base/progress/timeouts.js';
import { groupOf, type ShardId } from '../../../contracts/shards/slots.js';
import type { ReplicaEvent } from '../../../contracts/trace/events.js';
import { membersOf } from '../../../protocols/consensus/quorum.js';
import {
  type Configuration,
  GROUP_ID,
  type GroupId,
  type NodeId,
  type Term,
} from '../../../protocols/consensus/types.js';
import type { Engine } from '../../../server/replica/contract/engine.js';
import type { Host } from '../../../server/replica/contract/host.js';
import type { NodeReplica } from '../../../server/replica/contract/node-replica.js';
import type { ReplicaMessage } from '../../../server/replica/contract/replica-message.js';
import type { RaftReplica } from '../../../server/replica/engines/raft/raft-replica.js';
import type { Interpreter } from '../../../server/store/commands/scripts/interpreter.js';
import {
  DamagedLogError,
  DamagedSnapshotError,
  DiskFailureError,
  LostWritesError,
} from '../../../server/wal/errors.js';
import type { FileSystem } from '../../../server/wal/files/file-system.js';
import type { Loss } from '../../../server/wal/loss.js';
import type { PlannedSharding } from '../plan.js';
import { ViolationError } from '../violation.js';
import { NodeClock } from './clock.js';
import { NodeStorage } from './disk/node-storage.js';
import { SimulatedDisk } from './disk/simulated-disk.js';
import type { EventQueue } from './event-queue.js';
import type { FrontEnd } from './front-end.js';
import { NodeFaults } from './node-faults.js';
import type { NodeProcess, Server } from './node-process.js';
import type { RandomStreams } from './random-streams.js';
import { groupsOf, type OpenReplica, replicaOf, type Sabotage, type SimulatedReplica } from './replicas.js';
import { simulatedHost } from './simulated-host.js';

const PROOF_CHANCE = 0.8;

export type ProcessChange =
  'started' | 'stopped' | 'killed' | 'lost power' | 'damaged' | 'paused' | 'resumed' | 'failed';

/** What a node needs from the simulation. */
export interface NodePorts {
  readonly queue: EventQueue;
  readonly random: RandomStreams;
  readonly interpreter?: Interpreter;
  readonly witness?: Witness;
  /** See `Plan`. */
  readonly sleeps?: boolean | undefined;
  /** See `SimulatedEngine`. */
  readonly recoversFrom: readonly Loss['of'][];
  readonly sharding?: PlannedSharding | undefined;
  /** Whether the node has recovered in all its shards. */
  hasRecoveredShards?(node: SimulatedNode): boolean;
  /** Returns false if there is no connection. */
  send(from: NodeId, to: NodeId, message: ReplicaMessage): boolean;
  record(node: NodeId, event: ReplicaEvent): void;
  /** Called when a process is ready for clients. */
  openFrontEnd?(engine: Engine, host: Host): FrontEnd;
  /** Without it, the node has no connections. */
  openServer?(
    node: SimulatedNode,
    process: NodeProcess,
    host: ReturnType<typeof simulatedHost>,
  ): Server | undefined;
  /** Called when an operation of the disk has ended, which continues a chain of promises. */
  diskAnswered?(): void;
  /** Called after each step of the node. */
  stepped(node: SimulatedNode): void;
  changed(node: SimulatedNode, change: ProcessChange, why: string): void;
  violated(error: ViolationError): void;
}

/** One process of the node. A new process shares no memory with an old one. */
interface Incarnation {
  replica: SimulatedReplica | null;
  frontEnd: FrontEnd | null;
  server: Server | undefined;
  /** Null unless it was told to stop. */
  afterExit: 'stays down' | 'starts again' | null;
  /** Actions that wait until the process is resumed. */
  readonly backlog: (() => void)[];
}

export class SimulatedNode {
  readonly clock: NodeClock;
  /** Delay of every action on this node. */
  slownessMs = 0;
  readonly faults: NodeFaults;
  readonly disk = new SimulatedDisk();
  readonly storage: NodeStorage;
  /** Spare nodes are not part of the cluster yet, and retired ones no longer. */
  isDeployed = false;
  /** That of the running process, or else of the last one. */
  lastReplica: SimulatedReplica | null = null;
  /** The last term that the running process, or else the last one, has led in each group. */
  ledTerms = new Map<GroupId, Term>();
  private incarnation: Incarnation | null = null;
  /** The actions that slowness has delayed may be due after it has ended. */
  private delayedUntilMs = 0;
  private paused = false;

  constructor(
    readonly id: NodeId,
    private readonly founders: Configuration,
    private readonly openReplica: OpenReplica,
    private readonly ports: NodePorts,
    private readonly sabotage: Sabotage = {},
  ) {
    this.clock = new NodeClock(() => ports.queue.nowMs);
    this.faults = new NodeFaults(ports.queue, this.clock, () =>
      this.plan(0, () => this.replica?.checkDisk()),
    );
    this.storage = new NodeStorage(id, this.disk, this.faults, {
      random: ports.random,
      isSharded: ports.sharding !== undefined,
      hasRecoveredShards: () => ports.hasRecoveredShards?.(this) ?? true,
      answered: () => ports.diskAnswered?.(),
      damaged: (what) => ports.changed(this, 'damaged', what),
    });
  }

  /** Null while the process is down or still reading its disk. */
  get replica(): SimulatedReplica | null {
    return this.incarnation?.replica ?? null;
  }

  /** Null until the replica has started. */
  get frontEnd(): FrontEnd | null {
    return this.incarnation?.frontEnd ?? null;
  }

  /** The replica of the metadata group if the engine is Raft, else null. */
  get raft(): RaftReplica | null {
    return replicaOf(this.replica, null);
  }

  get sharding(): PlannedSharding | undefined {
    return this.ports.sharding;
  }

  /** The members as this node last knew them. */
  get configuration(): Configuration {
    return this.lastReplica?.engine.configuration ?? this.founders;
  }

  get recoversFrom(): readonly Loss['of'][] {
    return this.ports.recoversFrom;
  }

  /** Whether it knows that it is a member for good. Paxos puts only chosen configurations into force. */
  get hasJoined(): boolean {
    const { raft, replica } = this;
    const configuration =
      replica?.engine.kind === 'paxos' ? replica.engine.configuration : raft?.core.committedConfiguration;
    return configuration !== undefined && membersOf(configuration).includes(this.id);
  }

  get isRunning(): boolean {
    return this.incarnation !== null;
  }

  get isLeaving(): boolean {
    return Boolean(this.incarnation?.afterExit);
  }

  get isPaused(): boolean {
    return this.paused;
  }

  /** Whether a real system would show the process as waiting for the processor. */
  get isStarved(): boolean {
    return (
      (this.slownessMs > 0 || this.ports.queue.nowMs < this.delayedUntilMs) && this.isRunning && !this.paused
    );
  }

  /** Makes the node a part of the run, and starts it. */
  deploy(): void {
    this.isDeployed = true;
    this.start();
  }

  /** Stops the node for good. */
  retire(): void {
    this.isDeployed = false;
    this.kill();
  }

  /** At its next start, the node takes what is newer from the disks of the others, and becomes the only voter. */
  continueAlone(others: readonly SimulatedNode[]): void {
    this.isDeployed = true;
    this.storage.survivesWith = others.map(({ storage }) => storage);
  }

  /** Does nothing if the process is running, or if the node is not deployed. A process that is leaving ends first. */
  start(): void {
    if (this.incarnation?.afterExit) this.incarnation.afterExit = 'starts again';
    if (this.incarnation !== null || !this.isDeployed) return;
    const incarnation: Incarnation = {
      replica: null,
      frontEnd: null,
      server: undefined,
      afterExit: null,
      backlog: [],
    };
    this.incarnation = incarnation;
    this.ledTerms = new Map();
    this.ports.changed(this, 'started', '');
    const { wrapDisk } = this.sabotage;
    const disk = this.storage.mount({
      isAlive: () => this.incarnation === incarnation,
      plan: (delayMs, action) => this.planIn(incarnation, delayMs, action),
      failed: (error) => this.failed(incarnation, error),
    });
    const plain = this.host(incarnation, wrapDisk?.(disk) ?? disk);
    incarnation.server = this.ports.openServer?.(this, this.processOf(incarnation), plain);
    const host = incarnation.server?.host ?? plain;
    const intactFolders = this.storage.survivesWith?.map(({ id }) => `/${id}`);
    this.openReplica(host, this.clock, intactFolders && { isSoleSurvivor: true, intactFolders })
      .then((replica) => {
        if (this.incarnation !== incarnation) return;
        if (this.storage.refusal === 'required')
          throw new ViolationError(
            'damage is noticed',
            `${this.id} started, although the manager finds its data damaged`,
          );
        this.storage.survivesWith = null;
        incarnation.replica = replica;
        this.lastReplica = replica;
        this.run(incarnation, () => {
          replica.start();
          incarnation.frontEnd = this.ports.openFrontEnd?.(replica.engine, host) ?? null;
          incarnation.server?.serve(replica);
        });
      })
      .catch((error: unknown) => this.failed(incarnation, error));
  }

  /** Drains first, if the node has connections. */
  stop(): void {
    const { incarnation } = this;
    if (!incarnation?.server || incarnation.frontEnd === null) this.kill();
    else if (incarnation.afterExit === null) {
      incarnation.afterExit = 'stays down';
      this.plan(0, () => incarnation.server?.stop());
    }
  }

  kill(): void {
    this.end('killed', '');
  }

  losePower(random = this.ports.random.of('power loss').next): void {
    this.end('lost power', '');
    this.disk.losePower(random);
  }

  /**
   * Restarts the node on the assumption that the end of its log held no acknowledged data, as an operator can
   * decide. This is correct unless the node was damaged.
   */
  acceptLoss(groups: readonly (ShardId | null)[] = this.groups): void {
    this.kill();
    this.storage.forgetTornEnds(groups);
    this.start();
  }

  pause(): void {
    if (this.incarnation === null || this.paused) return;
    this.paused = true;
    this.ports.changed(this, 'paused', '');
  }

  /** Runs the actions that were held back during the pause. */
  resume(): void {
    if (!this.paused) return;
    this.paused = false;
    const { incarnation } = this;
    if (incarnation === null) return;
    this.ports.changed(this, 'resumed', '');
    for (const action of incarnation.backlog.splice(0)) {
      this.ports.queue.after(0, () => this.run(incarnation, action));
    }
  }

  /** Runs `action` in the current process, unless that has ended by then. */
  plan(delayMs: number, action: () => void): void {
    if (this.incarnation !== null) this.planIn(this.incarnation, delayMs, action);
  }

  private planIn(incarnation: Incarnation, delayMs: number, action: () => void): void {
    if (this.slownessMs > 0)
      this.delayedUntilMs = Math.max(this.delayedUntilMs, this.ports.queue.nowMs + this.slownessMs);
    this.ports.queue.after(this.clock.toTrueMs(delayMs) + this.slownessMs, () =>
      this.run(incarnation, action),
    );
  }

  receive(from: NodeId, message: ReplicaMessage): void {
    const { incarnation } = this;
    if (incarnation === null) return;
    const take = (): void => incarnation.replica?.receive(from, message);
    if (this.slownessMs > 0) this.planIn(incarnation, 0, take);
    else this.run(incarnation, take);
  }

  loseConnection(peer: NodeId): void {
    const peers = this.incarnation?.server?.peers;
    if (peers) peers.reset(peer);
    else
      this.plan(0, () => {
        this.replica?.peerDown(peer);
        this.nodeReplica?.peerDisconnected?.(peer);
      });
  }

  /** The process of a peer has ended. Like a real node, this one may learn of that late, or not at all. */
  proveEnd({ ledTerms }: SimulatedNode, delayMsMax: number): void {
    const random = this.ports.random.of('proofs');
    if (random.chance(PROOF_CHANCE))
      this.plan(random.between(0, delayMsMax), () => {
        for (const [group, term] of ledTerms) this.nodeReplica?.leaderEnded?.(term, group);
      });
  }

  regainConnection(peer: NodeId): void {
    this.plan(0, () => this.replica?.peerUp(peer));
  }

  transferLeadership(target: NodeId): void {
    this.plan(0, () => {
      for (const shard of this.groups)
        replicaOf(this.replica, shard)?.engine.transferLeadership(target, () => {});
    });
  }

  /** The shards, and null for the metadata group. */
  get groups(): readonly (ShardId | null)[] {
    return groupsOf(this.sharding?.shards ?? 0);
  }

  /** The replica as the transport of a real node sees it. */
  private get nodeReplica(): NodeReplica | null {
    return this.replica;
  }

  private run(incarnation: Incarnation, action: () => void): void {
    if (this.incarnation !== incarnation) return;
    if (this.paused) {
      incarnation.backlog.push(action);
      return;
    }
    try {
      action();
      if (this.incarnation === incarnation) this.ports.stepped(this);
    } catch (error) {
      this.failed(incarnation, error);
    }
  }

  private processOf(incarnation: Incarnation): NodeProcess {
    return {
      plan: (delayMs, action) => this.planIn(incarnation, delayMs, action),
      run: (action) => this.run(incarnation, action),
      leave: () => {
        incarnation.replica = null;
        incarnation.frontEnd = null;
        if (this.incarnation === incarnation) this.ports.changed(this, 'stopped', '');
      },
      exit: () => {
        if (this.incarnation === incarnation) this.end(null, '');
      },
    };
  }

  /** `change` is null if the node has reported its stop. */
  private end(change: ProcessChange | null, why: string): void {
    const { incarnation } = this;
    if (incarnation === null) return;
    this.storage.processEnded();
    this.incarnation = null;
    this.paused = false;
    incarnation.server?.ended();
    if (change !== null) this.ports.changed(this, change, why);
    else if (incarnation.afterExit === 'starts again') this.start();
  }

  /** A failing disk ends the process, as on a real node. Any other error is a violation. */
  private failed(incarnation: Incarnation, error: unknown): void {
    if (this.incarnation !== incarnation) return;
    if (error instanceof ViolationError) this.ports.violated(error);
    else if (error instanceof DiskFailureError) this.end('failed', error.message);
    // A single-node cluster cannot recover lost data from other nodes, so an operator has to decide.
    else if (error instanceof LostWritesError) this.acceptLoss();
    else if (
      this.storage.refusal !== 'never' &&
      (error instanceof DamagedLogError || error instanceof DamagedSnapshotError)
    ) {
      this.end('failed', error.message);
      this.storage.damage('disk', () => 0);
      this.start();
    } else {
      const message = error instanceof Error ? `${error.name}: ${error.message}` : String(error);
      this.ports.violated(
        new ViolationError('no internal errors', `${this.id} failed with an internal error: ${message}`),
      );
    }
  }

  private host(incarnation: Incarnation, fileSystem: FileSystem): ReturnType<typeof simulatedHost> {
    const { clock, id, ports } = this;
    return simulatedHost({
      id,
      clock,
      fileSystem,
      random: ports.random,
      interpreter: ports.interpreter,
      witness: ports.witness,
      sleeps: ports.sleeps,
      plan: (delayMs, action) => this.planIn(incarnation, delayMs, action),
      send: (to, message) => this.incarnation === incarnation && ports.send(id, to, message),
      record: (event) => {
        if (this.incarnation !== incarnation) return;
        if (event.type === 'recoveryEnded' && event.shard === undefined) this.storage.noteRecovery();
        if (event.type === 'roleChanged' && event.to === 'leader')
          this.ledTerms.set(event.shard === undefined ? GROUP_ID : groupOf(event.shard), event.term);
        ports.record(id, event);
      },
      failed: (error) => this.failed(incarnation, error),
    });
  }
}
