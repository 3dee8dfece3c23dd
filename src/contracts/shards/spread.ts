/**
 * How the replicas of one shard are spread over zones. The best spread gives all zones the same number, give or take one, as far as they have
 * the nodes for it. So with enough zones, no two replicas share one. Nodes without a zone count as one zone, which limits nothing.
 */
import type { NodeId } from '../../protocols/consensus/types.js';
import type { WeightedNode } from '../../protocols/ring/placement.js';

/** A node that holds replicas. */
export interface Holder extends WeightedNode {
  readonly zone?: string | undefined;
}

/** The fewest and the most replicas that a node or a zone should have. */
export interface Bounds {
  readonly min: number;
  readonly max: number;
}

/** The bounds are for the replicas of one shard. */
export interface ZoneQuota extends Bounds {
  readonly nodes: readonly Holder[];
}

export class Spread {
  /** Sorted by zone, so that sums are rounded in the same way on every node. */
  readonly quotas: readonly ZoneQuota[];
  private readonly quotaOf: ReadonlyMap<NodeId, ZoneQuota>;

  constructor(
    nodes: readonly Holder[],
    private readonly replicas: number,
  ) {
    const byZone = Map.groupBy(nodes, ({ zone }) => zone ?? '');
    const zones = [...byZone.keys()].sort().map((zone) => byZone.get(zone) as readonly Holder[]);
    const roomAt = (level: number): number =>
      zones.reduce((sum, { length }) => sum + Math.min(length, level), 0);
    let level = 1;
    while (roomAt(level) < Math.min(replicas, nodes.length)) level += 1;
    const fewest = roomAt(level) > replicas ? level - 1 : level;
    this.quotas = zones.map((own) => ({
      nodes: own,
      min: Math.min(own.length, fewest),
      max: Math.min(own.length, level),
    }));
    this.quotaOf = new Map(this.quotas.flatMap((quota) => quota.nodes.map(({ name }) => [name, quota])));
  }

  /** The earliest nodes of `preference` that have the best spread. */
  first(preference: readonly NodeId[]): Set<NodeId> {
    const chosen = new Set<NodeId>();
    for (const bound of ['min', 'max'] as const) {
      for (const node of preference)
        if (chosen.size < this.replicas && this.countBeside(node, chosen) < this.quota(node)[bound])
          chosen.add(node);
    }
    return chosen;
  }

  /** Whether the spread stays the best if `to` takes the place of `from` among `holders`. */
  allows(holders: ReadonlySet<NodeId>, from: NodeId, to: NodeId): boolean {
    if (this.quota(from) === this.quota(to)) return true;
    return this.countBeside(from, holders) > this.quota(from).min && this.hasRoom(holders, to);
  }

  /** Whether the zone of `node` may have one more replica than it has among `holders`. */
  hasRoom(holders: ReadonlySet<NodeId>, node: NodeId): boolean {
    return this.countBeside(node, holders) < this.quota(node).max;
  }

  private quota(node: NodeId): ZoneQuota {
    return this.quotaOf.get(node) as ZoneQuota;
  }

  private countBeside(node: NodeId, holders: ReadonlySet<NodeId>): number {
    return this.quota(node).nodes.filter(({ name }) => holders.has(name)).length;
  }
}

/** How many pairs of `nodes` share a zone. Of two sets of the same size, the one with fewer has the better spread. */
export function pairsInOneZone(nodes: readonly NodeId[], zones: Readonly<Record<NodeId, string>>): number {
  return nodes.reduce(
    (pairs, node, at) => pairs + nodes.slice(0, at).filter((other) => zones[other] === zones[node]).length,
    0,
  );
}
