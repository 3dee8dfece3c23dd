/** Finds the node to which the application is connected. Only that node knows its connections, commands and subscriptions. */

import { linkTlsOf } from '../../base/host/link.js';
import { mapOf } from '../../contracts/report/fields.js';
import { USAGE_FIELDS } from '../../contracts/report/usage-report.js';
import type { NodeAddress } from '../api/backend.js';
import { unanswered } from '../api/client-error.js';
import { type ClusterIdentity, type ConnectOptions, connectToNode } from './connect-to-node.js';
import type { NodeConnection } from './node-connection.js';
import { nodeReport } from './node-report.js';

/** Where an application may be connected. Paused processes are left out, so that nobody waits for them. */
export interface Entrances {
  readonly endpoint: NodeAddress | null;
  readonly nodes: readonly NodeAddress[];
}

export interface ApplicationNode {
  readonly address: NodeAddress;
  /**
   * A connection through the endpoint, or null for another node. While it is open, the endpoint gives its clients the same node. It ends once
   * the endpoint gives up the node. The caller closes it.
   */
  readonly reservation: Pick<NodeConnection, 'close' | 'closed'> | null;
}

/** `timeoutMs` holds for the endpoint, and then again for the nodes. */
type SearchOptions = Pick<ConnectOptions, 'host' | 'password' | 'signal' | 'timeoutMs'> & {
  readonly cluster: ClusterIdentity;
};

interface Candidate extends ApplicationNode {
  readonly clients: number;
}

/**
 * The node of the endpoint if it has clients, or else the node with the most. Without any, it is the node that the next client of the
 * endpoint will get. Null if there is no such node either.
 */
export async function findApplicationNode(
  { endpoint, nodes }: Entrances,
  options: SearchOptions,
): Promise<ApplicationNode | null> {
  const ofEndpoint = endpoint && (await askEndpoint(endpoint, nodes, options).catch(unanswered));
  if (ofEndpoint !== null && ofEndpoint.clients > 0) return ofEndpoint;
  const others = nodes.filter(({ id }) => id !== ofEndpoint?.address.id);
  const answers = await Promise.all(others.map((node) => askNode(node, options).catch(unanswered)));
  const [busiest] = answers
    .filter((answer) => answer !== null)
    .sort((one, other) => other.clients - one.clients);
  if (busiest === undefined || busiest.clients === 0) return ofEndpoint;
  ofEndpoint?.reservation?.close();
  return busiest;
}

async function askEndpoint(
  endpoint: NodeAddress,
  nodes: readonly NodeAddress[],
  { cluster, ...options }: SearchOptions,
): Promise<Candidate | null> {
  const connection = await connectToNode(endpoint, {
    ...options,
    secret: cluster.clusterSecret,
    tls: linkTlsOf(cluster),
  });
  try {
    const [{ id }, clients] = await Promise.all([
      nodeReport(connection, cluster.engine, options.timeoutMs),
      countClients(connection, options.timeoutMs),
    ]);
    const address = nodes.find((node) => node.id === id);
    if (address !== undefined) return { address, clients, reservation: connection };
    connection.close();
    return null;
  } catch (error) {
    connection.close();
    throw error;
  }
}

async function askNode(address: NodeAddress, options: SearchOptions): Promise<Candidate> {
  const connection = await connectToNode(address, options);
  const clients = await countClients(connection, options.timeoutMs).finally(() => connection.close());
  return { address, clients, reservation: null };
}

/** The connections of conclave do not count. */
async function countClients(connection: NodeConnection, timeoutMs: number): Promise<number> {
  return mapOf(USAGE_FIELDS).read(await connection.call(['TRACE', 'USAGE'], timeoutMs))?.clients ?? 0;
}
