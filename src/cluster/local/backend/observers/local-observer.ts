/** Observes the nodes of a cluster on this machine, through their client ports and their log files. */

import { join } from 'node:path';
import { processHost } from '../../../../base/system/process-host.js';
import { longScriptsIn } from '../../../../contracts/liveness/script-files.js';
import type { LongScript } from '../../../../contracts/report/long-script.js';
import type { TlsMistake } from '../../../../contracts/report/tls-mistakes.js';
import { UNSUPPORTED_FILE, type Unsupported } from '../../../../contracts/report/unsupported.js';
import type { ShardId } from '../../../../contracts/shards/slots.js';
import type { ClusterEvent } from '../../../../contracts/trace/events.js';
import type {
  EntryPosition,
  Inspection,
  Observation,
  RegisterInspection,
  SoughtWrite,
} from '../../../api/observation.js';
import type {
  CountersReader,
  EventStream,
  FollowedCommands,
  FollowedEvents,
  Incident,
  LogFilter,
  NodeClients,
  NodeLogLine,
  Observer,
  Observing,
  RecentEvents,
  Steps,
} from '../../../api/observer.js';
import type { ClusterAccess } from '../../../client/connect-to-node.js';
import { readIfAllowed } from '../../processes/node-files.js';
import { refuseOldProcesses } from '../../processes/old-processes.js';
import { type ClusterRecord, idsOf, requireClusterRecord } from '../../registry/cluster-record.js';
import type { Home } from '../../registry/home.js';
import { clientPassword } from '../../registry/password.js';
import { presentRecord } from '../../registry/present-record.js';
import { followUnsupported } from './follow-unsupported.js';

/** How often a stream checks whether the members have changed. */
const MEMBERS_CHECK_MS = 250;

export class LocalObserver implements Observer {
  constructor(
    private readonly home: Home,
    private readonly opened: ClusterRecord,
  ) {}

  async recentEvents({ nodes, ...options }: RecentEvents): Promise<readonly ClusterEvent[]> {
    await refuseOldProcesses(this.home, this.record);
    const { recentEvents } = await import('../../../client/follow-events.js');
    return recentEvents({ ...options, ...this.access(nodes) });
  }

  async followEvents({
    membersCheckMs = MEMBERS_CHECK_MS,
    nodes,
    ...options
  }: FollowedEvents): Promise<EventStream> {
    await refuseOldProcesses(this.home, this.record);
    const { ClusterEvents } = await import('../../../client/follow-events.js');
    const stream = new ClusterEvents({ ...options, ...this.access(nodes) });
    const timer = setInterval(() => stream.change(this.access(nodes).members), membersCheckMs);
    const stop = (): void => clearInterval(timer);
    stream.ended.then(stop, stop);
    return stream;
  }

  async followCommands(options: FollowedCommands): Promise<EventStream> {
    await refuseOldProcesses(this.home, this.record);
    const { ClusterCommands } = await import('../../../client/follow-commands.js');
    const stream = new ClusterCommands(options);
    const timer = setInterval(() => void stream.change(this.access(null)), MEMBERS_CHECK_MS);
    const stop = (): void => clearInterval(timer);
    stream.ended.then(stop, stop);
    await stream.change(this.access(null));
    return stream;
  }

  followUnsupported(report: (unsupported: Unsupported) => void): () => void {
    return followUnsupported(join(this.home.clusterFolder(this.opened.name), UNSUPPORTED_FILE), report);
  }

  async followIncidents(
    report: (incident: Incident) => void,
    note?: (mistake: TlsMistake) => void,
  ): Promise<() => void> {
    const { followIncidents } = await import('./follow-incidents.js');
    const { followedCluster } = await import('./followed-cluster.js');
    return followIncidents(followedCluster(this.home, this.opened), report, note);
  }

  async readLogs(nodes: readonly string[] | null, filter: LogFilter): Promise<readonly NodeLogLine[]> {
    const { readLogs } = await import('./logs.js');
    return readLogs(this.home, this.opened.name, this.named(nodes), filter);
  }

  async followLogs(
    nodes: readonly string[] | null,
    filter: LogFilter,
    onLine: (line: NodeLogLine) => void,
    signal: AbortSignal,
  ): Promise<void> {
    const { followLogs } = await import('./logs.js');
    return followLogs(this.home, this.opened.name, () => this.named(nodes), filter, onLine, signal);
  }

  async observe(observe: (observation: Observation) => void, shard?: ShardId): Promise<Observing> {
    await refuseOldProcesses(this.home, this.record);
    const { ClusterFollower } = await import('./cluster-follower.js');
    // As the viewer knows it: the follower reports what has changed since.
    return new ClusterFollower(this.home, this.opened, observe, shard);
  }

  async inspectNode(node: string, shard?: ShardId): Promise<Inspection> {
    const { inspectNode } = await import('./inspect-node.js');
    return inspectNode(this.home, this.currentRecord(), node, shard);
  }

  async findWrite(node: string, write: SoughtWrite): Promise<EntryPosition | null> {
    const { findWrite } = await import('./inspect-node.js');
    return findWrite(this.currentRecord(), node, write);
  }

  async inspectLog(node: string, from: number | null, shard?: ShardId): Promise<Inspection['entries']> {
    const { inspectLog } = await import('./inspect-node.js');
    return inspectLog(this.currentRecord(), node, from, shard);
  }

  async inspectRegisters(key: string): Promise<readonly RegisterInspection[]> {
    const { inspectRegisters } = await import('./inspect-registers.js');
    return inspectRegisters(this.currentRecord(), key);
  }

  longScripts(): readonly LongScript[] {
    return longScriptsIn(this.home.clusterFolder(this.opened.name));
  }

  async listClients(timeoutMs: number): Promise<readonly NodeClients[]> {
    const { clientsOf } = await import('../../../client/list-clients.js');
    const { host, members, password } = this.access(null);
    return Promise.all(members.map((member) => clientsOf(member, { host, password, timeoutMs })));
  }

  async counters(): Promise<CountersReader> {
    const { ClusterCounters } = await import('../../../client/cluster-counters.js');
    return ClusterCounters.open(this.access(null));
  }

  async steps(timeoutMs: number): Promise<Steps> {
    await refuseOldProcesses(this.home, this.record);
    const { StepStream } = await import('../../../client/follow-steps.js');
    const { nodeProcessState } = await import('../../state/status.js');
    const { clusterId, engine, name } = this.record;
    const isPaused = (id: string): boolean =>
      nodeProcessState(this.home, readIfAllowed(this.home, name, id)) === 'paused';
    return StepStream.open({ ...this.access(null), clusterId, engine, isPaused, timeoutMs });
  }

  private get record(): ClusterRecord {
    return presentRecord(this.home, this.opened);
  }

  /** Unlike `record`, also finds another cluster that has taken the name. */
  private currentRecord(): ClusterRecord {
    return requireClusterRecord(this.home, this.opened.name);
  }

  /** The names, or those of all members if `nodes` is null. */
  private named(nodes: readonly string[] | null): readonly string[] {
    return nodes ?? idsOf(this.record);
  }

  /** `nodes`: null for all. */
  private access(nodes: readonly string[] | null): ClusterAccess {
    const { record } = this;
    const members = record.members.filter(({ id }) => nodes?.includes(id) ?? true);
    return { host: processHost, members, password: clientPassword(record), cluster: record };
  }
}
