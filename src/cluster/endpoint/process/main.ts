/**
 * The process of an endpoint, one address for a whole cluster: `main.js HOME/clusters/CLUSTER/.endpoint/endpoint.json`. It
 * prints `LISTENING`, or the code of the error that prevents that, and logs to standard error.
 */

import { createServer, type Server } from 'node:net';
import { basename, dirname, resolve } from 'node:path';
import { attempt, errorMessage, systemErrorCode, UserError } from '../../../base/errors/user-error.js';
import { closeLeakedDescriptors } from '../../../base/process/inherited-descriptors.js';
import { takeSocketLock } from '../../../base/process/socket-lock.js';
import { isExposed } from '../../../base/system/bind-address.js';
import { FileChanges } from '../../../base/system/file-changes.js';
import { isLoopback } from '../../../base/system/loopback.js';
import { processHost } from '../../../base/system/process-host.js';
import { losesAll } from '../../../contracts/faults/link-rule.js';
import type { NodeFault } from '../../../contracts/faults/node-fault.js';
import { certificateFaultIn } from '../../../contracts/faults/saved-fault.js';
import { IncidentFile } from '../../../contracts/journal/incident-file.js';
import { progressedAtMs, witnessCluster } from '../../../contracts/liveness/cluster-witness.js';
import { beginGeneration } from '../../../contracts/liveness/generations.js';
import { killScripts, longScriptsIn } from '../../../contracts/liveness/script-files.js';
import type { TlsSettings } from '../../../contracts/settings/cluster-settings.js';
import { HELD_BYTES_MAX } from '../../../door/admission/first-bytes.js';
import { Refusals } from '../../../door/admission/refusals.js';
import type { ToEndpoint } from '../../../door/handover/handover.js';
import { Sender } from '../../../door/handover/sender.js';
import { SystemOwners } from '../../../door/owner/system-owners.js';
import { channelTo, type Introduction, type Peer, startPartners } from '../../../door/partners/partner.js';
import { nodeCommand, type ServerCommand } from '../../../door/partners/server-commands.js';
import { TlsAcceptor } from '../../../door/tls/tls-acceptor.js';
import { TLS_FIELDS } from '../../api/tls.js';
import {
  clientPassword,
  endpointFile,
  isRestartingNodes,
  LISTENING,
  listenAt,
  nodeLimits,
  nodeProgramOf,
  proxyOf,
  readEndpoint,
  readFaults,
  realHome,
  requireClusterRecord,
  settledMembersOf,
} from '../../local/for-endpoint.js';
import { Endpoint } from '../endpoint.js';
import type { ServedCluster } from '../node-check.js';

closeLeakedDescriptors();
const clusterFolder = resolve(process.argv[2] ?? '', '../..');
const name = basename(clusterFolder);
const home = realHome(resolve(clusterFolder, '../..'));
const settings = readEndpoint(home, name) ?? process.exit(1);
const { bind, port } = settings;
let cluster = readCluster();
const owners = new SystemOwners(clusterFolder, () => cluster);
const refusals = new Refusals(processHost, log);
const incidents = new IncidentFile(clusterFolder, Date.now);
let tls: { readonly key: string; readonly acceptor: TlsAcceptor } | undefined;
const endpoint = new Endpoint(processHost, cluster, {
  ...settings,
  isLoopback,
  incidents,
  log,
  refresh,
  killScripts: () => killScripts(clusterFolder),
  hasLongScripts: () => longScriptsIn(clusterFolder).length > 0,
  owners,
  refusals,
  tls: () => (cluster.tls ? acceptor() : null),
});
const files = new FileChanges([endpointFile(home, name), home.recordFile(name)]);
const listeners: Server[] = [];

witnessCluster(clusterFolder);

if (process.connected) meet(process);
// An endpoint that cannot listen must end.
process.channel?.unref();
// The system also sends this when a child is paused, which then cannot report the requests that wait for it.
process.on('SIGCHLD', () => endpoint.router.checkRoutinely());

// Neither a full disk nor the end of the command that started it may stop the endpoint.
for (const stream of [process.stdout, process.stderr]) stream.on('error', () => undefined);

lockFolder()
  .then(() => listenAt(settings, newServer))
  .then(
    (servers) => {
      listeners.push(...servers);
      owners.listeningSinceMs = Date.now();
      for (const server of servers) server.on('error', (error) => log(error.message));
      log(`listening on port ${port} of localhost${bind === undefined ? '' : ` and ${bind}`}`);
      process.stdout.write(LISTENING);
      endpoint.start();
    },
    (error: Error) => {
      log(error.message);
      process.stdout.write(`${systemErrorCode(error)}`);
    },
  );

/** The lock shows other containers that the endpoint runs. */
async function lockFolder(): Promise<void> {
  const folder = dirname(endpointFile(home, name));
  const lock = await takeSocketLock(folder);
  if (lock === null) throw new Error('another process is the endpoint of this cluster');
  const partners = startPartners(folder, commandFor, meet);
  process.on('exit', () => {
    partners?.close();
    lock.close();
  });
  process.on('SIGTERM', () => {
    for (const server of listeners.splice(0)) server.close();
    void endpoint.stop().then(() => process.exit(0));
  });
}

/** `node` has started this process, or the other way round. */
function meet(node: Peer): void {
  node.once('message', (introduction: Introduction) => {
    const sender = new Sender(channelTo(node), processHost);
    node
      .on('message', (message: ToEndpoint) => sender.receive(message))
      .on('disconnect', () => sender.close());
    endpoint.router.addSender(introduction.node, sender);
  });
}

function commandFor(file: string): ServerCommand | null {
  const record = requireClusterRecord(home, name);
  const program = record.members
    .map(({ id }) => nodeProgramOf(home, record, id))
    .find((one) => one.file === file);
  return program === undefined ? null : nodeCommand(program);
}

function newServer(): Server {
  const options = { allowHalfOpen: true, highWaterMark: HELD_BYTES_MAX, noDelay: true };
  return createServer(options, (client) => void endpoint.accept(client));
}

/** Follows the files of the cluster, and ends the process once they are deleted. */
function refresh(): void {
  if (!files.mayHaveChanged()) return;
  try {
    if (readEndpoint(home, name)?.port !== port) process.exit(0);
    cluster = readCluster();
    endpoint.router.update(cluster);
  } catch (error) {
    // The nodes keep serving while a file is damaged or cannot be opened, so the endpoint does too.
    if (!(error instanceof UserError) && systemErrorCode(error) === null) throw error;
    files.forget();
  }
}

/** The endpoint can outlive all nodes, and with them their settings. */
function acceptor(): TlsAcceptor {
  const key = JSON.stringify([cluster.clusterSecret, ...TLS_FIELDS.map((field) => cluster[field])]);
  if (tls?.key === key) return tls.acceptor;
  const report = (mistake: string): void => incidents.report('tls', mistake);
  const options = {
    settings: cluster,
    clusterFolder,
    secret: cluster.clusterSecret,
    // Every node has this fault.
    fault: () =>
      attempt(() => certificateFaultIn(readFaults(home, name, cluster.nodes[0]?.id ?? ''))) ?? undefined,
    refusals,
    report,
    log,
  };
  tls = { key, acceptor: new TlsAcceptor(options) };
  return tls.acceptor;
}

function readCluster(): ServedCluster & TlsSettings & { readonly clusterSecret: string } {
  const record = requireClusterRecord(home, name);
  if (isExposed(bind, Boolean(record.password))) {
    log(`the cluster has no password, so it is not served on ${bind}`);
    process.exit(1);
  }
  const { requestTimeoutMs } = nodeLimits(record.electionTimeoutMs);
  return {
    ...record,
    nodes: settledMembersOf(record),
    proxy: proxyOf(record),
    password: clientPassword(record),
    requestTimeoutMs,
    isRestarting: () => isRestartingNodes(home, name),
    progressedAtMs: (id) => progressedAtMs(home.nodeFolder(name, id)),
    refusesClients: (id) => faultsOf(id).some((part) => part.of === 'clients' && part.rule.type === 'refuse'),
    isPartitioned: (id) => faultsOf(id).some((part) => part.of === 'links' && losesAll(part.rule)),
    beginGeneration: tryGeneration,
  };
}

function faultsOf(id: string): readonly NodeFault[] {
  return attempt(() => readFaults(home, name, id))?.flatMap((fault) => fault.parts) ?? [];
}

/** A full disk must not keep clients from a node that serves. */
function tryGeneration(id: string): number | null {
  try {
    return beginGeneration(clusterFolder, id);
  } catch (error) {
    if (systemErrorCode(error) === null) throw error;
    log(
      `cannot fence the connections to ${id}, so their writes may take effect late: ${errorMessage(error)}`,
    );
    return null;
  }
}

function log(message: string): void {
  process.stderr.write(`${new Date().toISOString()} ${message}\n`);
}
