/** While this node leads a shard: moves its replicas to where the ring places them, and its leadership to the first of them. */

import type { RaftEvent } from '../../../../../protocols/consensus/events.js';
import type { MemberChange } from '../../../../../protocols/consensus/member-change.js';
import type { LogIndex, NodeId, Term } from '../../../../../protocols/consensus/types.js';
import type { RaftReplica } from '../../raft/raft-replica.js';
import type { ShardRoute } from '../routing/shard-route.js';
import { type Leading, nextChange, successorsOf, type Target } from './next-step.js';
import { versionOf } from './placements.js';

export class ShardMover {
  private term: Term = 0;
  private version = 0;
  private commitIndexBefore: LogIndex = 0;
  /** For how long the preferred leader has been a voter that answers. */
  private readyTicks = 0;
  /** False if someone has chosen this leader although the preferred one was there. It then stays until that changes. */
  private owesLeadership = true;
  private isHandingOver = false;
  /** The open or answered questions whether the possible successors have applied their logs. */
  private readonly applying = new Map<NodeId, { isDone: boolean }>();

  /** `settleTicks`: how long the preferred leader must have answered before it takes over. */
  constructor(private readonly settleTicks: number) {}

  observe(event: Extract<RaftEvent, { type: 'roleChanged' }>): void {
    if (event.to === 'candidate') this.owesLeadership = event.reason !== 'leadership transfer';
  }

  /** A short restart may not show in the answers of a node. */
  peerLost(peer: NodeId, target: Target): void {
    this.applying.delete(peer);
    if (peer === target.nodes[0]) this.preferredIsAway();
  }

  /** Returns false if nothing is left to do until the leader, its followers or the placement change. */
  tick(
    replica: RaftReplica,
    route: Pick<ShardRoute, 'askIfApplied'>,
    target: Target,
    changeToward = nextChange,
  ): boolean {
    const { core, engine } = replica;
    if (core.role !== 'leader') return false;
    const leading = this.leading(core);
    const [preferred] = target.nodes;
    const isVoter = preferred !== undefined && core.configuration.voters.includes(preferred);
    const isSameTerm = core.term === this.term;
    const isSilent = !core.followers().some(({ id, recentlyActive }) => id === preferred && recentlyActive);
    if (isSameTerm && (isSilent || !isVoter || target.version !== this.version)) this.preferredIsAway();
    // A transfer during a move is no choice of a user: the former leader was leaving, or still followed the former placement.
    this.owesLeadership ||=
      versionOf(core.configuration) < target.version ||
      (versionOf(core.configuration) === target.version &&
        core.configuration.voters.some((id) => !target.nodes.includes(id)));
    this.readyTicks = isSameTerm && isVoter ? this.readyTicks + 1 : 0;
    this.term = core.term;
    this.version = target.version;
    this.commitIndexBefore = core.commitIndex;
    const isDue =
      isVoter &&
      leading.ready.includes(preferred) &&
      this.owesLeadership &&
      this.readyTicks > this.settleTicks &&
      leading.configuration.placement?.version === target.version;
    const candidates = isDue && target.nodes.includes(core.id) ? [preferred] : successorsOf(leading, target);
    if (this.readyTicks <= this.settleTicks && (!isSameTerm || target.nodes.includes(core.id)))
      this.applying.clear();
    const change = changeToward(leading, target);
    // A refusal is temporary, or the next tick finds another step.
    if (change !== null && this.begin(replica, change)) return true;
    const successor = candidates.find((node) => this.hasApplied(route, node));
    if (successor === undefined || core.configuration !== core.committedConfiguration || this.isHandingOver)
      return change !== null || candidates.length > 0 || (this.owesLeadership && preferred !== core.id);
    this.isHandingOver = true;
    this.readyTicks = 0;
    this.applying.clear();
    engine.transferLeadership(successor, () => {
      this.isHandingOver = false;
    });
    return true;
  }

  private begin(replica: RaftReplica, change: MemberChange): boolean {
    replica.expectInput();
    return !('refused' in replica.core.changeMembers(change));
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

  private preferredIsAway(): void {
    this.owesLeadership = true;
    this.readyTicks = 0;
  }

  private leading(core: RaftReplica['core']): Leading {
    const ready = core
      .followers()
      .filter(
        ({ recentlyActive, recovering, state }) => recentlyActive && !recovering && state === 'replicate',
      )
      .filter(({ matchIndex }) => matchIndex >= this.commitIndexBefore)
      .map(({ id }) => id);
    return { leader: core.id, configuration: core.configuration, ready };
  }
}
