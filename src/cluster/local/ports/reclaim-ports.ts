/** A cluster that is down has let other homes take its ports. Before it starts again, it claims them anew, or moves out of the way. */

import { processesOf } from '../processes/process-table.js';
import { kindOf } from '../registry/cluster-kind.js';
import type { ClusterRecord } from '../registry/cluster-record.js';
import { knownEndpoint, writeEndpoint } from '../registry/endpoint-file.js';
import type { Home } from '../registry/home.js';
import { firstPortOf, PORT_DISTANCE, portsOf } from '../registry/node-ports.js';
import { saveClusterRecord } from '../registry/registry.js';
import { noteMove } from './port-notices.js';
import { keepsPorts } from './port-owners.js';
import { Ports } from './ports.js';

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
  const endpoint = askedPort === undefined ? knownEndpoint(home, name) : null;
  const movable = endpoint !== null && isMovable(record, endpoint.port) ? endpoint : null;
  const ofNodes = members.flatMap(portsOf).filter((port) => isMovable(record, port));
  const ports = [...ofNodes, ...(movable === null ? [] : [movable.port])];
  const own = new Ports(home, name);
  own.claim(ports);
  const taken = ports.filter((port) => own.rivalFor(port) !== undefined);
  if (taken.length === 0) return record;
  await noteMove(home, record, taken);
  let moved = record;
  if (ofNodes.some((port) => taken.includes(port))) {
    own.disclaim(ofNodes);
    moved = await new Ports(home, name, [...taken, askedPort]).moveNodes(record);
    saveClusterRecord(home, moved);
  }
  if (movable !== null && taken.includes(movable.port)) {
    own.disclaim([movable.port]);
    const port = await new Ports(home, name, moved.members.flatMap(portsOf)).next(firstPortOf(members));
    writeEndpoint(home, name, { ...movable, port });
  }
  return moved;
}

/** Whether the next start leaves this port of a cluster or its endpoint by itself, because another home has it. */
export function leavesPortAtStart(home: Home, record: ClusterRecord, port: number): boolean {
  return (
    mayMove(home, record) &&
    isMovable(record, port) &&
    new Ports(home, record.name).rivalFor(port) !== undefined
  );
}

function mayMove(home: Home, record: ClusterRecord): boolean {
  return !record.portsFixed && kindOf(record).ownsNodes && !keepsPorts(home, record);
}

/** Members of etcd that still have ports for their peers need those once more, so other homes skip them. */
function isMovable(record: ClusterRecord, port: number): boolean {
  const { members } = record;
  if (members.flatMap(portsOf).includes(port)) return !kindOf(record).immovablePorts.includes(port);
  // No file says who chose the endpoint's port, but conclave chooses one near those of the nodes.
  return Math.abs(port - firstPortOf(members)) < PORT_DISTANCE;
}
