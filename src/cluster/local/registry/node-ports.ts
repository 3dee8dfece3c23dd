/** The ports of a node, which are all on the loopback interface. */

export const LOOPBACK = '127.0.0.1';
/** How far the ports of one purpose are above those of the previous one. */
export const PORT_DISTANCE = 100;
/** What a node listens on: for clients and for peers. */
export const PORTS_OF_NODE_MAX = 2;
/** The port for peers of a node that runs etcd, whose members have sockets. */
export const NO_PORT = 0;

export interface NodePorts {
  readonly clientPort: number;
  readonly peerPort: number;
  /** Where the node's member of etcd has listened for clients. See `migrations/etcd-ports.ts`. */
  readonly etcdPort?: number;
}

export function portsOf({ clientPort, peerPort }: NodePorts): readonly number[] {
  return peerPort === NO_PORT ? [clientPort] : [clientPort, peerPort];
}

export function firstPortOf(members: readonly NodePorts[]): number {
  return Math.min(...members.map(({ clientPort }) => clientPort));
}
