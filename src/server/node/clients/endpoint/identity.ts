/** What a node says that it is. That depends on the way by which a connection has come. */
import type { Client } from '../context/server-context.js';

/** Whether the client is to see one Redis without cluster support. */
export function isStandalone({ endpoint }: Client): boolean {
  return endpoint?.isStandalone === true;
}

/** Whether the client has come from beyond loopback, so that it can reach only the endpoint. */
export function isRemote({ endpoint }: Client): boolean {
  return endpoint?.host !== undefined;
}

/** As HELLO and INFO name it. */
export function modeOf(client: Client): 'standalone' | 'cluster' {
  return isStandalone(client) ? 'standalone' : 'cluster';
}

/** The port of a node would lead the client of a standalone endpoint around it. */
export function portOf({ endpoint, server }: Client): number {
  return endpoint?.isStandalone === true ? endpoint.port : server.information.address.clientPort;
}

/** A master without replicas: under Paxos and with shards, no node is only a replica of another. */
export function isSoleMaster(client: Client): boolean {
  const { engine } = client.server;
  return isStandalone(client) || engine.transferLeadership === null || engine.shards !== null;
}

/** A follower accepts writes too, and the clients of the endpoint have no other address to turn to. */
export function isMaster(client: Client): boolean {
  if (client.endpoint !== null || isSoleMaster(client)) return true;
  const status = client.server.engine.status();
  return status.engine !== 'paxos' && status.role === 'leader';
}
