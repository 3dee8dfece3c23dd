/** The recovery of a node that may have lost promises and acceptances: see `src/protocols/paxos/recovery.ts`. */
import { describe, expect, it } from 'vitest';
import { compareBallots, isBefore } from '../../../src/protocols/paxos/ballot.js';
import type { PaxosMessage } from '../../../src/protocols/paxos/messages.js';
import { COUNTERS_FORGOTTEN_MAX } from '../../../src/protocols/paxos/recovery.js';
import { increment, Network, read, remove, set } from './network.js';
import { DEFAULTS } from './test-node.js';

const { collectAfterTicks, requestTicks, resendTicks } = DEFAULTS;
const LONG_TICKS = 2 * requestTicks;

/** Matches all messages to or from these nodes. */
const about =
  (...ids: string[]) =>
  ({ from, to }: PaxosMessage): boolean =>
    ids.includes(from) || ids.includes(to);

/** Crashes a node, removes its last durable write and restarts it. */
function damage(network: Network, id: string): void {
  const node = network.node(id);
  node.crash();
  node.loseLastWrite();
  node.restart();
}

/** n1 wrote `value` while n3 was unreachable, and n2 has lost it since. */
function withLoss(value = 'gold', options = {}): Network {
  const network = new Network(3, options);
  network.run('n2', 'other', set('x'));
  network.loses = about('n3');
  network.run('n1', 'k', set(value));
  network.loses = () => false;
  damage(network, 'n2');
  expect(network.node('n2').state('k')).toBeUndefined();
  network.sent.length = 0;
  return network;
}

function crash(network: Network, ...ids: string[]): void {
  for (const id of ids) network.node(id).crash();
}

function ask(network: Network, id: string, change = read): unknown {
  const request = network.start(id, 'k', change);
  network.ticks(LONG_TICKS);
  return network.outcome(id, request);
}

describe('a node that may have lost data', () => {
  it('does not answer prepares or accepts, so that no majority counts it', () => {
    const network = withLoss();
    crash(network, 'n1');
    expect(ask(network, 'n3')).toEqual({ type: 'refused', reason: 'noQuorum' });
    expect(network.takeSent('promise').filter(({ from }) => from === 'n2')).toEqual([]);
    network.node('n1').restart();
    network.delays = ({ type }) => type === 'recall';
    const prepared = network.node('n1');
    network.run('n1', 'k', read);
    expect(prepared.state('k')).toBe('gold');
    expect(network.takeSent('accepted').filter(({ from }) => from === 'n2')).toEqual([]);
  });

  it('does not take part in garbage collection', () => {
    const network = new Network();
    network.run('n1', 'k', set('a'));
    network.run('n1', 'k', remove);
    damage(network, 'n2');
    network.sent.length = 0;
    network.delays = ({ type }) => type === 'recall';
    network.ticks(collectAfterTicks + LONG_TICKS);
    const types = network.sent.filter(({ from }) => from === 'n2').map(({ type }) => type);
    expect(new Set(types)).toEqual(new Set(['recall']));
    expect(network.node('n1').state('k')).toBeNull();
  });

  it.each(['invalidate', 'raiseAges', 'remove'] as const)('does not answer %s', (type) => {
    const network = withLoss();
    network.delays = (message) => message.type === 'recall';
    const { core } = network.node('n2');
    const collecting = { groupId: 1, version: 0, from: 'n1', to: 'n2', collection: 1 };
    if (type === 'raiseAges') core.step({ ...collecting, type, ages: [{ nodeId: 'n1', age: 1 }] });
    else core.step({ ...collecting, type, registers: [] });
    network.settle();
    expect(network.sent.filter(({ from }) => from === 'n2')).toEqual([]);
  });

  it('proposes nothing before every node has raised its floor, and then does not count itself', () => {
    const network = withLoss();
    network.loses = ({ type, to }) => type === 'raiseFloor' && to === 'n3';
    expect(ask(network, 'n2')).toEqual({ type: 'refused', reason: 'noQuorum' });
    expect(network.takeSent('prepare')).toEqual([]);
    network.loses = () => false;
    network.ticks(2 * resendTicks);
    expect(network.node('n2').core.recoveryStep).toBe('copying');
    expect(network.run('n2', 'k', read)).toEqual({ type: 'chosen', reply: 'gold' });
    expect(network.node('n2').state('k')).toBeUndefined();
    crash(network, 'n3');
    expect(ask(network, 'n2')).toEqual({ type: 'refused', reason: 'noQuorum' });
  });
});

describe('a node that has recovered', () => {
  it('has the data it lost, so that a majority without the original writer finds it', () => {
    const network = withLoss();
    network.recoverAll();
    expect(network.node('n2').core.isRecovering).toBe(false);
    expect(network.node('n2').state('k')).toBe('gold');
    crash(network, 'n1');
    expect(network.run('n3', 'k', read)).toEqual({ type: 'chosen', reply: 'gold' });
  });

  it('has the values that the others chose during its recovery', () => {
    const network = withLoss();
    network.run('n3', 'k', set('later'));
    network.recoverAll();
    expect(network.node('n2').state('k')).toBe('later');
  });

  it('keeps its own values if they are newer', () => {
    const network = new Network();
    network.loses = about('n3');
    network.run('n1', 'k', set('newest'));
    network.loses = about('n1');
    network.run('n2', 'other', set('lost'));
    network.loses = () => false;
    damage(network, 'n2');
    network.recoverAll();
    expect(network.node('n2').state('k')).toBe('newest');
    expect(network.node('n2').state('other')).toBe('lost');
  });

  it('has not promised the ballot that was sent along with a value it copied', () => {
    const network = withLoss();
    network.ticks(2 * resendTicks);
    for (const value of ['a', 'b']) network.run('n1', 'k', set(value));
    const repeated = network.takeSent('accept').findLast(({ to }) => to === 'n2');
    expect(repeated?.next).not.toBeNull();
    network.recoverAll();
    network.node('n2').core.step(repeated!);
    network.settle();
    expect(network.takeSent('accepted')).toMatchObject([{ from: 'n2', nextPromised: false }]);
  });

  it('has a tombstone that it had lost, not the value before it', () => {
    const network = new Network(3, { collectAfterTicks: 10_000 });
    network.run('n1', 'k', set('a'));
    network.run('n1', 'k', remove);
    damage(network, 'n2');
    network.recoverAll();
    expect(network.node('n2').state('k')).toBeNull();
    network.ticks(60_000);
    expect(network.all.map((node) => node.state('k'))).toEqual([undefined, undefined, undefined]);
  });

  it('keeps the recovered data after a crash', () => {
    const network = withLoss();
    network.recoverAll();
    const { floor } = network.node('n2').core;
    crash(network, 'n2');
    network.node('n2').restart();
    expect(network.node('n2').state('k')).toBe('gold');
    for (const { core } of network.all) expect(isBefore(core.floor!, floor)).toBe(false);
  });

  it('completes its recovery only after the copied data is durable', () => {
    const network = withLoss();
    network.ticks(3 * resendTicks);
    const node = network.node('n2');
    while (network.recover(node));
    network.collect();
    expect(node.core.recoveryStep).toBe('copying');
    while (node.write());
    expect(node.core.recoveryStep).toBe('copied');
  });
});

describe('a lost promise', () => {
  /** n2's promise to n1 is still in flight, but n2 has lost it. */
  function withPromise(): { network: Network; request: number } {
    const network = new Network();
    network.run('n3', 'k', set('1'));
    network.delays = ({ type, to }) => type === 'promise' && to === 'n1';
    network.loses = about('n3');
    const request = network.start('n1', 'k', increment);
    network.settle();
    network.loses = ({ type, from }) => type === 'prepare' && from === 'n1';
    damage(network, 'n2');
    network.recoverAll();
    return { network, request };
  }

  it('is kept: a proposal based on it is rejected, and no later value is lost', () => {
    const { network, request } = withPromise();
    network.loses = about('n1');
    expect(network.run('n3', 'k', set('7'))).toMatchObject({ type: 'chosen' });
    expect(network.outcome('n1', request)).toBeUndefined();
    network.loses = about('n3');
    network.delays = () => false;
    network.ticks(LONG_TICKS);
    expect(network.outcome('n1', request)).toEqual({ type: 'chosen', reply: '8' });
  });

  it('is implied by the floor, which is higher than every ballot that any node used', () => {
    const { network } = withPromise();
    const { floor } = network.node('n2').core;
    const ballots = network.sent.flatMap((message) => ('ballot' in message ? [message.ballot] : []));
    expect(ballots.length).toBeGreaterThan(0);
    for (const ballot of ballots) expect(compareBallots(ballot, floor!)).toBeLessThan(0);
  });

  it('holds for every register on every node, because all reject ballots below the floor', () => {
    const { network } = withPromise();
    const ballot = { counter: 1, nodeId: 'n1' };
    for (const to of ['n2', 'n3']) {
      const message = { groupId: 1, version: 0, from: 'n1', to, key: 'unknown', ballot, age: 0 };
      network.node(to).core.step({ ...message, type: 'prepare' });
      network
        .node(to)
        .core.step({ ...message, type: 'accept', value: { state: 'v', changes: [] }, next: null });
    }
    network.sent.length = 0;
    network.collect();
    const promised = network.node('n2').core.floor;
    expect(network.sent).toHaveLength(4);
    for (const message of network.sent) expect(message).toMatchObject({ type: 'rejected', promised });
  });
});

describe('the floor', () => {
  it('is so high that the counters the node lost are never reused', () => {
    const network = withLoss();
    network.recoverAll();
    network.run('n2', 'k', read);
    const [prepare] = network.takeSent('prepare');
    expect(prepare?.ballot.counter).toBeGreaterThan(COUNTERS_FORGOTTEN_MAX);
  });

  it('is higher than the ballots that a node copied in its own recovery, even after a restart', () => {
    const network = withLoss('1', { countersReserved: 2 });
    network.ticks(2 * resendTicks);
    for (let count = 0; count < 20; count += 1) network.run('n1', 'k', increment);
    network.recoverAll();
    const newest = network.node('n2').core.register('k')?.accepted?.ballot.counter;
    crash(network, 'n2');
    network.node('n2').restart();
    network
      .node('n2')
      .core.step({ groupId: 1, version: 0, from: 'n3', to: 'n2', recovery: 7, type: 'recall' });
    network.sent.length = 0;
    network.collect();
    const [recalled] = network.takeSent('recalled');
    expect(recalled?.counter).toBeGreaterThanOrEqual(newest!);
  });

  it('is raised only if every other node answers', () => {
    const network = withLoss();
    crash(network, 'n3');
    network.ticks(LONG_TICKS);
    expect(network.node('n2').core.recoveryStep).toBe('recalling');
    network.node('n3').restart();
    network.loses = ({ type, from }) => type === 'floorRaised' && from === 'n3';
    network.ticks(LONG_TICKS);
    expect(network.node('n2').core.recoveryStep).toBe('raising');
    network.loses = () => false;
    network.recoverAll();
    expect(network.node('n2').core.recoveryStep).toBe('whole');
  });

  it('is on disk before a node confirms it', () => {
    const network = withLoss();
    network.loses = ({ type }) => type === 'raiseFloor';
    network.ticks(2 * resendTicks);
    network.loses = () => false;
    const node = network.node('n3');
    node.core.step({
      groupId: 1,
      version: 0,
      from: 'n2',
      to: 'n3',
      recovery: 7,
      type: 'raiseFloor',
      floor: { counter: 100, nodeId: 'n2' },
    });
    node.turn();
    expect(node.sent).toEqual([]);
    node.write();
    node.turn();
    expect(node.sent).toMatchObject([{ type: 'floorRaised', recovery: 7 }]);
  });

  it('never decreases', () => {
    const network = new Network();
    const { core } = network.node('n1');
    const raising = {
      groupId: 1,
      version: 0,
      from: 'n2',
      to: 'n1',
      recovery: 7,
      type: 'raiseFloor',
    } as const;
    core.step({ ...raising, floor: { counter: 100, nodeId: 'n2' } });
    core.step({ ...raising, floor: { counter: 50, nodeId: 'n3' } });
    expect(core.floor).toEqual({ counter: 100, nodeId: 'n2' });
    // A configuration has a floor as well.
    network.change('n1', { add: [{ id: 'n4', host: 'n4', clientPort: 1, peerPort: 2 }] });
    expect([core.configurationVersion, core.floor]).toEqual([1, { counter: 100, nodeId: 'n2' }]);
  });

  it('is higher than that of an earlier recovery', () => {
    const network = withLoss();
    network.recoverAll();
    damage(network, 'n2');
    network.recoverAll();
    for (const { core } of network.all)
      expect(core.floor?.counter).toBeGreaterThan(2 * COUNTERS_FORGOTTEN_MAX);
  });

  it.each([
    ['recalled', 'recalling'],
    ['floorRaised', 'raising'],
  ] as const)('does not depend on an answer to an earlier recovery: %s', (type, step) => {
    let drawn = 0;
    const random = (): number => {
      drawn += 1;
      return drawn / 100;
    };
    const network = withLoss('gold', { random });
    network.loses = (message) => message.type === type && message.to === 'n2';
    network.ticks(2 * resendTicks);
    const delayed = network.takeSent(type);
    damage(network, 'n2');
    const { core } = network.node('n2');
    network.ticks(2 * resendTicks);
    for (const message of delayed) core.step(message);
    expect(new Set(delayed.map(({ from }) => from))).toEqual(new Set(['n1', 'n3']));
    network.ticks(2 * resendTicks);
    expect(core.recoveryStep).toBe(step);
  });
});

describe('the age of a proposer', () => {
  it('is recovered from the other nodes, which would otherwise reject its messages', () => {
    const network = new Network();
    network.run('n1', 'k', set('a'));
    network.run('n1', 'k', remove);
    network.ticks(collectAfterTicks + 3 * resendTicks);
    expect(network.node('n2').core.age).toBe(1);
    crash(network, 'n2');
    while (network.node('n2').records.some(({ type }) => type === 'removed'))
      network.node('n2').loseLastWrite();
    while (network.node('n2').records.some((record) => record.type === 'proposer' && record.age === 1)) {
      network.node('n2').loseLastWrite();
    }
    network.node('n2').restart();
    network.recoverAll();
    expect(network.node('n2').core.age).toBe(1);
    expect(network.run('n2', 'k', set('b'))).toMatchObject({ type: 'chosen' });
  });
});

describe('several recovering nodes', () => {
  it('recover after a power failure of all nodes, with the data that any of them still has', () => {
    const network = withLoss();
    for (const node of network.all) {
      node.crash();
      node.doubt();
      node.restart();
    }
    network.recoverAll();
    expect(network.all.map(({ core }) => core.isRecovering)).toEqual([false, false, false]);
    expect(network.all.map((node) => node.state('k'))).toEqual(['gold', 'gold', 'gold']);
    expect(network.run('n3', 'k', read)).toEqual({ type: 'chosen', reply: 'gold' });
  });

  it('wait for a node that is still down', () => {
    const network = withLoss();
    crash(network, 'n1', 'n3');
    network.node('n3').doubt();
    network.node('n3').restart();
    network.recoverAll();
    expect(network.node('n2').core.isRecovering && network.node('n3').core.isRecovering).toBe(true);
    expect(ask(network, 'n3')).toEqual({ type: 'refused', reason: 'noQuorum' });
    network.node('n1').restart();
    network.recoverAll();
    crash(network, 'n1');
    expect(network.run('n3', 'k', read)).toEqual({ type: 'chosen', reply: 'gold' });
  });
});
