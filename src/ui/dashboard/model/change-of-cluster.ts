/** Updates the state when the cluster is deleted, replaced by a new one, or moved to other ports, and when its endpoint changes. */

import { listed } from '../../../base/text/count.js';
import { describeEndpoint, type EndpointStatus } from '../../../cluster/api/status.js';
import {
  type ClusterState,
  emptyState,
  type NodeState,
  nodesAfter,
  nodesAndProxy,
  ringMembersOf,
} from './cluster-state.js';
import { memberChangeBetween } from './member-change.js';
import type { Membership } from './observation.js';
import { noted } from './timeline/notes.js';
import { addAccount } from './timeline/timeline.js';

export function clusterAbsent(state: ClusterState, timeMs: number, text: string): ClusterState {
  const account = noted('cluster', null, timeMs, 'trouble', text);
  return { ...state, absent: text, timeline: addAccount(state.timeline, account) };
}

export function endpointChanged(
  state: ClusterState,
  timeMs: number,
  endpoint: EndpointStatus | null,
): ClusterState {
  if (state.endpoint === null) return { ...state, endpoint };
  // The reports of the proxy already tell the timeline about it.
  const withoutProxy = (one: EndpointStatus | null): string => JSON.stringify({ ...one, proxy: null });
  if (withoutProxy(state.endpoint) === withoutProxy(endpoint)) return { ...state, endpoint };
  const text = endpoint === null ? 'the endpoint was removed' : describeEndpoint(endpoint);
  const account = noted('cluster', null, timeMs, endpoint?.reachable ? 'good' : 'trouble', text);
  return { ...state, endpoint, timeline: addAccount(state.timeline, account) };
}

/**
 * Nodes that are no members any more are forgotten. A new cluster starts with an empty state, but the timeline keeps the
 * entries of the old one.
 */
export function membershipChanged(state: ClusterState, timeMs: number, membership: Membership): ClusterState {
  const { cluster, engine, identity = null } = membership;
  const isAnother = identity !== state.identity;
  const kept = isAnother ? { ...emptyState(membership), endpoint: state.endpoint } : moved(state, membership);
  // The nodes of an attached cluster are known only once its gateway has answered, so nothing has changed.
  if (!isAnother && state.nodes.every(isUnseen)) return kept;
  const { nodes } = kept;
  const size = `${nodes.length} ${engine} ${nodes.length === 1 ? 'node' : 'nodes'}`;
  const account = isAnother
    ? noted(
        'new cluster',
        null,
        timeMs,
        'trouble',
        `new cluster "${cluster}" with ${size}, without the old data`,
      )
    : noted(
        'cluster',
        null,
        timeMs,
        'good',
        changeText(state, membership) ?? `cluster "${cluster}" has ${size}`,
      );
  const isChange = !isAnother && changeText(state, membership) !== null;
  const formerNodes = isChange ? ringMembersOf(state).all : kept.formerNodes;
  return { ...kept, formerNodes, revision: state.revision, timeline: addAccount(state.timeline, account) };
}

function isUnseen({ process, report }: NodeState): boolean {
  return process === 'unknown' && report === null;
}

/** Null if the cluster has the same nodes as before. */
function changeText(before: ClusterState, after: Membership): string | null {
  const { joined, left } = memberChangeBetween(
    before.nodes.map(({ id }) => id),
    after.nodes.flatMap(({ id }) => (id === after.proxy ? [] : id)),
  );
  const texts = [
    ...(joined.length === 0
      ? []
      : [`${listed(joined)} ${joined.length === 1 ? 'is' : 'are'} joining the cluster`]),
    ...(left.length === 0
      ? []
      : [`${listed(left)} ${left.length === 1 ? 'was' : 'were'} removed from the cluster`]),
  ];
  return texts.length === 0 ? null : texts.join('; ');
}

function moved(state: ClusterState, membership: Membership): ClusterState {
  return {
    ...state,
    absent: null,
    mode: membership.mode ?? {},
    ...(membership.zones && { zoneDelay: membership.zoneDelay }),
    ...nodesAfter(nodesAndProxy(state), membership),
  };
}
