/**
 * Decides whether a gateway's clock is wrong. It is if more gateways agree on a time that is far from it than agree with it. etcd has half
 * a vote, so it breaks a tie, but takes out no gateway by itself.
 */

import { gapMs, type Offset } from '../members/clock-skew.js';

const TOLERATED_MS = 2000;

export interface Voter {
  /** A gateway that is killed again and again leaves several entries with one address. */
  readonly address: string;
  readonly offset: Offset;
}

export function isFar(one: Offset, other: Offset): boolean {
  return gapMs(one, other) > TOLERATED_MS;
}

/** One of the gateways that outvote `own`; null if none do. */
export function outvoting<Other extends Voter>(
  own: Voter,
  others: readonly Other[],
  etcd: Offset | null,
): Other | null {
  const votesFor = ({ offset }: Voter, voters: readonly Voter[]): number =>
    new Set(voters.filter((voter) => !isFar(voter.offset, offset)).map(({ address }) => address)).size +
    (etcd !== null && !isFar(etcd, offset) ? 0.5 : 0);
  const ownVotes = votesFor(own, [own, ...others]);
  // A gateway that may agree with both sides counts for this one.
  const rivals = others.filter(({ offset }) => isFar(offset, own.offset));
  return rivals.find((rival) => votesFor(rival, rivals) > ownVotes) ?? null;
}
