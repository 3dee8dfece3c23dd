/**
 * While this node leads a shard: hands it to the preferred node, which is the first of its placement, or to any other if this one is to leave.
 *
 * A leader that a user has chosen hands over only to leave. Nothing that happens to other nodes ends that choice, and it is not stored: it
 * ends when this process does, or when another node leads.
 */

import type { NodeId, Term } from '../../../../../protocols/consensus/types.js';
import type { RaftReplica } from '../../raft/raft-replica.js';
import type { ShardRoute } from '../routing/shard-route.js';
import { type Leading, successorsOf, type Target } from './next-step.js';

export class LeaderMover {
  private term: Term = 0;
  private version = 0;
  /** For how long the preferred leader has been a voter that answers. */
  private readyTicks = 0;
  private isHandingOver = false;
  /** The open or answered questions whether the possible successors have applied their logs. */
  private readonly applying = new Map<NodeId, { isDone: boolean }>();

  constructor(private readonly settleTicks: number) {}

  /** A short restart may not show in the answers of a node. */
  peerLost(peer: NodeId, target: Target): void {
    this.applying.delete(peer);
    if (peer === target.nodes[0]) this.readyTicks = 0;
  }

  /** Returns whether another node is still to take over. */
  tick(
    { core, engine }: RaftReplica,
    route: Pick<ShardRoute, 'askIfApplied'>,
    leading: Leading,
    target: Target,
  ): boolean {
    const { configuration, ready } = leading;
    const [preferred] = target.nodes;
    const isVoter = preferred !== undefined && configuration.voters.includes(preferred);
    const isSameTerm = core.term === this.term;
    const isActive = core.followers().some(({ id, recentlyActive }) => id === preferred && recentlyActive);
    const isSteady = isSameTerm && isVoter && isActive && target.version === this.version;
    this.readyTicks = isSteady ? this.readyTicks + 1 : 0;
    this.term = core.term;
    this.version = target.version;
    const isDue =
      isVoter &&
      ready.includes(preferred) &&
      !core.isChosen &&
      this.readyTicks > this.settleTicks &&
      configuration.placement?.version === target.version;
    const candidates = isDue && target.nodes.includes(core.id) ? [preferred] : successorsOf(leading, target);
    if (this.readyTicks <= this.settleTicks && (!isSameTerm || target.nodes.includes(core.id)))
      this.applying.clear();
    const successor = candidates.find((node) => this.hasApplied(route, node));
    if (successor === undefined || core.configuration !== core.committedConfiguration || this.isHandingOver)
      return candidates.length > 0 || (!core.isChosen && preferred !== core.id);
    this.isHandingOver = true;
    this.readyTicks = 0;
    this.applying.clear();
    const end = (): void => {
      this.isHandingOver = false;
    };
    engine.transferLeadership(successor, end, false);
    return true;
  }

  /** A node that has restarted has all entries long before it has applied them, and as leader it would hold up the shard until then. */
  private hasApplied(route: Pick<ShardRoute, 'askIfApplied'>, node: NodeId): boolean {
    const known = this.applying.get(node);
    if (known !== undefined) return known.isDone;
    const applying = { isDone: false };
    this.applying.set(node, applying);
    route.askIfApplied(node, (hasApplied) => {
      applying.isDone = hasApplied;
      if (!hasApplied && this.applying.get(node) === applying) this.applying.delete(node);
    });
    return applying.isDone;
  }
}
