/**
 * A node as a process in memory. Its replica is the shipped one, under Raft, Paxos or with shards, and keeps its log in the data folder
 * that the manager gives it. It answers only what the manager asks, and has no injected faults and no etcd.
 */

import { dirname, join } from 'node:path';
import { attempt } from '../../../../src/base/errors/user-error.js';
import { ErrorReply, type Reply } from '../../../../src/base/resp/reply.js';
import { packageVersion } from '../../../../src/base/system/package-version.js';
import type { NodeOrder } from '../../../../src/cluster/local/machine.js';
import {
  CLUSTER_VERSION_PREFIX,
  type NodeConfiguration,
  PROCESS_FILE,
  REMOVED_CODE,
  SURVIVOR_FILE,
} from '../../../../src/contracts/configuration/configuration.js';
import { writeFields } from '../../../../src/contracts/report/fields.js';
import { PAXOS_FIELDS } from '../../../../src/contracts/report/paxos-report.js';
import type { ProcessReport } from '../../../../src/contracts/report/process-report.js';
import { RAFT_FIELDS, type RaftReport } from '../../../../src/contracts/report/raft-report.js';
import { FORMATS } from '../../../../src/contracts/versions/formats.js';
import { paxosSettings, raftSettings } from '../../../../src/server/node/open-replica.js';
import { asFatal, FatalError } from '../../../../src/server/node/process/fatal-error.js';
import { answerAboutMembers } from '../../../../src/server/redis/node-commands/members.js';
import type { Engine } from '../../../../src/server/replica/contract/engine.js';
import type { Host } from '../../../../src/server/replica/contract/host.js';
import type { NodeReplica } from '../../../../src/server/replica/contract/node-replica.js';
import { PaxosReplica } from '../../../../src/server/replica/engines/paxos/paxos-replica.js';
import { RaftReplica } from '../../../../src/server/replica/engines/raft/raft-replica.js';
import { ShardedReplica } from '../../../../src/server/replica/engines/shards/sharded-replica.js';
import { FolderLockedError } from '../../../../src/server/wal/errors.js';
import { readClusterVersion } from '../../../../src/server/wal/newer-data.js';
import { NodeClock } from '../../../../src/verify/sim/world/clock.js';
import { simulatedHost } from '../../../../src/verify/sim/world/simulated-host.js';
import { MemoryProcess, type MemorySystem } from './system.js';

export const INSTALLED_RELEASE = {
  version: packageVersion(),
  clusterVersion: FORMATS.clusterVersion.version as number,
};
const SEGMENT_BYTES = 32_768;
const ROUTINE_MS = 50;

export class MemoryNode extends MemoryProcess {
  readonly configuration: NodeConfiguration;
  readonly id: string;
  release = INSTALLED_RELEASE;
  /** It opens its data after this time. */
  loadingMs = this.system.random.of('starts').between(1, 10);
  /** The messages of other nodes do not reach it. */
  isDeaf = false;
  /** What its status says in place of the truth. */
  reported: Partial<RaftReport> = {};
  /** Null until it listens. */
  replica: NodeReplica | null = null;
  private isStopping = false;
  private readonly files = this.system.disk.files;

  constructor(
    system: MemorySystem,
    readonly order: NodeOrder,
  ) {
    super(system, order.file);
    this.configuration = this.files.readJson(order.file) as NodeConfiguration;
    this.id = this.configuration.nodeId;
    this.after(0, () =>
      this.after(this.loadingMs, () => void this.start().catch((error) => this.fail(error))),
    );
  }

  /** Ends as a node does that cannot continue. */
  fail(error: unknown): void {
    const { code, message } = asFatal(error);
    this.log('fatal', message, code);
    this.exit('exit code 1');
  }

  answer([name = '', ...words]: readonly string[], reply: (reply: Reply) => void, shard?: number): void {
    const whole = this.replica!.engine;
    const engine = (shard !== undefined && whole.shards?.replicaOf(shard)) || whole;
    const [subcommand = '', ...rest] = words;
    const command = { kind: 'single', database: 0, arguments: [name, ...words] } as const;
    if (name === 'DRAIN') reply('OK');
    else if (name === 'SET') engine.write(command, reply);
    else if (name !== engine.kind.toUpperCase()) engine.read(command, 'linearizable', reply);
    else if (subcommand === 'STATUS') reply(this.status(engine));
    else if (subcommand === 'TRANSFER') engine.transferLeadership?.(rest[0] ?? '', reply);
    else if (!answerAboutMembers({ isProbe: true }, engine, subcommand, rest, reply))
      reply(new ErrorReply(`ERR a node in memory has no ${subcommand}`));
  }

  private async start(): Promise<void> {
    const { dataFolder } = this.configuration;
    this.system.hasSettled = true;
    if ([...this.system.processes.values()].some(({ lockedFolder }) => lockedFolder === dataFolder))
      throw new FolderLockedError(dataFolder, null);
    this.lockedFolder = dataFolder;
    const note = join(dataFolder, SURVIVOR_FILE);
    const replica = await this.open(this.host(), this.files.isThere(note));
    this.files.remove(note);
    const { clientPort, peerPort } = this.address;
    if (!this.listen(clientPort, peerPort)) throw new FatalError('PORT_TAKEN', `port ${clientPort} is taken`);
    this.replica = replica;
    this.terminate = () => void this.stop();
    this.log('info', 'started');
    replica.start();
    for (const peer of this.peers) {
      peer.after(0, () => peer.replica?.peerUp(this.id));
      replica.peerUp(peer.id);
    }
    for (const node of [this, ...this.peers]) node.after(0, () => node.routine());
    this.every(ROUTINE_MS, () => this.routine());
    this.onExit.add(() => {
      for (const peer of this.peers)
        peer.after(0, () => {
          peer.replica?.peerDown(this.id);
          peer.replica?.peerDisconnected?.(this.id);
        });
    });
  }

  /** Only Raft without shards can recover here, because the others would also read the data of other nodes. */
  private open(host: Host, isSoleSurvivor: boolean): Promise<NodeReplica> {
    const { engine, firstPlacementAlgorithm = 1, sharding, zones } = this.configuration;
    const configuration = { dataBytesMax: 2 ** 30, ...this.configuration };
    if (engine === 'paxos')
      return PaxosReplica.open({ ...paxosSettings(configuration), segmentBytes: SEGMENT_BYTES }, host);
    const settings = { ...raftSettings(configuration), segmentBytes: SEGMENT_BYTES };
    return sharding
      ? ShardedReplica.open({ ...settings, firstPlacementAlgorithm, sharding, zones }, host)
      : RaftReplica.open({ ...settings, isSoleSurvivor }, host);
  }

  private host(): Host {
    const { id, system } = this;
    const turn = () =>
      new Promise<void>((resolve) => {
        const proceed = () => {
          system.hasSettled = true;
          resolve();
        };
        if (this.state === 'running') proceed();
        else this.after(0, proceed);
      });
    return simulatedHost({
      id,
      clock: new NodeClock(() => system.queue.nowMs),
      fileSystem: system.disk.mount(turn),
      random: system.random.of(id),
      interpreter: undefined,
      witness: undefined,
      plan: this.after,
      send: (to, message) => {
        const peer = this.peer(to);
        if (peer?.isDeaf === false) peer.after(0.1, () => peer.replica?.receive(id, message));
        return peer !== undefined;
      },
      record: () => undefined,
      failed: (error) => this.fail(error),
    });
  }

  /** What a real node learns from its connections to the others. */
  private routine(): void {
    const { clusterVersion } = this.release;
    if (this.isRemoved) void this.stop();
    this.replica?.startFirstElection?.((id) => this.peer(id) !== undefined);
    const isAgreed = this.others.every(({ id }) => this.peer(id)?.release.clusterVersion === clusterVersion);
    if (!isAgreed || this.clusterVersion >= clusterVersion) return;
    attempt(() =>
      this.files.save(join(this.configuration.dataFolder, CLUSTER_VERSION_PREFIX + clusterVersion), ''),
    );
  }

  private async stop(): Promise<void> {
    if (this.isStopping) return;
    this.isStopping = true;
    this.system.hasSettled = true;
    const file = join(dirname(this.file), PROCESS_FILE);
    const recorded = Object(this.files.readJson(file));
    if (recorded.pid === this.identity.pid)
      attempt(() => this.files.save(file, JSON.stringify({ ...recorded, isStopping: true })));
    // Nodes that stop together must all have got their signal before one chooses a successor.
    await new Promise<void>((resolve) => this.after(1, resolve));
    await this.replica?.handOver(
      (id) => this.peer(id)?.isStopping === false,
      this.configuration.electionTimeoutMs,
    );
    if (this.isRemoved) this.log('fatal', `${this.id} was removed from the cluster`, REMOVED_CODE);
    this.exit('exit code 0');
  }

  private status(engine: Engine): Reply {
    const { clusterId, clusterName: cluster } = this.configuration;
    const { clientPort: port, host, peerPort } = this.address;
    const own: ProcessReport = {
      cluster,
      clusterId,
      host,
      port,
      peerPort,
      pid: this.identity.pid,
      uptimeMs: Math.floor(this.system.queue.nowMs - Number(this.identity.startTime)),
      rssBytes: 0,
      dataBytes: null,
      dataBytesMax: null,
      writeNumberMin: null,
      longestPauseMs: 0,
      faults: [],
      peers: this.others.map(({ id }) => ({
        id,
        connected: this.peer(id) !== undefined,
        sending: 'ok',
        receiving: 'ok',
      })),
      members: engine.configuration.addresses.map((one) => ({ ...one, port: one.clientPort })),
      conclaveVersion: this.release.version,
      clusterVersion: this.clusterVersion,
    };
    if (engine.kind === 'paxos') return writeFields(PAXOS_FIELDS, Object.assign(own, engine.status()));
    return engine.kind === 'raft'
      ? writeFields(RAFT_FIELDS, Object.assign(own, engine.status(), { digest: null }, this.reported))
      : null;
  }

  private log(level: string, msg: string, code?: string): void {
    attempt(() =>
      this.files.append(
        this.order.logFile,
        `${JSON.stringify({ level, time: this.system.wallMs(), code, msg })}\n`,
      ),
    );
  }

  private get clusterVersion(): number {
    const { dataFolder } = this.configuration;
    return readClusterVersion(dataFolder, this.files.listFolder(dataFolder));
  }

  private get address() {
    return this.configuration.members.find(({ id }) => id === this.id)!;
  }

  private get others() {
    return this.replica!.engine.configuration.addresses.filter(({ id }) => id !== this.id);
  }

  private get isRemoved(): boolean {
    return [this, ...this.peers].some(({ replica }) => replica?.formerMembers.includes(this.id));
  }

  private get peers(): readonly MemoryNode[] {
    return nodesIn(this.system).filter(
      (one) =>
        one !== this && one.replica !== null && one.configuration.clusterId === this.configuration.clusterId,
    );
  }

  private peer(id: string): MemoryNode | undefined {
    return this.peers.find((one) => one.id === id);
  }
}

export function nodesIn({ processes }: MemorySystem): readonly MemoryNode[] {
  return [...processes.values()].filter((one) => one instanceof MemoryNode);
}
