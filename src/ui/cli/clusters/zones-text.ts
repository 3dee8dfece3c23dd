/** What `status` says about zones, and the warning for a cluster that would not survive the loss of one even while all its nodes run. */
import { alternatives } from '../../../base/text/count.js';
import type { Paint } from '../../../base/text/paint.js';
import { wrapWords } from '../../../base/text/text-width.js';
import { shardingOf } from '../../../cluster/api/sharding.js';
import type { ClusterStatus } from '../../../cluster/api/status.js';
import { describeOutlook, describeZoneDelay, WITHOUT_METADATA } from '../../../cluster/api/zone-outlook.js';
import type { ClusterSettings } from '../../../contracts/settings/cluster-settings.js';
import { PLACEMENT_ALGORITHM, placeShards } from '../../../contracts/shards/placement.js';
import type { Sharding } from '../../../contracts/shards/slots.js';
import { describeZones, type ZoneStatus } from '../../../contracts/zones/zone-loss.js';
import { zoneMembers, zonesOfFounders } from '../../../contracts/zones/zones.js';

/** With fewer zones, one of them has at least half of the votes. */
const ZONES_MIN = 3;

/** A line of facts with `gap` between them, and the reasons below it. Empty without zones. */
export function formatZones(status: ClusterStatus, paint: Paint, gap: string, width: number): string {
  const { quorum, sharding, shards, zoneDelay, zones } = status;
  if (zones === undefined) return '';
  const isServing = sharding === undefined ? quorum : shards.every((shard) => shard.quorum);
  const { facts, reasons } = describeOutlook(zones, { isServing, shards: sharding?.shards ?? null });
  const parts = [
    `zones ${zones.map(({ name }) => name).join(', ')}`,
    ...(zoneDelay === undefined ? [] : [describeZoneDelay(zoneDelay)]),
  ];
  const isLong = [...parts, ...facts.map(({ text }) => text)].join(gap).length > width;
  const painted = facts.map(({ isGood, text }) => paint(isGood ? 'green' : 'yellow', text));
  const line = [parts, painted].flatMap((some) => some.join(gap) || []).join(isLong ? '\n' : gap);
  const below = reasons.flatMap((text) => wrapWords(text, width)).map((text) => paint('yellow', text));
  return `${[line, ...below].join('\n')}\n`;
}

/** Null if the cluster survives the loss of each zone, or has none. `option` names it in advice. */
export function zoneWarning({ sharding, zones = [] }: ClusterStatus, option: string): string | null {
  return warningFor(zones, sharding, `Add voters until no zone has half of them: conclave node add${option}`);
}

/** Like `zoneWarning`, for a cluster that is yet to be created. */
export function plannedZoneWarning(settings: ClusterSettings & { readonly nodes: number }): string | null {
  const names = Array.from({ length: settings.nodes }, (_, at) => `n${at + 1}`);
  const zoneOf = zonesOfFounders(names, settings.zones);
  if (zoneOf === undefined) return null;
  const nodes = names.map((id) => ({ id, name: id, weight: 1, zone: zoneOf[id] }));
  const sharding = shardingOf(settings, {});
  const placement = sharding === undefined ? [] : placeShards(nodes, sharding, PLACEMENT_ALGORITHM);
  const zones = describeZones(zoneMembers(settings.zones, nodes), names, placement);
  return warningFor(zones, sharding, `One zone has half of the nodes. Use --nodes ${names.length + 1}.`);
}

/** `forVoters`: the advice if there are enough zones and replicas. */
function warningFor(
  zones: readonly ZoneStatus[],
  sharding: Sharding | undefined,
  forVoters: string,
): string | null {
  const fatal = zones.filter(({ survivesLoss }) => !survivesLoss);
  if (fatal.length === 0) return null;
  const keepsShards = sharding !== undefined && fatal.every(({ shardsLost }) => shardsLost.length === 0);
  const problem = `The cluster would not survive the loss of zone ${alternatives(fatal.map(({ name }) => name))}${keepsShards ? `: ${WITHOUT_METADATA}` : ''}.`;
  const replicas = sharding?.replicas ?? ZONES_MIN;
  const hasBadReplicas = 2 * Math.ceil(replicas / Math.max(zones.length, ZONES_MIN)) >= replicas;
  const flags = [
    ...(zones.length < ZONES_MIN ? ['--zones a,b,c'] : []),
    ...(hasBadReplicas ? [`--replicas ${ZONES_MIN}`] : []),
  ];
  if (flags.length === 0) return `${problem}\n${forVoters}`;
  return `${problem}\nNo zone may have half of the ${hasBadReplicas ? 'replicas of a shard' : 'voters'}. Create the cluster with ${flags.join(' ')}.`;
}
