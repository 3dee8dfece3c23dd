/** What viewers see of each message between nodes: its reduced form, its label and the rule that it follows. */
import { expect, it } from 'vitest';
import { type PeerMessage, peerMessageLabel } from '../../../../src/contracts/trace/peer-message.js';
import { RULES, ruleOfMessage } from '../../../../src/contracts/trace/rules.js';
import type { PaxosMessage } from '../../../../src/protocols/paxos/messages.js';
import type { RaftMessage } from '../../../../src/protocols/raft/messages.js';
import { peerMessage } from '../../../../src/server/replica/contract/peer-message.js';
import type { ReplicaMessage } from '../../../../src/server/replica/contract/replica-message.js';

const raft = (message: Partial<RaftMessage>): ReplicaMessage => ({
  type: 'raft',
  message: { term: 2, ...message } as RaftMessage,
});
const paxos = (type: PaxosMessage['type']): ReplicaMessage => ({
  type: 'paxos',
  message: { type, key: '\0k', ballot: { counter: 7, nodeId: 'n2' } } as PaxosMessage,
});
const entries = (count: number): { entries: never[]; prevLogIndex: number } => ({
  entries: new Array(count).fill(null) as never[],
  prevLogIndex: 4,
});

it.each<[string, keyof typeof RULES, ReplicaMessage]>([
  ['pre-vote t2?', 'preVote', raft({ type: 'requestVote', preVote: true })],
  ['vote t2?', 'vote', raft({ type: 'requestVote', preVote: false })],
  ['yes', 'preVote', raft({ type: 'requestVoteResponse', preVote: true, granted: true })],
  ['no', 'vote', raft({ type: 'requestVoteResponse', preVote: false, granted: false })],
  ['heartbeat', 'heartbeat', raft({ type: 'appendEntries', ...entries(0) })],
  ['append 5', 'replication', raft({ type: 'appendEntries', ...entries(1) })],
  ['append 5-7', 'replication', raft({ type: 'appendEntries', ...entries(3) })],
  ['ack 7', 'replication', raft({ type: 'appendEntriesResponse', success: true, matchIndex: 7 })],
  ['no match', 'logMatching', raft({ type: 'appendEntriesResponse', success: false, matchIndex: 0 })],
  ['snapshot', 'snapshot', raft({ type: 'installSnapshot', metadata: { index: 9 } as never })],
  ['next piece', 'snapshot', raft({ type: 'installSnapshotResponse', matchIndex: 0 })],
  ['installed', 'snapshot', raft({ type: 'installSnapshotResponse', matchIndex: 9 })],
  ['lead now', 'transfer', raft({ type: 'timeoutNow' })],
  ['read index?', 'readIndex', raft({ type: 'readIndex' })],
  ['read index', 'readIndex', raft({ type: 'readIndexResponse', refused: null })],
  ['refused', 'readIndex', raft({ type: 'readIndexResponse', refused: 'noLeader' })],
  [
    'forward',
    'forward',
    {
      type: 'forward',
      requestId: 1,
      term: 2,
      order: { incarnation: 0, firstOpen: 1 },
      payload: new Uint8Array(0),
    },
  ],
  ['reply', 'forward', { type: 'forwardReply', requestId: 1, reply: null }],
  ['prepare 7.n2', 'prepare', paxos('prepare')],
  ['promise 7.n2', 'prepare', paxos('promise')],
  ['accept 7.n2', 'accept', paxos('accept')],
  ['accepted 7.n2', 'accept', paxos('accepted')],
  ['rejected 7.n2', 'conflict', paxos('rejected')],
  ['chosen', 'chosen', paxos('chosen')],
])('shows "%s" under the rule %s', (label, rule, message) => {
  const shown = peerMessage(message) as PeerMessage;
  expect(peerMessageLabel(shown)).toBe(label);
  expect(ruleOfMessage(shown)).toBe(RULES[rule]);
});

it('leaves out messages that only measure or clean up', () => {
  expect(peerMessage(paxos('invalidate'))).toBeNull();
  expect(peerMessage({ type: 'progressQuestion', requestId: 1, term: 2 })).toBeNull();
});

it('explains every rule in three sentences, with its source', () => {
  for (const { explanation, name, source } of Object.values(RULES)) {
    expect(explanation, name).toHaveLength(3);
    for (const sentence of explanation) expect(sentence).toMatch(/^[A-Z].{20,130}\.$/);
    expect(source).toMatch(/^(Raft|Raft dissertation|Paxos Made Simple), (section|sections|figure) \d/);
  }
});
