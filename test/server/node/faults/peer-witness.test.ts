import { expect, it } from 'vitest';
import { SELF } from '../../../../src/base/progress/timeouts.js';
import { FaultyLink } from '../../../../src/contracts/faults/faulty-link.js';
import { peerWitness } from '../../../../src/server/node/faults/peer-witness.js';

it('a node knows of starved and of working peers, but not through a cut link', () => {
  const cut = new FaultyLink([{ type: 'cut' }], Math.random, () => 0);
  const witness = peerWitness(
    'n5',
    { names: () => ['n1', 'n2', 'n3'], isStarved: (name) => name !== 'n4', sharesSlowDisk: () => false },
    { on: (direction, peer) => (['in n2', 'out n3'].includes(`${direction} ${peer}`) ? cut : null) },
    { peers: ['n4'], isWorking: (name) => name === 'n4' },
  );
  expect([...witness.names()].map((name) => witness.look(name))).toEqual(['starvation', null, null, 'work']);
});

it.each([
  ['n1', 'starvation'],
  ['n2', null],
])('%s excuses itself only while it shares a slow disk', (self, cause) => {
  const system = { names: () => [], isStarved: () => true, sharesSlowDisk: (name: string) => name === 'n1' };
  const witness = peerWitness(self, system, { on: () => null }, { peers: [], isWorking: () => false });
  expect(witness.look(SELF)).toBe(cause);
});
