/** The parts of a node's status that need no question to anyone else. */

import type { Reply } from '../../../base/resp/reply.js';
import { ENDPOINT_WORD, PROXY_WORD } from '../../../contracts/members/proxy-name.js';
import { ETCD_FIELDS } from '../../../contracts/report/etcd-report.js';
import { writeFields } from '../../../contracts/report/fields.js';
import { type EngineStatus, isProxyIn, statusWithoutProxy } from '../../../contracts/report/membership.js';
import { PAXOS_FIELDS } from '../../../contracts/report/paxos-report.js';
import type { ProcessReport } from '../../../contracts/report/process-report.js';
import { RAFT_FIELDS } from '../../../contracts/report/raft-report.js';
import { NUMBERS_PER_MILLISECOND } from '../../../contracts/versions/write-ids.js';
import type { UsesServer } from '../context/server-context.js';

/** What the status of a node is made from. */
export type Reporter = UsesServer<
  'configuration' | 'engine' | 'faults' | 'information' | 'scheduler' | 'system'
>;

/** The reply to STATUS, without a digest, and with what a gateway has last heard of etcd. */
export function presentStatus(client: Reporter): Reply {
  const { engine } = client.server;
  const own = processReport(client);
  if (engine.kind === 'raft') return writeFields(RAFT_FIELDS, { ...engine.status(), ...own, digest: null });
  if (engine.kind === 'paxos') return writeFields(PAXOS_FIELDS, { ...engine.status(), ...own });
  return writeFields(ETCD_FIELDS, { ...engine.status(), ...own });
}

/** Only conclave's probes learn of the proxy. Its other connections check the id, to know that they have reached the right node. */
export function shownStatus<Status extends EngineStatus>(
  status: Status,
  { isProbe = false, isTool }: { readonly isProbe?: boolean; readonly isTool: boolean },
): Status {
  if (isProbe) return status;
  const isRenamed = !isTool && isProxyIn(status, status.id);
  return { ...statusWithoutProxy(status), ...(isRenamed && { id: ENDPOINT_WORD, role: PROXY_WORD }) };
}

/** It is the same for every engine. */
export function processReport({ server }: Reporter): ProcessReport {
  const { configuration, information, faults } = server;
  const { address } = information;
  const { receipts } = server.engine;
  return {
    cluster: configuration.clusterName,
    clusterId: configuration.clusterId,
    pid: server.system.pid,
    uptimeMs: Math.floor(server.scheduler.nowMs() - information.startedMs),
    rssBytes: server.system.residentBytes(),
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
    // The horizon is ahead of the clock if that was set back, or if a client had a wrong one.
    writeNumberMin: receipts
      ? Math.max(server.scheduler.wallMs() * NUMBERS_PER_MILLISECOND, receipts.clientHorizon + 1)
      : null,
  };
}
