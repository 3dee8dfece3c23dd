/**
 * The migrations of slots that this node imitates, and the transfer of leadership that completes each.
 * `../shards/migrating-requests.ts` has what they do to requests.
 */

import type { Cancel, Scheduler } from '../../../base/host/scheduler.js';
import { every } from '../../../base/host/waiting.js';
import type { BinaryString } from '../../../base/resp/reply.js';
import { journalFileName } from '../../../contracts/faults/journal.js';
import { type MigrationRule, movesAt } from '../../../contracts/faults/migration-rule.js';
import type { FaultInForce } from '../../../contracts/faults/saved-fault.js';
import type { ShardId } from '../../../contracts/shards/slots.js';
import type { MemberAddress, NodeId } from '../../../protocols/consensus/types.js';
import { murmur3 } from '../../../protocols/ring/hashes/murmur3.js';
import type { Engine, Shard } from '../../replica/contract/engine.js';

const POLL_MS = 10;
/** How long a migration outlasts its fault if the target has not become the leader. */
const HAND_OVER_MS_MAX = 5000;
/** A transfer holds up the writes of the shard until it fails, so it is not repeated for long. */
const TRANSFERS_MAX = 3;
const MISSING_MARKS = 1 << 20;

interface MigratingNode {
  readonly engine: Pick<Engine, 'shards'>;
  readonly information: { readonly address: MemberAddress; members(): readonly MemberAddress[] };
  readonly scheduler: Scheduler;
  isReachable(node: NodeId): boolean;
}

export class Migration {
  /** By the hash of a key. Two keys may share a mark, which only lets the second one move early. */
  private readonly missing = new Uint8Array(MISSING_MARKS);
  private transfers = 0;
  private isTransferring = false;

  constructor(
    private readonly node: MigratingNode,
    readonly shard: Shard,
    readonly rule: MigrationRule,
    private readonly sinceMs: number,
  ) {}

  get isImporting(): boolean {
    return this.rule.target === this.node.information.address.id && !this.isComplete;
  }

  get isComplete(): boolean {
    return this.shard.leader === this.rule.target;
  }

  /**
   * The node to which this one sends clients with ASK; null unless it is the source and the target can serve them. It stays the source
   * during its transfer, or a write could overtake an earlier one that was sent away.
   */
  get exportsTo(): MemberAddress | null {
    const { address, members } = this.node.information;
    const leader = this.shard.leader ?? (this.transfers > 0 ? address.id : null);
    if (leader !== address.id || leader === this.rule.target || !this.isTargetUp) return null;
    return members().find(({ id }) => id === this.rule.target) ?? null;
  }

  /** How long ago its time was over; negative before that. */
  get overdueMs(): number {
    return this.node.scheduler.wallMs() - this.sinceMs - this.rule.forMs;
  }

  /** A key that was found missing counts as moved from then on, because Redis could create it only at the target. */
  hasMoved(key: BinaryString): boolean {
    const progress = 1 + this.overdueMs / this.rule.forMs;
    return movesAt(key) < progress || this.missing[murmur3(key) % MISSING_MARKS] === 1;
  }

  noteMissing(key: BinaryString): void {
    this.missing[murmur3(key) % MISSING_MARKS] = 1;
  }

  /** Call it once the time is over, until it returns false. */
  handOver(): boolean {
    // A target that restarts now has no fault any more, and would send back the clients that got ASK.
    if (!this.isTargetUp || this.overdueMs > HAND_OVER_MS_MAX) return false;
    const { leader, local } = this.shard;
    if (this.isTransferring || local === null || leader !== this.node.information.address.id)
      return !this.isComplete;
    if (this.transfers === TRANSFERS_MAX) return false;
    this.transfers += 1;
    this.isTransferring = true;
    // A target that has won an election transfers to itself, or it would hand the shard back to the node that the ring prefers.
    local.transferLeadership(this.rule.target, () => {
      this.isTransferring = false;
    });
    return !this.isComplete;
  }

  get isTargetUp(): boolean {
    const { target } = this.rule;
    return this.shard.replicas.includes(target) && this.node.isReachable(target);
  }
}

export class Migrations {
  /** By the identity of the fault. */
  private current = new Map<string, Migration>();
  private stopPolling: Cancel | undefined;

  /** `completed` is called when the target of a migration is found to lead at its end. */
  constructor(
    private readonly node: MigratingNode,
    private readonly completed: (migration: Migration) => void,
  ) {}

  get isActive(): boolean {
    return this.current.size > 0;
  }

  get all(): readonly Migration[] {
    return [...this.current.values()];
  }

  /** In Redis, only a master imports slots. */
  isTarget(node: NodeId): boolean {
    return this.isActive && this.all.some(({ rule }) => rule.target === node);
  }

  /** A new migration of a shard replaces the earlier one. */
  of(shard: ShardId): Migration | undefined {
    return this.all.findLast(({ rule }) => rule.shard === shard);
  }

  /** Replaces all faults. A migration that is healed early just ends, and one whose time is over goes on to its hand-over. */
  set(faults: readonly FaultInForce[]): void {
    const before = this.current;
    this.current = new Map([...before].filter(([, { overdueMs }]) => overdueMs >= 0));
    for (const fault of faults) {
      if (fault.of !== 'slots') continue;
      const shard = this.node.engine.shards?.all[fault.rule.shard];
      const name = journalFileName(fault);
      if (shard !== undefined)
        this.current.set(
          name,
          before.get(name) ?? new Migration(this.node, shard, fault.rule, fault.sinceMs),
        );
    }
    this.stopPolling?.();
    if (this.all.some(({ overdueMs }) => overdueMs >= 0)) {
      this.stopPolling = every(this.node.scheduler, POLL_MS, () => this.handOver());
      this.handOver();
    }
  }

  private handOver(): void {
    for (const [name, migration] of this.current) {
      if (migration.overdueMs < 0 || migration.handOver()) continue;
      this.current.delete(name);
      if (migration.isComplete) this.completed(migration);
    }
    if (this.all.every(({ overdueMs }) => overdueMs < 0)) this.stopPolling?.();
  }
}
