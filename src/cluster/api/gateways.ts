/** The gateways that share a prefix of etcd, as `status` and `upgrade` report them. */

import type { GatewayReport } from '../../contracts/report/etcd-report.js';
import { FORMATS } from '../../contracts/versions/formats.js';

/** The first release whose gateways have an entry in etcd. */
const VISIBLE_FROM = '0.10.0';

export interface PrefixGateways {
  /** Null if they are unknown. */
  readonly gateways: readonly GatewayReport[] | null;
  /** Gateways of releases before this one are never listed. */
  readonly gatewaysVisibleFrom: string;
}

/** Takes the list of the first gateway that has one. */
export function gatewaysAmong(reports: readonly Pick<PrefixGateways, 'gateways'>[]): PrefixGateways {
  return {
    gateways: reports.find(({ gateways }) => gateways !== null)?.gateways ?? null,
    gatewaysVisibleFrom: VISIBLE_FROM,
  };
}

export function holdsUpgradeBack({ reads }: GatewayReport): boolean {
  return reads.values < FORMATS.etcdValues.version;
}

/** One indented line for each. */
export function listGateways(gateways: readonly GatewayReport[]): string {
  const rows = gateways.map((one) => ({ ...one, address: `${one.host}:${one.port}` }));
  const width = Math.max(...rows.map(({ address }) => address.length));
  return rows
    .map(({ address, pid, release }) => `  ${address.padEnd(width)}   conclave ${release}   pid ${pid}`)
    .join('\n');
}

export function describeGateways(gateways: PrefixGateways['gateways']): string {
  return gateways === null
    ? `The gateways of this prefix are unknown. Listing them needs an etcd that accepts\nwrites, and a gateway of ${VISIBLE_FROM} or later with the right to the keys "gateways/".`
    : `Gateways of this prefix (releases earlier than ${VISIBLE_FROM} cannot be seen):\n${listGateways(gateways)}`;
}
