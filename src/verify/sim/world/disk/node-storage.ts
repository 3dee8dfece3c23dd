/**
 * The storage of a simulated node, which outlives its processes: how a process reaches the disk, how the disk gets
 * damaged, and whether the node has recovered from that.
 */

import { groupOf, type ShardId } from '../../../../contracts/shards/slots.js';
import { GROUP_ID, type NodeId } from '../../../../protocols/consensus/types.js';
import type { FileSystem, ReadOnlyFileSystem } from '../../../../server/wal/files/file-system.js';
import { decodeLoss, encodeLoss, LOSS_FILE, type Loss } from '../../../../server/wal/loss.js';
import { groupFolder } from '../../../../server/wal/shared/group-folders.js';
import { withMounts } from '../mounts.js';
import type { NodeFaults } from '../node-faults.js';
import type { RandomStreams } from '../random-streams.js';
import { damageLastBatch } from './damage.js';
import type { SimulatedDisk } from './simulated-disk.js';
import type { DiskOperation, DiskPorts } from './simulated-file.js';

interface StoragePorts {
  readonly random: RandomStreams;
  readonly isSharded: boolean;
  hasRecoveredShards(): boolean;
  /** Called when an operation of the disk has ended. */
  answered(): void;
  damaged(what: string): void;
}

/** The process that mounts the disk. */
interface DiskUser {
  isAlive(): boolean;
  plan(delayMs: number, action: () => void): void;
  failed(error: unknown): void;
}

export class NodeStorage {
  /** As the note of a survivor: the storage of the other intact nodes. Null once it has made itself the only voter. */
  survivesWith: readonly NodeStorage[] | null = null;
  /** Whether a fault has left a file for which the node may or must refuse to start. An operator then rebuilds it. */
  refusal: 'never' | 'allowed' | 'required' = 'never';
  private damaged = false;
  /** The node has recovered, but a crash before this is on disk would undo the recovery. */
  private hasRecovered = false;

  constructor(
    readonly id: NodeId,
    private readonly disk: SimulatedDisk,
    private readonly faults: NodeFaults,
    private readonly ports: StoragePorts,
  ) {}

  /** The node may have lost acknowledged data and has not recovered yet. */
  get isDamaged(): boolean {
    // Replicas that the node gets after its recovery are new, not damaged.
    this.damaged &&= !this.hasForgottenLoss;
    return this.damaged;
  }

  /** The disk as the manager reads it: at once, and without faults. */
  get files(): ReadOnlyFileSystem {
    return this.disk.mount({ isAlive: () => true, perform: async () => {}, broken: () => {} });
  }

  /** The process must be down. */
  damage(of: Loss['of'], random: () => number): void {
    if (of === 'tail' && !damageLastBatch(this.disk, random)) return;
    if (of === 'disk') {
      this.disk.wipe();
      this.refusal = 'never';
      const note = encodeLoss({ of, reason: 'its disk was lost' });
      this.disk.put(`/${this.id}/${LOSS_FILE}`, Buffer.from(note));
    }
    this.noteDamage(of === 'tail' ? 'end of log' : 'entire disk');
  }

  /** The node may have lost acknowledged data. */
  noteDamage(what: string): void {
    this.damaged = true;
    this.hasRecovered = false;
    this.ports.damaged(what);
  }

  noteRecovery(): void {
    this.hasRecovered = true;
  }

  /** Settles whether the node is damaged, because data torn by a later power loss does not count as damage. */
  processEnded(): void {
    this.damaged = this.isDamaged;
  }

  /** Deletes the records that the logs of these groups have lost their ends. The process must be down. */
  forgetTornEnds(groups: readonly (ShardId | null)[]): void {
    for (const path of groups.map((shard) => `${this.folderOf(shard)}/${LOSS_FILE}`)) {
      const loss = decodeLoss(Buffer.from(this.disk.names.get(path)?.current ?? []).toString());
      // A new replica has such a record, too.
      if (!this.ports.isSharded || loss?.of === 'torn') this.disk.delete(path);
    }
  }

  /** Whether a group's record of a loss would survive a power loss. */
  keepsLoss(shard: ShardId | null): boolean {
    return this.disk.keeps(`${this.folderOf(shard)}/${LOSS_FILE}`);
  }

  hasFilesOf(shard: ShardId): boolean {
    const prefix = `${this.folderOf(shard)}/`;
    return [...this.disk.names.keys()].some((path) => path.startsWith(prefix));
  }

  /** A survivor also sees the disks of the others. */
  mount(user: DiskUser): FileSystem {
    const ports: DiskPorts = {
      isAlive: user.isAlive,
      hasFault: (type) => this.faults.has(type),
      perform: (operation, path) => this.perform(user, operation, path),
      broken: user.failed,
    };
    const own = this.disk.mount(ports);
    const others = this.survivesWith?.map(({ disk, id }) => [`/${id}`, disk.mount(ports)] as const);
    return others === undefined ? own : withMounts(own, new Map(others));
  }

  private perform(user: DiskUser, operation: DiskOperation, path: string): Promise<void> {
    const { faults, ports } = this;
    // The names of segments and snapshots depend on the run, so those of one folder share a stream.
    const files = path.replace(/\/[\da-f-]+\./, '/*.');
    const delayMs = ports.random.of(operation).of(files).between(0, faults.diskLatencyMsMax);
    return new Promise((resolve, reject) => {
      const complete = (): void =>
        user.plan(delayMs, () => {
          const error = faults.errorOf(operation);
          ports.answered();
          if (error === null) resolve();
          else reject(error);
        });
      if (operation === 'sync' || operation === 'syncFolder') faults.delay('slow', complete);
      else complete();
    });
  }

  private get hasForgottenLoss(): boolean {
    return this.hasRecovered && !this.keepsLoss(null) && this.ports.hasRecoveredShards();
  }

  private folderOf(shard: ShardId | null): string {
    if (!this.ports.isSharded) return `/${this.id}`;
    return groupFolder(`/${this.id}`, shard === null ? GROUP_ID : groupOf(shard));
  }
}
