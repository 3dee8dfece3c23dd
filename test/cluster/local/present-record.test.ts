/** A cluster that was opened earlier, and whose members have changed since. */
import { expect, test } from 'vitest';
import { OK } from '../../../src/base/resp/reply.js';
import { LocalBackend } from '../../../src/cluster/local/backend/local-backend.js';
import { realHome } from '../../../src/cluster/local/real-machine/real-machine.js';
import type { ClusterRecord } from '../../../src/cluster/local/registry/cluster-record.js';
import { removeCluster, saveClusterRecord } from '../../../src/cluster/local/registry/registry.js';
import { temporaryFolder } from '../../temporary-folder.js';
import { greeting, ListeningNode } from '../client/listening-node.js';
import { raftStatus } from '../client/raft-status.js';
import { clusterRecord } from './cluster-record.js';

function recordOf({ address }: ListeningNode, changes: Partial<ClusterRecord> = {}): ClusterRecord {
  return clusterRecord([address], changes);
}

test('an open backend follows the members, also through a recovery, but not to another cluster', async () => {
  const home = realHome(temporaryFolder());
  const start = (id: string, clusterid: string): Promise<ListeningNode> =>
    ListeningNode.start(
      id,
      greeting(([name]) => (name === 'RAFT' ? raftStatus({ id, clusterid }) : OK)),
    );
  const [first, second, third] = await Promise.all([
    start('n1', 'c0ffee'),
    start('n2', 'recovered'),
    start('n3', 'another'),
  ]);
  const opened = recordOf(first);
  const backend = new LocalBackend(home, opened);
  const keys = await backend.keys({ nodes: null, consistency: 'linearizable', timeoutMs: 5000 });
  const key = backend.connectionKey;
  const names = (): readonly string[] => backend.nodes.map(({ id }) => id);
  try {
    saveClusterRecord(home, recordOf(second, { clusterId: 'recovered' }));
    expect(names()).toEqual(['n2']);
    await keys.put('a', '1');
    expect(keys.connectedTo).toBe('n2');
    // So that it differs from that of a backend that is opened now.
    expect(backend.connectionKey).toBe(key);
    saveClusterRecord(home, recordOf(third, { clusterId: 'another', createdMs: 2 }));
    expect(names()).toEqual(['n1']);
    removeCluster(home, 'default');
    expect(names()).toEqual(['n1']);
  } finally {
    keys.close();
    await Promise.all([first, second, third].map((node) => node.stop()));
  }
});
