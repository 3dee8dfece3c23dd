/**
 * A node votes once per term, even if it crashes in between. Votes that count toward no ordinary quorum are
 * ignored.
 *
 * A node that has lost its disk may recover in an earlier term than one in which it had voted. That vote is void: its candidate lacks
 * the fence, and cannot win (`protocols/raft/recovery.ts`). A node that skips the recovery is still held to its votes.
 */
import type { NodeId, Term } from '../../../../protocols/consensus/types.js';
import { ViolationError } from '../../violation.js';
import type { Invariant } from './invariant.js';

const NAME = 'one vote per term';

export const oneVotePerTerm: Invariant = {
  name: NAME,
  source: 'Raft, section 5.2 and Figure 2',
  promise: 'a node votes for at most one candidate in a term',
  checker() {
    const votes = new Map<NodeId, Map<Term, NodeId>>();
    /** The term in which each recovering node has answered last. */
    const recoveringIn = new Map<NodeId, Term>();
    const vote = (voter: NodeId, candidate: NodeId, term: Term): void => {
      const own = votes.get(voter) ?? new Map<Term, NodeId>();
      const fenceTerm = recoveringIn.get(voter) ?? Number.POSITIVE_INFINITY;
      for (const votedIn of own.keys()) if (votedIn > fenceTerm) own.delete(votedIn);
      recoveringIn.delete(voter);
      const before = own.get(term) ?? candidate;
      votes.set(voter, own.set(term, before));
      if (before === candidate) return;
      throw new ViolationError(NAME, `${voter} voted for both ${before} and ${candidate} in term ${term}`);
    };
    return {
      sent(message, core) {
        if (core.lost !== null) {
          recoveringIn.set(message.from, core.term);
          return;
        }
        if (message.type === 'requestVote' && !message.preVote)
          vote(message.from, message.from, message.term);
        const isVote = message.type === 'requestVoteResponse' && message.granted && !message.preVote;
        if (isVote) vote(message.from, message.to, message.term);
      },
    };
  },
};
