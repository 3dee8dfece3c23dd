/** Finds ports of stopped nodes that another program or cluster uses. */

import { listed } from '../../../base/text/count.js';
import { clusterOption } from '../../api/clusters.js';
import { clusterListeningOn, nameListener, stopAdvice } from '../ports/port-owners.js';
import { Ports } from '../ports/ports.js';
import { leavesPortAtStart } from '../ports/reclaim-ports.js';
import { processesOf } from '../processes/process-table.js';
import { kindOf } from '../registry/cluster-kind.js';
import { type ClusterRecord, idsOf, readableRecords } from '../registry/cluster-record.js';
import type { Home } from '../registry/home.js';
import { portsOf } from '../registry/node-ports.js';
import { saveClusterRecord } from '../registry/registry.js';
import { type Problem, underLock } from './findings.js';

export async function findTakenPorts(home: Home): Promise<readonly Problem[]> {
  const problems: Problem[] = [];
  for (const record of readableRecords(home)) {
    const ids = idsOf(record);
    const processes = processesOf(home, record.name, ids);
    const down = record.members.filter((member) => (processes.get(member.id) ?? []).length === 0);
    const taken: number[] = [];
    const failedNodes: string[] = [];
    for (const member of down) {
      const { id } = member;
      const ofNode: number[] = [];
      for (const port of portsOf(member))
        if (!(await home.machine.isPortFree(port)) && !leavesPortAtStart(home, record, port))
          ofNode.push(port);
      taken.push(...ofNode);
      if (ofNode.length > 0) failedNodes.push(id);
    }
    if (taken.length === 0) continue;
    problems.push({ ...describe(home, record, taken, down.length === ids.length), failedNodes });
  }
  return problems;
}

/** Nodes learn each other's ports at startup, so ports can change only while all nodes are down. */
function describe(home: Home, record: ClusterRecord, taken: readonly number[], allDown: boolean): Problem {
  const which = taken.length === 1 ? `port ${taken[0]}` : `ports ${taken.join(', ')}`;
  const users = taken.map((port) => clusterListeningOn(home, port, record.name));
  const names = [...new Set(users.map(nameListener))];
  const stops = [...new Set(users.flatMap((user) => (user === null ? [] : ` (${stopAdvice(user)})`)))];
  const message = `"${record.name}" needs ${which}, but ${listed(names)} ${names.length === 1 ? 'is' : 'are'} listening there.${stops.join('')}`;
  const stop = `Stop that ${users.includes(null) ? 'program' : 'cluster'}`;
  const finding = { kind: 'taken port', cluster: record.name, message } as const;
  if (kindOf(record).immovablePorts.some((port) => taken.includes(port))) {
    return { finding: { ...finding, message: `${message} ${stop}.`, remedy: null }, repair: null };
  }
  if (!allDown) {
    const advice = `${stop}, or move ${stops.length === 0 ? 'the cluster' : `"${record.name}"`} to free ports.`;
    const command = `conclave down${clusterOption(record)} ; conclave doctor --fix`;
    return {
      finding: { ...finding, message: `${message} ${advice}`, remedy: null, command },
      repair: null,
    };
  }
  return {
    finding: { ...finding, remedy: 'move the cluster to free ports' },
    repair: underLock(home, record.name, async () => {
      const moved = await new Ports(home, record.name, taken).moveNodes(record);
      saveClusterRecord(home, { ...moved, portsFixed: false });
    }),
  };
}
