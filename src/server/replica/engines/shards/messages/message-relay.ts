/**
 * Publishes in the metadata group what scripts and transactions have published in a shard, each message once and in the order of its shard. Where
 * that is impossible, the subscribers of all nodes are closed. A node has one transaction under way at a time.
 */

import type { ShardId } from '../../../../../contracts/shards/slots.js';
import type { SingleCommand, WatchedKey } from '../../../../store/command.js';
import type { Host } from '../../../contract/host.js';
import type { RaftEngine } from '../../raft/raft-engine.js';
import type { Outbox } from './outbox.js';
import { type RelayMarks, setMark } from './relay-marks.js';

/** For all replicas of a node. */
const KEPT_BYTES_MAX = 32 * 1024 * 1024;
const BATCH_BYTES = 256 * 1024;
const RETRY_MS = 50;

export interface RelayDependencies {
  /** The metadata group. */
  readonly cluster: RaftEngine;
  readonly held: ReadonlyMap<ShardId, { readonly engine: RaftEngine }>;
  readonly marks: RelayMarks;
  readonly host: Pick<Host, 'defer' | 'nowMs' | 'timeouts'>;
  readonly requestMs: number;
  /** Keeps the node from sleeping over its next tick. */
  awaitTick(): void;
}

interface Attempt {
  readonly watched: ReadonlyMap<ShardId, WatchedKey>;
  /** Infinity until it has failed. */
  retryMs: number;
}

export class MessageRelay {
  private readonly outboxes = new WeakMap<RaftEngine, Outbox>();
  private attempt: Attempt | null = null;
  private readonly keptBytesMax: number;
  private isPlanned = false;
  /** The shard that comes first in the next transaction, so that a busy one does not starve the others. */
  private firstShard: ShardId = 0;

  constructor(
    private readonly dependencies: RelayDependencies,
    private readonly OwnOutbox: typeof Outbox,
  ) {
    this.keptBytesMax = Math.min(KEPT_BYTES_MAX, dependencies.cluster.memory.dataBytesMax);
  }

  /** Whether the messages of all entries that this process has appended are relayed. */
  get isIdle(): boolean {
    return !this.held().some(([, outbox]) => outbox.hasOwnMessages);
  }

  /** Call it for each replica of a shard, before that starts. */
  add(engine: RaftEngine): void {
    const { host, requestMs } = this.dependencies;
    const outbox = new this.OwnOutbox(engine, host, requestMs / 2, () => this.updateSoon());
    this.outboxes.set(engine, outbox);
    engine.messages.listen(outbox);
  }

  private updateSoon(): void {
    if (this.isPlanned) return;
    this.isPlanned = true;
    this.dependencies.host.defer(() => {
      this.isPlanned = false;
      this.update();
    });
  }

  /** Call it at every tick, and when marks have changed. */
  update(): void {
    const { awaitTick, marks } = this.dependencies;
    const held = this.held();
    let keptBytes = 0;
    for (const [shard, outbox] of held) {
      outbox.trim(marks.of(shard));
      if (keptBytes + outbox.bytes > this.keptBytesMax) outbox.missed();
      keptBytes += outbox.bytes;
    }
    if (this.isUnderWay) awaitTick();
    else this.send(held);
  }

  /** An attempt has ended once this node has applied a change of its marks, whoever has made it. */
  private get isUnderWay(): boolean {
    const { attempt, dependencies } = this;
    if (attempt === null || dependencies.host.nowMs() >= attempt.retryMs) return false;
    return attempt.watched
      .entries()
      .every(([shard, key]) => dependencies.marks.watch(shard).version === key.version);
  }

  private send(held: readonly (readonly [ShardId, Outbox])[]): void {
    const { awaitTick, cluster, host, marks } = this.dependencies;
    const watched = new Map<ShardId, WatchedKey>();
    let commands: readonly SingleCommand[] = [];
    let bytes = 0;
    const start = Math.max(
      0,
      held.findIndex(([shard]) => shard === this.firstShard),
    );
    for (const [shard, outbox] of held.slice(start).concat(held.slice(0, start))) {
      const next = outbox.next(marks.of(shard), BATCH_BYTES - bytes);
      if (next !== null) awaitTick();
      if (next === null || next === 'waiting') continue;
      if (bytes > 0 && bytes + next.bytes > BATCH_BYTES) {
        this.firstShard = shard;
        break;
      }
      watched.set(shard, marks.watch(shard));
      commands = commands.concat(next.commands, setMark(shard, next.mark));
      bytes += next.bytes;
    }
    const attempt: Attempt = { watched, retryMs: Number.POSITIVE_INFINITY };
    this.attempt = watched.size === 0 ? null : attempt;
    if (this.attempt === null) return;
    cluster.write({ kind: 'transaction', watched: [...watched.values()], commands }, (reply) => {
      if (!Array.isArray(reply)) attempt.retryMs = host.nowMs() + RETRY_MS;
    });
  }

  private held(): readonly (readonly [ShardId, Outbox])[] {
    const { held } = this.dependencies;
    return Array.from(held, ([shard, { engine }]) => [shard, this.outboxes.get(engine) as Outbox]);
  }
}
