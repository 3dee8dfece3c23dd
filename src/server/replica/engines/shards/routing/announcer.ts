/** Tells all nodes about the shards that this node leads, and takes what the others tell it: see `directory.ts`. */
import type { ShardId } from '../../../../../contracts/shards/slots.js';
import type { NodeId } from '../../../../../protocols/consensus/types.js';
import type { Host } from '../../../contract/host.js';
import type { RoutingUpdate } from '../../../contract/replica-message.js';
import type { RaftReplica } from '../../raft/raft-replica.js';
import { type Directory, routingUpdateOf } from './directory.js';

export interface AnnouncerDependencies {
  readonly self: NodeId;
  readonly host: Pick<Host, 'nowMs' | 'send'>;
  readonly shardCount: number;
  readonly directory: Directory;
  readonly held: ReadonlyMap<ShardId, RaftReplica>;
  /** Updates may get lost, so they are repeated this often, but only at ticks that the node does not sleep over. */
  readonly repeatMs: number;
  /** Whether idle nodes sleep, and so repeat their updates only rarely unless they are asked. */
  readonly peersSleep: boolean;
  /** The members, and also the guests, since this node may have missed that they are members. Null while it does not run. */
  audience(): readonly NodeId[] | null;
  awaitTick(): void;
}

export class Announcer {
  private repeatedMs = 0;

  constructor(private readonly dependencies: AnnouncerDependencies) {}

  /** Call this after a turn of the shard's replica. */
  announceChange(shard: ShardId): void {
    const { directory, held } = this.dependencies;
    const core = held.get(shard)?.core;
    const update =
      core?.role === 'leader' && directory.isBehind(shard, core) ? routingUpdateOf(shard, core) : null;
    if (update !== null) this.send([update]);
  }

  tick(): void {
    if (!this.isRepeatDue) return;
    this.repeatedMs = this.dependencies.host.nowMs();
    this.send(this.ownUpdates());
  }

  peerUp(peer: NodeId): void {
    this.send(this.ownUpdates(), peer);
  }

  /** A node that is awake may be waiting for an update that it has missed. So its updates, even none, ask the others to repeat theirs. */
  receive(leader: NodeId, shards: readonly RoutingUpdate[]): void {
    const { awaitTick, directory, shardCount } = this.dependencies;
    if (this.isRepeatDue) awaitTick();
    for (const update of shards) if (update.shard < shardCount) directory.learn(leader, update);
  }

  private get isRepeatDue(): boolean {
    const { host, repeatMs } = this.dependencies;
    return host.nowMs() - this.repeatedMs >= repeatMs;
  }

  private ownUpdates(): readonly RoutingUpdate[] {
    return [...this.dependencies.held].flatMap(([shard, { core }]) => routingUpdateOf(shard, core) ?? []);
  }

  private send(shards: readonly RoutingUpdate[], only?: NodeId): void {
    const { audience, host, peersSleep, self } = this.dependencies;
    const all = audience();
    if (all === null || (shards.length === 0 && !peersSleep)) return;
    for (const peer of new Set(only === undefined ? all : [only]))
      if (peer !== self) host.send(peer, { type: 'news', shards });
    this.receive(self, shards);
  }
}
