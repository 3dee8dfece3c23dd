/** What is known of nodes after they were queried, and which others they reach. */

import type { ProcessIdentity } from '../../../base/process/process-identity.js';
import type { Applying } from '../../../contracts/report/applying.js';
import type { Health } from '../../../contracts/report/etcd-report.js';
import { type SeenNode, takesPart } from '../../../contracts/report/leadership.js';
import { electoratesOf } from '../../../contracts/report/membership.js';
import type { NodeReport } from '../../../contracts/report/node-report.js';
import type { NodeProcessState, PartialMembership } from '../../api/status.js';
import type { MemberAddress } from '../registry/cluster-record.js';

/** One node with its full report. */
export interface ObservedNode extends Omit<SeenNode, 'id'> {
  readonly member: MemberAddress;
  readonly process: NodeProcessState;
  readonly identity: ProcessIdentity | null;
  readonly report: NodeReport | null;
  /** When it last made progress with long work, in milliseconds since the epoch. Left out if it never did, or does not run. */
  readonly progressedAtMs?: number;
  /** It was started with a different password than the record has now, or etcd rejects the user of the record. */
  readonly wantsPassword?: true;
  /** It runs in another container or sandbox. */
  readonly outOfSight?: true;
  /** Left out for members. */
  readonly membership?: PartialMembership;
  /** Where a node listens that conclave did not start. Its `member` has the address of the gateway to it. */
  readonly place?: { readonly host: string; readonly port: number };
  /** Whether it serves the calls of the gateway to it. */
  readonly health?: Health | null | undefined;
  /** Those of the gateway to it. */
  readonly warnings?: readonly string[];
  /** Why that gateway cannot connect to any member, as in its report. */
  readonly obstacle?: string | undefined;
}

export function asSeen(node: ObservedNode): SeenNode {
  return { ...node, id: node.member.id };
}

/** Whether certificates or a password keep the gateway from an attached etcd, which may have a quorum all the same. */
export function isQuorumUnknown(nodes: readonly ObservedNode[]): boolean {
  return (
    nodes.length > 0 &&
    nodes.every(
      ({ obstacle, place, report, wantsPassword }) => obstacle || (place && wantsPassword && !report),
    )
  );
}

export function hasStarted(node: ObservedNode, nodes: readonly ObservedNode[]): boolean {
  return takesPart(asSeen(node), nodes);
}

/** The reports of the nodes that answered. */
export function reportsOf(nodes: readonly ObservedNode[]): readonly NodeReport[] {
  return nodes.flatMap(({ report }) => report ?? []);
}

/** Null unless the node has committed entries left to apply, in any of its groups. */
export function applyingOf({ report }: ObservedNode): Applying | null {
  if (report?.engine !== 'raft') return null;
  const groups = [report, ...(report.sharding?.held ?? [])];
  const applied = groups.reduce((sum, { lastApplied }) => sum + lastApplied, 0);
  const committed = groups.reduce((sum, { commitIndex }) => sum + commitIndex, 0);
  return applied < committed ? { applied, committed } : null;
}

/** Nodes that answer but do not reach a majority of the voters, counting themselves. */
export function nodesCutOff(nodes: readonly ObservedNode[]): readonly string[] {
  return nodes
    .filter(({ report }) => report !== null && !reachesMajority(report))
    .map(({ member }) => member.id);
}

/** Nodes that answer but do not reach every other one of `nodes`. */
export function nodesNotFullyConnected(nodes: readonly ObservedNode[]): readonly string[] {
  const ids = nodes.map(({ member }) => member.id);
  return nodes
    .filter(({ report }) => report !== null && ids.some((id) => !reaches(report, id)))
    .map(({ member }) => member.id);
}

type Report = NonNullable<ObservedNode['report']>;

function reachesMajority(report: Report): boolean {
  return electoratesOf(report).every(
    (voters) => voters.filter((id) => reaches(report, id)).length > voters.length / 2,
  );
}

function reaches({ id: own, peers }: Report, id: string): boolean {
  if (id === own) return true;
  return peers.some((peer) => peer.id === id && peer.connected && peer.receiving !== 'cut');
}
