/**
 * The IDs of clients. Connections through the endpoint may end up on different nodes, where the ID of one must not name another
 * client. So an ID is the number of the connection, followed by five digits with the port of its node.
 */
const PORTS = 100_000;

export function clientId(connectionNumber: number, clientPort: number): number {
  return connectionNumber * PORTS + clientPort;
}

/** Null if no node gives out this ID. */
export function portInClientId(id: number): number | null {
  return id >= PORTS ? id % PORTS : null;
}
