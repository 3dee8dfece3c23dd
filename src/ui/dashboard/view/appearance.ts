/**
 * Decides whether a new state needs a new frame. Ink composes the whole screen for each frame, which costs far more than observing an
 * idle cluster.
 */

import type { ClusterState, NodeState } from '../model/cluster-state.js';
import { timeoutLeft } from '../model/election-timer.js';
import { linkMatrix } from '../model/links.js';
import { OVERWRITTEN_MS } from '../model/log-lanes.js';
import { proposalsBySecond } from '../model/proposal-history.js';
import { PROPOSAL_SECONDS_MAX } from './panels/proposal-lines.js';

/** Memory and uptime change all the time, so they alone cause a frame only this often. */
const REFRESH_MS = 30_000;

/** The fields of a report that change while there are only heartbeats. A change of any other field is drawn. */
const VOLATILE_FIELDS: ReadonlySet<string> = new Set([
  'uptimeMs',
  'rssBytes',
  'longestPauseMs',
  'electionElapsedMs',
  'recentlyActive',
  'inflightMessages',
]);

/** It is equal for two states that look the same below the header, in views that are not always moving. */
export function appearanceOf(state: ClusterState): string {
  const { longScripts = [], nodes, nowMs, opened, revision } = state;
  const parts = [
    revision,
    nodes.some((node) => changesWithTime(node, nowMs)) ? nowMs : Math.floor(nowMs / REFRESH_MS),
    nodes.map((node) => [node.pid, node.asked, timeoutLeft(state, node, nowMs)]),
    linkMatrix(state)
      .flat()
      .map((link) => link.state),
    longScripts.map(({ node, runningMs }) => [node, Math.floor(runningMs / 1000)]),
    opened && appearanceOf(opened),
  ];
  return JSON.stringify(parts, (name, value) => (VOLATILE_FIELDS.has(name) ? undefined : value));
}

function changesWithTime({ discarded, proposals }: NodeState, nowMs: number): boolean {
  if (discarded !== null && nowMs - discarded.timeMs <= OVERWRITTEN_MS) return true;
  return proposalsBySecond(proposals, nowMs, PROPOSAL_SECONDS_MAX).some(
    ({ chosen, conflicts }) => chosen + conflicts > 0,
  );
}
