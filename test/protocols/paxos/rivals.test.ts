/** Proposers that want the same register take turns, so the loss of a node fails no request of the others. */
import { describe, expect, it } from 'vitest';
import { Random } from '../../../src/base/random/random.js';
import type { Outcome } from '../../../src/protocols/paxos/effects.js';
import { TEST_SEED } from '../../seed.js';
import { increment, Network, read } from './network.js';
import { DEFAULTS } from './test-node.js';

/** Messages take one step, and so do writes. */
const STEPS_PER_TICK = 2;
const STEPS = 900;

interface Client {
  readonly node: string;
  readonly key: string;
  readonly outcomes: Outcome<string>[];
  request: number;
}

function step(network: Network): void {
  for (const node of network.all) while (node.isUp && node.write());
  const due = network.queue.splice(0);
  for (const message of due) if (network.node(message.to).isUp) network.node(message.to).core.step(message);
  network.collect();
  network.sent.length = 0;
}

/** Each client increments its key again as soon as it has an outcome. `lost` fall silent after a tenth of the time. */
function run(size: number, keysByNode: Record<string, readonly string[]>, lost: readonly string[]) {
  const random = new Random(TEST_SEED, 'rivals').next;
  const network = new Network(size, { random, countersReserved: 100_000, roundsMax: 1000, takesTurns: true });
  const clients = Object.entries(keysByNode).flatMap(([node, keys]) =>
    keys.map((key): Client => ({ node, key, outcomes: [], request: network.start(node, key, increment) })),
  );
  for (let at = 0; at < STEPS; at += 1) {
    if (at === STEPS / 10) for (const id of lost) network.node(id).isUp = false;
    if (at % STEPS_PER_TICK === 0) for (const node of network.all) if (node.isUp) node.core.tick();
    step(network);
    for (const client of clients) {
      const outcome = network.outcome(client.node, client.request);
      if (outcome === undefined) continue;
      client.outcomes.push(outcome);
      client.request = network.start(client.node, client.key, increment);
    }
  }
  return clients.filter(({ key }) => key === 'shared');
}

const BUSY = ['shared', 'shared', 'a', 'b', 'c', 'd', 'e', 'f'];

describe('clients at several nodes increment one key while other nodes are lost', () => {
  it.each([
    ['one of three', 3, { n1: ['shared'], n2: ['shared'], n3: ['shared'] }, ['n3']],
    ['one of three, and the rival is busy', 3, { n1: ['shared'], n2: BUSY }, ['n3']],
    ['two of five', 5, { n1: ['shared'], n2: BUSY, n3: ['shared'], n4: ['shared'] }, ['n4', 'n5']],
  ])('%s: no request fails, and none counts twice', (_, size, keysByNode, lost) => {
    const clients = run(size, keysByNode, lost);
    const outcomes = clients.flatMap((client) => client.outcomes);
    expect(outcomes.filter(({ type }) => type !== 'chosen')).toEqual([]);
    const counts = outcomes.map((outcome) => (outcome.type === 'chosen' ? Number(outcome.reply) : 0));
    expect(new Set(counts).size).toBe(counts.length);
    // Each client has one more request, which may have taken effect.
    expect(Math.max(...counts)).toBeLessThanOrEqual(counts.length + clients.length);
    for (const client of clients.filter(({ node }) => !lost.includes(node)))
      expect(client.outcomes.length).toBeGreaterThan(10);
  });
});

describe('a proposer whose acceptor has promised the ballot of a rival', () => {
  /** n2 has taken the register from n1, and its accept is on its way when n1 gets a request. */
  function interrupted(): { network: Network; request: number } {
    const network = new Network(3, { takesTurns: true });
    network.run('n1', 'k', increment);
    network.delays = ({ from, type }) => from === 'n2' && type === 'accept';
    network.run('n2', 'k', increment);
    const request = network.start('n1', 'k', read);
    network.settle();
    return { network, request };
  }

  it('begins its round as soon as the accept of the rival has arrived', () => {
    const { network, request } = interrupted();
    expect(network.node('n1').core.round('k')).toBeNull();
    network.delays = () => false;
    network.settle();
    expect(network.outcome('n1', request)).toEqual({ type: 'chosen', reply: '2' });
  });

  it('does not wait for a rival that has failed for longer than for any other answer', () => {
    const { network, request } = interrupted();
    network.node('n2').isUp = false;
    network.ticks(DEFAULTS.resendTicks);
    expect(network.outcome('n1', request)).toEqual({ type: 'chosen', reply: '1' });
  });
});
