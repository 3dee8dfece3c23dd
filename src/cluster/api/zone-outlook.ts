/** What the loss of each zone would cost at this moment, when other nodes may be down, cut off or recovering, and how screens say that. */
import { alternatives, listed } from '../../base/text/count.js';
import { countVotes, type SeenNode, shortfallOf, takesPart } from '../../contracts/report/leadership.js';
import type { Electorates } from '../../contracts/report/membership.js';
import type { ShardState } from '../../contracts/report/shard-state.js';
import type { ShardId } from '../../contracts/shards/slots.js';

export interface ZoneOutlook {
  /** It has nodes, and none of them takes part. */
  readonly isDown: boolean;
  /** The voters outside the zone have a quorum. With shards, this is about the metadata group. */
  readonly keepsQuorum: boolean;
  /** The shards that have no quorum outside the zone. */
  readonly shardsLost: readonly ShardId[];
}

export interface SeenZone {
  readonly name: string;
  readonly nodes: readonly string[];
  readonly now: ZoneOutlook;
}

/** A zone, and what its loss would cost. */
type ZoneCost = Pick<SeenZone, 'name'> & Pick<ZoneOutlook, 'keepsQuorum' | 'shardsLost'>;

export interface ZoneWords {
  /** The zones that are down or empty, and then the verdict. */
  readonly facts: readonly { readonly text: string; readonly isGood: boolean }[];
  /** A sentence for each kind of loss that the cluster would not survive. */
  readonly reasons: readonly string[];
}

/** Counts the votes as for the quorum of a status, as if the nodes of `zone` had crashed. */
export function outlookWithout(
  zone: readonly string[],
  nodes: readonly SeenNode[],
  electorates: Electorates,
  shards: readonly Pick<ShardState, 'electorates' | 'id' | 'reports'>[],
): ZoneOutlook {
  const others = nodes.filter(({ id }) => !zone.includes(id));
  const lost = shards.filter(({ electorates: own, reports }) => {
    const votes = countVotes(others, own, ({ id }) => reports.get(id)?.isRecovering === false);
    return shortfallOf(votes) > 0;
  });
  return {
    isDown: zone.length > 0 && !nodes.some((node) => zone.includes(node.id) && takesPart(node, nodes)),
    keepsQuorum: shortfallOf(countVotes(others, electorates)) === 0,
    shardsLost: lost.map(({ id }) => id),
  };
}

/**
 * `isServing`: all keys have a quorum. Otherwise there is nothing left to survive, and so no verdict. `shards`: their number, or null. More
 * than `listedMax` of them are only counted.
 */
export function describeOutlook(
  zones: readonly SeenZone[],
  { isServing, shards }: { readonly isServing: boolean; readonly shards: number | null },
  listedMax = Number.POSITIVE_INFINITY,
): ZoneWords {
  const down = zones.filter(({ now }) => now.isDown);
  const empty = zones.filter(({ nodes }) => nodes.length === 0);
  const rest = zones.filter((zone) => !down.includes(zone) && !empty.includes(zone));
  const fact = (some: readonly SeenZone[], state: string): ZoneWords['facts'] => {
    const names = listed(some.map(({ name }) => name));
    const text = some.length === 1 ? `zone ${names} is ${state}` : `zones ${names} are ${state}`;
    return some.length === 0 || rest.length === 0 ? [] : [{ text, isGood: false }];
  };
  const facts = [...fact(down, 'down'), ...fact(empty, 'empty')];
  if (!isServing) return { facts, reasons: [] };
  const costs = rest.map(({ name, now }) => ({ name, ...now }));
  const [safe, fatal] = [costs.filter(isSurvived), costs.filter((cost) => !isSurvived(cost))];
  const verdict =
    fatal.length === 0
      ? `survives the loss of any ${down.length === 0 ? 'one' : 'other'} zone`
      : safe.length === 0
        ? `would not survive the loss of zone ${namesOf(fatal)}`
        : `survives the loss of zone ${namesOf(safe)}, but not of ${namesOf(fatal)}`;
  const byReason = Map.groupBy(fatal, (cost) => describeCost(cost, shards, listedMax));
  return {
    facts: [...facts, { text: verdict, isGood: fatal.length === 0 }],
    reasons: [...byReason].map(([reason, some]) => `Without zone ${namesOf(some)}, ${reason}.`),
  };
}

/** Such as `delay 2ms, a:c=70ms`. */
export function describeZoneDelay(zoneDelay: string): string {
  return `delay ${zoneDelay.replaceAll(',', ', ')}`;
}

/** What a cluster with shards can still do if only its metadata group has no quorum. */
export const WITHOUT_METADATA = 'all shards would serve, but publishing and changing the members would fail';

function isSurvived({ keepsQuorum, shardsLost }: ZoneCost): boolean {
  return keepsQuorum && shardsLost.length === 0;
}

function namesOf(zones: readonly ZoneCost[]): string {
  return alternatives(zones.map(({ name }) => name));
}

function describeCost({ shardsLost }: ZoneCost, shards: number | null, listedMax: number): string {
  const { length } = shardsLost;
  if (shards === null) return 'no majority of the voters would be left';
  if (length === 0) return `no majority of all nodes would be left: ${WITHOUT_METADATA}`;
  if (length === shards) return 'no shard would have a majority';
  const named = `${length === 1 ? 'shard' : 'shards'} ${listed(shardsLost.map(String))}`;
  return `${length > listedMax ? `${length} of ${shards} shards` : named} would have no majority`;
}
