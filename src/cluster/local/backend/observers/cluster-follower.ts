/**
 * Observes the cluster with a given name, even if its members change, or if it is deleted, created again, moved to other
 * ports, or given another password.
 */

import { setTimeout as sleep } from 'node:timers/promises';
import { isDeepStrictEqual } from 'node:util';
import { errorMessage, UserError } from '../../../../base/errors/user-error.js';
import type { ShardId } from '../../../../contracts/shards/slots.js';
import type { Membership, Observation } from '../../../api/observation.js';
import type { Observing } from '../../../api/observer.js';
import { type EndpointStatus, modeOf } from '../../../api/status.js';
import {
  type ClusterRecord,
  connectionKeyOf,
  proxyOf,
  readClusterRecord,
} from '../../registry/cluster-record.js';
import type { Home } from '../../registry/home.js';
import { isSameCluster } from '../../registry/present-record.js';
import { endpointStatus } from '../../state/endpoint-status.js';
import { ClusterObserver } from './cluster-observer.js';

/** How often the registry is checked. */
const CHECK_MS = 200;
/** The pause between two health checks of the endpoint. */
const ENDPOINT_CHECK_MS = 1000;

export class ClusterFollower implements Observing {
  private observer: ClusterObserver;
  private readonly timer: NodeJS.Timeout;
  /** Why the cluster does not exist right now; null if it does. */
  private problem: string | null = null;
  private showsMessages = false;
  private isClosed = false;
  /** How many observers were started; only the last one counts. */
  private observers = 0;
  /** The ID of the cluster when it was first seen: a recovered cluster has another one, but is the same to a viewer. */
  private identity: string;
  /** The time of each node's newest event. */
  private readonly newestEventMs = new Map<string, number>();

  constructor(
    private readonly home: Home,
    private record: ClusterRecord,
    private readonly observe: (observation: Observation) => void,
    private readonly shard?: ShardId,
  ) {
    this.identity = record.clusterId;
    this.observer = this.observeNow();
    this.timer = setInterval(() => this.check(), CHECK_MS);
    if (shard === undefined) void this.followEndpoint();
  }

  showMessages(isShown: boolean): void {
    this.showsMessages = isShown;
    this.observer.showMessages(isShown);
  }

  close(): void {
    this.isClosed = true;
    clearInterval(this.timer);
    this.observer.close();
  }

  private async followEndpoint(): Promise<void> {
    let known: EndpointStatus | null = null;
    while (!this.isClosed) {
      try {
        const endpoint = await endpointStatus(this.home, this.record);
        if (!this.isClosed && !isDeepStrictEqual(endpoint, known))
          this.observe({ type: 'endpoint', timeMs: Date.now(), endpoint });
        known = endpoint;
      } catch (error) {
        // The last known state stays while the files cannot be read.
        if (!(error instanceof UserError)) throw error;
      }
      await sleep(ENDPOINT_CHECK_MS, undefined, { ref: false });
    }
  }

  private observeNow(): ClusterObserver {
    // Nodes that only moved to other ports send their past events again.
    const known = new Map(this.newestEventMs);
    this.observers += 1;
    const number = this.observers;
    return new ClusterObserver(this.home, this.record, this.shard, (observation) => {
      // Ignore late answers to an earlier observer.
      if (number !== this.observers) return;
      if (observation.type === 'event') {
        const { node, time } = observation.event;
        if (time <= (known.get(node) ?? Number.NEGATIVE_INFINITY)) return;
        this.newestEventMs.set(node, time);
      }
      this.observe(observation);
    });
  }

  private check(): void {
    const found = this.read();
    if (typeof found === 'string') {
      if (found !== this.problem) this.observe({ type: 'absent', timeMs: Date.now(), text: found });
      this.problem = found;
      return;
    }
    const { record } = this;
    const isSame = connectionKeyOf(found) === connectionKeyOf(record);
    const isAlike = isDeepStrictEqual(modeOf(found), modeOf(record)) && found.zoneDelay === record.zoneDelay;
    if (isSame && this.problem === null && isAlike) return;
    if (!isSameCluster(found, record)) {
      this.identity = found.clusterId;
      this.newestEventMs.clear();
    }
    this.problem = null;
    this.record = found;
    this.observe({ type: 'membership', timeMs: Date.now(), membership: this.membershipOf(found) });
    if (isSame) return;
    if (canKeepConnections(record, found)) {
      this.observer.follow(found);
      return;
    }
    this.observer.close();
    this.observer = this.observeNow();
    this.observer.showMessages(this.showsMessages);
  }

  /** The record of the cluster, or the reason why it cannot be read. */
  private read(): ClusterRecord | string {
    const { name } = this.record;
    try {
      return readClusterRecord(this.home, name) ?? `The cluster "${name}" was deleted.`;
    } catch (error) {
      return errorMessage(error);
    }
  }

  private membershipOf(record: ClusterRecord): Membership {
    const { engine, members, name, sharding } = record;
    return {
      cluster: name,
      identity: this.identity,
      engine,
      shards: sharding?.shards,
      mode: modeOf(record),
      proxy: proxyOf(record),
      zones: record.zones,
      zoneDelay: record.zoneDelay,
      nodes: members.map(({ id, clientPort, zone }) => ({ id, port: clientPort, zone })),
    };
  }
}

/** Whether only members have joined or left. */
function canKeepConnections(before: ClusterRecord, after: ClusterRecord): boolean {
  const shared = (one: ClusterRecord, other: ClusterRecord): string => {
    const members = one.members.filter(({ id }) => other.members.some((member) => member.id === id));
    return connectionKeyOf({ ...one, members });
  };
  return shared(before, after) === shared(after, before);
}
