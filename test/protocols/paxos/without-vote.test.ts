/** A member without a vote proposes, but is no acceptor. */
import { describe, expect, it } from 'vitest';
import { type Prepared, PreparedCache } from '../../../src/protocols/paxos/prepared-cache.js';
import { increment, Network, read, remove, set } from './network.js';
import { DEFAULTS } from './test-node.js';

const { collectAfterTicks, resendTicks } = DEFAULTS;

function withProxy(): Network {
  const network = new Network(3);
  network.launch('p1');
  const add = [{ id: 'p1', host: 'p1', clientPort: 1, peerPort: 2 }];
  expect(network.change('n1', { add })).toEqual({ type: 'done' });
  return network;
}

/** Runs a request of p1 that may have to wait for its next round. */
function retrying(network: Network, ...[key, change]: [string, typeof read]): unknown {
  const request = network.start('p1', key, change);
  network.ticks(4 * resendTicks);
  return network.outcome('p1', request);
}

describe('a proposer without a vote', () => {
  it('needs no prepare to write a key again, and stores nothing', () => {
    const network = withProxy();
    network.run('p1', 'k', set('1'));
    network.takeSent('prepare');
    expect(network.run('p1', 'k', increment)).toMatchObject({ type: 'chosen' });
    expect(network.takeSent('prepare')).toEqual([]);
    expect(network.all.map((node) => node.state('k'))).toEqual(['2', '2', '2', undefined]);
    expect(network.node('p1').core.preparedCount).toBe(1);
  });

  it('builds on what another node has written since, although one acceptor accepts its outdated change', () => {
    const network = withProxy();
    network.run('p1', 'k', set('1'));
    network.loses = ({ to }) => to === 'n3';
    network.run('n1', 'k', set('10'));
    network.loses = () => false;
    expect(retrying(network, 'k', increment)).toMatchObject({ type: 'chosen' });
    expect(network.state('n1', 'k')).toBe('11');
  });

  it('does not bring back a key that was deleted and collected', () => {
    const network = withProxy();
    network.run('p1', 'k', set('a'));
    network.run('n2', 'k', remove);
    network.ticks(collectAfterTicks);
    expect(network.state('n2', 'k')).toBeUndefined();
    expect(retrying(network, 'k', read)).toEqual({ type: 'chosen', reply: 'null' });
  });

  it('has its tombstones collected as soon as those of a voter, by one node', () => {
    const network = withProxy();
    network.run('p1', 'k', remove);
    network.ticks(collectAfterTicks);
    expect(network.all.map((node) => node.core.durable.registers.size)).toEqual([0, 0, 0, 0]);
    expect(network.all.map((node) => node.core.statistics().collected)).toEqual([1, 0, 0, 0]);
    expect(network.node('p1').core.preparedCount).toBe(0);
  });

  it('keeps its values through a change of all voters', () => {
    const network = withProxy();
    network.run('p1', 'k', set('1'));
    network.launch('n4');
    network.change('n1', { add: [{ id: 'n4', host: 'n4', clientPort: 1, peerPort: 2 }] });
    expect(network.change('n4', { promote: ['n4'], remove: ['n1', 'n2', 'n3'] })).toEqual({ type: 'done' });
    network.run('n4', 'k', increment);
    expect(retrying(network, 'k', increment)).toMatchObject({ type: 'chosen' });
    expect(network.state('n4', 'k')).toBe('3');
  });
});

describe('its cache', () => {
  const ballot = { counter: 1, nodeId: 'p1' };
  const prepared = (state: string): Prepared => ({
    ballot,
    newest: { ballot, value: { state, changes: [] } },
  });

  it('gives each ballot out once, however old the entry is', () => {
    const cache = new PreparedCache(8000);
    const keys = ['a', 'b', 'c', 'd'];
    for (const key of keys) cache.put(key, prepared(key.repeat(1000)));
    cache.put('b', prepared('newer'));
    expect(cache.take('b')).toEqual(prepared('newer'));
    expect(cache.take('d')).toEqual(prepared('d'.repeat(1000)));
    expect([cache.take('b'), cache.take('d')]).toEqual([null, null]);
  });

  it('forgets the oldest entries to stay within its memory', () => {
    const cache = new PreparedCache(8000);
    for (let key = 0; key < 100; key += 1) cache.put(`${key}`, prepared('v'.repeat(1000)));
    expect(cache.size).toBeLessThanOrEqual(8);
    expect([cache.take('0'), cache.take('99') !== null]).toEqual([null, true]);
  });
});
