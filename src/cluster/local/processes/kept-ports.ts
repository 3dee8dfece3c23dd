/** Towards other homes, a cluster keeps its ports from the start of a node until `down`, or until it rests. */
import { join } from 'node:path';
import { attempt } from '../../../base/errors/user-error.js';
import { kindOf } from '../registry/cluster-kind.js';
import type { ClusterRecord } from '../registry/cluster-record.js';
import { ENDPOINT } from '../registry/endpoint-file.js';
import type { Home } from '../registry/home.js';
import { portsOf } from '../registry/ports.js';

/** Tells a cluster whose nodes were stopped one by one from one that is down. */
const KEPT_FILE = 'ports-kept';

export function keepPorts(home: Home, { members, name }: ClusterRecord): void {
  attempt(() => home.machine.save(keptFile(home, name), '', { sync: 'nothing' }));
  // Ports that the user has chosen have no claims yet, and a restart of the machine may have deleted the others.
  const claims = home.machine.portClaims(home.clusterFolder(name));
  for (const port of members.flatMap(portsOf)) claims.add(port);
}

export function releasePorts(home: Home, record: ClusterRecord): void {
  attempt(() => home.machine.remove(keptFile(home, record.name)));
  home.machine.portClaims(home.clusterFolder(record.name)).removeAll(kindOf(record).immovablePorts);
}

/** 0.10.0 wrote no such file, and left its claims behind. But after its `down`, no process is on record, not even a killed one. */
export function keepsPorts(home: Home, { members, name }: ClusterRecord): boolean {
  const parts = [ENDPOINT, ...members.map(({ id }) => id)];
  return (
    home.machine.isThere(keptFile(home, name)) ||
    parts.some((id) => home.machine.isThere(home.nodeProcessFile(name, id)))
  );
}

function keptFile(home: Home, name: string): string {
  return join(home.clusterFolder(name), KEPT_FILE);
}
