/** A closed connection from the leader starts a PreVote, and is no more than a hint. */
import { expect, it } from 'vitest';
import type { RaftMessage } from '../../../../src/protocols/raft/messages.js';
import type { Network } from '../network.js';
import { IDLE_TICKS, idleNetwork, TIMEOUT_TICKS, termsOf, ticksToFailover } from './idle-network.js';

function crash(network: Network, id: string): void {
  network.node(id).crash();
  for (const { core, up } of network.all) if (up) core.peerDisconnected(id);
  network.settle();
}

it.each([3, 5, 7])(
  'of %i nodes, the first follower takes over at once, and is the only candidate',
  (size) => {
    const network = idleNetwork({ size });
    crash(network, 'n1');
    expect([network.leader?.id, network.leader?.core.term]).toEqual(['n2', 2]);
    network.tick(IDLE_TICKS);
    const candidates = network.all.slice(1).filter((node) => node.eventsOf('electionStarted').length > 0);
    expect(candidates.map(({ id }) => id)).toEqual(['n2']);
  },
);

it('followers that learn that their leader has stepped down do not wait for their timeouts either', () => {
  const network = idleNetwork();
  network.node('n1').crash();
  for (const id of ['n2', 'n3']) network.node(id).core.leaderSteppedDown();
  network.settle();
  expect([network.leader?.id, network.leader?.core.term]).toEqual(['n2', 2]);
});

it('the next leader is replaced as quickly, although a member has never answered it', () => {
  const network = idleNetwork({ size: 5 });
  crash(network, 'n1');
  network.tick(10);
  crash(network, 'n2');
  network.tick(1);
  expect([network.leader?.id, network.leader?.core.term]).toEqual(['n3', 3]);
});

it('the followers keep their promises, and then still take turns', () => {
  const clock = { nowMs: 0 };
  const network = idleNetwork({ options: { lease: { durationMs: 100, nowMs: () => clock.nowMs } } });
  crash(network, 'n1');
  clock.nowMs = 99;
  network.tick(5);
  expect(network.all.slice(1).map(({ core }) => core.role)).toEqual(['follower', 'follower']);
  clock.nowMs = 100;
  expect(ticksToFailover(network)).toBe(1);
  expect(network.node('n3').eventsOf('electionStarted')).toEqual([]);
});

it('a follower that has missed its turn campaigns again if the next one has a shorter log', () => {
  const network = idleNetwork();
  network.partition(['n1'], ['n3']);
  network.put('n1', 'a');
  network.node('n1').crash();
  network.node('n2').core.peerDisconnected('n1');
  network.settle();
  expect(network.leader).toBeNull();
  network.node('n3').core.peerDisconnected('n1');
  expect([ticksToFailover(network), network.leader?.id]).toEqual([1, 'n2']);
});

it('a follower that answers a rival just before its own turn does not split the vote', () => {
  const network = idleNetwork({ options: { heartbeatTicks: 4 } });
  network.node('n1').crash();
  const [first, second] = [network.node('n2').core, network.node('n3').core];
  second.leaderSteppedDown();
  network.tick(1);
  const held: RaftMessage[] = [];
  network.loses = (message) => held.push(message) > 0;
  first.leaderSteppedDown();
  network.settle();
  // A starved node handles the request and its tick in one turn.
  second.step(held.find(({ to }) => to === 'n3')!);
  second.tick();
  network.loses = () => false;
  network.settle();
  expect(network.node('n3').eventsOf('electionStarted')).toEqual([]);
  expect([network.leader?.id, network.leader?.core.term]).toEqual(['n2', 2]);
});

it.each([1, 15, IDLE_TICKS - 1])(
  'a link that breaks %i ticks after a heartbeat causes no election',
  (ticks) => {
    const network = idleNetwork();
    network.tick(ticks);
    network.partition(['n1'], ['n2']);
    network.node('n2').core.peerDisconnected('n1');
    network.tick(5 * IDLE_TICKS);
    network.heal();
    network.tick(2);
    expect(network.all.map(({ core }) => core.leader)).toEqual(['n1', 'n1', 'n1']);
    expect(termsOf(network)).toEqual([1, 1, 1]);
  },
);

it('a follower that hears from the leader before its turn does not campaign', () => {
  const network = idleNetwork();
  network.node('n3').core.peerDisconnected('n1');
  network.put('n1', 'a');
  network.tick(IDLE_TICKS);
  expect(network.node('n3').eventsOf('electionStarted')).toEqual([]);
});

it('a follower whose turn was in vain waits for the usual timeout, and not for the end of the silence', () => {
  const network = idleNetwork();
  network.isolate('n2');
  network.node('n2').core.peerDisconnected('n1');
  network.tick(TIMEOUT_TICKS);
  expect(network.node('n2').eventsOf('electionStarted')).toHaveLength(2);
});

it('the connection of another follower means nothing', () => {
  const network = idleNetwork();
  crash(network, 'n3');
  expect(network.all.map(({ core }) => core.leader)).toEqual(['n1', 'n1', 'n1']);
});

it('without PreVote, a closed connection starts no election', () => {
  const network = idleNetwork({ options: { usesPreVote: () => false } });
  network.node('n2').core.peerDisconnected('n1');
  expect(network.node('n2').core.leader).toBe('n1');
});
