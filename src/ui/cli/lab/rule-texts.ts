/** The rules and the faults, in words for someone who has the Raft paper at hand. */
import type { FaultName } from '../../../verify/lab/catalog.js';
import type { Rule } from '../../../verify/lab/rules/finding.js';

interface RuleText {
  readonly title: string;
  /** Of the paper by Ongaro and Ousterhout, in its extended version. */
  readonly section: string;
  /** A scenario of `conclave play`. */
  readonly lesson: string;
  readonly advice: string;
}

export const RULE_TEXTS: Readonly<Record<Rule | 'linearizable', RuleText>> = {
  'term-grows': {
    title: "A node's term never goes back",
    section: '5.1',
    lesson: 'deposed-leader',
    advice: 'Take over the term of a message only if it is higher than currentTerm.',
  },
  'refuse-old-term': {
    title: 'A node refuses requests of an older term',
    section: '5.1',
    lesson: 'deposed-leader',
    advice:
      'First compare the term of a request with currentTerm. If it is lower, refuse and change nothing. If it is higher, take it over.',
  },
  'one-vote': {
    title: 'A node votes once in a term',
    section: '5.2',
    lesson: 'split-vote',
    advice:
      'Set votedFor with each vote, also when the node stands itself. Clear it only when the term rises, not each time that the node becomes a follower.',
  },
  'elected-by-majority': {
    title: 'A leader has the votes of a majority in its term',
    section: '5.2',
    lesson: 'two-leaders',
    advice:
      'Count only granted votes of the current term, and each voter once. A leader that learns of a higher term, or stands again, stops sending AppendEntries.',
  },
  'one-leader': {
    title: 'A term has one leader',
    section: '5.2',
    lesson: 'two-leaders',
    advice:
      'Send AppendEntries only after winning an election. A leader that learns of a higher term becomes a follower.',
  },
  'up-to-date-vote': {
    title: 'No vote goes to a log that is behind',
    section: '5.4.1',
    lesson: 'figure-7',
    advice: 'Compare the terms of the last entries first. Only if they are equal does the longer log win.',
  },
  'append-matches': {
    title: 'A follower accepts only what fits its log',
    section: '5.3',
    lesson: 'log-repair',
    advice:
      'Refuse unless the log has an entry at prevLogIndex, and that entry has the term prevLogTerm. This also holds for a heartbeat.',
  },
  'keep-acknowledged': {
    title: 'A follower keeps what it has acknowledged',
    section: '5.3',
    lesson: 'log-repair',
    advice:
      'Cut the log only where an entry conflicts with a new one: same index, other term. Then store all new entries. An old AppendEntries can arrive after newer ones.',
  },
  'entries-from-leaders': {
    title: 'A log has only the entries that leaders have sent',
    section: '5.3',
    lesson: 'log-repair',
    advice:
      'Store each entry at its own index and with its own term, and skip those that the log already has. lastLogTerm is the term of the last entry, not currentTerm.',
  },
  'commit-by-majority': {
    title: 'A leader commits only what a majority has',
    section: '5.3',
    lesson: 'election',
    advice:
      'Set matchIndex from the request that was acknowledged, not from the log as it is now. Ignore replies of other terms, count each follower once, and reset matchIndex after an election.',
  },
  'commit-own-term': {
    title: 'A leader commits by counting only in its own term',
    section: '5.4.2',
    lesson: 'figure-8',
    advice:
      'Advance commitIndex to N only if log[N].term is currentTerm. The older entries are then committed with that one.',
  },
  'keep-committed': {
    title: 'Every later leader has the committed entries',
    section: '5.4',
    lesson: 'figure-8',
    advice:
      'Check how voters compare logs, what a candidate says about its own, and where entries are removed or changed.',
  },
  linearizable: {
    title: 'Clients see one copy of the data',
    section: '8',
    lesson: 'stale-read',
    advice:
      'The messages do not show which node went wrong, or in which role. To find out, let each node write the entries that it applies to stderr, and compare them: all must apply the same entries, once each and in order, and answer from the result.',
  },
};

/** Each continues "lab was …". */
export const FAULT_TEXTS: Readonly<Record<FaultName, string>> = {
  're-election': 'cutting the leader off, so that the others had to elect a new one',
  'deposed-leader': 'telling a replaced leader of the new term, and then cutting it off',
  'lost-election': "dropping a candidate's requests for votes",
  'split-vote': 'cutting the leader off, and delaying requests for votes a little',
  'follower-away': 'taking a minority of the nodes away',
  'leader-away': 'taking away a minority with the leader',
  'log-repair': 'taking the leader away just when followers came back that had missed entries',
  rejoin: 'bringing back an old leader with uncommitted entries, in place of the new one',
  'hopeless-candidate': 'repeating the request of a candidate that cannot win, while the leader was away',
  'late-append': 'delivering an old AppendEntries after newer ones',
  'late-acks': 'delaying acknowledgements until the leader had further entries',
  'stale-candidate': 'keeping entries from a follower until it stood for election',
  'two-candidates': 'bringing two candidates of one term to the same voter',
  'isolated-leader': 'cutting the leader off while the others elected a new one',
  'late-votes': 'holding votes back until their candidate stood again',
  'figure-8': 'replacing a leader whose last entries were not yet committed',
  'longer-follower': 'delaying the reply of a follower that had stale entries at the end of its log',
  'follower-commit': 'announcing commits to a follower that had stale entries, and then letting it lead',
  'late-snapshot': 'leaving a follower far behind, and delivering any snapshot after newer entries',
  restarts: 'killing a follower as it acknowledged an entry, and then all nodes',
  'restarted-voter': 'killing a voter as it sent its vote',
  'restarted-candidate': 'killing a candidate as it asked for votes',
  'restarted-term': 'killing a node as it first answered in a new term',
  'restarted-repair': 'killing a follower as it acknowledged entries that replaced its own',
  'restarted-leader':
    'killing the leader as it answered a write, and then taking away the followers that had it',
  'repeated-votes': 'delivering each vote three times',
  'repeated-acks': 'delivering each acknowledgement three times',
  'old-acks': 'holding acknowledgements back until their leader was elected again',
  partition: 'splitting the network in two',
  drop: 'dropping messages at random',
  delay: 'delaying and reordering messages at random',
  duplicate: 'delivering some messages three times',
  pause: 'pausing a node',
  kill: 'killing and restarting a node',
};
