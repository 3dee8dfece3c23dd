/**
 * Quorum arithmetic. A quorum is counted over all voters, including the node itself. In a joint
 * configuration, it is counted over both sets of voters (dissertation, section 4.3).
 */
import type { Configuration, NodeId } from './types.js';

type Voters = Pick<Configuration, 'voters' | 'votersOutgoing'>;

/** The size of a majority of `voterCount` voters: 1 of 1, 2 of 2, 2 of 3, 3 of 4, … */
export function majorityOf(voterCount: number): number {
  return Math.floor(voterCount / 2) + 1;
}

/**
 * The largest value that a majority of `voters` has reached. `reachedBy` returns the value of one voter, such
 * as its `matchIndex`. For an empty set, the result is `Infinity`.
 */
export function majorityValue(voters: readonly NodeId[], reachedBy: (voter: NodeId) => number): number {
  if (voters.length === 0) return Number.POSITIVE_INFINITY;
  const values = voters.map(reachedBy);
  const majority = majorityOf(voters.length);
  // For so few voters, counting is faster than sorting.
  let largest = Number.NEGATIVE_INFINITY;
  for (const value of values) {
    if (value > largest && countAtLeast(values, value) >= majority) largest = value;
  }
  return largest;
}

function countAtLeast(values: readonly number[], least: number): number {
  let count = 0;
  for (const value of values) if (value >= least) count += 1;
  return count;
}

/** The largest value that a quorum has reached: in a joint configuration, a majority of both sets. */
export function quorumValue(configuration: Voters, reachedBy: (voter: NodeId) => number): number {
  const incoming = majorityValue(configuration.voters, reachedBy);
  if (configuration.votersOutgoing.length === 0) return incoming;
  return Math.min(incoming, majorityValue(configuration.votersOutgoing, reachedBy));
}

/** Whether the voters for which `holds` is true are a quorum. An empty configuration has no quorum. */
export function isQuorum(configuration: Voters, holds: (voter: NodeId) => boolean): boolean {
  if (configuration.voters.length === 0) return false;
  return quorumValue(configuration, (voter) => (holds(voter) ? 1 : 0)) >= 1;
}

/** Whether `id` is a voter, in either set of a joint configuration. */
export function isVoter(configuration: Configuration, id: NodeId): boolean {
  return configuration.voters.includes(id) || configuration.votersOutgoing.includes(id);
}

/** All voters, each once. */
export function votersOf(configuration: Configuration): readonly NodeId[] {
  if (configuration.votersOutgoing.length === 0) return configuration.voters;
  return [...new Set([...configuration.voters, ...configuration.votersOutgoing])];
}

/** All nodes that receive the log: voters and learners, each once. */
export function membersOf(configuration: Configuration): readonly NodeId[] {
  return [...new Set([...votersOf(configuration), ...configuration.learners])];
}
