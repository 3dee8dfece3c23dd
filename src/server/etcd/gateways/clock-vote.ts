/**
 * Decides whether a gateway's clock is wrong. It is if more machines agree on a time that is far from it than agree with it. The gateways
 * of a machine normally share a clock, so they have one vote together. The _reference_ is the time of etcd, or the base if etcd
 * shows none. It has half a vote, so it breaks a tie, but takes out no gateway by itself.
 */

import type { Offset } from '../members/clock-skew.js';

const TOLERATED_MS = 2000;
const REFERENCE_VOTE = 0.5;
/** Of a time that was read from the base, or stated by its distance from that. */
const ERROR_MS_MAX = 2000;

/** A gateway that is killed again and again leaves several entries with one address. */
export interface Address {
  readonly host: string;
  readonly port: number;
}

export interface Voter extends Address {
  readonly offset: Offset;
}

export interface OtherVoter extends Voter {
  /** What its offset rests on. */
  readonly evidence: 'base' | 'etcd' | 'none';
}

export function isFar(one: Offset, other: Offset): boolean {
  return isBehind(one, other) || isBehind(other, one);
}

export function isBehind(one: Offset, other: Offset): boolean {
  return other.minMs - one.maxMs > TOLERATED_MS;
}

export function around(offsetMs: number): Offset {
  return { minMs: offsetMs - ERROR_MS_MAX, maxMs: offsetMs + ERROR_MS_MAX };
}

/** One of the gateways that outvote `own`; null if none do. */
export function outvoting<Other extends Voter>(
  own: Voter,
  others: readonly Other[],
  reference: Offset | null,
): Other | null {
  const halfVoteFor = ({ offset }: Voter): number =>
    reference && !isFar(reference, offset) ? REFERENCE_VOTE : 0;
  // A gateway that may agree with both sides counts for this one.
  const rivals = others.filter(({ offset }) => isFar(offset, own.offset));
  const allies = [own, ...others.filter(({ offset }) => !isFar(offset, own.offset))];
  const wins = (rival: Voter): boolean => {
    const side = rivals.filter(({ offset }) => !isFar(offset, rival.offset));
    return leadOf(side, allies) + halfVoteFor(rival) > halfVoteFor(own);
  };
  return rivals.find(wins) ?? null;
}

/**
 * The lower bound of the slowest clock that may have given a key its expiry time, as in `Offset`. It is infinite if none is behind `own`.
 * The reference stands for the gateways that are gone, unless all other machines show that the reference is what is wrong.
 */
export function slowestMs(
  own: Voter,
  others: readonly OtherVoter[],
  reference: Offset | null,
  lag = own.offset,
): number {
  if (others.some(({ evidence }) => evidence === 'none')) return Number.NEGATIVE_INFINITY;
  const machines = others.filter(({ evidence, host }) => evidence === 'base' && host !== own.host);
  const offsets = [lag, ...others.map(({ offset }) => offset)];
  const isConfirmed = machines.length > 0 && !machines.some(({ offset }) => isFar(offset, own.offset));
  if (reference && !isConfirmed) offsets.push(reference);
  return Math.min(...offsets.filter((offset) => isBehind(offset, own.offset)).map(({ minMs }) => minMs));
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
