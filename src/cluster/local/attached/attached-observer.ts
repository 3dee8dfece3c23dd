/** Observes an attached cluster through the gateway to it. */
import type { ObservedEtcd } from '../../../contracts/report/node-report.js';
import type { ClusterEvent } from '../../../contracts/trace/events.js';
import type { Observation } from '../../api/observation.js';
import type {
  CountersReader,
  EventStream,
  FollowedCommands,
  FollowedEvents,
  LogFilter,
  NodeLogLine,
  Observing,
  RecentEvents,
  Steps,
} from '../../api/observer.js';
import { LocalObserver } from '../backend/observers/local-observer.js';
import type { ClusterRecord } from '../registry/cluster-record.js';
import type { Home } from '../registry/home.js';
import { type MemberView, membersBehind } from '../state/member-reports.js';
import { ensureGateway } from './gateway.js';

export class AttachedObserver extends LocalObserver {
  constructor(
    private readonly place: Home,
    private readonly attachedRecord: ClusterRecord,
  ) {
    super(place, attachedRecord);
  }

  override async recentEvents(options: RecentEvents): Promise<readonly ClusterEvent[]> {
    await this.startGateway();
    return super.recentEvents({ ...options, nodes: null });
  }

  override async followEvents(options: FollowedEvents): Promise<EventStream> {
    await this.startGateway();
    return super.followEvents({ ...options, nodes: null });
  }

  override async followCommands(options: FollowedCommands): Promise<EventStream> {
    await this.startGateway();
    return super.followCommands(options);
  }

  /** Only the gateway has a log here. */
  override readLogs(_nodes: readonly string[] | null, filter: LogFilter): Promise<readonly NodeLogLine[]> {
    return super.readLogs(null, filter);
  }

  override followLogs(
    _nodes: readonly string[] | null,
    filter: LogFilter,
    onLine: (line: NodeLogLine) => void,
    signal: AbortSignal,
  ): Promise<void> {
    return super.followLogs(null, filter, onLine, signal);
  }

  override async counters(): Promise<CountersReader> {
    await this.startGateway();
    return super.counters();
  }

  override async steps(timeoutMs: number): Promise<Steps> {
    await this.startGateway();
    return super.steps(timeoutMs);
  }

  override async observe(observe: (observation: Observation) => void): Promise<Observing> {
    await this.startGateway();
    return super.observe(observingMembers(this.attachedRecord, observe));
  }

  private startGateway(): Promise<void> {
    return ensureGateway(this.place, this.attachedRecord.name);
  }
}

/** Why the gateway says nothing about the members, as the end of a sentence that begins with "The gateway". */
function obstacleOf(gateway: ObservedEtcd | null): string | undefined {
  if (gateway === null) return 'does not answer, so the state of etcd is unknown';
  return gateway.rejected
    ? 'cannot log in: etcd rejects its user or password'
    : (gateway.obstacle ?? undefined);
}

/** Turns what is observed of the gateway into observations of the members of etcd. */
export function observingMembers(
  { attached, clusterId: identity, engine, name: cluster }: ClusterRecord,
  observe: (observation: Observation) => void,
): (observation: Observation) => void {
  let known: string | null = null;
  let members: readonly MemberView<ObservedEtcd>[] = [];
  const observeReport = ({ report, timeMs }: Observation & { readonly type: 'report' }): void => {
    const gateway = report?.engine === 'etcd' ? report : null;
    if (gateway === null && known === null) return;
    // A gateway that is down, or has just restarted, lists no members, but that does not remove them from etcd.
    members =
      known === null || gateway?.etcdMembers.length
        ? membersBehind(gateway, attached?.access.endpoints ?? [])
        : members.map((member) => ({ ...member, report: null }));
    const nodes = members.map(({ id, port }) => ({ id, port }));
    if (known !== JSON.stringify(nodes)) {
      known = JSON.stringify(nodes);
      observe({ type: 'membership', timeMs, membership: { cluster, identity, engine, nodes } });
    }
    for (const { id: node, isHidden = false, report: own } of members) {
      // The process of the gateway says nothing about the members.
      const elsewhere = own && { ...own, uptimeMs: null, rssBytes: null, longestPauseMs: null };
      observe({
        type: 'report',
        node,
        timeMs,
        process: 'running',
        pid: null,
        report: elsewhere,
        isHidden,
        obstacle: obstacleOf(gateway),
      });
    }
  };
  return (observation) => {
    if (observation.type === 'report') observeReport(observation);
    else if (observation.type === 'event') {
      const { event } = observation;
      if (event.type !== 'leaderChanged' || event.leader === null) return;
      // The members send no events of their own, and one that follows itself would be no news.
      const { leader: node, sequence, term, time } = event;
      const elected = {
        type: 'roleChanged',
        from: 'candidate',
        to: 'leader',
        reason: 'won the election',
      } as const;
      observe({ type: 'event', event: { ...elected, node, sequence, term, time } });
    } else if (observation.type !== 'membership') observe(observation);
  };
}
