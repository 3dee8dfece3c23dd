/**
 * Decides whether a gateway's clock is wrong. It is if more machines agree on a time that is far from it than agree with it. The gateways
 * of a machine normally share a clock, so they have one vote together. etcd has half a vote, so it breaks a tie, but takes out no gateway by
 * itself.
 */

import { gapMs, type Offset } from '../members/clock-skew.js';

const TOLERATED_MS = 2000;
const ETCD_VOTE = 0.5;
/** It is far from every real clock. */
const ANY_OTHER_TIME: Offset = { minMs: Number.MAX_SAFE_INTEGER, maxMs: Number.MAX_SAFE_INTEGER };

/** A gateway that is killed again and again leaves several entries with one address. */
export interface Address {
  readonly host: string;
  readonly port: number;
}

export interface Voter extends Address {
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
  const etcdVoteFor = ({ offset }: Voter): number => (etcd === null || isFar(etcd, offset) ? 0 : ETCD_VOTE);
  // A gateway that may agree with both sides counts for this one.
  const rivals = others.filter(({ offset }) => isFar(offset, own.offset));
  const allies = [own, ...others.filter(({ offset }) => !isFar(offset, own.offset))];
  const wins = (rival: Voter): boolean => {
    const side = rivals.filter(({ offset }) => !isFar(offset, rival.offset));
    return leadOf(side, allies) + etcdVoteFor(rival) > etcdVoteFor(own);
  };
  return rivals.find(wins) ?? null;
}

/** Whether `own` would lose if all `silent` gateways answered with the time that is worst for it. */
export function mayBeOutvoted(
  own: Voter,
  others: readonly Voter[],
  silent: readonly Address[],
  etcd: Offset | null,
): boolean {
  if (silent.length === 0) return false;
  return [etcd ?? ANY_OTHER_TIME, ANY_OTHER_TIME, ...others.map(({ offset }) => offset)].some(
    (offset) => outvoting(own, [...others, ...silent.map((one) => ({ ...one, offset }))], etcd) !== null,
  );
}

/** By how many votes one side leads. A machine votes with most of its gateways, and abstains in a tie. */
function leadOf(side: readonly Address[], otherSide: readonly Address[]): number {
  const [ports, otherPorts] = [portsByHost(side), portsByHost(otherSide)];
  let lead = 0;
  for (const host of new Set([...ports.keys(), ...otherPorts.keys()]))
    lead += Math.sign((ports.get(host)?.size ?? 0) - (otherPorts.get(host)?.size ?? 0));
  return lead;
}

function portsByHost(addresses: readonly Address[]): ReadonlyMap<string, ReadonlySet<number>> {
  const ports = new Map<string, Set<number>>();
  for (const { host, port } of addresses) ports.set(host, (ports.get(host) ?? new Set<number>()).add(port));
  return ports;
}
