/** Decides from the reports of nodes who leads a group, and whether it has a quorum. Every tool takes these figures from here. */

import { describeNodeFault } from '../faults/node-fault.js';
import { mayHideLeader, provenQuorum } from './attached-etcd.js';
import { isLedReport } from './engines.js';
import { canExchange, isCutOff, type LinkedNode } from './links.js';
import type { Electorates, Observed } from './membership.js';

export interface SeenNode {
  readonly id: string;
  readonly process: string;
  /** Null if the node did not answer. */
  readonly report: Observed | null;
  /** Its faults according to its files, if it did not answer. */
  readonly savedFaults?: readonly string[];
  /** A member of etcd that may be running, but that the gateway has no address for. */
  readonly isHidden?: boolean;
}

/** What the replicas of one group say about its leader, by node. */
type Claims = ReadonlyMap<
  string,
  { readonly role: string; readonly term: number; readonly leader: string | null }
>;

/** The number of voters, the size of a majority, and the number of voters that can take part. */
export interface Votes {
  readonly all: number;
  readonly needed: number;
  readonly present: number;
}

const REFUSES_CLIENTS = describeNodeFault({ of: 'clients', rule: { type: 'refuse' } });

/** Whether an injected fault closes the node's port for clients, and so for conclave as well. */
export function refusesClients({ process, savedFaults }: Omit<SeenNode, 'id'>): boolean {
  return process === 'running' && savedFaults?.includes(REFUSES_CLIENTS) === true;
}

/** A node takes part in its cluster if it answers, or if it refuses clients and another node is connected to it. */
export function takesPart(node: SeenNode, nodes: readonly Pick<SeenNode, 'report'>[]): boolean {
  if (node.report !== null) return true;
  return (
    refusesClients(node) &&
    nodes.some(({ report }) => report?.peers.some(({ id, connected }) => id === node.id && connected))
  );
}

/**
 * Only the newest term counts, because a replaced leader may still believe that it leads. A leader that cannot be asked is known
 * through its followers. Without `claims`, this describes the metadata group.
 */
export function leadershipOf(
  nodes: readonly SeenNode[],
  claims: Claims = new Map(nodes.flatMap(({ id, report }) => (isLedReport(report) ? [[id, report]] : []))),
): { readonly leader: string | null; readonly term: number | null } {
  const all = [...claims.values()];
  const term = all.length === 0 ? null : Math.max(...all.map((claim) => claim.term));
  const leads = (node: SeenNode): boolean => {
    const own = claims.get(node.id);
    if (own !== undefined) return own.role === 'leader' && own.term === term;
    const isFollowed = all.some((claim) => claim.term === term && claim.leader === node.id);
    return (
      isFollowed && (refusesClients(node) || node.isHidden === true || provenQuorum(nodes) === 'confirmed')
    );
  };
  return { leader: nodes.find(leads)?.id ?? null, term };
}

/** Whether an attached etcd does not show who leads it. That is not the same as having no leader. */
export function isLeaderUnknown(nodes: readonly SeenNode[]): boolean {
  return mayHideLeader(nodes) && leadershipOf(nodes).leader === null;
}

/** Counts, in each electorate, the voters that can exchange messages with the best connected voter. A recovering node has no vote. */
export function countVotes(
  nodes: readonly SeenNode[],
  electorates: Electorates,
  canVote = (report: Observed): boolean => !report.recovering,
): readonly Votes[] {
  const able = nodes
    .filter((node) => (node.report === null ? takesPart(node, nodes) : canVote(node.report)))
    .map(({ id, report }): LinkedNode => report ?? { id, peers: [] })
    .filter(({ id }) => electorates.some((voters) => voters.includes(id)));
  const proven = provenQuorum(nodes);
  // A leader of etcd steps down without a majority, so it vouches for members that cannot be asked.
  const isVouchedFor =
    proven === 'confirmed' || (nodes.some(({ isHidden }) => isHidden) && leadershipOf(nodes).leader !== null);
  const votesOf = (group: readonly LinkedNode[]): readonly Votes[] =>
    electorates.map((voters) => {
      const needed = Math.floor(voters.length / 2) + 1;
      const seen = group.filter(({ id }) => voters.includes(id)).length;
      const present =
        proven === 'lost' ? Math.min(seen, needed - 1) : Math.max(seen, isVouchedFor ? needed : 0);
      return { all: voters.length, needed, present };
    });
  return able
    .filter((node) => !isCutOff(node, able, electorates))
    .map((node) => able.filter((other) => canExchange(node, other)))
    .sort((one, other) => one.length - other.length)
    .map(votesOf)
    .reduce((best, votes) => (shortfallOf(votes) <= shortfallOf(best) ? votes : best), votesOf([]));
}

/** Returns how many more voters the group needs. It has a quorum if that is 0. */
export function shortfallOf(votes: readonly Votes[]): number {
  return Math.max(0, ...votes.map(({ needed, present }) => needed - present));
}
