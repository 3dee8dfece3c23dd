/**
 * The entry by which a gateway shows itself to the others of its prefix. It is JSON, to which later releases may only
 * add fields.
 *
 *     {"host":"web1","port":6379,"pid":32369,"release":"1.0.0","reads":{"keys":5,"values":4,"leases":3},
 *      "consumers":"","listens":false,"clock":{"aheadMs":0}}
 *
 * `reads` has the newest versions of the stored formats that the gateway can read.
 */

import { attempt } from '../../../base/errors/user-error.js';
import type { GatewayReport } from '../../../contracts/report/etcd-report.js';
import { FORMATS } from '../../../contracts/versions/formats.js';

const TEXT_LENGTH_MAX = 64;

export type GatewayIdentity = Omit<GatewayReport, 'reads'>;

/** The clock of a gateway that has not read the base has no `aheadMs`: see `gateway-clocks.ts`. */
export interface ClockStamp {
  /** How far the clock is ahead of the base. */
  readonly aheadMs: number | undefined;
}

/** `sightings` are packed: see `gateway-sightings.ts`. */
export function encodeEntry(
  identity: GatewayIdentity,
  sightings = '',
  stamp?: ClockStamp,
  listens = false,
): string {
  const { etcdKeys, etcdLease, etcdValues } = FORMATS;
  const reads = { keys: etcdKeys.version, values: etcdValues.version, leases: etcdLease.version };
  const consumers = Buffer.from(sightings, 'latin1').toString('base64');
  return Buffer.from(JSON.stringify({ ...identity, reads, consumers, listens, clock: stamp })).toString(
    'latin1',
  );
}

/** The packed sightings of an entry. */
export function sightingsIn(value: string): string {
  const { consumers } = fieldsOf(attempt((): unknown => JSON.parse(value)));
  return typeof consumers === 'string' ? Buffer.from(consumers, 'base64').toString('latin1') : '';
}

/** See `gateway-listeners.ts`. */
export function listensIn(value: string): boolean {
  return fieldsOf(attempt((): unknown => JSON.parse(value))).listens === true;
}

export function stampIn(value: string): ClockStamp {
  const { aheadMs } = fieldsOf(fieldsOf(attempt((): unknown => JSON.parse(value))).clock);
  return { aheadMs: typeof aheadMs === 'number' ? aheadMs : undefined };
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

export function printable(text: string): string {
  return text.slice(0, TEXT_LENGTH_MAX).replaceAll(/[^!-~]/g, '?');
}
