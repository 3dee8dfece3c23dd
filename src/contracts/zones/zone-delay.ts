/**
 * How long a message takes from one zone to another, in each direction. The setting is a list such as `2ms,a:c=70ms`: a pair of zones has
 * its own delay, and all other pairs have the plain one. Distance is no fault, so nothing heals it.
 */
import { usageError } from '../../base/errors/user-error.js';
import { quoted } from '../../base/errors/wrong-value.js';
import { durationOf } from '../../base/text/duration.js';
import { splitList } from '../../base/text/list.js';
import { reasonAgainstZone, requireZone, zoneNames } from './zones.js';

/** Several times the way around the earth. A longer delay most likely has the wrong unit. */
const DELAY_MS_MAX = 1000;

/** Two rounds of votes take four messages. An election timeout of this many has room to spare. */
export const MESSAGES_PER_TIMEOUT = 10;

const EXAMPLE = 'Examples: 2ms for all pairs of zones, or 2ms,a:c=70ms,b:c=70ms if c is far away.';

export interface ZoneSettings {
  readonly zones?: string | undefined;
  readonly zoneDelay?: string | undefined;
}

interface Delay {
  /** The two zones, sorted and in lower case, around a colon; empty for all other pairs. */
  readonly pair: string;
  readonly ms: number;
}

/** Returns the form in which the setting is stored, which is the same for equal delays. Throws `BAD_ZONE_DELAY`. */
export function parseZoneDelay(text: string): string {
  return delaysIn(text)
    .map(({ ms, pair }) => (pair === '' ? `${ms}ms` : `${pair}=${ms}ms`))
    .sort()
    .join();
}

/** Throws `UNKNOWN_ZONE` if a pair names a zone that the cluster lacks. */
export function checkDelayedZones({ zoneDelay, zones }: ZoneSettings): void {
  for (const { pair } of delaysIn(zoneDelay).filter((delay) => delay.pair !== ''))
    for (const zone of pair.split(':')) requireZone(zone, zoneNames(zones));
}

export function delayBetween(zoneDelay: string | undefined, one?: string, other?: string): number {
  if (one === undefined || other === undefined || one === other) return 0;
  const delays = delaysIn(zoneDelay);
  const delayOf = (wanted: string): number | undefined => delays.find(({ pair }) => pair === wanted)?.ms;
  return delayOf(pairOf([one, other])) ?? delayOf('') ?? 0;
}

/**
 * For the links of a member. The proxy has no zone to fail with, but it is as far from the nodes as the first zone. Were it near to all of
 * them, it would gather a majority under Paxos in no time.
 */
export function distanceFrom(
  { zoneDelay, zones }: ZoneSettings,
  own: string | undefined,
): (zone: string | undefined) => number {
  const [first] = zoneNames(zones);
  return (zone) => delayBetween(zoneDelay, own ?? first, zone ?? first);
}

/** That between the two most distant zones. Timeouts must fit it. */
export function longestDelayMs({ zoneDelay, zones }: ZoneSettings): number {
  const names = zoneNames(zones);
  return Math.max(0, ...names.flatMap((one) => names.map((other) => delayBetween(zoneDelay, one, other))));
}

function pairOf(zones: readonly string[]): string {
  return zones
    .map((zone) => zone.toLowerCase())
    .sort()
    .join(':');
}

function delaysIn(text: string | undefined): readonly Delay[] {
  const delays: Delay[] = [];
  for (const item of text === undefined ? [] : splitList(text)) {
    const at = item.indexOf('=');
    const zones =
      at < 0
        ? []
        : item
            .slice(0, at)
            .split(':')
            .map((zone) => zone.trim());
    const delay = { pair: pairOf(zones), ms: durationOf(item.slice(at + 1), 1) };
    const problem = problemOf(zones, delay, delays);
    if (problem !== null)
      throw usageError(
        'BAD_ZONE_DELAY',
        `${quoted(item)} is not a delay between zones: ${problem}.`,
        EXAMPLE,
      );
    delays.push(delay);
  }
  return delays;
}

function problemOf(zones: readonly string[], { ms, pair }: Delay, earlier: readonly Delay[]): string | null {
  const [one, other] = zones.map((zone) => zone.toLowerCase());
  if (one !== undefined && (zones.length !== 2 || zones.some((zone) => reasonAgainstZone(zone) !== null)))
    return 'a pair is two zones with a colon between them';
  if (one !== undefined && one === other) return 'messages within a zone take no time';
  if (!Number.isInteger(ms) || ms > DELAY_MS_MAX)
    return `it must be a whole number of milliseconds from 0 to ${DELAY_MS_MAX}`;
  return earlier.some((delay) => delay.pair === pair) ? 'these zones have a delay already' : null;
}
