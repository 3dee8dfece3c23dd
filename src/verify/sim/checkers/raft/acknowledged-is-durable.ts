/** A node that restarts still has the terms it used and the entries it acknowledged. */
import { isProxyName } from '../../../../contracts/members/proxy-name.js';
import type { LogIndex, NodeId, Term } from '../../../../protocols/consensus/types.js';
import type { RaftCore } from '../../../../protocols/raft/core.js';
import type { RaftMessage } from '../../../../protocols/raft/messages.js';
import { ViolationError } from '../../violation.js';
import type { Checker, Invariant } from './invariant.js';
import type { Observation } from './observation.js';

const NAME = 'acknowledged entries are durable';

/** The state that a node must not lose. */
interface Promised {
  term: Term;
  /** By log matching, the last entry identifies all entries before it. */
  index: LogIndex;
  indexTerm: Term;
}

export const acknowledgedIsDurable: Invariant = {
  name: NAME,
  source: 'Raft, Figure 2 (updated on stable storage before responding)',
  promise: 'a restarted node still has the terms it used and the entries it acknowledged',
  checker: () => new DurabilityChecker(),
};

class DurabilityChecker implements Checker {
  private readonly byNode = new Map<NodeId, Promised>();

  sent(message: RaftMessage, core: RaftCore): void {
    if (!bindsSender(message)) return;
    const promised = this.of(message.from);
    promised.term = Math.max(promised.term, message.term);
    // No commit rests on the disk of a proxy.
    if (isProxyName(message.from)) return;
    if (message.type !== 'appendEntriesResponse' || message.matchIndex <= promised.index) return;
    // Entries covered by a snapshot are no longer in the log.
    const indexTerm = core.termAt(message.matchIndex);
    if (indexTerm === null) return;
    promised.index = message.matchIndex;
    promised.indexTerm = indexTerm;
  }

  stepped({ node, core, before, cutFrom }: Observation): void {
    const promised = this.of(node);
    if (before === null) checkRecovered(node, core, promised);
    // The node no longer needs entries that a leader made it replace.
    if (cutFrom === null || cutFrom > promised.index) return;
    promised.index = cutFrom - 1;
    promised.indexTerm = core.termAt(cutFrom - 1) ?? 0;
  }

  damaged(node: NodeId): void {
    this.byNode.delete(node);
  }

  lostPower(): void {
    for (const promised of this.byNode.values()) promised.index = 0;
  }

  dropped(node: NodeId): void {
    this.byNode.delete(node);
  }

  private of(node: NodeId): Promised {
    const promised = this.byNode.get(node) ?? { term: 0, index: 0, indexTerm: 0 };
    this.byNode.set(node, promised);
    return promised;
  }
}

/** Messages that others rely on. Questions such as PreVote bind no one. */
function bindsSender(message: RaftMessage): boolean {
  if (message.type === 'requestVote') return !message.preVote;
  if (message.type === 'requestVoteResponse') return message.granted && !message.preVote;
  return message.type === 'appendEntries' || message.type === 'appendEntriesResponse';
}

function checkRecovered(node: NodeId, core: RaftCore, { term, index, indexTerm }: Promised): void {
  if (core.term < term) {
    throw new ViolationError(
      NAME,
      `${node} restarted in term ${core.term}, but had already used term ${term}`,
    );
  }
  if (index < core.firstLogIndex || core.termAt(index) === indexTerm) return;
  throw new ViolationError(
    NAME,
    `${node} restarted without entry ${index} of term ${indexTerm}, which it had acknowledged`,
  );
}
