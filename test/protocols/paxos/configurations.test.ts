/** What depends on the configuration in force, and what protects it from messages of earlier ones. */
import { describe, expect, it } from 'vitest';
import type { PaxosMessage } from '../../../src/protocols/paxos/messages.js';
import { Network, read, remove, set } from './network.js';
import { DEFAULTS } from './test-node.js';

const address = (id: string) => ({ id, host: id, clientPort: 1, peerPort: 2 });
const chosen = (reply: string) => ({ type: 'chosen', reply });
const DONE = { type: 'done' };

function withLearners(...ids: string[]): Network {
  const network = new Network(3);
  for (const id of ids) network.launch(id);
  expect(network.change('n1', { add: ids.map(address) })).toEqual(DONE);
  return network;
}

const isBetween =
  (...cut: readonly string[]) =>
  ({ from, to }: PaxosMessage): boolean =>
    cut.includes(from) !== cut.includes(to);

describe('an earlier configuration', () => {
  it('cannot hide a later value by an accept that arrives after the change', () => {
    const network = withLearners('n4', 'n5', 'n6');
    // n6 has seen a ballot that is higher than those of all others.
    const ballot = { counter: 5000, nodeId: 'n3' };
    const addressed = { groupId: 1, version: 1, from: 'n3', to: 'n6' };
    network.node('n6').core.step({ ...addressed, type: 'prepare', key: 'other', ballot, age: 0 });
    // n1 and n2 have promised its next ballot, but its accept is lost on the way to them, and delayed on the way to n3.
    network.loses = (message) => (message.type === 'accept' ? message.to !== 'n3' : isBetween('n3')(message));
    network.delays = ({ type }) => type === 'accept';
    network.start('n6', 'k', set('late'));
    network.settle();
    network.node('n6').crash();
    network.delays = ({ from }) => from === 'n6';
    // n4 and n5 do not learn the counters of n1 and n2 in any other way either.
    const isOld = (id: string): boolean => id === 'n1' || id === 'n2';
    network.loses = (message) =>
      isBetween('n3')(message) || (message.type === 'configured' && isOld(message.from));
    expect(network.change('n4', { promote: ['n4', 'n5'], remove: ['n1', 'n2'] })).toEqual(DONE);
    expect(network.run('n4', 'k', set('acknowledged'))).toEqual(chosen('was null'));
    // Now n3 gets the accept, and then is needed for a majority.
    network.delays = () => false;
    network.settle();
    expect(network.state('n3', 'k')).toBe('late');
    network.node('n4').crash();
    network.loses = () => false;
    network.node('n5').core.connected('n3');
    const reading = network.start('n5', 'k', read);
    network.ticks(3 * DEFAULTS.resendTicks);
    expect(network.outcome('n5', reading)).toEqual(chosen('acknowledged'));
  });

  it('takes its ballots with it, even those that were prepared', () => {
    const network = new Network(3);
    network.run('n1', 'k', set('a'));
    const ballot = { counter: 5000, nodeId: 'n3' };
    const addressed = { groupId: 1, version: 0, from: 'n3', to: 'n2' };
    network.node('n2').core.step({ ...addressed, type: 'prepare', key: 'other', ballot, age: 0 });
    expect(network.change('n1', { remove: ['n3'] })).toEqual(DONE);
    expect(network.node('n1').core.preparedCount).toBe(1);
    network.run('n1', 'k', set('b'));
    expect(network.node('n1').core.register('k')?.accepted?.ballot.counter).toBeGreaterThan(5000);
  });

  it('is not served by a node that has a later one, which it sends instead', () => {
    const network = withLearners('n4');
    const { core } = network.node('n1');
    network.sent.length = 0;
    const addressed = { groupId: 1, version: 0, from: 'n2', to: 'n1' };
    core.step({ ...addressed, type: 'prepare', key: 'k', ballot: { counter: 999, nodeId: 'n2' }, age: 0 });
    network.settle();
    expect(core.register('k')).toBeNull();
    expect(network.sent.map(({ type }) => type)).toEqual(['configured']);
    expect(network.takeSent('configured')).toMatchObject([{ to: 'n2', membership: { version: 1 } }]);
  });
});

describe('a node that scans', () => {
  it('gets only what is durable', () => {
    const network = new Network(3);
    const node = network.node('n2');
    const addressed = { groupId: 1, version: 0, from: 'n1', to: 'n2' };
    const ballot = { counter: 1, nodeId: 'n1' };
    const value = { state: 'v', changes: [] };
    node.core.step({ ...addressed, type: 'accept', key: 'k', ballot, age: 0, value, next: null });
    node.core.step({ ...addressed, type: 'scan', scan: 7, page: 0, countMax: 10 });
    node.turn();
    expect(node.sent).toEqual([]);
    node.write();
    node.turn();
    expect(node.sent).toContainEqual(
      expect.objectContaining({ type: 'scanned', registers: [{ key: 'k', ballot }] }),
    );
  });
});

describe('the configuration', () => {
  it('survives a restart, and wins over the one with which the node was started', () => {
    const network = withLearners('n4');
    expect(network.change('n1', { promote: ['n4'], remove: ['n3'] })).toEqual(DONE);
    const node = network.node('n2');
    node.crash();
    node.restart();
    expect(node.core.configuration).toMatchObject({ voters: ['n1', 'n2', 'n4'], removed: ['n3'] });
    expect(network.run('n2', 'k', set('v'))).toEqual(chosen('was null'));
  });

  it('is learned by a node that was down as soon as it connects or sends anything', () => {
    const network = withLearners('n4');
    network.node('n3').crash();
    expect(network.change('n1', { promote: ['n4'] })).toEqual(DONE);
    network.node('n3').restart();
    network.node('n1').core.connected('n3');
    network.settle();
    expect(network.node('n3').core.configuration.voters).toHaveLength(4);
  });

  it('decides whose messages are handled', () => {
    const { core } = new Network(3).node('n1');
    const ballot = { counter: 9, nodeId: 'n4' };
    const addressed = { groupId: 1, version: 0, from: 'n4', to: 'n1' };
    core.step({ ...addressed, type: 'prepare', key: 'k', ballot, age: 0 });
    expect(core.register('k')).toBeNull();
  });

  it('is answered by a removed node with an error for every request', () => {
    const network = withLearners('n4');
    expect(network.change('n3', { remove: ['n3'] })).toEqual(DONE);
    expect(network.run('n3', 'k', read)).toEqual({ type: 'refused', reason: 'removed' });
    expect(network.node('n3').core.configuration.removed).toEqual(['n3']);
  });
});

describe('a member without a vote', () => {
  it('carries out commands, but stores nothing and does not count', () => {
    const network = withLearners('n4');
    expect(network.run('n4', 'k', set('v'))).toEqual(chosen('was null'));
    expect(network.state('n4', 'k')).toBeUndefined();
    expect(network.node('n4').core.isQuorum(['n2', 'n4'])).toBe(false);
    network.loses = isBetween('n1', 'n4');
    const write = network.start('n4', 'k', set('w'));
    network.ticks(DEFAULTS.requestTicks);
    expect(network.outcome('n4', write)?.type).not.toBe('chosen');
  });

  it('copies nothing if it has to recover, so that it cannot bring back deleted keys later', () => {
    const network = withLearners('n4');
    network.run('n1', 'k', set('v'));
    const node = network.node('n4');
    node.crash();
    node.doubt();
    node.restart();
    network.recoverAll();
    expect(node.core.isRecovering).toBe(false);
    expect(network.state('n4', 'k')).toBeUndefined();
  });

  it('takes part in the collection of tombstones, since it may have sent messages that are late', () => {
    const network = withLearners('n4');
    network.run('n1', 'k', set('v'));
    network.run('n1', 'k', remove);
    network.loses = isBetween('n4');
    network.ticks(4 * DEFAULTS.collectAfterTicks);
    expect(network.state('n2', 'k')).toBeNull();
    network.loses = () => false;
    network.ticks(20 * DEFAULTS.collectAfterTicks);
    expect(network.state('n2', 'k')).toBeUndefined();
  });
});

describe('a new member', () => {
  it('uses higher ballots than the others have seen, even if it restarts first', () => {
    const network = new Network(3, { countersReserved: 2 });
    for (let count = 0; count < 50; count += 1) network.run('n1', 'k', set(`${count}`));
    const { counter } = network.node('n1').core;
    const node = network.launch('n4');
    expect(network.change('n1', { add: [address('n4')] })).toEqual(DONE);
    node.crash();
    node.restart();
    expect(node.core.counter).toBeGreaterThanOrEqual(counter);
  });
});

describe('a collection of tombstones', () => {
  it('starts again when the members change', () => {
    const network = withLearners('n4');
    network.run('n1', 'k', set('v'));
    network.run('n1', 'k', remove);
    network.loses = ({ type }) => type === 'agesRaised';
    network.ticks(DEFAULTS.collectAfterTicks + 2);
    expect(network.takeSent('raiseAges').length).toBeGreaterThan(0);
    network.launch('n5');
    network.startChange('n1', { add: [address('n5')] });
    network.settle();
    network.takeSent('raiseAges');
    network.ticks(2 * DEFAULTS.resendTicks);
    expect(network.takeSent('raiseAges')).toEqual([]);
  });
});

describe('a recovering node', () => {
  it('gets back the next configuration that it had accepted, so that no other one can be chosen', () => {
    const network = withLearners('n4');
    // n1 and n2 accept a configuration, but n1 does not know yet that n2 did.
    let isEntering = false;
    network.delays = (message) => {
      if (message.type === 'accept') isEntering ||= message.value.state?.includes('n6') === true;
      return isEntering && message.type === 'accepted';
    };
    network.loses = isBetween('n3');
    network.startChange('n1', { add: [address('n6')] });
    network.settle();
    const isAboutRounds = ({ type }: PaxosMessage): boolean => type === 'accept' || type === 'prepare';
    network.loses = (message) => message.from === 'n1' && isAboutRounds(message);
    const node = network.node('n2');
    node.crash();
    node.loseLastWrite();
    node.restart();
    network.recoverAll();
    expect(node.core.isRecovering).toBe(false);
    network.delays = ({ to }) => to === 'n1';
    expect(network.change('n3', { add: [address('n7')] })).toEqual(DONE);
    expect(node.core.configuration.learners).toEqual(['n4', 'n6', 'n7']);
  });

  it('does not answer a scan', () => {
    const network = withLearners('n4');
    const node = network.node('n3');
    node.crash();
    node.doubt();
    node.restart();
    node.core.step({
      groupId: 1,
      version: 1,
      from: 'n1',
      to: 'n3',
      type: 'scan',
      scan: 7,
      page: 0,
      countMax: 10,
    });
    network.settle();
    expect(network.takeSent('scanned')).toEqual([]);
  });

  it('never ends if it is the only voter, because no other node has a copy', () => {
    const network = withLearners('n4');
    expect(network.change('n1', { remove: ['n2', 'n3'] })).toEqual(DONE);
    const node = network.node('n1');
    node.crash();
    node.doubt();
    node.restart();
    network.recoverAll();
    expect(node.core.recoveryStep).toBe('recalling');
  });

  it('asks new members as well if the members change', () => {
    const network = withLearners('n4');
    const node = network.node('n3');
    node.crash();
    node.doubt();
    node.restart();
    network.ticks(2 * DEFAULTS.resendTicks);
    expect(node.core.recoveryStep).toBe('copying');
    network.launch('n5');
    network.sent.length = 0;
    expect(network.change('n1', { add: [address('n5')] })).toEqual(DONE);
    expect(network.takeSent('recall').map(({ to }) => to)).toContain('n5');
    network.recoverAll();
    expect(node.core.isRecovering).toBe(false);
  });
});
