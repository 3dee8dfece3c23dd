/**
 * Lets an idle node cost the same however many groups it has. That a node hangs or is cut off is one fact, so under the adaptive heartbeat
 * each node sends every other one a single empty heartbeat, its _pulse_, as often as an idle leader without shards sends its own. If a peer
 * misses one, the groups that wait for it wake, and the usual timeouts apply.
 *
 * The groups' own idle heartbeats are much rarer, but never stop. So whatever else goes wrong in a group is noticed too, only later.
 */
import type { NodeId } from '../../../../protocols/consensus/types.js';

const PULSES_PER_ROUND_MIN = 10;
/** On average, at most this many shards send idle heartbeats for each pulse. */
const SHARDS_PER_PULSE = 2;
/** Two nodes do not tick at the same moments, and a pulse takes time to arrive. */
const GRACE_TICKS = 2;

/** The pulses from one idle heartbeat of a group to the next. */
export function pulsesPerRound(shardCount: number): number {
  return Math.max(PULSES_PER_ROUND_MIN, Math.ceil(shardCount / SHARDS_PER_PULSE));
}

export interface PulseHooks {
  sendPulse(): void;
  /** It is called once for each silence. */
  peerIsSilent(peer: NodeId): void;
}

/** All times are numbers of ticks. */
export class Pulses {
  /** By when each peer has to send something, unless it is silent already. */
  private readonly deadlines = new Map<NodeId, number>();

  constructor(
    private readonly intervalTicks: number,
    private readonly hooks: PulseHooks,
  ) {}

  /** Any message counts. Returns true if it ends a silence. */
  heardFrom(peer: NodeId, now: number): boolean {
    const { deadlines } = this;
    const { size } = deadlines;
    deadlines.set(peer, now + this.intervalTicks + GRACE_TICKS);
    return deadlines.size > size;
  }

  /** The first tick after `now` at which `tick` has work. */
  nextDue(now: number): number {
    let due = now - (now % this.intervalTicks) + this.intervalTicks;
    for (const deadline of this.deadlines.values()) due = Math.min(due, deadline);
    return due;
  }

  tick(now: number): void {
    if (now % this.intervalTicks === 0) this.hooks.sendPulse();
    for (const [peer, deadline] of this.deadlines) {
      if (deadline > now) continue;
      this.deadlines.delete(peer);
      this.hooks.peerIsSilent(peer);
    }
  }
}
