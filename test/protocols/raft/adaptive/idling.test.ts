/** An idle leader sends few heartbeats, and that neither causes an election nor prevents one. */
import { describe, expect, it } from 'vitest';
import type { RaftMessage } from '../../../../src/protocols/raft/messages.js';
import { Network } from '../network.js';
import { voters } from '../single.js';
import { TestNode } from '../test-node.js';
import {
  heartbeatsIn,
  IDLE_TICKS,
  idleNetwork,
  TIMEOUT_TICKS,
  termsOf,
  ticksToFailover,
} from './idle-network.js';

const isWake = (message: RaftMessage): boolean => 'wakes' in message;
const preVotesOf = (network: Network, id: string): number =>
  network.node(id).eventsOf('electionStarted').length;

describe('an idle leader', () => {
  it('sends one heartbeat in each long interval, and no one doubts it', () => {
    const network = idleNetwork();
    expect(heartbeatsIn(network, 50 * IDLE_TICKS)).toBe(50);
    expect(network.sent.filter(isWake)).toEqual([]);
    expect([network.leader?.id, preVotesOf(network, 'n2'), ...termsOf(network)]).toEqual(['n1', 0, 1, 1, 1]);
  });

  it('lets every node sleep until the next heartbeat', () => {
    const quiet = idleNetwork().all.map(({ core }) => core.quietTicks);
    expect(quiet).toEqual([IDLE_TICKS - 1, IDLE_TICKS + 2, IDLE_TICKS + 2]);
  });

  it('lets every node skip the silence in one step, and then goes on as after those ticks', () => {
    const [ticked, skipped] = [idleNetwork(), idleNetwork()];
    ticked.tick(IDLE_TICKS - 1);
    expect(skipped.all.map(({ core }) => core.skipSilence(IDLE_TICKS - 1))).toEqual(
      Array(3).fill(IDLE_TICKS - 1),
    );
    const quiet = (network: Network) => network.all.map(({ core }) => core.quietTicks);
    expect(quiet(skipped)).toEqual(quiet(ticked));
    expect(skipped.all.map(({ core }) => core.skipSilence(IDLE_TICKS))).toEqual([0, 1, 1]);
    expect(heartbeatsIn(skipped, 1)).toBe(1);
  });

  it('ends the silence with the entries of a write, and announces the next one a heartbeat later', () => {
    const network = idleNetwork();
    network.put('n1', 'a');
    expect(network.all.map(({ core }) => core.idleTicks)).toEqual([0, 0, 0]);
    expect(heartbeatsIn(network, IDLE_TICKS)).toBe(1);
  });

  it('keeps the usual pace while writes arrive', () => {
    const network = idleNetwork();
    for (let tick = 0; tick < 10; tick += 1) {
      network.put('n1', 'a');
      network.tick();
      expect(network.node('n2').core.idleTicks).toBe(0);
    }
  });

  it('lets the round of a read take the place of a heartbeat', () => {
    const network = idleNetwork();
    network.tick(IDLE_TICKS / 2);
    network.node('n1').core.requestRead(1);
    network.settle();
    expect(network.node('n1').reads).toHaveLength(1);
    expect(heartbeatsIn(network, IDLE_TICKS - 1)).toBe(0);
  });

  it('has no longer lease than a busy one, and the first read renews it', () => {
    const clock = { nowMs: 0 };
    const network = idleNetwork({ options: { lease: { durationMs: 100, nowMs: () => clock.nowMs } } });
    const { core } = network.node('n1');
    clock.nowMs = 100;
    expect(core.hasLease).toBe(false);
    core.requestRead(1);
    network.settle();
    expect(core.hasLease).toBe(true);
  });

  it('repeats a lost announcement before the follower misses a heartbeat', () => {
    const network = idleNetwork();
    network.put('n1', 'a');
    network.loses = ({ to }) => to === 'n2';
    network.tick(2);
    expect(network.all.map(({ core }) => core.idleTicks)).toEqual([IDLE_TICKS, 0, IDLE_TICKS]);
    network.heal();
    expect(heartbeatsIn(network, 2)).toBe(1);
    network.tick(5 * IDLE_TICKS);
    expect(preVotesOf(network, 'n2')).toBe(0);
  });

  it('announces no silence while a follower leaves its heartbeats unanswered', () => {
    const network = idleNetwork();
    network.loses = ({ from }) => from === 'n3';
    network.tick(IDLE_TICKS + 2);
    expect(network.node('n2').core.idleTicks).toBe(0);
  });

  it('answers at once if a request waits at a follower', () => {
    const network = idleNetwork();
    network.node('n2').core.wake();
    network.settle();
    expect(network.all.map(({ core }) => core.idleTicks)).toEqual([0, 0, 0]);
  });

  it('steps down if no majority answers, at most one interval later than a busy one', () => {
    const network = idleNetwork();
    network.isolate('n1');
    network.tickOnly('n1', IDLE_TICKS + 2 * TIMEOUT_TICKS);
    expect(network.node('n1').core.role).toBe('follower');
  });

  it('returns to the usual pace for a follower whose connection broke', () => {
    const network = idleNetwork();
    network.node('n3').crash();
    network.node('n1').core.peerUnreachable('n3');
    expect(heartbeatsIn(network, 10)).toBe(5);
  });
});

describe('an idle leader that hangs', () => {
  it('is replaced without any request, at most one interval later', () => {
    const network = idleNetwork();
    network.isolate('n1');
    network.loses = isWake;
    expect(ticksToFailover(network)).toBe(IDLE_TICKS + TIMEOUT_TICKS - 1);
  });

  it('is replaced within the usual timeout if a request waits at one follower', () => {
    const network = idleNetwork();
    network.tick(5);
    network.isolate('n1');
    network.node('n2').core.wake();
    expect(ticksToFailover(network)).toBe(TIMEOUT_TICKS - 3);
  });

  it('is replaced after two timeouts if only a PreVote reaches the other follower', () => {
    const network = idleNetwork();
    network.isolate('n1');
    network.loses = isWake;
    network.node('n2').core.wake();
    expect(ticksToFailover(network)).toBeLessThan(2 * TIMEOUT_TICKS);
  });
});

describe('a follower that cannot reach an idle leader', () => {
  it('causes no election, because the other one asks the leader itself', () => {
    const network = idleNetwork();
    network.tick(15);
    network.partition(['n1'], ['n2']);
    network.node('n2').core.wake();
    network.tick(5 * IDLE_TICKS);
    expect([network.leader?.id, preVotesOf(network, 'n3'), ...termsOf(network)]).toEqual(['n1', 0, 1, 1, 1]);
  });

  it('causes none either if the first requests to wake are lost', () => {
    const network = idleNetwork();
    network.loses = ({ to }) => to === 'n1';
    network.node('n2').core.wake();
    network.tick(5);
    network.heal();
    network.tick(5 * IDLE_TICKS);
    expect([preVotesOf(network, 'n2'), preVotesOf(network, 'n3')]).toEqual([0, 0]);
  });
});

it('the adaptive heartbeat begins only once every member has it', () => {
  const network = new Network({ options: { idleHeartbeatTicks: IDLE_TICKS } });
  network.nodes.set('n3', new TestNode('n3', voters('n1', 'n2', 'n3'), {}));
  network.elect('n1');
  expect(heartbeatsIn(network, 100)).toBe(50);
  network.node('n2').core.peerDisconnected('n1');
  expect(network.all.map(({ core }) => [core.usesAdaptiveHeartbeat, core.leader])).toEqual(
    Array(3).fill([false, 'n1']),
  );
});
