/** The last step of an upgrade on etcd: it lets all gateways of the prefix store large collections in parts, and hash fields that expire. */

import { errorMessage } from '../../../base/errors/user-error.js';
import { ErrorReply } from '../../../base/resp/reply.js';
import { clusterOption } from '../../api/clusters.js';
import type { Patience } from '../../api/control.js';
import { gatewaysAmong, holdsUpgradeBack } from '../../api/gateways.js';
import {
  describeDataUpgrade,
  type OnUpgradeStep,
  type UpgradeOptions,
  type UpgradeResult,
} from '../../api/upgrade.js';
import { kindOf } from '../registry/cluster-kind.js';
import { requireClusterRecord } from '../registry/cluster-record.js';
import type { Home } from '../registry/home.js';
import { markParts } from '../registry/parts-mark.js';
import { askGateway, informedGateways } from '../state/etcd-gateways.js';

/** The caller holds the operation lock. Gateways can be upgraded while etcd is down, so a failure here is reported, but not thrown. */
export async function upgradeLayout(
  home: Home,
  result: UpgradeResult,
  options: Patience & UpgradeOptions,
  onStep: OnUpgradeStep,
): Promise<UpgradeResult> {
  const record = requireClusterRecord(home, result.cluster);
  try {
    if (result.outcome === 'not running') throw new Error('no gateway is running');
    return await upgradePrefix(home, result, options, onStep);
  } catch (error) {
    options.signal?.throwIfAborted();
    onStep(
      `Could not make sure that the prefix in etcd is upgraded: ${errorMessage(error).replace(/\.$/, '')}.\nOnce the cluster accepts writes, run: conclave upgrade${options.isConfirmed ? ' --yes' : ''}${clusterOption(record)}`,
    );
    return { ...result, collections: 'unknown' };
  }
}

async function upgradePrefix(
  home: Home,
  restarted: UpgradeResult,
  options: Patience & UpgradeOptions,
  onStep: OnUpgradeStep,
): Promise<UpgradeResult> {
  const record = requireClusterRecord(home, restarted.cluster);
  const gateways = await informedGateways(home, record, options);
  if (gateways.length === 0) throw new Error('no gateway can read from etcd');
  const hasParts = gateways.every(({ report }) => report.collections === 'parts');
  const isCurrent = gateways.every(({ report }) => report.expiringFields);
  const isShared = !kindOf(record).ownsNodes;
  const result = { ...restarted, ...gatewaysAmong(gateways.map(({ report }) => report)) };
  const heldBackBy = result.gateways?.filter(holdsUpgradeBack) ?? [];
  const kept = { ...result, collections: hasParts ? 'parts' : 'whole', expiringFields: isCurrent } as const;
  if (!isCurrent && heldBackBy.length > 0) return { ...kept, heldBackBy };
  const isUnconfirmed = !isCurrent && isShared && !options.isConfirmed;
  if (isUnconfirmed && !hasParts) return kept;
  options.signal?.throwIfAborted();
  // Earlier releases must be shut out before the first part is stored.
  if (!record.hasParts) {
    markParts(home, record.name, true);
    onStep(
      isShared
        ? 'Earlier releases can no longer start the gateway on this machine.'
        : describeDataUpgrade(record.name, result.version),
    );
  }
  if (isCurrent || isUnconfirmed) return kept;
  // One would do, but the others would notice only after this command has ended.
  for (const gateway of gateways) {
    const reply = await askGateway(home, record, gateway, 'UPGRADE', options.timeoutMs);
    if (reply instanceof ErrorReply) throw new Error(reply.message);
  }
  const prefix = gateways[0]?.report.prefix;
  if (!hasParts) onStep(`Large collections under "${prefix}" are stored in parts from now on.`);
  onStep(`Hash fields under "${prefix}" can expire from now on.`);
  return { ...result, outcome: 'upgraded', collections: 'parts', expiringFields: true };
}
