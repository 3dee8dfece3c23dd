/** Changes of the members that clients of this node requested: begins them, and answers once they are complete. */

import { ErrorReply, OK } from '../../../../base/resp/reply.js';
import type { RaftEvent } from '../../../../protocols/consensus/events.js';
import { isJoint, type MemberChange } from '../../../../protocols/consensus/member-change.js';
import type { LogEntry, LogIndex, Term } from '../../../../protocols/consensus/types.js';
import type { RaftCore } from '../../../../protocols/raft/core.js';
import type { Answer } from '../../contract/engine.js';
import type { Host } from '../../contract/host.js';
import { hasTimedOut } from '../../contract/timeouts.js';

interface PendingChange {
  /** The entry that began the change. */
  readonly index: LogIndex;
  readonly term: Term;
  readonly answer: Answer;
  readonly startedMs: number;
  /** The request, if it is traced. */
  readonly origin: string | null;
  /** That entry was applied, so the change can only be completed. */
  hasBegun: boolean;
}

export class MemberChanges {
  /** The core accepts one change at a time, but an earlier one may still be waiting for its answer. */
  private pending: readonly PendingChange[] = [];

  constructor(
    private readonly core: RaftCore,
    private readonly host: Pick<Host, 'nowMs' | 'steps'>,
    private readonly timeoutMs: number,
  ) {}

  begin(change: MemberChange, answer: Answer): void {
    const { core } = this;
    if (core.role !== 'leader') {
      answer(notLeader(core));
      return;
    }
    const begun = core.changeMembers(change);
    if ('refused' in begun) {
      answer(
        new ErrorReply(`${begun.isTemporary ? 'TRYAGAIN' : 'ERR'} ${begun.refused}; nothing was changed`),
      );
      return;
    }
    const { origin } = this.host.steps;
    this.host.steps.membersProposed(origin, begun, core.configuration);
    const startedMs = this.host.nowMs();
    this.pending = [...this.pending, { ...begun, answer, startedMs, origin, hasBegun: false }];
  }

  /** A new configuration is in force. The one that leaves a joint configuration belongs to the same request. */
  trace(event: Extract<RaftEvent, { type: 'configurationChanged' }>): void {
    for (const { index, origin } of this.pending) {
      if (event.index > index) this.host.steps.membersProposed(origin, event, event.configuration);
    }
  }

  /** A configuration was applied. A change is complete once its first entry was, and no joint configuration is left. */
  applied({ index, term }: LogEntry): void {
    for (const change of this.pending) {
      if (change.index === index && change.term === term) change.hasBegun = true;
    }
    this.answerComplete();
  }

  /**
   * The first entry of the leader of `term` was applied, and everything before it. Changes of earlier terms that were not
   * applied until then never will be. It is not enough that this node has discarded an entry: others may have it still, and
   * one of them may become the leader (Figure 8).
   */
  termBegan(term: Term): void {
    const reply = new ErrorReply('TRYAGAIN the leader changed before the members did; nothing was changed');
    this.settle((change) => !change.hasBegun && change.term < term, reply);
  }

  /** A snapshot replaced everything up to `index`, and hides which entries it covers. */
  covered(index: LogIndex): void {
    const reply = new ErrorReply(
      'UNKNOWNOUTCOME this node has since caught up from a snapshot; the members may or may not have changed',
    );
    this.settle((change) => !change.hasBegun && change.index <= index, reply);
    this.answerComplete();
  }

  get isIdle(): boolean {
    return this.pending.length === 0;
  }

  tick(): void {
    if (this.isIdle) return;
    const reply = new ErrorReply(
      `UNKNOWNOUTCOME no majority confirmed the change within ${this.timeoutMs} ms; it may still be completed`,
    );
    this.settle(({ startedMs }) => hasTimedOut(this.host, startedMs, this.timeoutMs), reply);
  }

  private answerComplete(): void {
    if (!isJoint(this.core.committedConfiguration)) this.settle(({ hasBegun }) => hasBegun, OK);
  }

  private settle(isSettled: (change: PendingChange) => boolean, reply: typeof OK | ErrorReply): void {
    const settled = this.pending.filter(isSettled);
    if (settled.length === 0) return;
    this.pending = this.pending.filter((change) => !settled.includes(change));
    for (const { answer } of settled) answer(reply);
  }
}

export function notLeader({ leader }: RaftCore): ErrorReply {
  return new ErrorReply(`TRYAGAIN this node is not the leader; the leader is ${leader ?? 'unknown'}`);
}
