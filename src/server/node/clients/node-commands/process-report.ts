/** The part of a node's status that is the same for every engine. */
import type { ProcessReport } from '../../../../contracts/report/process-report.js';
import type { Client } from '../context/server-context.js';

export function processReport({ server }: Client): ProcessReport {
  const { configuration, information, faults } = server;
  const { address } = information;
  return {
    cluster: configuration.clusterName,
    clusterId: configuration.clusterId,
    pid: process.pid,
    uptimeMs: Math.floor(performance.now() - information.startedMs),
    rssBytes: process.memoryUsage.rss(),
    dataBytes: server.engine.memory?.dataBytes ?? null,
    dataBytesMax: server.engine.memory?.dataBytesMax ?? null,
    longestPauseMs: information.longestPauseMs(),
    host: address.host,
    port: address.clientPort,
    peerPort: address.peerPort,
    peers: information.peers(),
    members: information
      .members()
      .map(({ id, host, clientPort, peerPort }) => ({ id, host, port: clientPort, peerPort })),
    faults: faults.names,
    conclaveVersion: information.version,
    clusterVersion: information.clusterVersion(),
  };
}
