/** Finds nodes that cannot reach enough others. A cluster without a leader depends on that. */
import { electoratesOf } from '../../../contracts/report/membership.js';
import type { ObservedNode } from './status.js';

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
