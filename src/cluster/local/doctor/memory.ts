/** Finds nodes whose data has reached its limit, and nodes that crashed for lack of memory. */

import { clusterOption } from '../../api/clusters.js';
import { readNodeProcess } from '../processes/node-files.js';
import { stopAllCommand } from '../registry/cluster-kind.js';
import type { ClusterRecord } from '../registry/cluster-record.js';
import type { Home } from '../registry/home.js';
import { lastLines } from '../registry/intact-data.js';
import type { ObservedNode } from '../state/status.js';
import type { Problem } from './findings.js';

const MEBIBYTE = 2 ** 20;

/** One finding for the cluster, since all nodes have the same data. */
export function describeFullMemory(
  record: ClusterRecord,
  nodes: readonly ObservedNode[],
): readonly Problem[] {
  const { name } = record;
  const full = nodes.find(({ report }) => (report?.dataBytes ?? 0) > (report?.dataBytesMax ?? 0))?.report;
  if (!full) return [];
  const [used = 0, limit = 0] = [full.dataBytes, full.dataBytesMax].map((bytes) => (bytes ?? 0) / MEBIBYTE);
  const option = clusterOption(record);
  const message = `"${name}" rejects writes that add data: its keys take ${used.toFixed(1)} MiB of memory, and the limit is ${limit.toFixed(1)} MiB. Delete keys, or raise the limit.`;
  // `down` would delete an ephemeral cluster.
  const command = `${stopAllCommand(record)} ; conclave up --max-memory ${Math.ceil(2 * used)}mb${option}`;
  return [
    { finding: { kind: 'out of memory', cluster: name, message, remedy: null, command }, repair: null },
  ];
}

/** Complete sentences about a node that is down; null if nothing points to a lack of memory. */
export function explainMemoryCrash(home: Home, record: ClusterRecord, id: string): string | null {
  const lines = lastLines(home, record, id);
  // Node.js reports a full heap in plain text, after the node's own lines.
  const end = lines.slice(
    Math.max(
      0,
      lines.findLastIndex(({ level }) => level !== null),
    ),
  );
  const node = `${id} of "${record.name}"`;
  const advice =
    'Free some memory and start it again. Then delete keys, use fewer nodes, or set a lower --max-memory.';
  if (end.some(({ message }) => /out of memory|bad_alloc/i.test(message)))
    return `${node} ran out of memory. ${advice}`;
  const { isStopping, memoryKills } = readNodeProcess(home, record.name, id) ?? {};
  if (isStopping || end[0]?.level === 'fatal' || memoryKills === undefined) return null;
  if ((home.machine.countMemoryKills() ?? 0) <= memoryKills) return null;
  return `${node} crashed, and probably ran out of memory: since it started, the system has killed a process for that reason. ${advice}`;
}
