/** Times real syncs. The limit decides whether the disk of the tests counts as slow. */
import { mkdirSync, readdirSync, rmSync } from 'node:fs';
import { expect, test } from 'vitest';
import { findNewSlowSyncs, findSlowSyncs } from '../../../../src/cluster/local/doctor/slow-syncs.js';
import { realHome } from '../../../../src/cluster/local/real-machine/real-machine.js';
import type { ClusterRecord } from '../../../../src/cluster/local/registry/cluster-record.js';
import type { Home } from '../../../../src/cluster/local/registry/home.js';
import { saveClusterRecord } from '../../../../src/cluster/local/registry/registry.js';
import { formatSlowSyncs } from '../../../../src/ui/cli/clusters/findings-text.js';
import { temporaryFolder } from '../../../temporary-folder.js';
import { clusterRecord } from '../cluster-record.js';

function homeWith(...changes: Partial<ClusterRecord>[]): Home {
  const home = realHome(temporaryFolder());
  for (const change of changes) {
    const record = clusterRecord([{ id: 'n1', host: '127.0.0.1', clientPort: 7401 }], change);
    mkdirSync(home.nodeFolder(record.name, 'n1'), { recursive: true });
    saveClusterRecord(home, record);
  }
  return home;
}

test('a slow disk is named only for the clusters that background syncs would help', async () => {
  const home = homeWith(
    { name: 'blog' },
    { name: 'shop', sharding: { shards: 2, replicas: 1, redirects: false } },
    { name: 'background', sync: false },
    { name: 'temporary', skipsSync: true },
    { name: 'paxos', engine: 'paxos' },
  );
  expect(formatSlowSyncs(await findSlowSyncs(home, undefined, 0))).toMatch(
    /^Note: each write to "blog" and "shop" waits about \d+ ms .*"sync": false .*--no-sync.*power failure/,
  );
  expect(await findSlowSyncs(home, 'shop', 0)).toMatchObject([{ cluster: 'shop' }]);
  expect(readdirSync(home.nodeFolder('shop', 'n1'))).toEqual([]);
});

test('dev names a slow disk once for each cluster, and doctor every time', async () => {
  const home = homeWith({ name: 'blog' }, { name: 'shop' });
  expect(await findNewSlowSyncs(home, 'shop', Number.POSITIVE_INFINITY)).toEqual([]);
  expect(await findNewSlowSyncs(home, 'shop', 0)).toMatchObject([{ cluster: 'shop' }]);
  expect(await findNewSlowSyncs(home, 'shop', 0)).toEqual([]);
  expect(await findNewSlowSyncs(home, 'blog', 0)).toHaveLength(1);
  expect(await findSlowSyncs(home, undefined, 0)).toHaveLength(2);
});

test('a disk that is fast, or cannot be timed, gets no note', async () => {
  const home = homeWith({});
  expect(formatSlowSyncs(await findSlowSyncs(home, undefined, Number.POSITIVE_INFINITY))).toBe('');
  rmSync(home.nodeFolder('default', 'n1'), { recursive: true });
  expect(await findSlowSyncs(home, undefined, 0)).toEqual([]);
});
