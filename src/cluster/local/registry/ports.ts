/** Chooses ports on the loopback interface. Another program may still take one before the node binds it. */
import { UserError, usageError } from '../../../base/errors/user-error.js';
import { PORT_MAX, PORT_MIN } from '../../../contracts/settings/cluster-settings.js';
import type { Home } from './home.js';

export const LOOPBACK = '127.0.0.1';
/** How far the ports of one purpose are above those of the previous one. */
export const PORT_DISTANCE = 100;
/** What the nodes of some clusters listen on: for clients, for peers, and for clients of their etcd process. */
export const PORTS_OF_NODE_MAX = 3;

export interface NodePorts {
  readonly clientPort: number;
  readonly peerPort: number;
  /** Where the etcd process of the node listens for clients; left out if it has none. */
  readonly etcdPort?: number;
}

export function portsOf({ clientPort, etcdPort, peerPort }: NodePorts): readonly number[] {
  return etcdPort === undefined ? [clientPort, peerPort] : [clientPort, peerPort, etcdPort];
}

/** Whether the nodes need a port for etcd. */
export interface PortNeeds {
  readonly forEtcd: boolean;
}

export interface PortSource {
  /** Whether the caller gets the port. No port is given twice. */
  take(port: number): Promise<boolean>;
}

/** The next free ports, starting at `first`. */
export async function chooseFreePorts(
  count: number,
  first: number,
  source: PortSource,
  { forEtcd }: PortNeeds,
): Promise<NodePorts[]> {
  const clientPorts = await nextFreePorts(first, count, source);
  const peerPorts = await nextFreePorts(first + PORT_DISTANCE, count, source);
  const etcdPorts = forEtcd ? await nextFreePorts(first + 2 * PORT_DISTANCE, count, source) : [];
  return clientPorts.map((clientPort, position) => {
    const etcdPort = etcdPorts[position];
    const peerPort = peerPorts[position] ?? 0;
    return { clientPort, peerPort, ...(etcdPort === undefined ? {} : { etcdPort }) };
  });
}

/** Exactly the ports that start at `basePort`; throws if one of them is taken. `reservationOf` says why a port is reserved, or returns null. */
export async function requirePorts(
  home: Home,
  count: number,
  basePort: number,
  reservationOf: (port: number) => string | null,
  { forEtcd }: PortNeeds,
): Promise<NodePorts[]> {
  const most = PORT_MAX - (forEtcd ? 2 : 1) * PORT_DISTANCE - count + 1;
  if (basePort < PORT_MIN || basePort > most) {
    throw usageError(
      'BAD_PORT',
      `--base-port must be between ${PORT_MIN} and ${most} for ${count} nodes, not ${basePort}.`,
    );
  }
  const ofNodes = Array.from({ length: count }, (_, position) => ({
    clientPort: basePort + position,
    peerPort: basePort + PORT_DISTANCE + position,
    ...(forEtcd ? { etcdPort: basePort + 2 * PORT_DISTANCE + position } : {}),
  }));
  for (const port of ofNodes.flatMap(portsOf)) {
    const reservation = reservationOf(port);
    if (reservation !== null) throw portTakenError(port, reservation);
    if (!(await home.machine.isPortFree(port)))
      throw portTakenError(port, 'another program is listening there');
  }
  return ofNodes;
}

function portTakenError(port: number, reason: string): UserError {
  return new UserError(
    'PORT_TAKEN',
    `Port ${port} is taken: ${reason}.`,
    'Choose another --base-port, or leave it out to use the next free ports.',
  );
}

export async function nextFreePorts(first: number, count: number, source: PortSource): Promise<number[]> {
  const found: number[] = [];
  for (let port = first; found.length < count; port += 1) {
    if (port > PORT_MAX) throw new UserError('NO_FREE_PORT', `No free port at or above ${first}.`);
    if (await source.take(port)) found.push(port);
  }
  return found;
}
