/** Gives a cluster with shards the settings of its project that earlier releases have ignored there. */
import { listed } from '../../../base/text/count.js';
import {
  type ClusterSettings,
  lackingSettings,
  STORED_SETTINGS,
} from '../../../contracts/settings/cluster-settings.js';
import type { OnUpgradeStep } from '../../api/upgrade.js';
import { requireClusterRecord } from '../registry/cluster-record.js';
import type { Home } from '../registry/home.js';
import { saveClusterRecord } from '../registry/registry.js';
import { changedShape, shapeOf } from '../start/shape.js';

/**
 * All nodes need the same settings. So call this only if every running node is about to restart, and is too old for them to take effect
 * meanwhile. The caller holds the operation lock.
 */
export function gainSettings(
  home: Home,
  cluster: string,
  wanted: ClusterSettings,
  onStep: OnUpgradeStep,
): void {
  const record = requireClusterRecord(home, cluster);
  const { engine, lacking = [], sharding } = record;
  const stillLacking = lackingSettings(wanted, engine, sharding !== undefined);
  const own = shapeOf(record);
  const shape = changedShape(own, { settings: wanted });
  const gained = STORED_SETTINGS.filter(
    ({ field, name }) =>
      lacking.includes(name) && !stillLacking.includes(name) && shape[field] !== own[field],
  );
  if (gained.length === 0) return;
  saveClusterRecord(home, {
    ...record,
    ...Object.fromEntries(gained.map(({ field }) => [field, shape[field]])),
    lacking: lacking.filter((name) => !gained.some((setting) => setting.name === name)),
  });
  const names = listed(gained.map(({ name }) => `"${name}"`));
  onStep(`The project's ${names} will take effect once all nodes are upgraded.`);
}
