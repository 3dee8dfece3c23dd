/** The table of ballots within the state of a cluster. */
import type { Acceptor } from '../../../contracts/trace/ballots/acceptor.js';
import type { BallotFact, Obstacle } from '../../../contracts/trace/ballots/ballot-fact.js';
import { type BallotTables, tablesAfter } from '../../../contracts/trace/ballots/ballot-table.js';
import { type ClusterState, isDown } from './cluster-state.js';

/** A proposer knows only that it has no connection to a node. The dashboard also knows whether that node is down. */
export function ballotsAfter({ ballots, nodes }: ClusterState, fact: BallotFact): BallotTables {
  if (fact.type !== 'request') return tablesAfter(ballots, fact);
  const obstacles = Object.entries(fact.obstacles).map(([id, obstacle]): [string, Obstacle] => [
    id,
    nodes.some((node) => node.id === id && isDown(node)) && obstacle === 'no link' ? 'down' : obstacle,
  ]);
  return tablesAfter(ballots, { ...fact, obstacles: Object.fromEntries(obstacles) });
}

/** What a node holds of the key that was used last; undefined if that is not known. */
export function acceptorOf({ ballots }: ClusterState, node: string): Acceptor | undefined {
  return ballots[0]?.acceptors[node];
}
