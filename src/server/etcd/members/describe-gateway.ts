/** What a gateway reports about itself and about etcd. */

import type { EtcdStatus } from '../../../contracts/report/etcd-report.js';
import { quotaWarnings } from '../../../contracts/report/etcd-storage.js';
import type { Configuration, NodeId } from '../../../protocols/consensus/types.js';
import type { EtcdAccess } from '../client/access.js';
import type { EtcdClient } from '../client/etcd-client.js';
import type { Members } from './members.js';

/** Counted since the gateway started. */
type WriteStatistics = Pick<EtcdStatus, 'calls' | 'commands' | 'conflicts'>;

interface Gateway {
  readonly id: NodeId;
  readonly configuration: Configuration;
  readonly access: Pick<EtcdAccess, 'prefix'>;
}

export function describeGateway(
  { access, configuration, id }: Gateway,
  { isConnecting, isProxied, preferred, reports }: Members,
  client: Pick<
    EtcdClient,
    'certificates' | 'endpoint' | 'endpoints' | 'health' | 'isRejected' | 'obstacle' | 'watchFailures'
  >,
  statistics: WriteStatistics,
  clock: { readonly warnings: readonly string[] },
): Omit<EtcdStatus, 'gateways'> {
  const leader = leaderAmong(reports);
  const isLeader = preferred?.reachable === true && preferred.name === leader;
  return {
    id,
    engine: 'etcd',
    role:
      preferred?.isLearner || configuration.learners.includes(id)
        ? 'learner'
        : isLeader
          ? 'leader'
          : 'follower',
    // That of the leader. The preferred member may have ended in an earlier one.
    term: newestTerm(reports),
    leader,
    quorum: client.health.quorum,
    proxied: isProxied,
    commitIndex: preferred?.raftIndex ?? 0,
    lastApplied: preferred?.raftAppliedIndex ?? 0,
    lastLogIndex: preferred?.raftIndex ?? 0,
    voters: configuration.voters,
    learners: configuration.learners,
    votersOutgoing: [],
    recovering: null,
    prefix: access.prefix,
    endpoint: client.endpoint,
    rejected: client.isRejected,
    connecting: isConnecting,
    unrelated: client.endpoints.unrelated,
    learned: client.endpoints.learned,
    obstacle: client.obstacle,
    warnings: [
      ...client.certificates.warnings,
      ...endpointWarnings(client),
      ...clock.warnings,
      ...client.watchFailures.warnings,
      ...healthWarnings(reports),
      ...quotaWarnings(reports),
    ],
    dbSizeBytes: preferred?.dbSizeBytes ?? 0,
    version: preferred?.version ?? '',
    alarms: preferred?.alarms ?? [],
    ...statistics,
    etcdMembers: reports,
  };
}

/** Without a healthy member, the lost quorum is the better explanation. */
function healthWarnings(reports: Members['reports']): readonly string[] {
  if (!reports.some(({ health }) => health === 'healthy')) return [];
  return reports
    .filter(({ health, reachable }) => reachable && health === 'failing')
    .map(
      ({ name }) =>
        `${name} answers but does not serve, so the gateway uses another member. Check whether it is cut off from the others or being defragmented.`,
    );
}

function endpointWarnings({ endpoints }: Pick<EtcdClient, 'endpoints'>): readonly string[] {
  const { proxyObstacle, refusal, unrelated } = endpoints;
  if (proxyObstacle !== null) return [`The gateway ${proxyObstacle}.`];
  return refusal?.type === 'refused' && refusal.reply.code === 'MISCONF'
    ? [`The gateway refuses commands: ${refusal.reply.message}.`]
    : unrelated.map((url) => `${url} belongs to a different etcd cluster, so the gateway does not use it.`);
}

/** As the members in the newest term know it: others may still follow a former leader. */
export function leaderAmong(reports: Members['reports']): string | null {
  const newest = newestTerm(reports);
  return (
    reports.find(({ leader, reachable, term }) => reachable && leader !== null && term === newest)?.leader ??
    null
  );
}

/** Of the members that answer; the last known one while none does. */
function newestTerm(reports: Members['reports']): number {
  const answering = reports.filter(({ reachable }) => reachable);
  return Math.max(0, ...(answering.length > 0 ? answering : reports).map(({ term }) => term));
}
