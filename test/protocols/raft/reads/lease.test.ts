/** The rules on which the proof of read leases rests (dissertation, section 6.4.1). */
import { describe, expect, it } from 'vitest';
import type { RaftMessage } from '../../../../src/protocols/raft/messages.js';
import { Network, type NetworkSetup } from '../network.js';
import { voters } from '../single.js';
import { TestNode } from '../test-node.js';

const LEASE_MS = 100;

/** n1 leads and has a lease that began at time 0. The clock stands still, whatever the ticks do. */
function leased(setup: NetworkSetup = {}) {
  const clock = { nowMs: 0 };
  const lease = { durationMs: LEASE_MS, nowMs: () => clock.nowMs };
  const network = new Network({ ...setup, options: { lease } });
  const leader = network.elect('n1');
  const beat = (node = leader): void => {
    node.core.sendHeartbeats();
    network.settle();
  };
  beat();
  expect(leader.core.hasLease).toBe(true);
  return { beat, clock, leader, network };
}

/** Whether `voter` answers a request for its vote in a later term, from a candidate with the best of logs. */
function answersCandidate(network: Network, voter: string): boolean {
  const node = network.node(voter);
  const { groupId } = network.sent[0] as RaftMessage;
  const request = { groupId, from: 'n3', to: voter, term: 9, lastLogIndex: 99, lastLogTerm: 8 };
  node.core.step({ ...request, type: 'requestVote', preVote: false, leadershipTransfer: false });
  network.settle();
  return node.core.votedFor === 'n3';
}

describe('a leader with a lease', () => {
  it('answers its own reads without a message', () => {
    const { leader } = leased();
    leader.core.requestRead(1);
    leader.turn();
    expect(leader.reads).toEqual([{ context: 1, index: leader.core.commitIndex }]);
    expect(leader.outbox).toEqual([]);
  });

  it('gives it up once the connections of a majority have closed, until they answer again', () => {
    const { beat, leader } = leased();
    leader.core.peerDisconnected('n2');
    expect(leader.core.hasLease).toBe(true);
    leader.core.peerDisconnected('n3');
    expect(leader.core.hasLease).toBe(false);
    beat();
    expect(leader.core.hasLease).toBe(true);
  });

  it("answers a follower's request at once", () => {
    const { network } = leased();
    const before = network.sent.length;
    network.node('n2').core.requestRead(1);
    network.settle();
    expect(network.sent.slice(before).map(({ type }) => type)).toEqual(['readIndex', 'readIndexResponse']);
    expect(network.node('n2').reads).toHaveLength(1);
  });

  it('falls back to a round once the lease has ended, even without a tick, and that round renews it', () => {
    const { clock, leader, network } = leased();
    clock.nowMs = LEASE_MS;
    leader.core.requestRead(1);
    leader.turn();
    expect(leader.reads).toEqual([]);
    network.settle();
    expect(leader.reads).toHaveLength(1);
    expect(leader.core.hasLease).toBe(true);
  });

  it('answers a read that waits for a round before a later one', () => {
    const { beat, clock, leader, network } = leased();
    clock.nowMs = LEASE_MS;
    leader.core.sendHeartbeats();
    leader.turn();
    leader.core.requestRead(1);
    network.loses = (message) => 'readRound' in message && message.readRound === leader.core.readRound;
    leader.turn();
    network.settle();
    expect(leader.reads).toEqual([]);
    leader.core.requestRead(2);
    beat();
    expect(leader.reads.map(({ context }) => context)).toEqual([1, 2]);
  });

  it('counts from when it sent the heartbeat, however late the answers are', () => {
    const { clock, leader, network } = leased();
    clock.nowMs = 50;
    leader.core.sendHeartbeats();
    leader.turn();
    clock.nowMs = 140;
    network.settle();
    expect(leader.core.hasLease).toBe(true);
    clock.nowMs = 50 + LEASE_MS;
    expect(leader.core.hasLease).toBe(false);
  });

  it('needs the promises of a majority', () => {
    const { beat, clock, leader, network } = leased({ size: 5 });
    clock.nowMs = LEASE_MS;
    network.isolate('n1', 'n2');
    beat();
    expect(leader.core.hasLease).toBe(false);
    network.isolate('n1', 'n2', 'n3');
    beat();
    expect(leader.core.hasLease).toBe(true);
  });

  it('does not count a recovering node', () => {
    const { beat, clock, leader, network } = leased();
    const lost = network.node('n2');
    lost.crash();
    lost.disk.lost = 'tail';
    lost.start();
    network.isolate('n3');
    clock.nowMs = LEASE_MS;
    beat();
    expect(leader.core.followers().find(({ id }) => id === 'n2')?.recovering).toBe(true);
    expect(leader.core.hasLease).toBe(false);
  });

  it('has none before it has committed an entry of its term', () => {
    const { beat, clock, network } = leased();
    clock.nowMs = LEASE_MS;
    network.isolate('n1');
    network.loses = (message) => message.type === 'appendEntries' && message.entries.length > 0;
    const next = network.elect('n2');
    beat(next);
    expect(next.core.commitIndex).toBeLessThan(next.core.lastLogIndex);
    expect(next.core.hasLease).toBe(false);
  });

  it('has none for the rest of its term once it has sent TimeoutNow, although the transfer fails', () => {
    const { beat, leader, network } = leased();
    network.loses = ({ type }) => type === 'timeoutNow';
    leader.core.transferLeadership('n2');
    expect(leader.core.hasLease).toBe(false);
    network.tick(25);
    beat();
    expect([leader.core.role, leader.core.isTransferring]).toEqual(['leader', false]);
    expect(leader.core.hasLease).toBe(false);
  });

  it('hands over although the promises last, and its successor gets a lease', () => {
    const { beat, leader, network } = leased();
    leader.core.transferLeadership('n2');
    network.settle();
    beat(network.node('n2'));
    expect(network.node('n2').core.hasLease).toBe(true);
  });

  it('needs a majority of the new voters as soon as a change of the members is in its log', () => {
    const { beat, clock, leader, network } = leased();
    clock.nowMs = LEASE_MS;
    network.isolate('n2');
    beat();
    expect(leader.core.hasLease).toBe(true);
    expect(leader.core.changeMembers({ add: [], promote: [], demote: ['n3'], remove: [] })).toHaveProperty(
      'index',
    );
    expect(leader.core.hasLease).toBe(false);
  });

  it('has none once it is no voter, because the only voter that is left need not wait', () => {
    const { leader, network } = leased({ size: 2 });
    network.loses = (message) => message.type === 'appendEntriesResponse' && message.matchIndex > 2;
    leader.core.changeMembers({ add: [], promote: [], demote: [], remove: ['n1'] });
    network.settle();
    expect([leader.core.role, leader.core.configuration.votersOutgoing]).toEqual(['leader', []]);
    expect(leader.core.hasLease).toBe(false);
  });
});

describe('a promise', () => {
  it('keeps a follower from campaigning, however fast its ticks are', () => {
    const { clock, network } = leased();
    network.isolate('n1');
    network.tickOnly('n2', 100);
    expect(network.node('n2').eventsOf('electionStarted')).toEqual([]);
    clock.nowMs = LEASE_MS;
    network.tickOnly('n2', 1);
    expect(network.node('n2').eventsOf('electionStarted')).toHaveLength(1);
  });

  it.each<[string, (network: Network) => void]>([
    ['has timed out', (network) => network.tickOnly('n2', 100)],
    [
      'has restarted',
      (network) => {
        network.node('n2').crash();
        network.node('n2').start();
      },
    ],
    [
      'has learned of the later term',
      (network) => {
        const { groupId } = network.sent[0] as RaftMessage;
        network.node('n2').core.step({ groupId, from: 'n3', to: 'n2', term: 9, type: 'timeoutNow' });
      },
    ],
  ])('keeps a follower that %s from voting', (_, prepare) => {
    const { clock, network } = leased();
    network.isolate('n2');
    prepare(network);
    clock.nowMs = LEASE_MS - 1;
    expect(answersCandidate(network, 'n2')).toBe(false);
    clock.nowMs = LEASE_MS;
    expect(answersCandidate(network, 'n2')).toBe(true);
  });

  it('does not delay the only voter after a restart', () => {
    const { leader, network } = leased({ size: 1 });
    leader.crash();
    leader.start();
    leader.core.startElection('it is the only voter');
    network.settle();
    expect(leader.core.role).toBe('leader');
  });
});

describe('leases', () => {
  it('begin only once every member has promised', () => {
    const network = new Network({ options: { lease: { durationMs: LEASE_MS, nowMs: () => 0 } } });
    network.isolate('n3');
    const { core } = network.elect('n1');
    network.tick(5);
    expect(core.hasLease).toBe(false);
    network.heal();
    network.tick(5);
    expect(core.hasLease).toBe(true);
  });

  it('end when a member answers without a promise', () => {
    const { beat, leader, network } = leased();
    network.nodes.set('n3', new TestNode('n3', voters('n1', 'n2', 'n3'), {}));
    beat();
    expect(leader.core.hasLease).toBe(false);
    expect(leader.core.usesLeases).toBe(false);
  });

  it('continue under the next leader while the former one is down', () => {
    const { beat, clock, leader, network } = leased();
    beat();
    leader.crash();
    clock.nowMs = LEASE_MS;
    const next = network.elect('n2');
    beat(next);
    expect(next.core.hasLease).toBe(true);
  });
});
