/** Asks the gateways of a cluster on this machine about the etcd behind them. */

import type { Reply } from '../../../base/resp/reply.js';
import type { EtcdReport } from '../../../contracts/report/etcd-report.js';
import type { Patience } from '../../api/control.js';
import type { ClusterRecord, MemberAddress } from '../registry/cluster-record.js';
import type { Home } from '../registry/home.js';
import { withConnection } from './node-probe.js';
import { observeLocalNodes } from './status.js';

interface Gateway {
  readonly member: MemberAddress;
  readonly report: EtcdReport;
}

/** Those that answer, and are connected to etcd. */
export async function connectedGateways(home: Home, record: ClusterRecord): Promise<readonly Gateway[]> {
  return (await observeLocalNodes(home, record)).flatMap(({ member, report }) =>
    report?.engine === 'etcd' && report.endpoint !== null ? { member, report } : [],
  );
}

/** Waits for gateways that know how the prefix stores large collections. Empty if none does in time. */
export function informedGateways(
  home: Home,
  record: ClusterRecord,
  patience: Patience,
): Promise<readonly Gateway[]> {
  return home.machine.poll(patience, async (deadline) => {
    const connected = await connectedGateways(home, record);
    const informed = connected.filter(({ report }) => report.collections !== 'unknown');
    return informed.length > 0 || deadline.isOver ? informed : undefined;
  });
}

export async function askGateway(
  home: Home,
  record: ClusterRecord,
  { member }: Gateway,
  subcommand: 'PROBE' | 'UPGRADE',
  timeoutMs: number,
): Promise<Reply> {
  return withConnection(home, record, member, { timeoutMs }, (one) =>
    one.call(['ETCD', subcommand], timeoutMs),
  );
}
