/** Proof that the leader's process has ended frees its followers from their promises, and from nothing else. */
import { expect, it } from 'vitest';
import { idleNetwork } from '../adaptive/idle-network.js';
import type { Network } from '../network.js';

const LEASE_MS = 100;

/** n1 leads term 1 under a lease. The clock stands still, so no promise ends by itself. */
function leased(size = 3) {
  const clock = { nowMs: 0 };
  const lease = { durationMs: LEASE_MS, nowMs: () => clock.nowMs };
  return { clock, network: idleNetwork({ size, options: { lease } }) };
}

function crash(network: Network, id: string): void {
  network.node(id).crash();
  for (const { core, up } of network.all) if (up) core.peerDisconnected(id);
  network.settle();
}

function prove(network: Network, term: number, ...ids: string[]): void {
  for (const id of ids) {
    network.node(id).core.leaderEnded(term);
    network.settle();
  }
}

it('the first follower takes over without a tick once a majority has the proof', () => {
  const { network } = leased();
  crash(network, 'n1');
  prove(network, 1, 'n3', 'n2');
  expect([network.leader?.id, network.leader?.core.term]).toEqual(['n2', 2]);
});

it('a voter without the proof keeps its promise, and answers the candidate as soon as it has the proof', () => {
  const { network } = leased(5);
  crash(network, 'n1');
  prove(network, 1, 'n2', 'n3');
  expect(network.leader).toBeNull();
  prove(network, 1, 'n4');
  expect(network.node('n2').core.term).toBe(2);
  expect([network.leader?.id, network.node('n5').core.votedFor]).toEqual(['n2', null]);
});

it('a late proof about an earlier term leaves the promise to the next leader alone', () => {
  const { clock, network } = leased();
  crash(network, 'n1');
  network.node('n1').start();
  clock.nowMs = LEASE_MS;
  network.elect('n1');
  network.tick(5);
  expect(network.node('n1').core.hasLease).toBe(true);
  network.isolate('n1');
  prove(network, 1, 'n2', 'n3');
  network.tickOnly('n2', 1000);
  expect(network.node('n2').eventsOf('electionStarted')).toEqual([]);
});

it('a follower that has restarted still waits for the promise of its previous process', () => {
  const { clock, network } = leased();
  network.node('n2').crash();
  network.node('n2').start();
  network.put('n1', 'a');
  clock.nowMs = LEASE_MS / 2;
  network.put('n1', 'b');
  crash(network, 'n1');
  prove(network, 1, 'n2', 'n3');
  network.tick(1);
  expect(network.node('n2').eventsOf('electionStarted')).toEqual([]);
  clock.nowMs = LEASE_MS;
  network.tick(1);
  expect(network.leader?.id).toBe('n2');
});
