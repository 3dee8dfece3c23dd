/**
 * Finds proof that the process which led a term has ended, so that its followers need not wait for its read lease.
 *
 * A connection belongs to one process, which names itself first. If that process sends an AppendEntries, it is the leader of that term
 * in that group, and no other process ever is. So the proof is about a term, and cannot be mistaken for one about a later process of the same node.
 * That the connection closes is only the reason to look.
 *
 * There is no proof if the process is only paused or cut off, runs in another namespace of pids, or may not be inspected. Outside Linux, there
 * is none until its pid is free. The lease then ends by the clock.
 */
import type { ProcessIdentity } from '../../base/host/identity.js';
import type { Cancel, Scheduler } from '../../base/host/scheduler.js';
import type { GroupId, Term } from '../../protocols/consensus/types.js';
import type { RaftMessage } from '../../protocols/raft/messages.js';
import type { ReplicaMessage } from '../replica/contract/replica-message.js';

/** A process closes its sockets a moment before it ends. If it outlives them for this long, the connection closed for another reason. */
const LOOKING_MS_MAX = 2000;

/** Whether it is certain by now that a process has ended. */
type EndProof = () => boolean;

/** The process at the other end of one connection. */
export class Sender {
  hasEnded: EndProof | null = null;
  /** The last term in which it has acted as the leader of each group. */
  readonly ledTerms = new Map<GroupId, Term>();

  note(frame: ReplicaMessage): void {
    if (frame.type === 'raft') this.noteMessage(frame.message);
    else if (frame.type === 'heartbeats') for (const message of frame.messages) this.noteMessage(message);
  }

  private noteMessage({ groupId, term, type }: RaftMessage): void {
    if (type === 'appendEntries') this.ledTerms.set(groupId, term);
  }
}

export class LeaderDeaths {
  private readonly timers = new Set<Cancel>();

  constructor(
    private readonly scheduler: Scheduler,
    /** With null, this node neither names itself nor finds any proof. */
    readonly own: ProcessIdentity | null,
    /** Returns null if the end of `other` could not be proven from here. */
    private readonly watchEnd: (other: ProcessIdentity, own: ProcessIdentity) => EndProof | null,
  ) {}

  identify(sender: Sender, identity: ProcessIdentity): void {
    sender.hasEnded = this.own && this.watchEnd(identity, this.own);
  }

  /** Calls `proven` with each term that `sender` led last, if its process ends. Looks often at first, because a failover waits for it. */
  connectionClosed(sender: Sender, proven: (term: Term, groupId: GroupId) => void, waitedMs = 0): void {
    const { hasEnded, ledTerms } = sender;
    if (hasEnded === null || ledTerms.size === 0 || waitedMs > LOOKING_MS_MAX) return;
    if (hasEnded()) {
      for (const [groupId, term] of ledTerms) proven(term, groupId);
      return;
    }
    const delayMs = 1 + Math.floor(waitedMs / 8);
    const cancel = this.scheduler.after(delayMs, () => {
      this.timers.delete(cancel);
      this.connectionClosed(sender, proven, waitedMs + delayMs);
    });
    this.timers.add(cancel);
  }

  close(): void {
    for (const cancel of this.timers) cancel();
  }
}
