/** The state of the link from each node to each other node, according to their reports. */
import { linkCondition } from '../../../contracts/report/links.js';
import type { FollowerProgress } from '../../../contracts/report/raft-report.js';
import { type ClusterState, isDown, isPresent, type NodeState, raftReport } from './cluster-state.js';

/**
 * `ok`: connected. `slow`, `lossy`, `cut`: an injected fault delays messages, or drops some or all of them.
 * `silent`: one of the nodes is paused or does not answer. `lost`: not connected, though both nodes run.
 * `down`: one of the nodes is down. `unknown`: no report from the sender.
 */
export type LinkState = 'self' | 'ok' | 'slow' | 'lossy' | 'silent' | 'cut' | 'lost' | 'down' | 'unknown';

export interface Link {
  readonly from: string;
  readonly to: string;
  readonly state: LinkState;
  /** The progress of the receiver, if the sender is the leader; otherwise null. */
  readonly replication: Replication | null;
}

/** Taken from a single report of the leader, so that the numbers are consistent. */
interface Replication extends FollowerProgress {
  /** The end of the leader's own log. */
  readonly lastLogIndex: number;
  /** The time of the leader's report. */
  readonly timeMs: number;
}

/** One row per sender, one column per receiver, both in the order of the nodes. */
export function linkMatrix(state: ClusterState): readonly (readonly Link[])[] {
  return state.nodes.map((from) => state.nodes.map((to) => linkBetween(from, to)));
}

export function linkBetween(from: NodeState, to: NodeState): Link {
  const replication = replicationTo(from, to.id);
  return { from: from.id, to: to.id, state: stateOf(from, to, replication), replication };
}

function replicationTo(from: NodeState, to: string): Replication | null {
  const { asked, reportMs: timeMs } = from;
  if (!isPresent(from) || raftReport(from)?.role !== 'leader' || asked?.engine !== 'raft') return null;
  const follower = asked.followers.find(({ id }) => id === to);
  return follower === undefined ? null : { ...follower, lastLogIndex: asked.lastLogIndex, timeMs };
}

function stateOf(from: NodeState, to: NodeState, replication: FollowerProgress | null): LinkState {
  if (from.id === to.id) return 'self';
  if (isDown(from) || isDown(to)) return 'down';
  if (!isPresent(from)) return from.process === 'paused' ? 'silent' : 'unknown';
  const peer = from.report.peers.find(({ id }) => id === to.id);
  if (peer === undefined) return 'unknown';
  const condition = isPresent(to) ? linkCondition(from.report, to.report) : peer.sending;
  if (condition === 'cut') return 'cut';
  if (!peer.connected) return to.process === 'paused' ? 'silent' : 'lost';
  if (condition !== 'ok') return condition;
  const isSilent = to.process === 'paused' || replication?.recentlyActive === false;
  return isSilent ? 'silent' : 'ok';
}
