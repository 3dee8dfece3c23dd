/** One node of a cluster: starts and stops its replica, its peer connections and its client port. */

import { randomBytes } from 'node:crypto';
import { mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import { EventLoop } from '../../base/host/event-loop.js';
import { onProgress } from '../../base/progress/work-meter.js';
import { packageVersion } from '../../base/system/package-version.js';
import { addWitness, processScheduler } from '../../base/system/process-timeouts.js';
import {
  ETCD_FILE,
  FAULTS_FOLDER,
  type MemberAddress,
  type NodeConfiguration,
  VERSION_HOLD_FILE,
} from '../../contracts/configuration/configuration.js';
import type { FaultInForce } from '../../contracts/faults/saved-fault.js';
import { ClusterWitness } from '../../contracts/liveness/cluster-witness.js';
import { Generations } from '../../contracts/liveness/generations.js';
import { removeScriptFiles } from '../../contracts/liveness/script-files.js';
import { ENGINES, hasPast } from '../../contracts/report/engines.js';
import { UNSUPPORTED_FILE } from '../../contracts/report/unsupported.js';
import { describeEvent } from '../../contracts/trace/describe-event.js';
import { isSample } from '../../contracts/trace/events.js';
import { millisecondsOf } from '../../contracts/trace/steps.js';
import type { NodeId } from '../../protocols/consensus/types.js';
import { ClusterVersion } from '../peers/cluster-version.js';
import { OWN_OFFER } from '../peers/handshake/offer.js';
import { LeaderDeaths } from '../peers/leader-deaths.js';
import { LinkFaults } from '../peers/link-faults.js';
import { PeerTransport } from '../peers/peer-transport.js';
import { DEFAULT_TRANSPORT_LIMITS, type TransportHandlers } from '../peers/transport-options.js';
import { ClientServer } from '../redis/connections/client-server.js';
import { reportedVersion } from '../redis/context/reported-version.js';
import type { UnsupportedCommands } from '../redis/monitoring/unsupported-commands.js';
import { stopServing } from '../redis/stop-serving.js';
import type { Host } from '../replica/contract/host.js';
import type { NodeReplica } from '../replica/contract/node-replica.js';
import type { ReplicaMessage } from '../replica/contract/replica-message.js';
import { StepFeed } from '../replica/contract/step-feed.js';
import { EventFeed } from '../replica/services/feeds/event-feed.js';
import { MessageFeed } from '../replica/services/feeds/message-feed.js';
import { createInterpreter } from '../scripting/interpreter.js';
import type { Interpreter } from '../store/commands/scripts/interpreter.js';
import { countSyncs } from '../wal/files/counted-syncs.js';
import type { FileSystem } from '../wal/files/file-system.js';
import { type FolderLock, lockFolder } from '../wal/files/folder-lock.js';
import { directFileSystem, nodeFileSystem, unsyncedFileSystem } from '../wal/files/node-file-system.js';
import { ClientPort } from './client-port.js';
import { MemberNames } from './etcd/election-events.js';
import { EtcdProcess } from './etcd/etcd-process.js';
import { gatewaySightings, gatewayVersion } from './etcd/gateway-sharing.js';
import { withGatewaysHeld } from './etcd/hold-gateways.js';
import { reachedMembers } from './etcd/reached-members.js';
import { ClockFaults } from './faults/clock-faults.js';
import { ClockNotebook } from './faults/clock-notebook.js';
import { DiskFaults } from './faults/disk-faults.js';
import { NodeFaults } from './faults/node-faults.js';
import { peerWitness } from './faults/peer-witness.js';
import { replicaTime } from './faults/replica-time.js';
import { frontEndHost, unsupportedIn } from './front-end-host.js';
import { withDiskInputs } from './loop/disk-inputs.js';
import { LifeSigns } from './loop/life-signs.js';
import { LoopPauses } from './loop/loop-pauses.js';
import { openReplica } from './open-replica.js';
import { FatalError, openPort } from './process/fatal-error.js';
import { watchFolder } from './process/folder-watch.js';
import { Idleness } from './process/idleness.js';
import { LongScripts } from './process/long-scripts.js';
import type { NodeLog } from './process/node-log.js';
import { markProgress } from './process/process-file.js';
import { awaitOtherDrains } from './process/stopping-together.js';

const RUN_ID_BYTES = 20;

/** After these, other nodes may be members, or this one may not be a member any more. */
const MEMBER_EVENTS: ReadonlySet<string> = new Set([
  'configurationChanged',
  'configurationCommitted',
  'recoveryEnded',
]);

const REMOVED = 'removed from the cluster';
const IDLE_CHECK_MS = 1000;
/** Several replicas often leave together, and their last users need a moment to let go. */
const GARBAGE_DELAY_MS = 1000;

/** Everything that runs between start and stop. */
interface RunningParts {
  readonly replica: NodeReplica;
  readonly clients: ClientServer;
}

export class ClusterNode {
  private readonly events: EventFeed;
  private readonly steps: StepFeed;
  private readonly messages: MessageFeed;
  private readonly self: MemberAddress;
  private readonly startedMs = performance.now();
  private readonly transport: PeerTransport;
  private readonly clusterVersion: ClusterVersion;
  private readonly faults: NodeFaults;
  private faultsInForce: readonly FaultInForce[] = [];
  private readonly loop = new EventLoop(setImmediate, processScheduler.nowMs);
  private readonly clock = new ClockFaults();
  private readonly clockNotebook: ClockNotebook;
  private readonly diskFaults = new DiskFaults();
  private readonly disk = { syncs: 0 };
  private readonly pauses = new LoopPauses(this.clock.nowMs);
  private readonly lifeSigns: LifeSigns;
  private readonly unsupported: UnsupportedCommands;
  private readonly interpreter: Interpreter;
  private readonly generations: Generations;
  private lock: FolderLock | null = null;
  private etcd: EtcdProcess | null = null;
  private parts: RunningParts | null = null;
  private stopWatching = (): void => undefined;
  private idleTimer: NodeJS.Timeout | undefined;
  private garbageTimer: NodeJS.Timeout | undefined;
  private isStarted = false;
  /** Whether this node has learned that it is no member any more. */
  isRemoved = false;

  /**
   * `folder` has the other files of the node, see `FAULTS_FOLDER` and `ETCD_FILE`. `failed` is called when the node cannot
   * continue; the process must then end. `finished` is called when the node has nothing left to do, for example because it
   * was removed from its cluster; the process must then stop it and end normally.
   */
  constructor(
    private readonly configuration: NodeConfiguration,
    private readonly folder: string,
    private readonly log: NodeLog,
    private readonly failed: (error: unknown) => void,
    private readonly finished: (cause: string) => void,
  ) {
    const self = configuration.members.find((member) => member.id === configuration.nodeId);
    if (self === undefined) throw new FatalError('BAD_CONFIGURATION', 'the node is not listed in "members"');
    this.self = self;
    this.events = new EventFeed(configuration.nodeId, processScheduler);
    // All nodes of this machine share this clock, while `performance.now()` starts with its process.
    this.steps = new StepFeed(configuration.nodeId, () => millisecondsOf(process.hrtime.bigint()));
    this.messages = new MessageFeed(configuration.nodeId, Date.now);
    this.events.subscribe((event) => {
      if (!isSample(event)) log.info({ event: event.type, shard: event.shard }, describeEvent(event));
    });
    this.clusterVersion = new ClusterVersion(configuration.dataFolder, log);
    this.clockNotebook = new ClockNotebook(configuration.dataFolder, this.clock, log);
    this.transport = this.createTransport();
    this.lifeSigns = new LifeSigns(configuration.heartbeatMs, {
      nowMs: this.clock.nowMs,
      send: (isStalled) =>
        this.transport.sendLifeSign(isStalled ? (this.parts?.replica.activeGroups?.() ?? []) : []),
      mark: () => markProgress(folder),
      afterTurn: configuration.adaptiveHeartbeat ? setImmediate : undefined,
    });
    this.generations = new Generations(join(folder, '..'));
    this.unsupported = unsupportedIn(join(folder, '..', UNSUPPORTED_FILE));
    this.interpreter = createInterpreter({
      log: (level, text) => log[level]({ text }, 'a script logs'),
      redisVersion: () => reportedVersion(this.parts?.replica.engine, this.versionInForce),
      askNode: (words, clientNode) => this.parts?.clients.answerScript(words, clientNode),
      withSightings: (call, ...rest) => this.parts?.clients.withSightings(call, ...rest) ?? call.reply,
      callFailed: (words, error) => this.unsupported.callFailed(words, error),
      supervisor: new LongScripts(folder, log, () => this.parts?.clients.status() ?? null),
    });
    this.faults = new NodeFaults({
      node: configuration.nodeId,
      folder: join(folder, FAULTS_FOLDER),
      log,
      apply: (faults) => this.applyFaults(faults),
      changed: (faults) => this.events.record({ type: 'faultsChanged', term: null, faults }),
    });
  }

  /** Reads the injected faults again, and whether to record. */
  updateFaults(): void {
    this.faults.update();
    this.updateRecording();
  }

  /** Resolves once both ports are open. Throws `FatalError` and the errors of the disk. */
  async start(): Promise<void> {
    const { configuration, self, transport } = this;
    this.updateFaults();
    await mkdir(configuration.dataFolder, { recursive: true });
    this.lock = await lockFolder(configuration.dataFolder);
    removeScriptFiles(this.folder);
    this.clusterVersion.load();
    this.clusterVersion.holdWhile(join(this.folder, '..', VERSION_HOLD_FILE), () => this.connectMembers());
    onProgress(this.lifeSigns.progressed);
    addWitness(this.folder, () =>
      peerWitness(self.id, new ClusterWitness(join(this.folder, '..')), transport.faults, this.lifeSigns),
    );
    this.etcd = await this.startEtcd();
    const replica = await openReplica(configuration, this.host());
    const clients = this.createClients(replica);
    this.parts = { replica, clients };
    clients.setFaults(this.faultsInForce);
    this.updateRecording();
    this.connectMembers();
    if (this.hasPeers) await openPort(self.peerPort, () => transport.listen(this.peerHandlers()));
    await openPort(self.clientPort, () =>
      clients.listen(
        new ClientPort({ host: self.host, port: self.clientPort }, (link) => clients.accept(link), this.log),
      ),
    );
    this.stopWatching = await watchFolder(configuration.dataFolder, this.failed);
    replica.checkDisk();
    replica.start();
    this.isStarted = true;
    this.startFirstElection();
    if (this.isRemoved) this.finished(REMOVED);
    this.watchIdleness();
  }

  /** Drains, makes everything durable and closes all ports and files. `isAnnounced`: see `awaitOtherDrains`. */
  async stop(isAnnounced: boolean): Promise<void> {
    const { configuration, etcd, folder, lock, parts, transport } = this;
    this.stopWatching();
    clearInterval(this.idleTimer);
    this.clusterVersion.close();
    if (parts !== null) {
      this.events.record({ type: 'nodeStopping', term: parts.replica.term });
      const { electionTimeoutMs, members, nodeId, password } = configuration;
      await stopServing({
        ...parts,
        scheduler: processScheduler,
        electionTimeoutMs,
        isConnected: (peer) => transport.connected(peer),
        awaitOtherDrains: (limit) => awaitOtherDrains(folder, isAnnounced, limit),
        close: async (stopping) => {
          parts.replica.stop();
          await transport.close();
          await parts.replica.close();
          // A member of etcd hands over by itself when it stops.
          const staying = members.filter(({ id }) => id !== nodeId && !stopping.includes(id));
          if (etcd !== null)
            await withGatewaysHeld(staying, password, (release) => etcd.stop(electionTimeoutMs, release));
        },
      });
    } else await etcd?.stop(configuration.electionTimeoutMs);
    this.faults.close();
    this.generations.close();
    onProgress(null);
    await lock?.release();
  }

  private updateRecording(): void {
    this.parts?.clients.updateRecording();
  }

  private get versionInForce(): number {
    return this.hasPeers ? this.clusterVersion.inForce : gatewayVersion(this.parts?.replica.engine);
  }

  private fileSystem(): FileSystem {
    const { configuration, disk, diskFaults } = this;
    if (configuration.skipsSync) return diskFaults.wrap(unsyncedFileSystem(this.loop.soon));
    const real = configuration.sync === false ? directFileSystem(this.loop.soon) : nodeFileSystem;
    return countSyncs(diskFaults.wrap(withDiskInputs(real, this.loop)), disk);
  }

  private host(): Host {
    const { clock, events, failed, log, messages, pauses, steps, transport } = this;
    return {
      fileSystem: this.fileSystem(),
      log,
      interpreter: this.interpreter,
      ...replicaTime(clock, pauses, this.lifeSigns),
      clusterVersion: () => this.versionInForce,
      random: Math.random,
      randomBytes,
      defer: setImmediate,
      soon: this.loop.soon,
      send: (to, message) => {
        const left = transport.send(to, message);
        steps.messageSent(to, message, left);
        messages.sent(to, message, () => (left ? transport.faults.travelMsTo(to) : null));
        return left;
      },
      flush: () => transport.flush(),
      record: (event) => {
        events.record(event);
        if (MEMBER_EVENTS.has(event.type)) this.connectMembers();
        if (event.type === 'roleChanged' && event.to === 'leader' && this.hasPast)
          this.clockNotebook.note(event.term, 0);
      },
      steps,
      workContinues: this.lifeSigns.workContinues,
      isFenced: this.generations.isFenced,
      freeMemory: () => this.collectGarbageSoon(),
      failed,
    };
  }

  /** Keys are in large buffers that only a full collection frees, and an idle node may not have one for hours. This needs `--expose-gc`. */
  private collectGarbageSoon(): void {
    clearTimeout(this.garbageTimer);
    this.garbageTimer = setTimeout(() => globalThis.gc?.(), GARBAGE_DELAY_MS).unref();
  }

  private applyFaults(faults: readonly FaultInForce[]): void {
    this.transport.faults.set(faults.filter((fault) => fault.of === 'links'));
    this.clock.set(faults.flatMap((fault) => (fault.of === 'clock' ? fault.rule : [])));
    this.noteClock();
    this.diskFaults.set(faults.flatMap((fault) => (fault.of === 'disk' ? fault.rule : [])));
    this.faultsInForce = faults;
    this.parts?.clients.setFaults(faults);
    this.parts?.replica.checkDisk();
  }

  private get hasPast(): boolean {
    const engine = this.parts?.replica.engine;
    return engine !== undefined && hasPast({ traits: ENGINES[engine.kind], sharding: engine.shards });
  }

  private noteClock(): void {
    const status = this.hasPast ? this.parts?.replica.engine.status() : undefined;
    if (status?.engine === 'raft' && status.role === 'leader')
      this.clockNotebook.note(status.term, status.lastLogIndex);
  }

  private createTransport(): PeerTransport {
    const { configuration, log, self } = this;
    return new PeerTransport({
      self,
      clusterId: configuration.clusterId,
      secret: configuration.clusterSecret,
      faults: new LinkFaults(configuration.messageDelayMs),
      log,
      loop: this.loop,
      offer: OWN_OFFER,
      clusterVersion: this.clusterVersion,
      limits: DEFAULT_TRANSPORT_LIMITS,
      leaderDeaths: configuration.leaseReads ? new LeaderDeaths() : undefined,
    });
  }

  private peerHandlers(): TransportHandlers {
    return {
      frame: (from, message) => this.receive(from, message),
      partialFrame: (from) => this.parts?.replica.noteActivity?.(from),
      lifeSign: (from, roles) => {
        this.lifeSigns.received(from);
        for (const role of roles) this.parts?.replica.noteAlive?.(from, role);
      },
      peerUp: (peer) => {
        this.parts?.replica.peerUp(peer);
        this.startFirstElection();
      },
      peerConnected: () => this.startFirstElection(),
      peerDisconnected: (peer) => this.parts?.replica.peerDisconnected?.(peer),
      peerDown: (peer) => this.parts?.replica.peerDown(peer),
      removed: () => this.leaveCluster(),
      leaderEnded: (term) => this.parts?.replica.leaderEnded?.(term),
    };
  }

  /** Where messages are slow on purpose, people want to see the election timers run out. */
  private startFirstElection(): void {
    const { configuration, isStarted, parts, transport } = this;
    if (!isStarted || configuration.messageDelayMs > 0) return;
    parts?.replica.startFirstElection?.((peer) => transport.isLinked(peer));
  }

  /** The member of etcd that belongs to this node; null if etcd runs elsewhere. */
  private async startEtcd(): Promise<EtcdProcess | null> {
    const { clusterId, etcd, etcdProgram = null, members } = this.configuration;
    const [own] = etcd?.endpoints ?? [];
    if (etcdProgram === null || own === undefined) return null;
    return EtcdProcess.start({
      program: etcdProgram,
      settingsFile: join(this.folder, ETCD_FILE),
      ports: [Number(new URL(own).port), this.self.peerPort],
      names: new MemberNames(members, clusterId),
      log: this.log,
      record: (event) => this.events.record(event),
      failed: this.failed,
    });
  }

  /** Gateways do not talk to each other. */
  private get hasPeers(): boolean {
    return ENGINES[this.configuration.engine].hasOwnData;
  }

  /** The tools start the gateway to an attached cluster when they need it, and no one has to stop it. */
  private watchIdleness(): void {
    const { idleMsMax = null } = this.configuration;
    if (idleMsMax === null) return;
    const idleness = new Idleness(performance.now());
    const check = (): void => {
      const clients = this.parts?.clients;
      if (clients && idleness.measure(clients, performance.now()) >= idleMsMax) {
        this.finished('no client is connected');
      }
    };
    this.idleTimer = setInterval(check, Math.min(IDLE_CHECK_MS, idleMsMax));
  }

  private connectMembers(): void {
    if (this.parts === null || !this.hasPeers) return;
    const { engine, formerMembers } = this.parts.replica;
    this.transport.setMembers(
      engine.configuration.addresses,
      formerMembers,
      engine.status().recovering !== null,
    );
    if (formerMembers.includes(this.self.id)) this.leaveCluster();
  }

  /**
   * This node was removed from the cluster, and its name will never be used again: it stops for good. A node that is
   * still starting stops once that is done.
   */
  private leaveCluster(): void {
    if (this.isRemoved) return;
    this.isRemoved = true;
    this.log.warn({}, `${this.self.id} was removed from the cluster, so it stops`);
    // Not at once: the replica may be in the middle of a turn.
    if (this.isStarted) setImmediate(() => this.finished(REMOVED));
  }

  private receive(from: NodeId, message: ReplicaMessage): void {
    if (this.parts !== null) this.steps.receive(from, message, this.parts.replica);
  }

  private createClients(replica: NodeReplica): ClientServer {
    const { clock, configuration, disk, events, faults, log, messages } = this;
    const { pauses, self, startedMs, steps, transport } = this;
    return new ClientServer({
      configuration,
      engine: replica.engine,
      loop: this.loop,
      interpreter: this.interpreter,
      events,
      steps,
      messages,
      ...frontEndHost(join(this.folder, '..'), configuration.dataFolder, log),
      isFenced: (generation) => this.generations.isFenced(self.id, generation),
      expectLongWork: () => this.parts?.replica.noteActivity?.(configuration.nodeId),
      faults,
      unsupported: this.unsupported,
      sightings: gatewaySightings(replica.engine) ?? transport.sightings,
      information: {
        runId: randomBytes(RUN_ID_BYTES).toString('hex'),
        startedMs,
        version: packageVersion(),
        clusterVersion: () => this.versionInForce,
        address: self,
        members: () => replica.engine.configuration.addresses,
        peers: () => reachedMembers(replica.engine) ?? transport.peers,
        links: () => transport.links,
        subscribersOf: (node) => transport.subscribersOf(node),
        traffic: transport.traffic,
        disk,
        clockAheadMs: clock.aheadMs,
        longestPauseMs: () => pauses.longestMs(),
      },
    });
  }
}
