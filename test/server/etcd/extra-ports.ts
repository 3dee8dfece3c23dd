/** What the processes of a local etcd listen on. */
import { systemTable } from '../../../src/base/process/table/system-table.js';
import { requireClusterRecord } from '../../../src/cluster/local/registry/cluster-record.js';
import type { Home } from '../../../src/cluster/local/registry/home.js';

/** The TCP ports of the nodes and of their members of etcd, apart from those for Redis clients. */
export async function extraPortsOf(home: Home): Promise<readonly number[]> {
  const { members } = requireClusterRecord(home, 'default');
  const folders = members.map(({ id }) => home.nodeFolder('default', id));
  const pids = systemTable()
    .commandLines()
    .flatMap(({ line, pid }) => (folders.some((folder) => line.includes(folder)) ? pid : []));
  return (await systemTable().listenersNamed(/^/))
    .filter(({ pid, port }) => pids.includes(pid) && !members.some(({ clientPort }) => clientPort === port))
    .map(({ port }) => port);
}
