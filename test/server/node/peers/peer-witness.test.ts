import { expect, it } from 'vitest';
import { FaultyLink } from '../../../../src/contracts/faults/faulty-link.js';
import { peerWitness } from '../../../../src/server/node/peers/peer-witness.js';

it('a node knows of starved and of working peers, but not through a cut link', () => {
  const cut = new FaultyLink([{ type: 'cut' }], Math.random, () => 0);
  const witness = peerWitness(
    { names: () => ['n1', 'n2', 'n3'], isStarved: (name) => name !== 'n4' },
    { on: (direction, peer) => (['in n2', 'out n3'].includes(`${direction} ${peer}`) ? cut : null) },
    { peers: ['n4'], isWorking: (name) => name === 'n4' },
  );
  expect([...witness.names()].map((name) => witness.look(name))).toEqual(['starvation', null, null, 'work']);
});
