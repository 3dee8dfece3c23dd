/** Connects to a node over a real socket, on the time of this process. */

import { processHost } from '../src/base/system/process-host.js';
import type { NodeAddress } from '../src/cluster/api/backend.js';
import { type ConnectOptions, connectToNode as connect } from '../src/cluster/client/connect-to-node.js';
import type { ConnectionHandlers, NodeConnection } from '../src/cluster/client/node-connection.js';

export function connectToNode(
  address: NodeAddress,
  options: Omit<ConnectOptions, 'host'>,
  handlers?: ConnectionHandlers,
): Promise<NodeConnection> {
  return connect(address, { ...options, host: processHost }, handlers);
}
