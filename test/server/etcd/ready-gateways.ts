/** Ports for an etcd cluster of a test, and waiting until its gateways serve clients. */

import { ErrorReply } from '../../../src/base/resp/reply.js';
import type { NodeConnection } from '../../../src/cluster/client/node-connection.js';
import { freePort } from '../../cluster/local/free-ports.js';
import { connectToNode } from '../../connect-to-node.js';
import { eventually } from '../../eventually.js';
import type { EtcdCluster, EtcdNode } from './etcd-cluster.js';

const ANSWER_MS_MAX = 10_000;

export async function portsFor(nodes: number): Promise<readonly number[]> {
  const ports: number[] = [];
  for (let count = 0; count < 4 * nodes; count += 1) ports.push(await freePort());
  return ports;
}

/** Resolves once every gateway can read from a majority. */
export async function ready({ nodes }: EtcdCluster): Promise<void> {
  for (const node of nodes) {
    await eventually(async () => {
      const connection = await connectTo(node);
      const reply = await connection.call(['GET', 'ready'], ANSWER_MS_MAX).finally(() => connection.close());
      if (reply instanceof ErrorReply) throw new Error(reply.message);
    });
  }
}

export function connectTo({ id, port }: EtcdNode): Promise<NodeConnection> {
  const address = { id, host: '127.0.0.1', clientPort: port };
  return connectToNode(address, { password: null, isVisible: true, timeoutMs: ANSWER_MS_MAX });
}
