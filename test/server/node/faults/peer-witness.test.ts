import { readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { SELF } from '../../../../src/base/progress/timeouts.js';
import { FaultyLink } from '../../../../src/contracts/faults/faulty-link.js';
import type { LinkRule } from '../../../../src/contracts/faults/link-rule.js';
import { encodeFault } from '../../../../src/contracts/faults/saved-fault.js';
import { linkFaultsIn } from '../../../../src/server/node/faults/node-faults.js';
import { peerWitness } from '../../../../src/server/node/faults/peer-witness.js';
import { temporaryFolder } from '../../../temporary-folder.js';

it('a node knows of starved and of working peers, but not through a cut link', () => {
  const cut = new FaultyLink([{ type: 'cut' }], Math.random, () => 0);
  const witness = peerWitness(
    'n5',
    {
      names: () => ['n1', 'n2', 'n3'],
      isStarved: (name) => name !== 'n4',
      sharesSlowDisk: () => false,
      usableMs: () => 0,
    },
    { on: (direction, peer) => (['in n2', 'out n3'].includes(`${direction} ${peer}`) ? cut : null) },
    () => [],
    { peers: ['n4'], isWorking: (name) => name === 'n4' },
  );
  expect([...witness.names()].map((name) => witness.look(name))).toEqual(['starvation', null, null, 'work']);
});

it.each<[LinkRule, string, string | null]>([
  [{ type: 'drop', probability: 1 }, 'n1', null],
  [{ type: 'cut' }, 'n1', null],
  [{ type: 'drop', probability: 1 }, 'n3', 'starvation'],
  [{ type: 'drop', probability: 0.1 }, 'n1', 'starvation'],
])('if a starved peer applies %o to what it sends %s, the evidence of n1 is %s', (rule, receiver, cause) => {
  const folder = temporaryFolder();
  const part = { of: 'links', peers: { type: 'only', nodes: [receiver] }, directions: 'out', rule } as const;
  const fault = { id: 'f1', text: '', slot: '', sinceMs: 0, untilMs: null, parts: [part] };
  writeFileSync(join(folder, 'f1.json'), encodeFault(fault));
  writeFileSync(join(folder, 'f2.json'), encodeFault({ ...fault, id: 'f2', untilMs: 1 }));
  const system = { names: () => [], isStarved: () => true, sharesSlowDisk: () => false, usableMs: () => 0 };
  const lifeSigns = { peers: [], isWorking: () => false };
  const witness = peerWitness('n1', system, { on: () => null }, () => linkFaultsIn(folder), lifeSigns);
  expect(witness.look('n2')).toBe(cause);
  expect(readdirSync(folder)).toEqual(['f1.json', 'f2.json']);
});

it.each([
  ['n1', 'starvation'],
  ['n2', null],
])('%s excuses itself only while it shares a slow disk', (self, cause) => {
  const system = {
    names: () => [],
    isStarved: () => true,
    sharesSlowDisk: (name: string) => name === 'n1',
    usableMs: () => 0,
  };
  const witness = peerWitness(self, system, { on: () => null }, () => [], {
    peers: [],
    isWorking: () => false,
  });
  expect(witness.look(SELF)).toBe(cause);
});
