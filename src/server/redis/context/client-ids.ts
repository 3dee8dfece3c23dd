/**
 * The IDs of clients. A client may use an ID after it has moved to another node, where that must not name another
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
