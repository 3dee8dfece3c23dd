import { expect, it } from 'vitest';
import { describeEvent } from '../../../src/contracts/trace/describe-event.js';
import type { ClusterEvent, ReplicaEvent } from '../../../src/contracts/trace/events.js';

type Type = ClusterEvent['type'];

/** At least one example of every type: the compiler fails if a new one is missing. */
const EXAMPLES: {
  readonly [T in Type]: ReadonlyArray<readonly [Extract<ReplicaEvent, { type: T }>, string]>;
} = {
  roleChanged: [
    [
      { type: 'roleChanged', term: 3, from: 'follower', to: 'candidate', reason: 'election timeout' },
      'n3 became pre-candidate in term 3: election timeout',
    ],
    [
      { type: 'roleChanged', term: 4, from: 'follower', to: 'candidate', reason: 'leadership transfer' },
      'n3 became candidate in term 4: leadership transfer',
    ],
    [
      { type: 'roleChanged', term: 4, from: 'candidate', to: 'leader', reason: 'won the election' },
      'n3 became leader in term 4: won the election',
    ],
  ],
  termAdvanced: [[{ type: 'termAdvanced', term: 4, from: 2 }, 'n3 advanced from term 2 to term 4']],
  leaderChanged: [
    [{ type: 'leaderChanged', term: 4, leader: 'n1' }, 'n3 follows n1 in term 4'],
    [{ type: 'leaderChanged', term: 4, leader: 'n3' }, 'n3 leads in term 4'],
    [{ type: 'leaderChanged', term: 4, leader: null }, 'n3 has no leader in term 4'],
  ],
  electionStarted: [
    [{ type: 'electionStarted', term: 4, preVote: false }, 'n3 started an election for term 4'],
    [{ type: 'electionStarted', term: 3, preVote: true }, 'n3 started a pre-vote for term 4'],
  ],
  voteAnswered: [
    [
      {
        type: 'voteAnswered',
        term: 4,
        candidate: 'n1',
        preVote: false,
        granted: true,
        reason: 'its log is up to date',
      },
      'n3 voted for n1 in term 4',
    ],
    [
      {
        type: 'voteAnswered',
        term: 4,
        candidate: 'n1',
        preVote: false,
        granted: false,
        reason: 'its log is behind',
      },
      "n3 refused to vote for n1 in term 4: n1's log is behind",
    ],
    [
      {
        type: 'voteAnswered',
        term: 3,
        candidate: 'n1',
        preVote: true,
        granted: true,
        reason: 'its log is up to date',
      },
      "n3 granted n1 a pre-vote: n1's log is up to date",
    ],
    [
      {
        type: 'voteAnswered',
        term: 3,
        candidate: 'n1',
        preVote: true,
        granted: false,
        reason: 'there is a leader',
      },
      'n3 refused n1 a pre-vote: there is a leader',
    ],
  ],
  voteReceived: [
    [
      { type: 'voteReceived', term: 4, voter: 'n1', preVote: false, granted: true },
      'n3 received a vote from n1 in term 4',
    ],
    [
      { type: 'voteReceived', term: 4, voter: 'n1', preVote: false, granted: false },
      'n3 was refused a vote by n1 in term 4',
    ],
    [
      { type: 'voteReceived', term: 3, voter: 'n1', preVote: true, granted: true },
      'n3 received a pre-vote from n1',
    ],
    [
      { type: 'voteReceived', term: 3, voter: 'n1', preVote: true, granted: false },
      'n3 was refused a pre-vote by n1',
    ],
    [
      { type: 'voteReceived', term: 4, voter: 'n3', preVote: false, granted: true },
      'n3 voted for itself in term 4',
    ],
  ],
  entriesDiscarded: [
    [
      { type: 'entriesDiscarded', term: 4, fromIndex: 7, count: 3 },
      "n3 discarded uncommitted entries 7 to 9, which conflicted with the leader's log in term 4",
    ],
    [
      { type: 'entriesDiscarded', term: 4, fromIndex: 7, count: 1 },
      "n3 discarded uncommitted entry 7, which conflicted with the leader's log in term 4",
    ],
  ],
  configurationChanged: [
    [
      {
        type: 'configurationChanged',
        term: 4,
        index: 9,
        configuration: { voters: ['n1', 'n2'], votersOutgoing: [], learners: [], removed: [], addresses: [] },
      },
      'n3 switched to the configuration in entry 9: voters n1, n2',
    ],
    [
      {
        type: 'configurationChanged',
        term: 4,
        index: 9,
        configuration: {
          voters: ['n1', 'n2'],
          votersOutgoing: ['n1', 'n3'],
          learners: ['n4'],
          removed: [],
          addresses: [],
        },
      },
      'n3 switched to the configuration in entry 9: old voters n1, n3; new voters n1, n2; learners n4',
    ],
  ],
  configurationCommitted: [
    [
      {
        type: 'configurationCommitted',
        term: 4,
        index: 9,
        configuration: {
          voters: ['n1', 'n2'],
          votersOutgoing: [],
          learners: [],
          removed: ['n3'],
          addresses: [],
        },
      },
      'n3 committed a configuration: voters n1, n2',
    ],
  ],
  snapshotSendStarted: [
    [
      { type: 'snapshotSendStarted', term: 4, to: 'n1', index: 90 },
      'n3 started sending n1 a snapshot through entry 90',
    ],
  ],
  snapshotInstalled: [
    [{ type: 'snapshotInstalled', term: 4, index: 90 }, 'n3 installed a snapshot through entry 90'],
  ],
  transferStarted: [
    [
      { type: 'transferStarted', term: 4, target: 'n1' },
      'n3 started transferring leadership to n1 in term 4',
    ],
  ],
  transferEnded: [
    [{ type: 'transferEnded', term: 5, target: 'n1', succeeded: true }, 'n3 transferred leadership to n1'],
    [
      { type: 'transferEnded', term: 4, target: 'n1', succeeded: false },
      'n3 failed to transfer leadership to n1',
    ],
  ],
  recoveryStarted: [
    [
      { type: 'recoveryStarted', term: 4, reason: 'its data folder was deleted' },
      'n3 may have lost acknowledged data and counts toward no quorum until it recovers: its data folder was deleted',
    ],
  ],
  recoveryEnded: [
    [
      { type: 'recoveryEnded', term: 4 },
      'n3 recovered: it has all acknowledged data and counts toward quorums again',
    ],
  ],
  nodeStarted: [
    [{ type: 'nodeStarted', term: null, lastLogIndex: 12 }, 'n3 started'],
    [{ type: 'nodeStarted', term: 4, lastLogIndex: 17 }, 'n3 started in term 4; its log ends at entry 17'],
    [{ type: 'nodeStarted', term: 0, lastLogIndex: 0 }, 'n3 started in term 0; its log is empty'],
  ],
  ballotConflict: [
    [
      {
        type: 'ballotConflict',
        key: '\0k',
        counter: 7,
        phase: 'prepare',
        winner: { counter: 9, nodeId: 'n1' },
      },
      'n3 had its prepare for k rejected (ballot 7): n1 has ballot 9',
    ],
    [
      { type: 'ballotConflict', key: '\x02a b', counter: 7, phase: 'accept', winner: null },
      'n3 had its accept for a\\x20b (database 2) rejected (ballot 7)',
    ],
  ],
  collectionStarted: [
    [{ type: 'collectionStarted', tombstones: 1 }, 'n3 started removing 1 tombstone'],
    [{ type: 'collectionStarted', tombstones: 4 }, 'n3 started removing 4 tombstones'],
  ],
  operationsChosen: [
    [
      { type: 'operationsChosen', chosen: 12, rounds: 13, conflicts: 1 },
      'n3 completed 12 operations in 13 rounds',
    ],
    [{ type: 'operationsChosen', chosen: 1, rounds: 1, conflicts: 0 }, 'n3 completed 1 operation in 1 round'],
  ],
  collectionEnded: [
    [{ type: 'collectionEnded', tombstones: 4, succeeded: true }, 'n3 removed 4 tombstones from every node'],
    [
      { type: 'collectionEnded', tombstones: 1, succeeded: false },
      'n3 could not remove tombstones: not every node answered',
    ],
  ],
  nodeStopping: [[{ type: 'nodeStopping', term: 4 }, 'n3 is stopping']],
  commitAdvanced: [[{ type: 'commitAdvanced', term: 4, commitIndex: 17 }, 'n3 committed through entry 17']],
  snapshotTaken: [
    [
      { type: 'snapshotTaken', term: 4, index: 90, bytes: 4096 },
      'n3 took a snapshot through entry 90 (4096 bytes)',
    ],
  ],
  peerUp: [[{ type: 'peerUp', term: 4, peer: 'n1' }, 'n3 connected to n1']],
  peerDown: [[{ type: 'peerDown', term: 4, peer: 'n1' }, 'n3 lost its connection to n1']],
  faultsChanged: [
    [{ type: 'faultsChanged', term: null, faults: ['isolated'] }, 'n3 has an injected fault: isolated'],
    [
      { type: 'faultsChanged', term: null, faults: ['isolated', 'disk is full'] },
      'n3 has injected faults: isolated, disk is full',
    ],
    [{ type: 'faultsChanged', term: null, faults: [] }, 'n3 has no injected faults'],
  ],
};

const place = { node: 'n3', time: 1000, sequence: 1 };

it.each(
  Object.values(EXAMPLES)
    .flat()
    .map(([event, sentence]) => [sentence, event] as const),
)('%s', (sentence, event) => {
  expect(describeEvent({ ...event, ...place } as ClusterEvent)).toBe(sentence);
});

it('an event from a later version is described by its type', () => {
  const event = { ...place, type: 'logCompacted', term: 1 } as unknown as ClusterEvent;
  expect(describeEvent(event)).toBe('n3 sent an unknown type of event: logCompacted');
});
