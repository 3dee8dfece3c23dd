/** The gateways that share a prefix of etcd, as `status` reports them. */

import type { GatewayReport } from '../../contracts/report/etcd-report.js';

export interface PrefixGateways {
  /** Null if they are unknown. */
  readonly gateways: readonly GatewayReport[] | null;
}

/** Takes the list of the first gateway that has one. The proxy is left out, because it belongs to the endpoint. */
export function gatewaysAmong(reports: readonly PrefixGateways[], proxyPid?: number): PrefixGateways {
  const all = reports.find(({ gateways }) => gateways !== null)?.gateways;
  return { gateways: all?.filter(({ pid }) => pid !== proxyPid) ?? null };
}

export function describeGateways(gateways: PrefixGateways['gateways']): string {
  if (gateways === null)
    return 'The gateways of this prefix are unknown. Listing them needs an etcd that accepts\nwrites, and the right to the keys "gateways/".';
  const rows = gateways.map((one) => ({ ...one, address: `${one.host}:${one.port}` }));
  const width = Math.max(...rows.map(({ address }) => address.length));
  const lines = rows.map(
    ({ address, pid, release }) => `  ${address.padEnd(width)}   conclave ${release}   pid ${pid}`,
  );
  return ['Gateways of this prefix:', ...lines].join('\n');
}
