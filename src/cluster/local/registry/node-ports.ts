/** The ports of a node, which are all on the loopback interface. */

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

export function firstPortOf(members: readonly NodePorts[]): number {
  return Math.min(...members.map(({ clientPort }) => clientPort));
}
