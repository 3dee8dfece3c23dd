/** "CASPaxos: Replicated State Machines without logs" (Rystsov 2018): changes, and saving a round trip. */
import { describe, expect, it } from 'vitest';
import { Random } from '../../../src/base/random/random.js';
import type { Change } from '../../../src/protocols/paxos/effects.js';
import { compareAndSet, increment, Network, read, remove, set } from './network.js';
import { DEFAULTS } from './test-node.js';

describe('section 2.2: a change function is applied to the newest state', () => {
  it('changes by different proposers build on each other', () => {
    const network = new Network(3);
    for (const id of ['n1', 'n2', 'n3', 'n1', 'n3', 'n2']) network.run(id, 'k', increment);
    expect(network.run('n1', 'k', read)).toEqual({ type: 'chosen', reply: '6' });
  });

  it('registers are independent of each other', () => {
    const network = new Network(3);
    network.run('n1', 'a', set('1'));
    network.run('n1', 'b', set('2'));
    expect(network.run('n2', 'a', read)).toEqual({ type: 'chosen', reply: '1' });
    expect(network.run('n2', 'c', read)).toEqual({ type: 'chosen', reply: 'null' });
  });

  it('clusters of one and two nodes work, but two nodes need each other', () => {
    const single = new Network(1);
    expect(single.run('n1', 'k', increment)).toEqual({ type: 'chosen', reply: '1' });
    const pair = new Network(2);
    expect(pair.run('n2', 'k', increment)).toEqual({ type: 'chosen', reply: '1' });
    pair.node('n1').crash();
    const request = pair.start('n2', 'k', increment);
    pair.ticks(DEFAULTS.requestTicks);
    expect(pair.outcome('n2', request)?.type).not.toBe('chosen');
  });

  it('any minority of the nodes may be down', () => {
    const network = new Network(5);
    network.run('n1', 'k', set('a'));
    for (const [one, two] of [
      ['n1', 'n2'],
      ['n2', 'n3'],
      ['n4', 'n5'],
    ] as const) {
      network.node(one).crash();
      network.node(two).crash();
      const up = network.all.find(({ isUp }) => isUp)!;
      expect(network.run(up.options.id, 'k', read)).toEqual({ type: 'chosen', reply: 'a' });
      network.node(one).restart();
      network.node(two).restart();
    }
  });
});

describe('operations that change nothing still complete the accept phase (scylla #6299)', () => {
  it.each([
    ['a read', read],
    ['a compare-and-set that fails', compareAndSet('nothing', 'z')],
    ['a write of the current value', set('a')],
  ])('%s is accepted by a majority before it is answered', (_name, change) => {
    for (const preparesAhead of [false, true]) {
      const network = new Network(3, { preparesAhead });
      network.run('n1', 'k', set('a'));
      network.takeSent('accept');
      network.delays = ({ type }) => type === 'accept';
      const request = network.start('n1', 'k', change);
      network.settle();
      expect(network.outcome('n1', request)).toBeUndefined();
      network.delays = () => false;
      network.settle();
      expect(network.outcome('n1', request)?.type).toBe('chosen');
      expect(network.takeSent('accept')).toHaveLength(2);
    }
  });

  it('a read of a value that only one acceptor has writes it to a majority', () => {
    const network = new Network(3, { preparesAhead: false });
    network.loses = ({ type, to }) => type === 'accept' && to !== 'n1';
    network.start('n1', 'k', set('a'));
    network.settle();
    network.loses = ({ from, to }) => from === 'n3' || to === 'n3';
    expect(network.run('n2', 'k', read)).toEqual({ type: 'chosen', reply: 'a' });
    network.loses = ({ from, to }) => from === 'n1' || to === 'n1';
    expect(network.run('n3', 'k', read)).toEqual({ type: 'chosen', reply: 'a' });
  });
});

/** Changes the register `k` at one node, while another receives nothing from it. */
function runUnnoticed(network: Network, unaware: string, id: string, change: Change<string>): void {
  network.loses = ({ from, to }) => from === id && to === unaware;
  network.run(id, 'k', change);
  network.loses = () => false;
}

describe('section 2.2.1: the next prepare is sent along, and saves a round trip', () => {
  it('the second operation of a proposer on a register needs no prepare', () => {
    const network = new Network(3);
    network.run('n1', 'k', increment);
    expect(network.takeSent('prepare')).toHaveLength(2);
    for (let count = 2; count <= 5; count += 1) {
      expect(network.run('n1', 'k', increment)).toEqual({ type: 'chosen', reply: `${count}` });
    }
    expect(network.takeSent('prepare')).toEqual([]);
    expect(network.node('n1').core.statistics()).toMatchObject({
      rounds: 5,
      roundsWithoutPrepare: 4,
      conflicts: 0,
    });
  });

  it('no ballot is used for two values', () => {
    const network = new Network(3);
    for (let count = 0; count < 4; count += 1) network.run('n1', 'k', increment);
    runUnnoticed(network, 'n1', 'n2', increment);
    network.run('n1', 'k', increment);
    const values = new Map<string, string | null>();
    for (const { ballot, value } of network.takeSent('accept')) {
      const name = `${ballot.counter} ${ballot.nodeId}`;
      expect(values.get(name) ?? value.state).toBe(value.state);
      values.set(name, value.state);
    }
    // Six operations, and the round that n1 lost to n2.
    expect(values.size).toBe(7);
  });

  it('is not possible if fewer than a majority promised the next ballot', () => {
    const network = new Network(3);
    // While the accept is in flight, n2 and n3 have already promised a later ballot to n3.
    network.delays = ({ type }) => type === 'accepted';
    network.start('n1', 'k', set('a'));
    network.settle();
    network.queue = network.queue.map((message) =>
      message.type === 'accepted' ? { ...message, nextPromised: false } : message,
    );
    network.delays = () => false;
    network.settle();
    expect(network.node('n1').core.preparedCount).toBe(0);
  });

  it('is not tried if this node has promised a later ballot to another', () => {
    const network = new Network(3);
    network.run('n1', 'k', set('a'));
    network.run('n2', 'k', set('b'));
    expect(network.node('n1').core.preparedCount).toBe(0);
    expect(network.run('n1', 'k', read)).toEqual({ type: 'chosen', reply: 'b' });
    expect(network.node('n1').core.statistics()).toMatchObject({ rounds: 2, conflicts: 0 });
  });

  it('stops after a conflict', () => {
    const network = new Network(3);
    network.run('n1', 'k', set('a'));
    runUnnoticed(network, 'n1', 'n2', set('b'));
    expect(network.run('n1', 'k', read)).toEqual({ type: 'chosen', reply: 'b' });
    expect(network.node('n1').core.statistics()).toMatchObject({ conflicts: 1 });
    network.takeSent('prepare');
    expect(network.run('n1', 'k', read)).toEqual({ type: 'chosen', reply: 'b' });
    // No prepare was sent along with the round after the conflict.
    expect(network.takeSent('prepare')).toHaveLength(2);
  });

  it('stops after a timeout, because reusing the ballot could lose an acknowledged write', () => {
    const network = new Network(3);
    network.run('n1', 'k', set('v0'));
    network.loses = ({ type, to }) => type === 'accept' && to !== 'n2';
    // n1's own disk hangs as well, so only n2 accepts v1.
    const hung = network.node('n1').write;
    network.node('n1').write = () => false;
    const first = network.start('n1', 'k', set('v1'));
    network.ticks(DEFAULTS.requestTicks);
    expect(network.outcome('n1', first)).toEqual({ type: 'unknown', reason: 'noQuorum' });
    network.node('n1').write = hung;
    const before = network.takeSent('accept').map(({ ballot }) => ballot.counter);
    network.loses = ({ from, to, type }) => type !== 'prepare' && (from === 'n2' || to === 'n2');
    network.run('n1', 'k', set('v2'));
    const after = network.takeSent('accept').map(({ ballot }) => ballot.counter);
    expect(Math.min(...after)).toBeGreaterThan(Math.max(...before));
  });

  it('does not survive a restart', () => {
    const network = new Network(3);
    network.run('n1', 'k', set('a'));
    expect(network.node('n1').core.preparedCount).toBe(1);
    network.node('n1').crash();
    network.node('n1').restart();
    expect(network.node('n1').core.preparedCount).toBe(0);
    network.takeSent('prepare');
    network.run('n1', 'k', read);
    expect(network.takeSent('prepare')).toHaveLength(2);
  });
});

/** Completes all writes of a node and collects its messages. */
function writeAndSend(network: Network, id: string): void {
  do network.collect();
  while (network.node(id).write());
}

describe('conflicts', () => {
  it.each([1, 2, 3, 4, 5])(
    'proposers take turns although a message takes longer than any backoff (seed %i)',
    (seed) => {
      const delayTicks = 35;
      const random = new Random(seed, 'backoff');
      const network = new Network(3, { requestTicks: 40 * delayTicks, random: () => random.next() });
      const ages = new Map<object, number>();
      network.delays = (message) => message.from !== message.to && (ages.get(message) ?? 0) < delayTicks;
      const requests = network.all.map(
        ({ options: { id } }) => [id, network.start(id, 'k', increment)] as const,
      );
      const outcomes = () => requests.map(([id, request]) => network.outcome(id, request)?.type);
      for (let tick = 1; tick <= 40 * delayTicks; tick += 1) {
        for (const message of network.queue) ages.set(message, (ages.get(message) ?? 0) + 1);
        network.ticks(1);
        // The highest ballot needs two round trips, and no one interrupts it.
        if (tick === 5 * delayTicks) expect(outcomes()).toContain('chosen');
      }
      expect(outcomes()).toEqual(['chosen', 'chosen', 'chosen']);
    },
  );

  it('the round after a rejection uses a higher ballot than the one it lost to (fast-forward)', () => {
    const network = new Network(3, { preparesAhead: false });
    const winner = { counter: 500, nodeId: 'n3' };
    network.start('n1', 'k', set('a'));
    writeAndSend(network, 'n1');
    network.queue = [];
    const [prepare] = network.takeSent('prepare');
    for (const from of ['n2', 'n3']) {
      network.node('n1').core.step({
        groupId: 1,
        version: 0,
        from,
        to: 'n1',
        type: 'rejected',
        key: 'k',
        ballot: prepare!.ballot,
        promised: winner,
      });
    }
    network.settle();
    expect(network.outcome('n1', 1)?.type).toBe('chosen');
    expect(network.node('n1').core.counter).toBeGreaterThan(500);
    expect(network.node('n1').core.statistics()).toMatchObject({ conflicts: 1 });
  });

  it('a change that another proposer has adopted is not applied again', () => {
    const network = new Network(3, { preparesAhead: false });
    network.run('n1', 'k', increment);
    // n1's accept only reaches n2, which builds on it before n1 gets any answer.
    network.loses = ({ type, to, from }) => type === 'accept' && from === 'n1' && to === 'n3';
    network.delays = ({ type, to }) => type === 'accepted' && to === 'n1';
    const node = network.node('n1');
    const write = node.write;
    let isHung = false;
    node.write = () => (isHung ? false : write.call(node));
    network.delays = ({ type, to }) => (type === 'accepted' || type === 'promise') && to === 'n1';
    const request = network.start('n1', 'k', increment);
    network.settle();
    network.delays = ({ type, to }) => type === 'accepted' && to === 'n1';
    network.settle();
    isHung = true;
    network.loses = ({ type, to, from }) => type === 'accept' && from === 'n1' && to === 'n3';
    expect(network.run('n2', 'k', increment)).toEqual({ type: 'chosen', reply: '3' });
    isHung = false;
    network.loses = () => false;
    network.delays = () => false;
    network.queue = network.queue.filter(({ type }) => type !== 'accepted');
    network.ticks(3 * DEFAULTS.resendTicks);
    expect(network.outcome('n1', request)).toEqual({ type: 'chosen', reply: '2' });
    expect(network.run('n3', 'k', read)).toEqual({ type: 'chosen', reply: '3' });
  });

  it('a request fails after a limited number of conflicts', () => {
    const network = new Network(3, { roundsMax: 3, preparesAhead: false });
    const node = network.node('n1').core;
    const request = network.start('n1', 'k', set('a'));
    writeAndSend(network, 'n1');
    for (let round = 0; round < 3; round += 1) {
      const [prepare] = network.takeSent('prepare');
      for (const from of ['n2', 'n3']) {
        const promised = { counter: prepare!.ballot.counter + 5, nodeId: from };
        node.step({
          groupId: 1,
          version: 0,
          from,
          to: 'n1',
          type: 'rejected',
          key: 'k',
          ballot: prepare!.ballot,
          promised,
        });
      }
      writeAndSend(network, 'n1');
      network.queue = [];
    }
    expect(network.outcome('n1', request)).toEqual({ type: 'refused', reason: 'contended' });
  });

  it('a round starts over if some nodes reject it and the others cannot answer', () => {
    const network = new Network(5, { preparesAhead: false });
    network.run('n5', 'k', set('a'));
    network.node('n4').crash();
    network.node('n5').crash();
    // n2 has promised a higher ballot. n1 has only n1 and n3, which is not a majority, so it needs n2.
    network.node('n2').core.step({
      groupId: 1,
      version: 0,
      from: 'n5',
      to: 'n2',
      type: 'prepare',
      key: 'k',
      ballot: { counter: 400, nodeId: 'n5' },
      age: 0,
    });
    network.settle();
    const request = network.start('n1', 'k', read);
    network.settle();
    expect(network.outcome('n1', request)).toBeUndefined();
    network.ticks(DEFAULTS.resendTicks);
    expect(network.outcome('n1', request)).toEqual({ type: 'chosen', reply: 'a' });
  });
});

describe('requests to the same register', () => {
  it('run one after another, in order', () => {
    const network = new Network(3);
    const requests = Array.from({ length: 10 }, () => network.start('n1', 'k', increment));
    network.settle();
    expect(requests.map((request) => network.outcome('n1', request))).toEqual(
      requests.map((_, place) => ({ type: 'chosen', reply: `${place + 1}` })),
    );
  });

  it('are refused without effect if there are too many', () => {
    const network = new Network(3, { waitingPerKeyMax: 2, requestsMax: 5 });
    const requests = Array.from({ length: 4 }, () => network.start('n1', 'k', increment));
    expect(network.outcome('n1', requests[3]!)).toEqual({ type: 'refused', reason: 'overloaded' });
    const others = ['a', 'b', 'c'].map((key) => network.start('n1', key, increment));
    expect(network.outcome('n1', others[2]!)).toEqual({ type: 'refused', reason: 'overloaded' });
    network.settle();
    expect(network.run('n2', 'k', read)).toEqual({ type: 'chosen', reply: '3' });
    expect(network.node('n1').core.requestCount).toBe(0);
  });

  it('are refused if they wait too long', () => {
    const network = new Network(3);
    network.node('n2').crash();
    network.node('n3').crash();
    const requests = [1, 2, 3].map(() => network.start('n1', 'k', remove));
    network.ticks(DEFAULTS.requestTicks);
    for (const request of requests) expect(network.outcome('n1', request)?.type).toBe('refused');
    expect(network.node('n1').core.requestCount).toBe(0);
  });
});

describe('ballots are unique, even across restarts (phxpaxos #145)', () => {
  it('a counter is reserved on disk before it is used in a message', () => {
    const network = new Network(3);
    network.start('n1', 'k', set('a'));
    expect(network.takeSent('prepare')).toEqual([]);
    network.settle();
    expect(network.takeSent('prepare')).toHaveLength(2);
  });

  it('every ballot after a restart is higher than all earlier ones', () => {
    const network = new Network(3);
    for (let life = 0; life < 5; life += 1) {
      for (let count = 0; count < 7; count += 1) network.run('n1', `k${count}`, set('a'));
      const used = network
        .takeSent('accept')
        .map(({ ballot, next }) => Math.max(ballot.counter, next?.counter ?? 0));
      network.node('n1').crash();
      network.node('n1').restart();
      network.run('n1', 'other', set('a'));
      const [prepare] = network.takeSent('prepare');
      expect(prepare!.ballot.counter).toBeGreaterThan(Math.max(...used));
    }
  });
});
