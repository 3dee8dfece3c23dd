/** Observes a running cluster, even if it is stopped, deleted or replaced in the meantime. */

import type { BinaryString } from '../../../base/resp/reply.js';
import type { Backend } from '../../../cluster/api/backend.js';
import type {
  Inspection,
  Membership,
  Observation,
  RegisterInspection,
} from '../../../cluster/api/observation.js';
import type { Observer, Observing } from '../../../cluster/api/observer.js';
import type { ShardId } from '../../../contracts/shards/slots.js';
import type { DashboardSource } from '../source.js';
import { followCommands } from './live-commands.js';
import { LiveCoordination } from './live-coordination.js';
import { LiveKeys } from './live-keys.js';
import { LivePast } from './live-past.js';

export class LiveSource implements DashboardSource {
  readonly membership: Membership;
  readonly observesUsage = true;
  readonly coordination: LiveCoordination;
  readonly followCommands: NonNullable<DashboardSource['followCommands']>;
  readonly past: LivePast;
  private readonly keys: LiveKeys;
  private observing: Promise<Observing> | null = null;

  /** `reopen` finds the cluster that has the name at the moment. `shard`: see `Observer.observe`. */
  constructor(
    private readonly backend: Backend,
    reopen = (): Backend => backend,
    private readonly shard?: ShardId,
  ) {
    this.coordination = new LiveCoordination(reopen);
    this.followCommands = (listener): (() => void) => followCommands(reopen, listener);
    this.keys = new LiveKeys(reopen);
    this.past = new LivePast(reopen);
    const { clusterId, engine, mode, name, nodes, sharding, zones } = backend;
    this.membership = {
      cluster: name,
      identity: clusterId,
      engine,
      shards: sharding?.shards,
      mode,
      proxy: backend.proxy,
      zones: zones?.size ? [...zones.keys()].join() : undefined,
      zoneDelay: backend.zoneDelay,
      nodes: nodes.map(({ id, clientPort, zone }) => ({ id, port: clientPort, zone })),
    };
  }

  nowMs(): number {
    return Date.now();
  }

  start(observe: (observation: Observation) => void): () => void {
    const observing = this.backend.observer.observe(observe, this.shard);
    this.observing = observing;
    return () => {
      this.coordination.close();
      this.keys.close();
      this.past.close();
      void observing.then((one) => one.close());
    };
  }

  ofShard(shard: ShardId): DashboardSource {
    return new LiveSource(this.backend, undefined, shard);
  }

  showMessages(isShown: boolean): void {
    void this.observing?.then((one) => one.showMessages(isShown));
  }

  readonly inspect = (node: string): Promise<Inspection> =>
    this.backend.observer.inspectNode(node, this.shard);

  readonly inspectLog = (node: string, from: number | null): Promise<Inspection['entries']> =>
    this.backend.observer.inspectLog(node, from, this.shard);

  readonly findWrite: Observer['findWrite'] = (node, write) => this.backend.observer.findWrite(node, write);

  readonly readKeys: LiveKeys['read'] = (...request) => this.keys.read(...request);

  readonly readSizes = (database: number, keys: readonly BinaryString[]): Promise<readonly number[]> =>
    this.keys.sizes(database, keys);

  readonly inspectRegisters = (key: string): Promise<readonly RegisterInspection[]> =>
    this.backend.observer.inspectRegisters(key);
}
