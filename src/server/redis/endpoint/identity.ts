/**
 * What a node says that it is. That depends on the way by which a connection has come.
 *
 * Some clients restrict themselves if the server says that it is a cluster, so a standalone endpoint answers as a Redis without cluster support.
 * A cluster with shards cannot be standalone, because a single Redis combines any keys in one command, and shards cannot.
 */

import { isIP } from 'node:net';
import { OK, type Reply } from '../../../base/resp/reply.js';
import { upperCase } from '../../../base/resp/upper-case.js';
import { isAttached } from '../../../contracts/configuration/configuration.js';
import { SYNTAX_ERROR } from '../../store/errors.js';
import { immediately, type NodeBehaviour } from '../context/node-command.js';
import type { Uses, Viewer } from '../context/server-context.js';
import { Topology } from '../shards/topology.js';

type Caller = Uses<'closeWhenAnswered' | 'endpoint' | 'generation' | 'lastCommand', 'isFenced'>;

/** Whether the client is to see one Redis without cluster support. conclave's own tools need READONLY, so they see the node as it is. */
export function isStandalone({ endpoint, isTool, server }: Viewer): boolean {
  return endpoint === null ? server.configuration.isStandalone === true && !isTool : endpoint.isStandalone;
}

/** Whether the client has come from beyond loopback, so that it can reach only the endpoint. */
export function isRemote({ endpoint }: Viewer): boolean {
  return endpoint?.host !== undefined;
}

/** As HELLO and INFO name it. */
export function modeOf(client: Viewer): 'standalone' | 'cluster' {
  return isStandalone(client) ? 'standalone' : 'cluster';
}

/** The port of a node would lead the client of a standalone endpoint around it. */
export function portOf({ endpoint, server }: Viewer): number {
  return endpoint?.isStandalone === true ? endpoint.port : server.information.address.clientPort;
}

/** A master without replicas: under Paxos, no node follows another. */
export function isSoleMaster(client: Viewer): boolean {
  return isStandalone(client) || client.server.engine.transferLeadership === null;
}

/**
 * A follower accepts writes too, and the clients of the endpoint or of an attached gateway have no other address to turn to. The nodes of
 * a local cluster name one master among them, on every engine, because clients of Cluster and Sentinel compare their answers.
 */
export function isMaster(client: Viewer, topology?: Topology): boolean {
  if (client.endpoint !== null || isSoleMaster(client) || isAttached(client.server.configuration))
    return true;
  return !(topology ?? new Topology(client.server)).isReplica;
}

/**
 * Without redirects too, a replica does not flush, because a client of Redis Cluster may visit each node and expect what Redis does. Without
 * shards, a client that has not asked about replicas takes any node for a single Redis.
 */
export function refusesFlush(client: Viewer & Uses<'hasAskedForRoles' | 'shardScope' | 'stale'>): boolean {
  const { hasAskedForRoles, isTool, server, shardScope, stale } = client;
  const expectsReplicas = server.engine.shards !== null || hasAskedForRoles || stale;
  return expectsReplicas && !isTool && shardScope === 'LED' && !isMaster(client);
}

/**
 * ENDPOINT CLUSTER|STANDALONE port [host]: the endpoint sends it ahead of the requests of each client, so before that authenticates. It
 * changes only how the node describes itself to this connection, and outlasts RESET. So does ENDPOINT GENERATION number.
 * ENDPOINT PROOF word does nothing here, since the port has checked the word before there was a session.
 */
export const endpointCommand: NodeBehaviour<Caller> = {
  beforeAuthentication: true,
  run: immediately((client, [, given = '', port = '', host, excess]) => {
    const mode = upperCase(given);
    if (mode === 'GENERATION' && host === undefined) return joinGeneration(client, port);
    if (mode === 'PROOF' && host === undefined) return OK;
    if ((mode !== 'CLUSTER' && mode !== 'STANDALONE') || !/^\d{1,5}$/.test(port)) return SYNTAX_ERROR;
    if (excess !== undefined || (host !== undefined && isIP(host) === 0)) return SYNTAX_ERROR;
    client.endpoint = { isStandalone: mode === 'STANDALONE', port: Number(port), host };
    // The client itself has sent nothing yet, so CLIENT LIST and injected faults must not take it for a tool.
    client.lastCommand = 'NULL';
    return OK;
  }),
};

/** A node that was paused may accept a connection long after the endpoint has given it up. */
function joinGeneration(client: Caller, number: string): Reply {
  if (!/^\d{1,15}$/.test(number)) return SYNTAX_ERROR;
  client.generation = Number(number);
  client.lastCommand = 'NULL';
  if (client.server.isFenced(client.generation)) client.closeWhenAnswered();
  return OK;
}
