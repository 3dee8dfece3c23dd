/** A cluster that is down has let other homes take its ports. Before it starts again, it claims them anew, or moves out of the way. */

import { keepsPorts } from '../processes/kept-ports.js';
import { PortPool } from '../processes/port-pool.js';
import { processesOf } from '../processes/process-table.js';
import { kindOf } from '../registry/cluster-kind.js';
import type { ClusterRecord } from '../registry/cluster-record.js';
import { knownEndpoint, writeEndpoint } from '../registry/endpoint-file.js';
import type { Home } from '../registry/home.js';
import { nextFreePorts, PORT_DISTANCE, portsOf } from '../registry/ports.js';
import { saveClusterRecord } from '../registry/registry.js';
import { moveToFreePorts } from './new-cluster.js';
import { noteMove } from './port-notices.js';

/** Ports that the user has chosen stay, such as `askedPort` for the endpoint. The caller holds the operation lock. */
export async function reclaimPorts(
  home: Home,
  record: ClusterRecord,
  askedPort?: number,
): Promise<ClusterRecord> {
  const { members, name } = record;
  if (!mayMove(home, record)) return record;
  // A node whose file is lost may still run.
  const ids = members.map(({ id }) => id);
  if ([...processesOf(home, name, ids).values()].flat().length > 0) return record;
  const first = Math.min(...members.map(({ clientPort }) => clientPort));
  const endpoint = askedPort === undefined ? knownEndpoint(home, name) : null;
  const movable = endpoint !== null && isMovable(record, endpoint.port) ? endpoint : null;
  const ofNodes = members.flatMap(portsOf).filter((port) => isMovable(record, port));
  const ports = [...ofNodes, ...(movable === null ? [] : [movable.port])];
  // As in `PortPool.take`, the claim comes before the look at rivals.
  const claims = home.machine.portClaims(home.clusterFolder(name));
  for (const port of ports) claims.add(port);
  const pool = new PortPool(home, name);
  const taken = ports.filter((port) => pool.rivalFor(port) !== undefined);
  if (taken.length === 0) return record;
  await noteMove(home, record, taken);
  let moved = record;
  if (ofNodes.some((port) => taken.includes(port))) {
    for (const port of ofNodes) claims.remove(port);
    moved = await moveToFreePorts(
      home,
      record,
      new Set([...taken, askedPort ?? 0]),
      kindOf(record).immovablePorts,
    );
    saveClusterRecord(home, moved);
  }
  if (movable !== null && taken.includes(movable.port)) {
    claims.remove(movable.port);
    const [port = 0] = await nextFreePorts(
      first,
      1,
      new PortPool(home, name, moved.members.flatMap(portsOf)),
    );
    writeEndpoint(home, name, { ...movable, port });
  }
  return moved;
}

/** Whether the next start leaves this port of a cluster or its endpoint by itself, because another home has it. */
export function leavesPortAtStart(home: Home, record: ClusterRecord, port: number): boolean {
  return (
    mayMove(home, record) &&
    isMovable(record, port) &&
    new PortPool(home, record.name).rivalFor(port) !== undefined
  );
}

function mayMove(home: Home, record: ClusterRecord): boolean {
  return !record.portsFixed && kindOf(record).ownsNodes && !keepsPorts(home, record);
}

function isMovable(record: ClusterRecord, port: number): boolean {
  const { members } = record;
  if (members.flatMap(portsOf).includes(port)) return !kindOf(record).immovablePorts.includes(port);
  // No file says who chose the endpoint's port, but conclave chooses one near those of the nodes.
  return Math.abs(port - Math.min(...members.map(({ clientPort }) => clientPort))) < PORT_DISTANCE;
}
