/** What a node knows of the adaptive heartbeat. The rules are in `idling.ts` and `lost-leader.ts`. */
import type { LogIndex, Term } from '../../consensus/types.js';

export class AdaptiveState {
  /** Every member has the option. Followers learn that from their leader, so that the next one need not hear from a failed node. */
  isAgreed = false;
  /** On a leader: its messages announce that the next heartbeat is `idleTicks` away. */
  isIdle = false;
  /** On a leader: the end of its log at the last heartbeat. */
  heartbeatIndex: LogIndex = 0;
  /** On a follower: what the last message of its leader announced, and how much of that silence is left. */
  announcedTicks = 0;
  silenceLeftTicks = 0;
  /** The leader of `term` seems to be gone. `waitTicks` is null once this node has had its turn to campaign. */
  lostLeader: { readonly term: Term; readonly reason: string; waitTicks: number | null } | null = null;

  constructor(readonly idleTicks: number) {}

  /** A silence belongs to the leader that has announced it. */
  endSilence(): void {
    this.isIdle = false;
    this.announcedTicks = 0;
    this.silenceLeftTicks = 0;
  }
}
