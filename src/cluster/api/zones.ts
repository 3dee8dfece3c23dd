/** Checks the zones of a cluster that is about to start, whoever has chosen them. */
import { usageError } from '../../base/errors/user-error.js';
import { formatCount } from '../../base/text/count.js';
import { type ClusterSettings, NODES_MAX } from '../../contracts/settings/cluster-settings.js';
import { checkDelayedZones, type ZoneSettings } from '../../contracts/zones/zone-delay.js';
import { zoneNames } from '../../contracts/zones/zones.js';

/** `founders`: the number of nodes of a new cluster; left out for one that exists. Throws usage errors. */
export function checkZones(settings: ZoneSettings, founders?: number): void {
  const names = zoneNames(settings.zones);
  if (founders !== undefined && names.length > founders) {
    throw usageError(
      'BAD_ZONES',
      `The zone ${names[founders]} would be empty: the cluster would have ${formatCount(founders, 'node')} for ${names.length} zones.`,
      `Name fewer zones${names.length > NODES_MAX ? '' : `, or use --nodes ${names.length}`}.`,
    );
  }
  if (settings.zoneDelay !== undefined && names.length < 2) {
    throw usageError(
      'BAD_ZONE_DELAY',
      `A delay between zones needs two zones, but the cluster has ${names.length === 0 ? 'none' : 'one'}.`,
      'Leave out --zone-delay, or create the cluster with, for example, --zones a,b,c.',
    );
  }
  checkDelayedZones(settings);
}

export type ZoneFlags = Pick<ClusterSettings, 'zone-delay' | 'zones'>;

/** The settings under the names that a user gives them. */
export function zoneFlagsOf({ zoneDelay, zones }: ZoneSettings): ZoneFlags {
  return { zones, 'zone-delay': zoneDelay };
}
