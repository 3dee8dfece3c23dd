/** Each term has at most one leader. A node that leads without the votes of a majority breaks this even if it has no rival yet. */
import { isQuorum } from '../../../../protocols/consensus/quorum.js';
import type { Configuration, NodeId, Term } from '../../../../protocols/consensus/types.js';
import { ViolationError } from '../../violation.js';
import type { Invariant } from './invariant.js';
import { withoutMajority } from './missing-majority.js';

const NAME = 'election safety';

export const electionSafety: Invariant = {
  name: NAME,
  source: 'Raft, Figure 3',
  promise: 'at most one leader can be elected in a given term',
  checker() {
    const leaders = new Map<Term, NodeId>();
    /** By term and candidate. */
    const elections = new Map<string, { configuration: Configuration; voters: Set<NodeId> }>();
    return {
      sent(message, { configuration }) {
        const { from, term, to } = message;
        if (message.type === 'requestVote' && !message.preVote && !elections.has(`${term} ${from}`))
          elections.set(`${term} ${from}`, { configuration, voters: new Set([from]) });
        if (message.type === 'requestVoteResponse' && !message.preVote && message.granted)
          elections.get(`${term} ${to}`)?.voters.add(from);
      },
      stepped({ node, now }) {
        if (now.role !== 'leader') return;
        const leader = leaders.get(now.term) ?? node;
        leaders.set(now.term, leader);
        if (leader !== node)
          throw new ViolationError(NAME, `${leader} and ${node} both lead term ${now.term}`);
        const election = elections.get(`${now.term} ${node}`);
        elections.delete(`${now.term} ${node}`);
        if (election !== undefined && !isQuorum(election.configuration, (id) => election.voters.has(id)))
          throw new ViolationError(
            NAME,
            `${node} leads term ${now.term} with votes only from ${[...election.voters].join(', ')}`,
            `${node} leads term ${now.term} ${withoutMajority(election.configuration, (id) => election.voters.has(id))}`,
          );
      },
    };
  },
};
