/** The last step of an upgrade on etcd: it lets all gateways of the prefix store large collections in parts. */

import { errorMessage } from '../../../base/errors/user-error.js';
import { ErrorReply } from '../../../base/resp/reply.js';
import { poll } from '../../../base/system/poll.js';
import { clusterOption } from '../../api/clusters.js';
import type { Patience } from '../../api/control.js';
import type { OnUpgradeStep, UpgradeResult } from '../../api/upgrade.js';
import { requireClusterRecord } from '../registry/cluster-record.js';
import type { Home } from '../registry/home.js';
import { askGateway, connectedGateways, PARTS_REQUIREMENT } from '../state/etcd-gateways.js';

/** Gateways can be upgraded while etcd is down, so a failure here is reported, but not thrown. */
export async function upgradeLayout(
  home: Home,
  result: UpgradeResult,
  patience: Patience,
  onStep: OnUpgradeStep,
): Promise<UpgradeResult> {
  const record = requireClusterRecord(home, result.cluster);
  try {
    if (result.outcome === 'not running') throw new Error('no gateway is running');
    const hasChanged =
      (await enableParts(home, record.name, patience, onStep)) || result.outcome === 'upgraded';
    return { ...result, outcome: hasChanged ? 'upgraded' : 'up to date', collections: 'parts' };
  } catch (error) {
    patience.signal?.throwIfAborted();
    onStep(
      `Could not make sure that large collections are stored in parts: ${errorMessage(error).replace(/\.$/, '')}.\nOnce the cluster accepts writes, run: conclave upgrade${clusterOption(record)}`,
    );
    return { ...result, collections: 'unknown' };
  }
}

/** Resolves with false if the prefix has them already. */
async function enableParts(
  home: Home,
  cluster: string,
  patience: Patience,
  onStep: OnUpgradeStep,
): Promise<boolean> {
  const record = requireClusterRecord(home, cluster);
  const gateways = await poll(patience, async (deadline) => {
    const connected = await connectedGateways(home, record);
    const informed = connected.filter(({ report }) => report.collections !== 'unknown');
    if (informed.length > 0) return informed;
    if (deadline.isOver) throw new Error('no gateway can read from etcd');
    return undefined;
  });
  if (gateways.every(({ report }) => report.collections === 'parts')) return false;
  patience.signal?.throwIfAborted();
  // One would do, but the others would notice only after this command has ended.
  for (const gateway of gateways) {
    const reply = await askGateway(record, gateway, 'UPGRADE', patience.timeoutMs);
    if (reply instanceof ErrorReply) throw new Error(reply.message);
  }
  onStep(
    `Large collections under "${gateways[0]?.report.prefix}" are stored in parts from now on.\n${PARTS_REQUIREMENT}\nAn earlier one cannot read them, and loses those that it renames or backs up.`,
  );
  return true;
}
