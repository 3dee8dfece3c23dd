/** What the answers to a request amount to. */
import type { BallotAnswer, BallotRequest } from './ballot-fact.js';
import { type BallotTable, type Round, roundIn } from './ballot-table.js';
import { isLaterBallot, proposerOf } from './ballot-text.js';

/**
 * - `chosen`: a majority has accepted the value, whether or not its proposer knows that.
 * - `majority`: the promises of a majority have reached the proposer.
 * - `refused`: so many have refused that the others are no majority.
 * - `given up`: the proposer has left the ballot without a majority.
 * - `waiting`: the proposer still waits for answers. Only a scenario knows that.
 * - `too few`: those that could be reached and have not refused are no majority.
 */
export type RoundResult = 'chosen' | 'majority' | 'refused' | 'given up' | 'waiting' | 'too few';

/** Null while the facts decide nothing. */
export function resultOf(round: Round, table: BallotTable, nodes: readonly string[]): RoundResult | null {
  const { answers, ballot, course, phase, request } = round;
  if (phase === 'accept' && isChosen(round, table, nodes)) return 'chosen';
  const isGranted = (node: string): boolean => (answers[node]?.type ?? 'refusal') !== 'refusal';
  if (phase === 'prepare' && request !== null) {
    // Acceptors report a promise when they send it. The accept shows that enough of them have arrived.
    const hasArrived = (node: string): boolean =>
      course === undefined ? roundIn(table, ballot, 'accept') !== undefined : course.counted.includes(node);
    if (isMajority(request, (node) => isGranted(node) && hasArrived(node))) return 'majority';
  }
  const hasVoters = request !== null && request.electorates.length > 0;
  if (!hasVoters) return null;
  if (!isMajority(request, (node) => answers[node]?.type !== 'refusal')) return 'refused';
  if (course !== undefined) {
    if (course.isOpen) return 'waiting';
    return phase === 'prepare' && roundIn(table, ballot, 'accept') !== undefined ? null : 'given up';
  }
  const mayGrant = (node: string): boolean =>
    isGranted(node) || (answers[node] === undefined && request.obstacles[node] === undefined);
  if (isMajority(request, mayGrant)) return null;
  const isLeft = table.rounds.some(
    (other) => proposerOf(other.ballot) === proposerOf(ballot) && isLaterBallot(other.ballot, ballot),
  );
  return isLeft ? 'given up' : 'too few';
}

function isChosen(
  { answers, ballot, request }: Round,
  table: BallotTable,
  nodes: readonly string[],
): boolean {
  // An acceptor calls a ballot chosen only after its proposer has counted a majority.
  if (Object.values(table.acceptors).some(({ chosen }) => chosen === ballot)) return true;
  // Only voters accept, so a majority of all members is also one of the voters.
  const electorates = request?.electorates.length ? request.electorates : [nodes];
  return isMajority({ electorates }, (node) => answers[node]?.type === 'accepted');
}

/** False if the voters are not known. */
export function isMajority(
  { electorates }: Pick<BallotRequest, 'electorates'>,
  counts: (node: string) => boolean,
): boolean {
  return electorates.length > 0 && electorates.every((all) => all.filter(counts).length > all.length / 2);
}

/** The nodes whose answers fit, in the order of their names. */
export function nodesWith(
  { answers }: Round,
  fits: (answer: BallotAnswer, node: string) => boolean,
): readonly string[] {
  return Object.entries(answers)
    .flatMap(([node, answer]) => (fits(answer, node) ? [node] : []))
    .sort((one, other) => one.length - other.length || (one < other ? -1 : 1));
}
