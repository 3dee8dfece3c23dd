/**
 * Resolves selectors for commands that only query nodes; `node-actions.ts` does it for commands that change
 * them.
 */

import { ENGINES } from '../../../contracts/report/engines.js';
import { needsLeader, shardSelectorOf } from '../../../contracts/report/node-names.js';
import { checkSelector, normalSelector, resolveSelector } from '../../api/selectors.js';
import type { ClusterStatus } from '../../api/status.js';
import { readNodeProcess } from '../processes/node-files.js';
import { kindOf } from '../registry/cluster-kind.js';
import {
  type ClusterRecord,
  countedMembersOf,
  idsOf,
  proxyOf,
  settledMembersOf,
  votingMembersOf,
  zonesOf,
} from '../registry/cluster-record.js';
import type { Home } from '../registry/home.js';
import { observeFor } from '../state/after-election.js';
import { nodeProcessStateNow } from '../state/status.js';
import { noLeaderError } from '../state/trouble.js';

/**
 * Returns each node once, in the order of the members. Queries the cluster only if a selector needs its
 * leader.
 */
export async function resolveSelectors(
  home: Home,
  record: ClusterRecord,
  typed: readonly string[],
  timeoutMs: number,
  atOnce = false,
): Promise<readonly string[]> {
  const members = idsOf(record);
  const selectors = typed.map((selector) =>
    normalSelector(selector, members, proxyOf(record), zonesOf(record)),
  );
  const settled = settledMembersOf(record).map(({ id }) => id);
  for (const selector of selectors) checkSelector(selector, members, ENGINES[record.engine].hasLeader);
  const cluster = { cluster: record.name, members, voters: votingMembersOf(record), engine: record.engine };
  const chosen = new Set<string>();
  for (const selector of selectors) {
    const { nodes, ...leaders } = await observeFor(home, record, selector, { timeoutMs }, atOnce);
    const isOfAllNodes = record.sharding === undefined || shardSelectorOf(selector) === null;
    if (needsLeader(selector) && isOfAllNodes && leaders.leader === null && kindOf(record).hasLeader) {
      throw noLeaderError(home, record, nodes);
    }
    const eligible =
      selector === 'random'
        ? runningOr(
            countedMembersOf(record).map(({ id }) => id),
            home,
            record,
          )
        : settled;
    const context = {
      ...cluster,
      ...leaders,
      needsOption: record.needsOption,
      eligible,
      proxy: proxyOf(record),
      random: Math.random,
    };
    for (const id of resolveSelector(selector, context)) chosen.add(id);
  }
  return members.filter((member) => chosen.has(member));
}

/** The members that run; all of them if none does. A random node that is down could not answer. */
function runningOr(members: readonly string[], home: Home, { name }: ClusterRecord): readonly string[] {
  const running = members.filter(
    (id) => nodeProcessStateNow(home, name, id, readNodeProcess(home, name, id)) === 'running',
  );
  return running.length === 0 ? members : running;
}

/** For a cluster that is described by its status alone. */
export function resolveAmong(status: ClusterStatus, selectors: readonly string[]): readonly string[] {
  const members = status.nodes.map(({ id }) => id);
  const voters = status.nodes.filter(({ role }) => role !== 'learner').map(({ id }) => id);
  const { cluster, engine, leader } = status;
  const context = { cluster, members, voters, eligible: members, leader, engine, random: Math.random };
  const chosen = new Set(
    selectors.flatMap((selector) => resolveSelector(normalSelector(selector, members), context)),
  );
  return members.filter((member) => chosen.has(member));
}
