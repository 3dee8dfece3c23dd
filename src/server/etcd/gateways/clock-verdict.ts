/**
 * Compares a gateway's clock with the others. It is wrong if more machines agree on a time that is far from it than agree with it. The gateways
 * of a machine normally share a clock, so they have one vote together. The _reference_ is the time of etcd, or the base if etcd
 * shows none. It has half a vote, so it breaks a tie, but takes out no gateway by itself.
 */

import type { OtherClocks } from '../expiry/expiry-clock.js';
import { gapMs, type Offset } from '../members/clock-skew.js';

const TOLERATED_MS = 2000;
export const HOUR_MS = 3_600_000;
const REFERENCE_VOTE = 0.5;
/** Of a time that was read from the base, or stated by its distance from that. */
const ERROR_MS_MAX = 2000;
/** A gateway that has gone by now may have served while it was this far behind the base. */
const UNNOTICED_MS_MAX = TOLERATED_MS + 2 * ERROR_MS_MAX;

/** A gateway that is killed again and again leaves several entries with one address. */
export interface Address {
  readonly host: string;
  readonly port: number;
}

export interface Voter extends Address {
  readonly offset: Offset;
}

export interface ClockEvidence {
  readonly own: Voter;
  readonly others: readonly Voter[];
  /** Each is null if it is unknown. */
  readonly etcd: Offset | null;
  readonly base: Offset | null;
  /** Whether the gateway refuses commands already. A clock does not become right just because the others are being restarted. */
  readonly wasWrong: boolean;
}

export interface ClockVerdict extends OtherClocks {
  /** The time that outvotes the own clock; null if none does. */
  readonly right: Offset | null;
  /** A gateway whose clock is far from the own one. */
  readonly dissenter: Voter | undefined;
}

export function judgeClocks({ base, etcd, others, own, wasWrong }: ClockEvidence): ClockVerdict {
  const reference = etcd ?? base;
  const isUndated = etcd === null && base !== null && isAmbiguous(base, own.offset);
  // The base may have lost time, so being ahead of it proves nothing.
  const isContradicted = reference !== null && (etcd === null ? isBehind : isFar)(own.offset, reference);
  const dissenter = others.find(({ offset }) => isFar(offset, own.offset));
  const isLonely = others.every(({ offset }) => isFar(offset, own.offset));
  const rival = outvoting(own, others, reference);
  // The reference stands for the gateways that are gone, unless all other machines show that the reference is what is wrong.
  const machines = others.filter(({ host }) => host !== own.host);
  const isConfirmed = machines.length > 0 && !machines.some(({ offset }) => isFar(offset, own.offset));
  const offsets = others.map(({ offset }) => offset);
  const witnesses = isConfirmed || reference === null ? offsets : [reference, ...offsets];
  const all = [own.offset, ...offsets, etcd, base].filter((offset) => offset !== null);
  return {
    right: rival?.offset ?? (wasWrong && isContradicted && isLonely ? reference : null),
    dissenter,
    contradictingMs: isUndated
      ? Number.NEGATIVE_INFINITY
      : earliestMs(witnesses.filter((offset) => isBehind(offset, own.offset))),
    passedMs: reference === null || isUndated ? Number.NEGATIVE_INFINITY : earliestMs(all) - UNNOTICED_MS_MAX,
  };
}

export function isFar(one: Offset, other: Offset): boolean {
  return isBehind(one, other) || isBehind(other, one);
}

export function isBehind(one: Offset, other: Offset): boolean {
  return other.minMs - one.maxMs > TOLERATED_MS;
}

/** The base repeats, so a large distance from it may be much larger still, and have the other sign. */
export function isAmbiguous(base: Offset, own: Offset): boolean {
  return gapMs(base, own) > HOUR_MS;
}

export function around(offsetMs: number): Offset {
  return { minMs: offsetMs - ERROR_MS_MAX, maxMs: offsetMs + ERROR_MS_MAX };
}

/** One of the gateways that outvote `own`. */
function outvoting(own: Voter, others: readonly Voter[], reference: Offset | null): Voter | undefined {
  const halfVoteFor = ({ offset }: Voter): number =>
    reference && !isFar(reference, offset) ? REFERENCE_VOTE : 0;
  // A gateway that may agree with both sides counts for this one.
  const rivals = others.filter(({ offset }) => isFar(offset, own.offset));
  const allies = [own, ...others.filter(({ offset }) => !isFar(offset, own.offset))];
  const wins = (rival: Voter): boolean => {
    const side = rivals.filter(({ offset }) => !isFar(offset, rival.offset));
    return leadOf(side, allies) + halfVoteFor(rival) > halfVoteFor(own);
  };
  return rivals.find(wins);
}

function earliestMs(offsets: readonly Offset[]): number {
  return Math.min(...offsets.map(({ minMs }) => minMs));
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
