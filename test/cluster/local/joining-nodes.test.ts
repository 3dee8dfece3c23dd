/** Which nodes commands choose while another one is being added, or after that was interrupted. */
import { expect, test } from 'vitest';
import { LocalBackend } from '../../../src/cluster/local/backend/local-backend.js';
import { resolveSelectors } from '../../../src/cluster/local/nodes/resolve-selectors.js';
import { realHome } from '../../../src/cluster/local/real-machine/real-machine.js';
import type { ClusterRecord } from '../../../src/cluster/local/registry/cluster-record.js';
import { bestSuccessor } from '../../../src/cluster/local/state/best-successor.js';
import { temporaryFolder } from '../../temporary-folder.js';
import { adding, clusterRecord } from './cluster-record.js';

const members = ['n1', 'n2', 'n3', 'n4'].map((id, place) => ({
  id,
  host: '127.0.0.1',
  clientPort: place + 1,
}));
const record = clusterRecord(members, { learners: ['n4'], operations: [adding('n4')] });

test('no one is sent to a node that is being added, unless it is named', async () => {
  const home = realHome(temporaryFolder());
  const choose = (selector: string): Promise<readonly string[]> =>
    resolveSelectors(home, record, [selector], 100);
  expect(await choose('all')).toEqual(['n1', 'n2', 'n3']);
  for (let attempt = 0; attempt < 30; attempt += 1) expect(await choose('random')).not.toEqual(['n4']);
  expect(await choose('n4')).toEqual(['n4']);
  expect(new LocalBackend(home, record).nodes.map(({ id }) => id)).toEqual(['n1', 'n2', 'n3']);
});

test('without leaders, there is nothing to hand over, whichever node is named', async () => {
  const home = realHome(temporaryFolder());
  const { hint } = await bestSuccessor(home, { ...record, engine: 'paxos' } as ClusterRecord).catch(
    (error) => error,
  );
  expect(hint).toMatch(/nothing to hand over/);
});
