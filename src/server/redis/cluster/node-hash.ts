/** The ids by which clients of Redis Cluster and Sentinel know the nodes. */

import { createHash } from 'node:crypto';
import type { UsesServer } from '../context/server-context.js';

const ID_DIGITS = 40;

/** Forty hexadecimal digits, as clients of a Redis cluster expect them. */
export function nodeHash(client: UsesServer<'configuration'>, id: string): string {
  const { clusterId } = client.server.configuration;
  return createHash('sha256').update(`${clusterId}\0${id}`).digest('hex').slice(0, ID_DIGITS);
}

/** The same on every node, and unlike the hash of any node. */
export function clusterHash(client: UsesServer<'configuration'>): string {
  return nodeHash(client, '');
}
