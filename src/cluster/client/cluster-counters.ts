/** The counters of the nodes of a cluster, read from their `INFO`. */

import { linkTlsOf } from '../../base/host/link.js';
import { VerbatimReply } from '../../base/resp/reply.js';
import { ClientError } from '../api/client-error.js';
import type { Counters, CountersReader, NodeCounters } from '../api/observer.js';
import { type ClusterAccess, connectToNode } from './connect-to-node.js';
import { describeAddress } from './node-address.js';
import type { NodeConnection } from './node-connection.js';
import { clusterError } from './translate-errors.js';

/** The nodes are under the full load of a benchmark. */
const COUNTERS_TIMEOUT_MS = 5000;

export class ClusterCounters implements CountersReader {
  private constructor(private readonly connections: readonly NodeConnection[]) {}

  static async open({ cluster, host, members, password }: ClusterAccess): Promise<ClusterCounters> {
    const options = {
      host,
      password,
      secret: cluster?.clusterSecret,
      tls: linkTlsOf(cluster),
      timeoutMs: COUNTERS_TIMEOUT_MS,
    };
    const attempts = members.map((member) => connectToNode(member, options));
    try {
      return new ClusterCounters(await Promise.all(attempts));
    } catch (error) {
      // An open connection would keep this process running.
      for (const attempt of attempts) attempt.then((connection) => connection.close()).catch(() => undefined);
      throw error;
    }
  }

  async read(): Promise<Counters> {
    const all = await this.readEach();
    const total = (counter: keyof Counters): number =>
      all.reduce((sum, counters) => sum + counters[counter], 0);
    return { messagesSent: total('messagesSent'), bytesSent: total('bytesSent'), fsyncs: total('fsyncs') };
  }

  readEach(): Promise<readonly NodeCounters[]> {
    return Promise.all(this.connections.map(countersOf));
  }

  close(): void {
    for (const connection of this.connections) connection.close();
  }
}

/** Rejects with ClientError; the code is PROTOCOL if the answer lacks a counter. */
async function countersOf(connection: NodeConnection): Promise<NodeCounters> {
  const reply = await connection.call(['INFO', 'memory', 'persistence', 'peers', 'cpu'], COUNTERS_TIMEOUT_MS);
  const refusal = clusterError(reply, connection.address);
  if (refusal !== null) throw refusal;
  const text = reply instanceof VerbatimReply ? reply.text : String(reply);
  const counter = (name: string): number => {
    const found = new RegExp(`^${name}:([\\d.]+)`, 'm').exec(text)?.[1];
    if (found !== undefined) return Number(found);
    throw new ClientError(
      'PROTOCOL',
      `${describeAddress(connection.address)} does not report ${name}`,
      'the node may be running another version: restart the cluster with this one',
    );
  };
  return {
    id: connection.address.id,
    cpuMs: 1000 * (counter('used_cpu_user') + counter('used_cpu_sys')),
    rssBytes: counter('used_memory_rss'),
    messagesSent: counter('peer_messages_sent'),
    bytesSent: counter('peer_bytes_sent'),
    fsyncs: counter('fsyncs'),
  };
}
