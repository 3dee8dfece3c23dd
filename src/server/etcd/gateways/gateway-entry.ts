/**
 * The entry by which a gateway shows itself to the others of its prefix. It is JSON, to which later releases may only
 * add fields.
 *
 *     {"host":"web1","port":6379,"pid":32369,"release":"0.11.0","reads":{"keys":5,"values":4,"leases":3},
 *      "consumers":"","clock":{"timeMs":1767225600000,"round":0,"aheadMs":0}}
 *
 * `reads` has the newest versions of the stored formats that the gateway can read.
 */

import { attempt } from '../../../base/errors/user-error.js';
import type { GatewayReport } from '../../../contracts/report/etcd-report.js';
import { FORMATS } from '../../../contracts/versions/formats.js';

const TEXT_LENGTH_MAX = 64;

export type GatewayIdentity = Omit<GatewayReport, 'reads'>;

/** See `gateway-clocks.ts`. */
export interface ClockStamp {
  /** How far the clock is ahead of the base. Gateways of 0.11.0 and 0.12.0 lack it, and the other fields are for them. */
  readonly aheadMs?: number | undefined;
  readonly timeMs: number;
  readonly round: number;
  /** Whether the time is far from that of etcd. */
  readonly differs?: boolean;
}

/** `sightings` are packed: see `gateway-sightings.ts`. */
export function encodeEntry(identity: GatewayIdentity, sightings = '', clock?: ClockStamp): string {
  const { etcdKeys, etcdLease, etcdValues } = FORMATS;
  const reads = { keys: etcdKeys.version, values: etcdValues.version, leases: etcdLease.version };
  const consumers = Buffer.from(sightings, 'latin1').toString('base64');
  return Buffer.from(JSON.stringify({ ...identity, reads, consumers, clock })).toString('latin1');
}

/** The packed sightings of an entry; null if its release shares none. */
export function sightingsIn(value: string): string | null {
  const { consumers } = fieldsOf(attempt((): unknown => JSON.parse(value)));
  return typeof consumers === 'string' ? Buffer.from(consumers, 'base64').toString('latin1') : null;
}

/** Null if its release has none. */
export function stampIn(value: string): ClockStamp | null {
  const { aheadMs, differs, round, timeMs } = fieldsOf(
    fieldsOf(attempt((): unknown => JSON.parse(value))).clock,
  );
  if (!isCount(timeMs) || !isCount(round)) return null;
  return {
    timeMs,
    round,
    aheadMs: typeof aheadMs === 'number' ? aheadMs : undefined,
    differs: differs === true,
  };
}

/** Null if the value is not an entry. Any user of the prefix may have written it, so its texts are made safe for a terminal. */
export function decodeEntry(value: string): GatewayReport | null {
  const { host, pid, port, reads, release } = fieldsOf(attempt((): unknown => JSON.parse(value)));
  const { keys, leases, values } = fieldsOf(reads);
  if (typeof host !== 'string' || typeof release !== 'string' || !isCount(port) || !isCount(pid)) return null;
  if (!isCount(keys) || !isCount(values) || !isCount(leases)) return null;
  return { host: printable(host), port, pid, release: printable(release), reads: { keys, values, leases } };
}

function fieldsOf(value: unknown): Readonly<Record<string, unknown>> {
  return typeof value === 'object' ? { ...value } : {};
}

function isCount(value: unknown): value is number {
  return Number.isSafeInteger(value) && Number(value) >= 0;
}

function printable(text: string): string {
  return text.slice(0, TEXT_LENGTH_MAX).replaceAll(/[^!-~]/g, '?');
}
