/** Real nodes with shards on virtual time, disks and links, driven by a test. */

import { Random } from '../../../../../src/base/random/random.js';
import type { Reply } from '../../../../../src/base/resp/reply.js';
import { shardStates } from '../../../../../src/contracts/report/shard-state.js';
import { shardOfKey } from '../../../../../src/contracts/shards/slots.js';
import { FORMATS } from '../../../../../src/contracts/versions/formats.js';
import { newConfiguration } from '../../../../../src/protocols/consensus/configuration.js';
import { type MemberChange, NO_CHANGE } from '../../../../../src/protocols/consensus/member-change.js';
import {
  decodeFrame,
  encodedFrame,
  FRAME_LENGTH_BYTES,
} from '../../../../../src/server/peers/frames/frame-codec.js';
import type { Host } from '../../../../../src/server/replica/contract/host.js';
import type { ReplicaMessage } from '../../../../../src/server/replica/contract/replica-message.js';
import { StepFeed } from '../../../../../src/server/replica/contract/step-feed.js';
import { ShardedReplica } from '../../../../../src/server/replica/engines/shards/sharded-replica.js';
import type { ShardedSettings } from '../../../../../src/server/replica/engines/shards/sharded-settings.js';
import { commandTable } from '../../../../../src/server/store/commands/command-table.js';
import type { Interpreter } from '../../../../../src/server/store/commands/scripts/interpreter.js';
import type { FileSystem } from '../../../../../src/server/wal/files/file-system.js';
import { forwardingTo } from '../../../../../src/server/wal/files/forwarding.js';
import { EventQueue } from '../../../../../src/verify/sim/world/event-queue.js';
import { plain } from '../../../store/machine.js';
import { SimulatedDisk } from '../../../wal/simulated-disk.js';
import { single } from '../../virtual-cluster.js';

const RAFT = {
  electionTimeoutTicksMin: 30,
  electionTimeoutTicksMax: 60,
  heartbeatTicks: 5,
  messageBytesMax: 1e6,
  inflightMessagesMax: 2,
  inflightBytesMax: 1e7,
  uncommittedBytesMax: 1e7,
  snapshotChunkBytesMax: 1e6,
  logMemoryBytesMax: 1e4,
};

export interface Sent {
  readonly from: string;
  readonly to: string;
  readonly message: ReplicaMessage;
}

export class ShardedNodes {
  readonly ids: readonly string[];
  readonly running = new Map<string, ShardedReplica>();
  readonly disks = new Map<string, SimulatedDisk>();
  /** Returns false to lose a message. */
  carries: (sent: Sent) => boolean = () => true;
  /** A longer frame is refused, as by a queue that is nearly full. */
  frameBytesMax = Number.POSITIVE_INFINITY;
  snapshotLogBytes = 1e9;
  dataBytesMax = 1e9;
  redirects = false;
  firstPlacementAlgorithm: number = FORMATS.placement.version;
  interpreter: Interpreter | null = null;
  settings: Pick<ShardedSettings, 'idleHeartbeatMs' | 'leaseMs' | 'syncsInBackground'> = {};
  /** How often the timers of all nodes have woken them from a sleep. */
  alarms = 0;
  wallOffsetMs = 0;
  private readonly queue = new EventQueue();
  private readonly random = new Random(1, 'shards');
  private readonly lives = new Map<string, { isAlive: boolean }>();
  private failure: unknown = null;

  constructor(
    count: number,
    readonly shards: number,
    private readonly replicas = 3,
  ) {
    this.ids = Array.from({ length: count }, (_, at) => `n${at + 1}`);
  }

  get nowMs(): number {
    return this.queue.nowMs;
  }

  node(id: string): ShardedReplica {
    return this.running.get(id) as ShardedReplica;
  }

  states() {
    const ofProcess = { faults: [], peers: [], longestPauseMs: 0, uptimeMs: null, rssBytes: null };
    return shardStates(
      [...this.running].map(([id, { engine }]) => ({
        id,
        process: 'running',
        report: { ...engine.status(), ...ofProcess },
      })),
    );
  }

  state(shard: number) {
    return this.states()[shard] as ReturnType<typeof shardStates>[number];
  }

  keyOf(shard: number): string {
    for (let at = 0; ; at += 1) if (shardOfKey(`k${at}`, this.shards) === shard) return `k${at}`;
  }

  async up(): Promise<this> {
    for (const id of this.ids) await this.start(id);
    for (const node of this.running.values()) node.startFirstElection(() => true);
    await this.settle();
    return this;
  }

  /** `intact`: it continues alone, with the data of these nodes, which are down. */
  async start(id: string, intact?: readonly string[]): Promise<void> {
    const disk = this.disks.get(id) ?? new SimulatedDisk();
    this.disks.set(id, disk);
    const { dataBytesMax, replicas, shards, snapshotLogBytes } = this;
    const settings = {
      ...this.settings,
      id,
      dataFolder: '/data',
      tickMs: 10,
      requestTimeoutMs: 3000,
      segmentBytes: 16_384,
      snapshotLogBytes,
      dataBytesMax,
      bootstrap: newConfiguration(this.ids),
      raft: RAFT,
      sharding: { shards, replicas, redirects: this.redirects },
      firstPlacementAlgorithm: this.firstPlacementAlgorithm,
      isSoleSurvivor: intact !== undefined,
      intactFolders: intact?.map((other) => `/${other}/data`) ?? [],
    };
    const node = await ShardedReplica.open(
      settings,
      this.hostOf(id, intact ? this.withOtherDisks(disk) : disk),
    );
    const peers = [...this.running];
    this.running.set(id, node);
    node.start();
    for (const [peer, other] of peers) {
      other.peerUp(id);
      node.peerUp(peer);
    }
  }

  kill(id: string): void {
    Object.assign(this.lives.get(id) ?? {}, { isAlive: false });
    this.running.delete(id);
    this.disks.set(id, (this.disks.get(id) as SimulatedDisk).afterKill());
    for (const other of this.running.values()) other.peerDown(id);
  }

  /** Sends all commands at once. */
  async ask(id: string, ...texts: readonly string[]): Promise<unknown[]> {
    const replies = texts.map((text) => this.send(id, text));
    await this.until(() => replies.every(({ length }) => length > 0));
    return replies.map(([reply]) => reply);
  }

  /** The reply is added to the returned list. */
  send(id: string, text: string): unknown[] {
    const replies: unknown[] = [];
    const command = single(text);
    const answer = (reply: Reply) => void replies.push(plain(reply));
    const { engine } = this.node(id);
    if (commandTable.get(command.arguments[0] ?? '')?.kind === 'write') engine.write(command, answer);
    else engine.read(command, 'linearizable', answer);
    return replies;
  }

  async change(change: Partial<MemberChange>): Promise<unknown> {
    const leader = () => [...this.running.values()].find(({ cluster }) => cluster.core.role === 'leader');
    await this.until(() => leader() !== undefined);
    await this.pass(100);
    const replies: unknown[] = [];
    leader()?.engine.changeMembers({ ...NO_CHANGE, ...change }, (reply) => replies.push(plain(reply)));
    await this.until(() => replies.length > 0);
    return replies[0];
  }

  /** Until every shard is where the ring places it, and led by its first node. */
  async settle(): Promise<void> {
    const deadlineMs = this.nowMs + 30_000;
    do await this.pass(50);
    while (
      this.nowMs < deadlineMs &&
      !this.states().every((one) => one.isSettled && one.leader === one.planned[0])
    );
    if (this.nowMs >= deadlineMs) throw new Error('the shards did not settle');
  }

  /** For what runs beside the replicas, on the same time. */
  get timers(): Pick<Host, 'after' | 'defer' | 'nowMs'> {
    return this.hostOf('test', new SimulatedDisk());
  }

  /** Returns the function that ends it. */
  every(intervalMs: number, action: () => void): () => void {
    return this.hostOf('test', new SimulatedDisk()).every(intervalMs, action);
  }

  async pass(durationMs: number): Promise<void> {
    const untilMs = this.nowMs + durationMs;
    // Nodes that sleep may have no timer for a long time.
    this.queue.after(durationMs, () => {});
    await this.until(() => this.nowMs >= untilMs);
  }

  async until(isDone: () => boolean): Promise<void> {
    const deadlineMs = this.nowMs + 60_000;
    while (!isDone()) {
      if (this.failure !== null) throw this.failure;
      if (this.nowMs > deadlineMs) throw new Error('no answer within a minute of virtual time');
      this.queue.runNext();
      // The disks take no virtual time.
      await new Promise(setImmediate);
    }
  }

  /** `/n2/data` is the data folder of n2. */
  private withOtherDisks(own: SimulatedDisk): FileSystem {
    const at = (path: string): [FileSystem, string] => {
      const [, id = '', rest = ''] = /^\/(n\d+)(.*)$/.exec(path) ?? [];
      return id === '' ? [own, path] : [this.disks.get(id) as SimulatedDisk, rest];
    };
    return {
      ...forwardingTo(own),
      open: (path, mode) => at(path)[0].open(at(path)[1], mode),
      list: (path) => at(path)[0].list(at(path)[1]),
    };
  }

  private hostOf(id: string, fileSystem: FileSystem): Host {
    const { queue, random } = this;
    const life = { isAlive: true };
    this.lives.set(id, life);
    const after = (delayMs: number, action: () => void) => {
      let isWanted = true;
      queue.after(delayMs, () => void (isWanted && life.isAlive && action()));
      return () => {
        isWanted = false;
      };
    };
    const every = (intervalMs: number, action: () => void) => {
      const repeat = () => {
        cancel = after(intervalMs, repeat);
        action();
      };
      let cancel = after(intervalMs * random.next(), repeat);
      return () => cancel();
    };
    const send = (to: string, message: ReplicaMessage) => {
      if (!this.running.has(to)) return false;
      const frame = encodedFrame(message);
      if (frame.length > this.frameBytesMax) return false;
      const copy = decodeFrame(frame.subarray(FRAME_LENGTH_BYTES), id, to);
      if (this.carries({ from: id, to, message }))
        queue.after(0.5, () => this.running.get(to)?.receive(id, copy));
      return true;
    };
    const ignore = () => {};
    return {
      fileSystem,
      ...(this.interpreter && { interpreter: this.interpreter }),
      log: { info: ignore, warn: ignore, error: ignore },
      nowMs: () => queue.nowMs,
      machineMs: () => queue.nowMs,
      wallMs: () => 1e12 + this.wallOffsetMs + Math.floor(queue.nowMs),
      random: () => random.next(),
      randomBytes: (count) => Uint8Array.from({ length: count }, () => 256 * random.next()),
      defer: (action) => void after(0.01, action),
      every,
      after,
      alarm: (delayMs, action) =>
        after(Math.max(0, delayMs), () => {
          this.alarms += 1;
          action();
        }),
      send,
      flush: ignore,
      record: ignore,
      steps: new StepFeed(id, () => queue.nowMs),
      failed: (error) => {
        this.failure = error;
      },
    };
  }
}
