/** The rules of the protocols that can be seen at work, in the words of the papers, each with where to read on. */
import type { ReplicaEvent } from './events.js';
import { isHeartbeat, type PeerMessage } from './peer-message.js';

export interface Rule {
  /** As the papers call it. */
  readonly name: string;
  /** As in `Raft, section 5.2`. */
  readonly source: string;
  /** Three sentences: what happens, why it is safe or needed, and what to look at. */
  readonly explanation: readonly [string, string, string];
}

export const RULES = {
  electionTimeout: {
    name: 'Election timeout',
    source: 'Raft, section 5.2',
    explanation: [
      'A follower that receives nothing from a leader for a whole election timeout starts an election.',
      'Each node draws a new random timeout every time, so one of them usually starts well before the others.',
      'Watch the timers run down: the first one to run out belongs to the next candidate.',
    ],
  },
  preVote: {
    name: 'PreVote',
    source: 'Raft dissertation, section 9.6',
    explanation: [
      'Before it starts an election, a node asks the others whether they would vote for it.',
      'A node that was merely cut off gets no majority, keeps its term, and does not disturb a working leader.',
      'Nothing is promised yet: the real vote follows once a majority says yes.',
    ],
  },
  vote: {
    name: 'One vote per term',
    source: 'Raft, section 5.2',
    explanation: [
      'Each node gives its vote to at most one candidate in a term, first come, first served.',
      'Two majorities always share a node, so two candidates cannot both win the same term.',
      'A node also refuses if its own log is more up to date than that of the candidate (section 5.4.1).',
    ],
  },
  electionWon: {
    name: 'Election safety',
    source: 'Raft, figure 3',
    explanation: [
      'A candidate with the votes of a majority becomes the leader, and there is at most one leader per term.',
      'It sends heartbeats at once, so the others stop their timers and do not start elections of their own.',
      'Its first entry of the new term also commits what earlier leaders left behind (section 5.4.2).',
    ],
  },
  heartbeat: {
    name: 'Heartbeats',
    source: 'Raft, section 5.2',
    explanation: [
      'The leader sends every follower an empty AppendEntries at short intervals.',
      'Each one restarts the election timer of the follower; when they stop, someone else runs for leader.',
      'The answers confirm that a majority still follows the leader.',
    ],
  },
  replication: {
    name: 'Log replication',
    source: 'Raft, section 5.3',
    explanation: [
      'The leader appends each write to its log and sends it to all followers at the same time.',
      'A follower answers only once it has written the entry, and synced it unless sync is off.',
      'As soon as a majority has it, the entry is committed: no crash of a minority can undo it.',
    ],
  },
  logMatching: {
    name: 'Log matching',
    source: 'Raft, section 5.3',
    explanation: [
      'Every AppendEntries names the entry just before the new ones, and a follower rejects it if that one differs.',
      'The leader then goes back until the logs agree, and overwrites what follows there.',
      'So two logs with the same entry at an index are the same up to that index.',
    ],
  },
  commitment: {
    name: 'Commitment',
    source: 'Raft, sections 5.3 and 5.4.2',
    explanation: [
      'An entry of the current term is committed once a majority has it in its log.',
      'Only then does the leader apply it and answer the client.',
      'Followers learn of it with the next message from the leader, and apply it as well.',
    ],
  },
  stepDown: {
    name: 'Stepping down',
    source: 'Raft, section 5.1',
    explanation: [
      'Every message carries the term of its sender, and a leader that sees a higher one becomes a follower.',
      'A leader that no majority has answered for an election timeout steps down too (dissertation, section 6.2).',
      'So a leader that was cut off soon stops taking writes that it could never commit.',
    ],
  },
  snapshot: {
    name: 'Log compaction',
    source: 'Raft, section 7',
    explanation: [
      'Nodes replace old entries of their log by a snapshot of the data.',
      'A follower that needs entries the leader no longer has receives the snapshot instead.',
      'It continues with ordinary entries from there.',
    ],
  },
  transfer: {
    name: 'Leadership transfer',
    source: 'Raft dissertation, section 3.10',
    explanation: [
      'The leader brings the chosen node up to date, then asks it to start an election at once.',
      'The others vote for it although their leader is alive, since the request says that it is a transfer.',
      'Writes wait for a moment instead of an election timeout.',
    ],
  },
  readIndex: {
    name: 'ReadIndex',
    source: 'Raft dissertation, section 6.4',
    explanation: [
      'Before it answers a read, a leader asks a majority whether it still leads.',
      'Without that round, a leader that was replaced without noticing could return old values.',
      'Reads need no entry in the log, and followers can serve them too.',
    ],
  },
  forward: {
    name: 'Writes go to the leader',
    source: 'Raft, section 8',
    explanation: [
      'Only the leader appends to the log; a follower passes on the writes that its clients send.',
      'The answer comes back the same way.',
      'If the leader is lost in between, the client gets an error that says the outcome is unknown.',
    ],
  },
  prepare: {
    name: 'Phase 1: prepare and promise',
    source: 'Paxos Made Simple, section 2.2',
    explanation: [
      'A proposer picks a new ballot number and asks the acceptors to promise to ignore all lower ones.',
      'Each promise reports the value that the acceptor accepted last, if any.',
      'With a majority of promises the proposer continues with the value of the highest ballot reported.',
    ],
  },
  accept: {
    name: 'Phase 2: accept and accepted',
    source: 'Paxos Made Simple, section 2.2',
    explanation: [
      'The proposer asks the acceptors to accept its value under the promised ballot.',
      'An acceptor does, unless it has promised a higher ballot in the meantime.',
      'A value that a majority has accepted is chosen, and every later ballot builds on it.',
    ],
  },
  conflict: {
    name: 'Higher ballot wins',
    source: 'Paxos Made Simple, section 2.2',
    explanation: [
      'An acceptor rejects a ballot that is lower than the one it has promised.',
      'The proposer tries again with a higher one, after a random pause, so two of them do not block each other.',
      'Nothing is lost: the next round starts from the newest accepted value.',
    ],
  },
  chosen: {
    name: 'Learning a chosen value',
    source: 'Paxos Made Simple, section 2.3',
    explanation: [
      'The proposer counts the acceptances, so it is the first to know that its value is chosen.',
      'It then informs the other nodes, so they can answer without a round of their own.',
      'A lost message does no harm: any node can find out by asking a majority.',
    ],
  },
} as const satisfies Readonly<Record<string, Rule>>;

/** The rule that a message follows. */
export function ruleOfMessage(message: PeerMessage): Rule {
  switch (message.type) {
    case 'requestVote':
    case 'requestVoteResponse':
      return message.preVote ? RULES.preVote : RULES.vote;
    case 'appendEntries':
      return isHeartbeat(message) ? RULES.heartbeat : RULES.replication;
    case 'appendEntriesResponse':
      return message.success ? RULES.replication : RULES.logMatching;
    case 'installSnapshot':
    case 'installSnapshotResponse':
      return RULES.snapshot;
    case 'timeoutNow':
      return RULES.transfer;
    case 'readIndex':
    case 'readIndexResponse':
      return RULES.readIndex;
    case 'forward':
    case 'forwardReply':
      return RULES.forward;
    case 'prepare':
    case 'promise':
      return RULES.prepare;
    case 'accept':
    case 'accepted':
      return RULES.accept;
    case 'rejected':
      return RULES.conflict;
    case 'chosen':
      return RULES.chosen;
  }
}

/** The rule behind an event; null if it does not show one. */
export function ruleOfEvent(event: ReplicaEvent): Rule | null {
  switch (event.type) {
    case 'electionStarted':
      return event.preVote ? RULES.electionTimeout : null;
    case 'roleChanged':
      if (event.to === 'leader') return RULES.electionWon;
      return event.from === 'leader' ? RULES.stepDown : null;
    case 'commitAdvanced':
      return RULES.commitment;
    case 'entriesDiscarded':
      return RULES.logMatching;
    default:
      return null;
  }
}
