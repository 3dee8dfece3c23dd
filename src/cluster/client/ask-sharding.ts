/** Finds out whether a cluster of which only the addresses are known has shards. */
import type { Sharding } from '../../contracts/shards/slots.js';
import type { NodeAddress } from '../api/backend.js';
import { ClientError } from '../api/client-error.js';
import { connectToAny } from './connect-to-any.js';
import type { ConnectOptions } from './connect-to-node.js';
import { nodeReport } from './node-report.js';

/** Null if it has none. Rejects with ClientError if no node answers. */
export async function askSharding(
  nodes: readonly NodeAddress[],
  options: ConnectOptions,
): Promise<Sharding | null> {
  const connection = await connectToAny(nodes, options);
  try {
    return (await nodeReport(connection, 'raft', options.timeoutMs)).sharding;
  } catch (error) {
    // Other engines have no such report.
    if (error instanceof ClientError && (error.code === 'PROTOCOL' || error.code === 'NOT_SUPPORTED'))
      return null;
    throw error;
  } finally {
    connection.close();
  }
}
