/** Which nodes can exchange messages, given the faults that were injected. */
import { LINK_CONDITIONS, type LinkCondition } from '../faults/faulty-link.js';
import type { Electorates } from './membership.js';
import type { ObservedProcess } from './process-report.js';

/** A node that answers, and its view of its links. */
export interface LinkedNode extends Pick<ObservedProcess, 'peers'> {
  readonly id: string;
}

/** The condition of the link from one node to another. A fault at either end can disturb it. */
export function linkCondition(from: LinkedNode, to: LinkedNode): LinkCondition {
  const conditions = [
    from.peers.find(({ id }) => id === to.id)?.sending,
    to.peers.find(({ id }) => id === from.id)?.receiving,
  ];
  return LINK_CONDITIONS.findLast((condition) => conditions.includes(condition)) ?? 'ok';
}

/** Whether faults cut a node off from a majority of one of `electorates`, even if all of their nodes are running. */
export function isCutOff(
  node: LinkedNode,
  answering: readonly LinkedNode[],
  electorates: Electorates,
): boolean {
  const cut = node.peers.filter((peer) => {
    const other = answering.find(({ id }) => id === peer.id);
    return isCut(peer) || (other !== undefined && !canExchange(node, other));
  });
  return electorates.some(
    (voters) => voters.filter((id) => cut.every((peer) => peer.id !== id)).length <= voters.length / 2,
  );
}

/** Which of the answering nodes cut links of `nodes`. */
export function cuttersOf(nodes: readonly string[], answering: readonly LinkedNode[]): readonly string[] {
  return answering
    .filter(({ id, peers }) =>
      peers.some((peer) => isCut(peer) && (nodes.includes(id) || nodes.includes(peer.id))),
    )
    .map(({ id }) => id);
}

function isCut({ sending, receiving }: LinkedNode['peers'][number]): boolean {
  return sending === 'cut' || receiving === 'cut';
}

export function canExchange(one: LinkedNode, other: LinkedNode): boolean {
  return linkCondition(one, other) !== 'cut' && linkCondition(other, one) !== 'cut';
}
