/**
 * A move never lowers the spread of a shard over zones. Each change of the voters is compared with the voters that it replaces, and with
 * the placement that the shard acts on by then. So if a new placement interrupts a move, the next move begins where that one has stopped.
 * A joint configuration needs a majority of both its halves, and the outgoing one has passed this check before.
 */
import type { NodeZones } from '../../../../contracts/zones/zones.js';
import type { NodeId } from '../../../../protocols/consensus/types.js';
import { ViolationError } from '../../violation.js';
import type { Invariant } from '../raft/invariant.js';

const NAME = 'moves keep the spread';

type Voters = readonly NodeId[];

/** `plannedIn`: the nodes of the shard in a placement; undefined unless that version is committed. */
export function spreadIsKept(
  zones: NodeZones,
  plannedIn: (version: number) => Voters | undefined,
): Invariant {
  const named = (nodes: Voters): string => nodes.map((id) => `${id} (${zones[id]})`).join(', ');
  return {
    name: NAME,
    source: 'Dynamo, section 4.6',
    promise: 'no voters of a shard have a worse spread over zones than both before and after their move',
    checker: () => ({
      reconfigured({ node, index, before, after }) {
        if (after.voters.join() === before.voters.join()) return;
        const planned = plannedIn(after.placement?.version ?? 0);
        const entry = `entry ${index} of ${node} gives the votes to ${named(after.voters)}`;
        if (planned === undefined) throw new ViolationError(NAME, `${entry}, without a committed placement`);
        const flaw = flawOf(after.voters, before.voters, planned, zones);
        if (flaw === null) return;
        const move = `on the way from ${named(before.voters)} to ${named(planned)}`;
        throw new ViolationError(NAME, `${entry} ${move}, so that ${flaw}`);
      },
    }),
  };
}

/** In what `voters` are worse than both ends of their move, as a clause; null if in nothing. */
export function flawOf(voters: Voters, before: Voters, planned: Voters, zones: NodeZones): string | null {
  const exceedsBoth = (risk: (nodes: Voters) => number): boolean =>
    risk(voters) > Math.max(risk(before), risk(planned));
  const votesIn = (nodes: Voters, zone?: string): number => nodes.filter((id) => zones[id] === zone).length;
  for (const zone of new Set(voters.map((id) => zones[id]))) {
    if (exceedsBoth((nodes) => Number(2 * votesIn(nodes, zone) >= nodes.length)))
      return `the loss of zone ${zone} would cost the majority`;
    // A single replica can only move within its zone if its successor votes beside it for a moment.
    if (planned.length > 1 && exceedsBoth((nodes) => votesIn(nodes, zone)))
      return `zone ${zone} has more votes than at either end`;
  }
  return exceedsBoth((nodes) => -new Set(nodes.map((id) => zones[id])).size)
    ? 'they lie in fewer zones'
    : null;
}
