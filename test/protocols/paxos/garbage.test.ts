/** "CASPaxos", section 3.1: how a register is removed permanently, and why each step is needed. */
import { describe, expect, it } from 'vitest';
import type { PaxosMessage } from '../../../src/protocols/paxos/messages.js';
import { increment, Network, read, remove, set } from './network.js';
import { DEFAULTS } from './test-node.js';

const { collectAfterTicks, resendTicks } = DEFAULTS;

/** A network in which n1 wrote a register and n2 deleted it. */
function deleted(options = {}): Network {
  const network = new Network(3, options);
  network.run('n1', 'k', set('a'));
  network.run('n2', 'k', remove);
  return network;
}

function registersOf(network: Network): (string | null | undefined)[] {
  return network.all.map((node) => node.state('k'));
}

describe('a deletion', () => {
  it('leaves a tombstone, which reads as null', () => {
    const network = deleted();
    expect(registersOf(network)).toEqual([null, null, null]);
    expect(network.run('n3', 'k', read)).toEqual({ type: 'chosen', reply: 'null' });
  });

  it('is collected after a while by every acceptor, and the deleting node reports it', () => {
    const network = deleted();
    network.ticks(collectAfterTicks);
    expect(registersOf(network)).toEqual([undefined, undefined, undefined]);
    expect(network.node('n2').core.statistics()).toMatchObject({ collected: 1 });
    expect(network.node('n2').events.slice(-2)).toEqual([
      { type: 'collectionStarted', tombstones: 1 },
      { type: 'collectionEnded', tombstones: 1, succeeded: true },
    ]);
    expect(network.run('n1', 'k', set('b'))).toEqual({ type: 'chosen', reply: 'was null' });
  });

  it('is collected with the steps in the paper: write to all, invalidate, raise ages, remove', () => {
    const network = deleted();
    network.takeSent('accept');
    network.ticks(collectAfterTicks);
    const steps = network.sent.map(({ type }) => type).filter((type) => type !== 'chosen');
    const firsts = steps.filter((type, place) => steps.indexOf(type) === place);
    expect(firsts).toEqual([
      ...['prepare', 'promise', 'accept', 'accepted', 'invalidate', 'invalidated'],
      ...['raiseAges', 'agesRaised', 'remove', 'removed'],
    ]);
  });

  it('is still collected if the responsible node restarts', () => {
    const network = deleted();
    network.node('n2').crash();
    network.node('n2').restart();
    network.ticks(collectAfterTicks);
    expect(registersOf(network)).toEqual([undefined, undefined, undefined]);
  });

  it('is collected together with others, up to a limit', () => {
    const network = new Network(3);
    for (let place = 0; place < 6; place += 1) network.run('n1', `k${place}`, remove);
    network.ticks(2 * collectAfterTicks);
    const started = network.node('n1').events.filter(({ type }) => type === 'collectionStarted');
    expect(started).toEqual([
      { type: 'collectionStarted', tombstones: 4 },
      { type: 'collectionStarted', tombstones: 2 },
    ]);
    for (const node of network.all) expect(node.core.durable.registers.size).toBe(0);
  });
});

describe('every step of a collection', () => {
  it.each([
    ['invalidate', 'raiseAges'],
    ['raiseAges', 'remove'],
  ] as const)('waits for every node: without an answer to %s there is no %s', (step, next) => {
    const network = deleted();
    network.loses = ({ type, to }) => type === step && to === 'n3';
    network.ticks(collectAfterTicks + 3 * resendTicks);
    expect(network.sent.filter(({ type }) => type === step).length).toBeGreaterThan(0);
    expect(network.sent.filter(({ type }) => type === next)).toEqual([]);
    network.loses = () => false;
    network.ticks(2 * resendTicks);
    expect(registersOf(network)).toEqual([undefined, undefined, undefined]);
  });

  it('does not count a repeated answer to the step before', () => {
    const network = deleted();
    network.loses = ({ type, to }) => type === 'raiseAges' && to === 'n3';
    network.delays = ({ type }) => type === 'agesRaised';
    network.ticks(collectAfterTicks);
    const repeated = network.takeSent('invalidated').find(({ from }) => from === 'n3');
    network.node('n2').core.step(repeated!);
    network.delays = () => false;
    network.settle();
    expect(network.takeSent('remove')).toEqual([]);
  });

  it('does not count a late answer to an earlier collection', () => {
    const network = deleted();
    network.loses = ({ type, from }) => type === 'invalidated' && from === 'n3';
    network.ticks(collectAfterTicks);
    const late = network.takeSent('invalidated').find(({ from }) => from === 'n3');
    while (network.node('n2').events.filter(({ type }) => type === 'collectionStarted').length < 2)
      network.ticks(1);
    network.node('n2').core.step(late!);
    network.settle();
    expect(network.takeSent('raiseAges')).toEqual([]);
  });

  it('times out after a while, and the collection starts over', () => {
    const network = deleted();
    network.loses = ({ type, to }) => type === 'remove' && to === 'n3';
    network.ticks(collectAfterTicks + DEFAULTS.requestTicks + resendTicks);
    expect(network.node('n2').events.at(-1)).toMatchObject({ type: 'collectionEnded', succeeded: false });
    expect(registersOf(network)).toEqual([undefined, undefined, null]);
    expect(network.run('n1', 'k', read)).toEqual({ type: 'chosen', reply: 'null' });
    network.loses = () => false;
    network.ticks(3 * collectAfterTicks);
    expect(registersOf(network)).toEqual([undefined, undefined, undefined]);
  });
});

describe('step 1: the tombstone is written to every acceptor', () => {
  it('nothing is collected while a node is down', () => {
    const network = deleted();
    network.node('n3').crash();
    network.ticks(5 * collectAfterTicks + 2 * DEFAULTS.requestTicks);
    expect(network.node('n1').state('k')).toBeNull();
    expect(network.takeSent('invalidate')).toEqual([]);
    network.node('n3').restart();
    network.ticks(3 * collectAfterTicks + DEFAULTS.requestTicks);
    expect(registersOf(network)).toEqual([undefined, undefined, undefined]);
  });

  it('a value that was written after the deletion is kept', () => {
    const network = deleted();
    network.run('n3', 'k', set('b'));
    network.ticks(3 * collectAfterTicks);
    expect(network.run('n1', 'k', read)).toEqual({ type: 'chosen', reply: 'b' });
  });

  it('client requests take precedence', () => {
    const network = deleted();
    network.node('n3').crash();
    network.ticks(collectAfterTicks + 1);
    const request = network.start('n2', 'k', set('b'));
    network.settle();
    expect(network.outcome('n2', request)).toEqual({ type: 'chosen', reply: 'was null' });
  });
});

describe('step 2: every proposer clears its cache, moves past the tombstone, and increases its age', () => {
  it('a proposer no longer uses a ballot that it had prepared before', () => {
    const network = new Network(3);
    network.run('n2', 'k', set('a'));
    network.run('n1', 'k', remove);
    network.run('n1', 'other', set('x'));
    expect(network.node('n1').core.preparedCount).toBe(2);
    network.ticks(collectAfterTicks);
    network.takeSent('prepare');
    network.run('n1', 'k', set('b'));
    expect(network.takeSent('prepare')).toHaveLength(2);
    network.run('n1', 'other', read);
    expect(network.takeSent('prepare')).toEqual([]);
  });

  it('its next ballot is higher than that of the tombstone, which could otherwise hide a new value', () => {
    const network = new Network(3);
    // n3 has not seen any of the register's long history.
    network.loses = ({ to, from }) => to === 'n3' || from === 'n3';
    for (let count = 0; count < 30; count += 1) network.run('n1', 'k', increment);
    network.run('n1', 'k', remove);
    network.loses = ({ to, type }) => to === 'n3' && type !== 'accept' && type !== 'invalidate';
    const before = network.node('n3').core.counter;
    const remembered = network.node('n1').core.register('k')!.accepted!.ballot.counter;
    expect(before).toBeLessThan(remembered);
    network.node('n3').core.step(invalidate('k', remembered));
    network.settle();
    expect(network.node('n3').core.counter).toBeGreaterThanOrEqual(remembered);
    network.node('n3').crash();
    network.node('n3').restart();
    expect(network.node('n3').core.counter).toBeGreaterThanOrEqual(remembered);
    expect(network.node('n3').core.age).toBe(1);
  });

  it('a running round does not cache its next ballot', () => {
    const network = new Network(3);
    network.delays = ({ type }) => type === 'accepted';
    network.start('n1', 'k', read);
    network.settle();
    network.node('n1').core.step({ ...invalidate('k', 1), from: 'n2', to: 'n1' });
    network.delays = () => false;
    network.settle();
    expect(network.outcome('n1', 1)?.type).toBe('chosen');
    expect(network.node('n1').core.preparedCount).toBe(0);
  });

  it('it does not answer while it needs the tombstone to find out whether its own change was chosen', () => {
    const network = new Network(3);
    network.delays = ({ type }) => type === 'accepted';
    const request = network.start('n1', 'k', increment);
    network.settle();
    network.takeSent('invalidated');
    network.node('n1').core.step({ ...invalidate('k', 1), from: 'n2', to: 'n1' });
    network.settle();
    expect(network.takeSent('invalidated')).toEqual([]);
    network.delays = () => false;
    network.settle();
    expect(network.outcome('n1', request)?.type).toBe('chosen');
    network.node('n1').core.step({ ...invalidate('k', 1), from: 'n2', to: 'n1' });
    network.settle();
    expect(network.takeSent('invalidated')).toHaveLength(1);
  });

  it('it answers only after its new age is on disk', () => {
    const network = new Network(3);
    const node = network.node('n3');
    node.core.step(invalidate('k', 9));
    node.turn();
    expect(node.sent).toEqual([]);
    node.write();
    node.turn();
    expect(node.sent).toMatchObject([{ type: 'invalidated', collection: 7, age: 1 }]);
  });
});

describe('step 3: every acceptor rejects messages from before the new ages', () => {
  it('a late accept does not restore a value whose register was removed', () => {
    const network = new Network(3);
    network.delays = ({ type, to }) => type === 'accept' && to === 'n3';
    network.run('n1', 'k', set('a'));
    const delayed = network.queue.filter(({ type }) => type === 'accept');
    network.queue = [];
    network.delays = () => false;
    network.run('n2', 'k', remove);
    network.ticks(collectAfterTicks + resendTicks);
    expect(registersOf(network)).toEqual([undefined, undefined, undefined]);
    for (const message of delayed) network.node('n3').core.step(message);
    network.settle();
    expect(network.node('n3').state('k')).toBeUndefined();
    expect(delayed).toHaveLength(1);
  });

  it('a round that began earlier is rejected, and the proposer retries with its new age', () => {
    const network = new Network(3);
    network.run('n1', 'k', set('1'));
    network.delays = ({ type }) => type === 'accept';
    const request = network.start('n1', 'k', increment);
    network.settle();
    network.node('n1').core.step({ ...invalidate('other', 1), from: 'n2', to: 'n1' });
    for (const [from, to] of [
      ['n3', 'n2'],
      ['n2', 'n3'],
    ] as const) {
      const ages = [{ nodeId: 'n1', age: 1 }];
      network
        .node(to)
        .core.step({ groupId: 1, version: 0, from, to, type: 'raiseAges', collection: 7, ages });
    }
    network.delays = () => false;
    network.takeSent('rejected');
    network.settle();
    expect(network.takeSent('rejected')).toMatchObject([{ promised: null }, { promised: null }]);
    expect(network.outcome('n1', request)).toEqual({ type: 'chosen', reply: '2' });
  });

  it('a repeated message has the age at the start of its round, not the current one', () => {
    const network = new Network(3);
    network.loses = ({ type }) => type === 'prepare';
    network.start('n1', 'k', set('a'));
    network.settle();
    network.node('n1').core.step({ ...invalidate('k', 1), from: 'n2', to: 'n1' });
    network.settle();
    network.takeSent('prepare');
    network.ticks(resendTicks);
    expect(network.node('n1').core.age).toBe(1);
    expect(network.takeSent('prepare').map(({ age }) => age)).toEqual([0, 0]);
  });

  it('ages are on disk before the answer, survive a restart, and never decrease', () => {
    const network = new Network(3);
    const node = network.node('n3');
    const raise = (...ages: number[]): PaxosMessage => ({
      groupId: 1,
      version: 0,
      from: 'n1',
      to: 'n3',
      type: 'raiseAges',
      collection: 7,
      ages: ages.map((age, place) => ({ nodeId: `n${place + 2}`, age })),
    });
    node.core.step(raise(4));
    node.turn();
    expect(node.sent).toEqual([]);
    node.write();
    node.turn();
    expect(node.sent.splice(0)).toMatchObject([{ type: 'agesRaised', collection: 7 }]);
    node.core.step(raise(2, 1));
    while (node.core.hasEffects()) node.turn();
    node.write();
    node.crash();
    node.restart();
    const ballot = { counter: 90, nodeId: 'n2' };
    node.core.step({
      groupId: 1,
      version: 0,
      from: 'n2',
      to: 'n3',
      type: 'prepare',
      key: 'k',
      ballot,
      age: 3,
    });
    node.turn();
    expect(node.sent).toMatchObject([{ type: 'rejected', promised: null }]);
    expect(node.core.register('k')).toBeNull();
  });
});

describe('step 4: every acceptor removes the register if it has not changed', () => {
  const ballot = { counter: 3, nodeId: 'n1' };
  const base = { groupId: 1, version: 0, from: 'n1', to: 'n3', key: 'k', age: 0 };
  const removal: PaxosMessage = { ...base, type: 'remove', collection: 7, registers: [{ key: 'k', ballot }] };
  const accept = (state: string | null): PaxosMessage => ({
    ...base,
    type: 'accept',
    ballot,
    value: { state, changes: [] },
    next: null,
  });

  it.each<[string, PaxosMessage[], boolean]>([
    ['removes a tombstone with that ballot', [accept(null)], true],
    ['keeps a value', [accept('a')], false],
    [
      'keeps a later tombstone',
      [
        accept(null),
        {
          ...(accept(null) as Extract<PaxosMessage, { type: 'accept' }>),
          ballot: { counter: 4, nodeId: 'n1' },
        },
      ],
      false,
    ],
    [
      'keeps a register with a later promise, which would otherwise be lost',
      [accept(null), { ...base, from: 'n2', type: 'prepare', ballot: { counter: 5, nodeId: 'n2' } }],
      false,
    ],
  ])('%s', (_name, messages, isRemoved) => {
    const node = new Network(3).node('n3');
    for (const message of [...messages, removal]) node.core.step(message);
    expect(node.core.register('k') === null).toBe(isRemoved);
  });
});

function invalidate(key: string, counter: number): Extract<PaxosMessage, { type: 'invalidate' }> {
  const registers = [{ key, ballot: { counter, nodeId: 'n1' } }];
  return { groupId: 1, version: 0, from: 'n1', to: 'n3', type: 'invalidate', collection: 7, registers };
}
