/**
 * Keeps a peer that waits for the processor or the disk from causing an election. Such a peer cannot even send life signs, so the host
 * vouches for it. This only delays elections, which safety never depends on, and a lease has a clock of its own.
 *
 * A peer that has had the time to answer is not excused, however busy the machine is. Its messages are lost, or those to it.
 */

import { Chances } from '../../../../base/progress/chances.js';
import { EXTENSION_MS_MAX, SELF } from '../../../../base/progress/timeouts.js';
import { isQuorum, votersOf } from '../../../../protocols/consensus/quorum.js';
import type { NodeId, Term } from '../../../../protocols/consensus/types.js';
import type { RaftCore } from '../../../../protocols/raft/core.js';
import type { RaftMessage } from '../../../../protocols/raft/messages.js';
import type { Host } from '../../contract/host.js';

/** The host is asked about a peer that has been silent for this share of the election timeout. It may then run or sleep for as long again. */
const SILENT_SHARE = 1 / 3;

export class StarvedPeers {
  /** When each peer was first sent a message since it was last heard from; null if it was not. */
  private readonly askedMs = new Map<NodeId, number | null>();
  /** For each peer that was in doubt, its chances in the present silence. */
  private readonly chances = new Map<NodeId, Chances>();
  /** The ticks that did not count during the present silence of the leader. */
  private skippedTicks = 0;
  /** A leader that asks for votes has restarted or stepped down, so waiting for it is in vain. This is the term that it has led. */
  private endedTerm: Term | null = null;

  constructor(
    private readonly core: RaftCore,
    private readonly host: Pick<Host, 'timeouts'>,
    private readonly times: { readonly electionMs: number; readonly tickMs: number },
  ) {}

  /** `tickedMs` is the time of the latest tick, which saves reading the clock for each message. */
  sent(to: NodeId, tickedMs: number): void {
    this.askedMs.set(to, this.askedMs.get(to) ?? tickedMs);
  }

  received({ from, term, type }: RaftMessage): void {
    this.askedMs.set(from, null);
    this.chances.delete(from);
    if (from !== this.core.leader) return;
    this.skippedTicks = 0;
    if (type === 'requestVote' && term > this.core.term) this.endedTerm = this.core.term;
  }

  /** A life sign or a part of a message has arrived. It explains what the peer has done with its time. */
  noteWork(peer: NodeId): void {
    this.chances.delete(peer);
  }

  /** Call this before each tick of the core. False: the tick must not count, because the leader is starved. */
  admitTick(nowMs: number): boolean {
    const { electionElapsedTicks, leader, role } = this.core;
    if (role === 'leader') this.vouchForFollowers(nowMs);
    if (role === 'leader' || leader === null) return true;
    if (this.endedTerm === this.core.term) {
      // A starved node has few turns, so the ticks of its election timeout would take many seconds.
      if (this.host.timeouts?.isStarved(SELF) === true) this.core.leaderSteppedDown();
      return true;
    }
    const silentMs = (electionElapsedTicks + this.skippedTicks) * this.times.tickMs;
    if (!this.isExcused(leader, silentMs)) return true;
    this.skippedTicks += 1;
    return false;
  }

  private vouchForFollowers(nowMs: number): void {
    const { core } = this;
    const silentMs = (peer: NodeId): number => nowMs - (this.askedMs.get(peer) ?? nowMs);
    if (isQuorum(core.configuration, (voter) => silentMs(voter) < this.doubtMs)) return;
    for (const voter of votersOf(core.configuration))
      if (this.isExcused(voter, silentMs(voter))) core.noteAlive(voter);
  }

  private isExcused(peer: NodeId, silentMs: number): boolean {
    const { timeouts } = this.host;
    if (timeouts === undefined || silentMs < this.doubtMs || silentMs >= EXTENSION_MS_MAX) return false;
    const chances = this.chances.get(peer) ?? new Chances(() => timeouts.usableMs(peer));
    this.chances.set(peer, chances);
    chances.look();
    return chances.totalMs < this.doubtMs && timeouts.isStarved(peer);
  }

  private get doubtMs(): number {
    return SILENT_SHARE * this.times.electionMs;
  }
}
