/** What the network does with messages. */
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { Network, type NodeState } from '../../../src/verify/lab/network.js';
import { QUEUED_MESSAGES_MAX } from '../../../src/verify/lab/plan.js';
import type { Message } from '../../../src/verify/lab/reader/events.js';
import type { Reading } from '../../../src/verify/lab/reader/reading.js';

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

const VOTE: Reading = { kind: 'vote', term: 1, isYes: true, matchIndex: null };

function setUp() {
  const states = new Map<string, NodeState>([
    ['n0', 'running'],
    ['n1', 'running'],
  ]);
  const written: string[] = [];
  const network = new Network({
    record: () => undefined,
    stateOf: (name) => states.get(name),
    write: (_, line) => written.push(line) > 0,
  });
  const send = (reading: Reading): void => {
    const message: Message = {
      id: 1,
      from: 'n0',
      to: 'n1',
      type: 'x',
      sentMs: 0,
      reading,
      answers: [],
      firstDelivery: null,
      quote: '',
    };
    network.send(message, reading.kind);
    vi.runAllTimers();
  };
  return { network, send, states, written };
}

test('a vote is repeated, but never a forwarded request or a message that may be one', () => {
  const { network, send, written } = setUp();
  network.route = () => 'repeat';
  for (const reading of [VOTE, { kind: 'client', body: {} }, { kind: 'unread', isBulky: true }] as const)
    send(reading);
  expect(written).toEqual(['vote', 'vote', 'vote', 'client', 'unread']);
});

test('a paused node gets a bounded number of messages when it resumes', () => {
  const { network, send, states, written } = setUp();
  states.set('n1', 'paused');
  for (let count = 0; count <= QUEUED_MESSAGES_MAX; count += 1) send(VOTE);
  expect(written).toEqual([]);
  states.set('n1', 'running');
  network.flush();
  expect(written).toHaveLength(QUEUED_MESSAGES_MAX);
});

test('a node gets the replies to its requests together, and does not wait long for one that is missing', () => {
  const { network, states, written } = setUp();
  states.set('n2', 'running');
  const send = (from: string, to: string, reading: Reading) => {
    network.send({ from, to, reading } as Message, reading.kind);
    vi.advanceTimersByTime(5);
  };
  const votes = () => written.filter((kind) => kind === 'vote').length;
  const askAndHearOne = () => {
    for (const to of ['n1', 'n2'])
      send('n0', to, { kind: 'requestVote', term: 1, lastLogIndex: 0, lastLogTerm: 0 });
    send('n1', 'n0', VOTE);
  };
  askAndHearOne();
  expect(votes()).toBe(0);
  send('c1', 'n0', { kind: 'client', body: {} });
  send('n2', 'n0', VOTE);
  expect(written.slice(2)).toEqual(['vote', 'vote', 'client']);
  askAndHearOne();
  vi.advanceTimersByTime(25);
  expect(votes()).toBe(3);
});
