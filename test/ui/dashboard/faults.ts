/** Clusters with injected faults, as test data for the model and the panels. */

import type { LinkedNode } from '../../../src/contracts/report/links.js';
import { type ClusterState, emptyState } from '../../../src/ui/dashboard/model/cluster-state.js';
import type { Observation } from '../../../src/ui/dashboard/model/observation.js';
import { observe } from '../../../src/ui/dashboard/model/observe.js';
import { leaderReport, membership, report, reported } from './cluster.js';

type Condition = LinkedNode['peers'][number]['sending'];

/** The conditions of links that are not ok, such as `{ 'n1>n2': 'cut' }`. */
type Links = Readonly<Record<string, Condition>>;

/** Cuts all links between nodes of different groups, each as in `n1,n2`. */
export function split(...groups: readonly string[]): Links {
  const links: Record<string, Condition> = {};
  for (const group of groups) {
    for (const other of groups) {
      if (other === group) continue;
      for (const from of group.split(',')) for (const to of other.split(',')) links[`${from}>${to}`] = 'cut';
    }
  }
  return links;
}

/** n1 leads. Each node reports how it sends; `faults`: what else it reports, by node. */
export function disturbances(
  nodes: number,
  links: Links,
  faults: Readonly<Record<string, readonly string[]>> = {},
): readonly Observation[] {
  const ids = membership(nodes).nodes.map(({ id }) => id);
  return ids.map((id) => {
    const peers = ids
      .filter((peer) => peer !== id)
      .map((peer) => ({
        id: peer,
        connected: true,
        sending: links[`${id}>${peer}`] ?? ('ok' as const),
        receiving: 'ok' as const,
      }));
    const changes = { peers, voters: ids, faults: faults[id] ?? [] };
    return reported(id, id === 'n1' ? leaderReport(changes) : report(changes));
  });
}

/** `down`: nodes that have crashed since. */
export function disturbed(nodes: number, links: Links, down: readonly string[] = []): ClusterState {
  const crashes = down.map((id) => reported(id, null, 'crashed'));
  return [...disturbances(nodes, links), ...crashes].reduce(observe, emptyState(membership(nodes)));
}
