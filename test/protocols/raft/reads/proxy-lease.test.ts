/** The rules on which the proof of a proxy's lease rests. */
import { describe, expect, it } from 'vitest';
import { NO_CHANGE } from '../../../../src/protocols/consensus/member-change.js';
import type { AppendEntries, RaftMessage } from '../../../../src/protocols/raft/messages.js';
import { Network } from '../network.js';
import { voters } from '../single.js';

const LEASE_MS = 100;
const WALL_MS = 5000;
const PROXY = 'n4';

/** n1 leads, and the lease that it assumed for its predecessors is over. The clock stands still, whatever the ticks do. */
function cluster({ voting = ['n1', 'n2', 'n3'], learners = [PROXY], heartbeatTicks = 1 } = {}) {
  const clock = { nowMs: 0, sleptMs: 0 };
  const proxies = {
    includes: (id: string) => id === PROXY,
    wallMs: () => WALL_MS + clock.nowMs + clock.sleptMs,
  };
  const lease = { durationMs: LEASE_MS, nowMs: () => clock.nowMs, proxies };
  const configuration = { ...voters(...voting), learners };
  const network = new Network({
    size: voting.length + learners.length,
    configuration,
    options: { heartbeatTicks, lease },
  });
  const leader = network.elect('n1');
  const proxy = network.node(PROXY);
  const beat = (): void => {
    leader.core.sendHeartbeats();
    network.settle();
  };
  const ask = (node = proxy): void => {
    node.core.requestRead(1);
    network.settle();
  };
  const readsAlone = (): boolean => proxy.core.leaderWallMsUnderLease !== null;
  beat();
  return { ask, beat, clock, leader, network, proxy, readsAlone };
}

function leased() {
  const all = cluster();
  all.ask();
  expect(all.readsAlone()).toBe(true);
  return all;
}

const toProxy = ({ to }: RaftMessage): boolean => to === PROXY;

describe('a proxy', () => {
  it('has a lease only after a read, and until it ends', () => {
    const { ask, clock, readsAlone } = cluster();
    expect(readsAlone()).toBe(false);
    ask();
    clock.nowMs = LEASE_MS - 1;
    expect(readsAlone()).toBe(true);
    clock.nowMs = LEASE_MS;
    expect(readsAlone()).toBe(false);
  });

  it('counts its lease from its request, and allows for the time since then on the clock of the leader', () => {
    const { beat, clock, proxy, readsAlone } = cluster();
    proxy.core.requestRead(1);
    proxy.turn();
    const request = proxy.outbox.splice(0);
    clock.nowMs = 60;
    beat();
    proxy.outbox.push(...request);
    beat();
    expect(proxy.core.leaderWallMsUnderLease).toBe(WALL_MS + 60 + 60);
    clock.nowMs = LEASE_MS;
    expect(readsAlone()).toBe(false);
  });

  it('adds a sleep of the machine to the clock of the leader, even if the grant was on its way', () => {
    const { clock, leader, network, proxy } = cluster();
    proxy.core.requestRead(1);
    proxy.turn();
    for (const request of proxy.outbox.splice(0)) leader.core.step(request);
    clock.sleptMs = 5000;
    network.settle();
    expect(proxy.core.leaderWallMsUnderLease).toBe(WALL_MS + 5000);
  });

  it('has a lease that ends no later than that of the leader', () => {
    const { ask, clock, leader, readsAlone } = cluster();
    clock.nowMs = 70;
    ask();
    expect(readsAlone()).toBe(true);
    clock.nowMs = LEASE_MS;
    expect([leader.core.hasLease, readsAlone()]).toEqual([false, false]);
  });

  it('does not read alone until it hears that its last entry is committed', () => {
    const { beat, leader, network, readsAlone } = leased();
    leader.core.expectProposals(true);
    network.put('n1', 'a');
    expect([leader.machine, readsAlone()]).toEqual([['a'], false]);
    beat();
    expect(readsAlone()).toBe(true);
  });

  it('does not read alone without the entries that only its previous process had', () => {
    const { ask, clock, network, proxy, readsAlone } = cluster();
    network.put('n1', 'a');
    proxy.crash();
    proxy.disk.entries.delete(2);
    proxy.start();
    const { term } = network.node('n1').core;
    const heartbeat = network.sent.findLast(
      (each) => toProxy(each) && 'entries' in each && each.leaderCommit === 1,
    );
    network.loses = (message) => message.from === PROXY && message.type !== 'readIndex';
    proxy.core.step({ ...heartbeat, entries: [], prevLogIndex: 1, prevLogTerm: term } as RaftMessage);
    clock.nowMs = 1;
    ask();
    expect(network.sent.at(-1)).toHaveProperty('lease');
    expect([proxy.core.appliedIndex, proxy.core.lastLogIndex, readsAlone()]).toEqual([1, 1, false]);
  });

  it('gives its lease up when a connection closes, and when the leader changes', () => {
    const { ask, leader, network, proxy, readsAlone } = leased();
    proxy.core.peerDisconnected('n3');
    expect(readsAlone()).toBe(false);
    ask();
    leader.core.transferLeadership('n2');
    network.settle();
    expect([proxy.core.leader, readsAlone()]).toEqual(['n2', false]);
  });

  it('gives it up when it gets a vote, because a new leader waits only for learners', () => {
    const { leader, network, proxy, readsAlone } = leased();
    network.tick(30);
    expect(leader.core.changeMembers({ ...NO_CHANGE, promote: [PROXY] })).toHaveProperty('index');
    network.settle();
    expect([proxy.core.role, readsAlone()]).toEqual(['follower', false]);
  });
});

describe('a leader', () => {
  it('grants nothing to a learner that is no proxy', () => {
    const { ask, network } = cluster({ learners: [PROXY, 'n5'] });
    ask(network.node('n5'));
    expect(network.sent.findLast(({ type }) => type === 'readIndexResponse')).not.toHaveProperty('lease');
  });

  it('grants nothing to a voter with the name of a proxy', () => {
    const { ask, network } = cluster({ voting: ['n1', 'n2', 'n3', PROXY], learners: [] });
    ask();
    expect(network.sent.findLast(({ type }) => type === 'readIndexResponse')).not.toHaveProperty('lease');
  });

  it('grants no more than a new leader waits, even as the only voter, whose own lease has no end', () => {
    const { ask, clock, readsAlone } = cluster({ voting: ['n1'], learners: ['n2', 'n3', PROXY] });
    ask();
    expect(readsAlone()).toBe(true);
    clock.nowMs = LEASE_MS;
    expect(readsAlone()).toBe(false);
  });

  it('sleeps over no tick while it waits for a proxy', () => {
    const { ask, beat, leader, network } = cluster({ heartbeatTicks: 5 });
    ask();
    beat();
    expect(leader.core.quietTicks).toBeGreaterThan(0);
    network.loses = toProxy;
    network.put('n1', 'a');
    expect(leader.core.quietTicks).toBe(0);
  });

  it('grants nothing while an entry is not committed', () => {
    const { ask, network, proxy } = cluster();
    network.loses = ({ type }) => type === 'appendEntries';
    network.put('n1', 'a');
    ask();
    expect(proxy.reads).toHaveLength(1);
    expect(network.sent.at(-1)).not.toHaveProperty('lease');
  });

  it('does not wait for a proxy without a lease', () => {
    const { leader, network } = cluster();
    network.isolate(PROXY);
    network.put('n1', 'a');
    expect(leader.machine).toEqual(['a']);
  });

  it('waits for a silent proxy once, until its lease has ended, even if that keeps asking', () => {
    const { ask, beat, clock, leader, network } = leased();
    network.loses = toProxy;
    network.put('n1', 'a');
    clock.nowMs = LEASE_MS - 1;
    network.tickOnly('n1', 1);
    expect(leader.machine).toEqual([]);
    clock.nowMs = LEASE_MS;
    network.tickOnly('n1', 1);
    expect(leader.machine).toEqual(['a']);
    beat();
    ask();
    network.put('n1', 'b');
    expect(leader.machine).toEqual(['a', 'b']);
  });

  it('keeps to a longer lease when it grants a shorter one', () => {
    const { ask, beat, clock, leader, network } = cluster();
    clock.nowMs = 20;
    network.isolate('n3');
    beat();
    ask();
    leader.core.peerDisconnected('n2');
    network.loses = ({ to, type }) => to === PROXY && type === 'readIndexResponse';
    ask();
    network.heal();
    network.loses = toProxy;
    clock.nowMs = 20 + LEASE_MS - 1;
    network.put('n1', 'a');
    expect(leader.machine).toEqual([]);
  });

  it('commits the removal of a proxy only after its lease', () => {
    const { clock, leader, network } = leased();
    leader.core.changeMembers({ ...NO_CHANGE, remove: [PROXY] });
    network.settle();
    expect(leader.core.committedConfiguration.learners).toEqual([PROXY]);
    clock.nowMs = LEASE_MS;
    network.tick();
    expect(leader.core.committedConfiguration.learners).toEqual([]);
  });
});

describe('a new leader', () => {
  it('commits at once if it reaches the proxy', () => {
    const { leader, network } = leased();
    leader.core.transferLeadership('n2');
    network.settle();
    network.put('n2', 'a');
    expect(network.node('n2').machine).toEqual(['a']);
  });

  type Leased = ReturnType<typeof leased>;
  const handOver = ({ leader }: Leased) => leader.core.transferLeadership('n2');
  const die = ({ leader, network }: Leased) => {
    leader.crash();
    for (const id of ['n2', 'n3']) network.node(id).core.leaderEnded(leader.core.term);
    network.elect('n2');
  };
  const dieWhileRemoving = (all: Leased) => {
    all.leader.core.changeMembers({ ...NO_CHANGE, remove: [PROXY] });
    all.network.settle();
    die(all);
  };

  it.each([
    ['a transfer', handOver],
    ['a proven death', die],
    ['a death during the removal of the proxy', dieWhileRemoving],
  ])('otherwise waits for one lease after %s', (_, change) => {
    const all = leased();
    const { clock, network, readsAlone } = all;
    network.loses = toProxy;
    change(all);
    network.settle();
    expect(network.put('n2', 'a')).toHaveProperty('index');
    clock.nowMs = LEASE_MS - 1;
    network.tickOnly('n2', 1);
    expect([network.node('n2').machine, readsAlone()]).toEqual([[], true]);
    clock.nowMs = LEASE_MS;
    network.tickOnly('n2', 1);
    expect([network.node('n2').machine, readsAlone()]).toEqual([['a'], false]);
  });
});

describe('the news of a commit', () => {
  it('can go to one follower alone, which does not answer it', () => {
    const { leader, network, proxy } = leased();
    leader.core.expectProposals(true);
    network.put('n1', 'a');
    const before = network.sent.length;
    leader.core.announceCommitTo(PROXY);
    network.settle();
    expect(network.sent.slice(before).map(({ to }) => to)).toEqual([PROXY]);
    expect(proxy.machine).toEqual(['a']);
  });

  it('is answered if it is a probe for another place in the log', () => {
    const { leader, network } = cluster();
    network.put('n1', 'a');
    leader.core.expectProposals(true);
    network.put('n1', 'b');
    const sent = network.sent.findLast((each) => toProxy(each) && 'entries' in each) as AppendEntries;
    const before = network.sent.length;
    const probe = { ...sent, entries: [], prevLogIndex: 1, leaderCommit: leader.core.commitIndex };
    network.node(PROXY).core.step(probe);
    network.settle();
    expect(network.sent[before]).toMatchObject({ from: PROXY, type: 'appendEntriesResponse' });
  });

  it('is always answered without leases, where it looks like a heartbeat', () => {
    const network = new Network();
    network.elect('n1');
    network.put('n1', 'a');
    expect(network.sent.slice(-2).map(({ type }) => type)).toEqual([
      'appendEntriesResponse',
      'appendEntriesResponse',
    ]);
  });

  it('is answered if it comes with a heartbeat', () => {
    const { beat, clock, leader, network } = leased();
    leader.core.expectProposals(true);
    network.put('n1', 'a');
    clock.nowMs = LEASE_MS;
    beat();
    expect(leader.core.hasLease).toBe(true);
  });
});
