/** Counts the reads and writes of this node's clients, and its keys, for `TRACE USAGE`. CONFIG RESETSTAT leaves these alone. */
import type { Scheduler } from '../../../base/host/scheduler.js';
import type { KeyCount } from '../../../contracts/report/usage-report.js';
import type { ShardId } from '../../../contracts/shards/slots.js';
import type { Engine, EtcdNodeEngine, RaftNodeEngine } from '../../replica/contract/engine.js';
import type { Route } from '../../replica/services/dispatch.js';
import { singleCommand } from '../../store/command.js';
import { KEYSPACE_READ } from '../../store/commands/internal-reads.js';
import { DATABASE_COUNT } from '../../store/keyspace/keyspace.js';
import type { ObservedRequest, RequestObserver } from '../monitoring/request-observer.js';

/** etcd visits every key to count it, so a count is followed by a pause that is this many times as long. */
const PAUSE_FACTOR = 20;
/** A count may also have been slow because etcd was away. */
const PAUSE_MS_MAX = 10_000;

export class Usage implements RequestObserver {
  reads = 0;
  writes = 0;
  private readonly counted = new Map<ShardId, KeyCount>();
  private nextEtcdCountMs = 0;

  /** `lastUsedMs` counts from the epoch. It begins as the start of this process, since what happened before is unknown. */
  constructor(
    private readonly engine: Engine,
    private readonly scheduler: Scheduler,
    public lastUsedMs: number,
  ) {}

  began({ route, stage }: ObservedRequest): void {
    if (stage === 'accepted') this.count(route);
  }

  executed({ route }: ObservedRequest): void {
    this.count(route);
  }

  /** Commands without a route, such as PING, are neither reads nor writes. */
  private count(route: Route | null): void {
    if (route === null) return;
    const isReadOnlyScript = route.isScript && route.specification.flags.includes('readonly');
    if (route.isWrite && !isReadOnlyScript) this.writes += 1;
    else this.reads += 1;
  }

  /** It never waits, and sends nothing to other nodes. The result of a count that takes time comes with a later call. */
  keyCounts(): readonly KeyCount[] {
    const { engine } = this;
    if (engine.kind === 'paxos') return [{ shard: 0, index: 0, keys: engine.status().keys }];
    if (engine.kind === 'etcd') this.countInEtcd(engine);
    else {
      for (const { id, local } of engine.shards?.all ?? [{ id: 0, local: engine }]) {
        if (local === null) this.counted.delete(id);
        else this.countInReplica(id, local);
      }
    }
    return [...this.counted.values()];
  }

  private countInReplica(shard: ShardId, replica: RaftNodeEngine): void {
    const index = replica.status().lastApplied;
    if (this.isCounted(shard, index)) return;
    let keys = 0;
    let left = DATABASE_COUNT;
    for (let database = 0; database < DATABASE_COUNT; database += 1) {
      replica.read(singleCommand([KEYSPACE_READ], database), 'stale', (reply) => {
        if (!Array.isArray(reply)) return;
        keys += Number(reply[0]);
        left -= 1;
        if (left === 0) this.counted.set(shard, { shard, index, keys });
      });
    }
  }

  private countInEtcd(engine: EtcdNodeEngine): void {
    const index = engine.status().lastApplied;
    const startedMs = this.scheduler.nowMs();
    if (this.isCounted(0, index) || startedMs < this.nextEtcdCountMs) return;
    this.nextEtcdCountMs = Number.POSITIVE_INFINITY;
    void engine.countKeys().then((keys) => {
      const nowMs = this.scheduler.nowMs();
      this.nextEtcdCountMs = nowMs + Math.min(PAUSE_MS_MAX, PAUSE_FACTOR * (nowMs - startedMs));
      if (typeof keys === 'number') this.counted.set(0, { shard: 0, index, keys });
    });
  }

  private isCounted(shard: ShardId, index: number): boolean {
    return index > 0 && this.counted.get(shard)?.index === index;
  }
}
