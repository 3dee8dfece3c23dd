import { expect, test } from 'vitest';
import { shownBallot } from '../../../src/contracts/members/proxy-name.js';
import { isLaterBallot } from '../../../src/contracts/trace/ballots/ballot-text.js';
import { describeEvent } from '../../../src/contracts/trace/describe-event.js';
import type { ReplicaEvent } from '../../../src/contracts/trace/events.js';
import { shownEvent } from '../../../src/contracts/trace/shown-event.js';
import { newConfiguration } from '../../../src/protocols/consensus/configuration.js';

const configuration = { ...newConfiguration(['n1']), learners: ['p1', 'n2'] };
const conflict = { type: 'ballotConflict', term: null, key: '\0a', phase: 'accept', counter: 4 } as const;

test.for<[string, ReplicaEvent, string | null]>([
  ['n1', { type: 'configurationCommitted', term: 1, index: 2, configuration }, 'voters n1; learners n2'],
  ['n1', { type: 'peerDown', term: 1, peer: 'p1' }, 'n1 lost its connection to proxy'],
  ['p2', { type: 'nodeStopping', term: 1 }, 'proxy is stopping'],
  ['p1', { type: 'leaderChanged', term: 1, leader: 'n1' }, null],
  ['p9', { type: 'leaderChanged', term: 1, leader: 'p9' }, 'p9 leads'],
  ['p1', { ...conflict, winner: null }, 'endpoint had its accept'],
  ['n1', { ...conflict, winner: { counter: 5, nodeId: 'p1' } }, 'endpoint has ballot 5'],
])('%s reports %j', ([node, event, text]) => {
  const shown = shownEvent({ ...event, node, time: 0, sequence: 1 }, ['n1', 'p9']);
  expect(shown && describeEvent(shown)).toEqual(text && expect.stringContaining(text));
});

test('a ballot of the endpoint keeps its rank among those with the same counter', () => {
  const ballot = shownBallot({ counter: 7, nodeId: 'p1' });
  expect([ballot, isLaterBallot(ballot, '7.n3'), isLaterBallot('7.n3', ballot)]).toEqual([
    '7.endpoint',
    true,
    false,
  ]);
});
