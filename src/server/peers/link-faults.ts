/**
 * Faults injected into the links between this node and its peers, to test how a cluster copes. They affect
 * whole messages in one direction, and the sender does not notice: connections stay open, as they do at first
 * when a network fails.
 */
import { isDeepStrictEqual } from 'node:util';
import { FaultyLink, type LinkCondition } from '../../contracts/faults/faulty-link.js';
import { isSlowing, type LinkRule } from '../../contracts/faults/link-rule.js';
import { concerns, type LinkDirection, type LinkFault } from '../../contracts/faults/node-fault.js';
import type { MemberAddress, NodeId } from '../../protocols/consensus/types.js';

export class LinkFaults {
  private faults: readonly LinkFault[] = [];
  /** Without faults and delays, this is the only check for each message. */
  private isActive: boolean;
  /** The links that were used since they last changed; null: nothing affects the link. */
  private readonly links = {
    out: new Map<NodeId, FaultyLink | null>(),
    in: new Map<NodeId, FaultyLink | null>(),
  };

  /** How much longer a message takes to the peers that are far away. */
  private readonly distances = new Map<NodeId, number>();

  /** Called after `set`. */
  changed = (): void => undefined;

  /**
   * `travelMs`: how long each message to a peer takes on purpose, faults apart, so that people can follow it. `distanceMs`: what the way
   * to a zone adds to that.
   */
  constructor(
    private readonly random: () => number,
    private readonly travelMs = 0,
    private readonly distanceMs: (zone: string | undefined) => number = () => 0,
  ) {
    this.isActive = travelMs > 0;
  }

  /** A member never changes its zone, and one that has left stays as far away, so that its last messages keep their order. */
  locate(members: readonly MemberAddress[]): void {
    for (const { id, zone } of members) {
      const ms = this.distanceMs(zone);
      if (ms === 0 || this.distances.has(id)) continue;
      this.distances.set(id, ms);
      this.links.out.delete(id);
      this.isActive = true;
    }
  }

  /** Replaces all faults. A link whose rules stay the same keeps its queue. */
  set(faults: readonly LinkFault[]): void {
    this.faults = faults;
    this.isActive = this.travelMs > 0 || this.distances.size > 0 || faults.length > 0;
    for (const direction of ['out', 'in'] as const) {
      const links = this.links[direction];
      for (const [peer, link] of links) {
        if (!isDeepStrictEqual(link?.rules ?? [], this.rulesOf(direction, peer))) links.delete(peer);
      }
    }
    this.changed();
  }

  /** Whether a rule that delayed messages on the `earlier` state of a link has ended. */
  isHealed(direction: LinkDirection, peer: NodeId, earlier: FaultyLink): boolean {
    const rules = this.on(direction, peer)?.rules ?? [];
    return earlier.rules.some(
      (rule) => isSlowing(rule) && !rules.some((each) => isDeepStrictEqual(each, rule)),
    );
  }

  /** The link with its faults; null if it has none. */
  on(direction: LinkDirection, peer: NodeId): FaultyLink | null {
    if (!this.isActive) return null;
    const known = this.links[direction].get(peer);
    if (known !== undefined) return known;
    const rules = this.rulesOf(direction, peer);
    const travelMs = direction === 'out' ? this.faultlessMsTo(peer) : 0;
    const isAffected = rules.length > 0 || travelMs > 0;
    const link = isAffected ? new FaultyLink(rules, this.random, () => travelMs) : null;
    this.links[direction].set(peer, link);
    return link;
  }

  /** How long a message to `peer` takes on purpose, at least; null: it is lost. */
  travelMsTo(peer: NodeId): number | null {
    const link = this.on('out', peer);
    if (link === null) return 0;
    const delays = link.rules.map((rule) => (rule.type === 'delay' ? rule.delayMs : 0));
    return link.isCut ? null : delays.reduce((total, delayMs) => total + delayMs, this.faultlessMsTo(peer));
  }

  conditionOf(direction: LinkDirection, peer: NodeId): LinkCondition {
    return this.on(direction, peer)?.condition ?? 'ok';
  }

  private faultlessMsTo(peer: NodeId): number {
    return this.travelMs + (this.distances.get(peer) ?? 0);
  }

  private rulesOf(direction: LinkDirection, peer: NodeId): readonly LinkRule[] {
    return this.faults
      .filter(({ directions, peers }) => [direction, 'both'].includes(directions) && concerns(peers, peer))
      .map(({ rule }) => rule);
  }
}
