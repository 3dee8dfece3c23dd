/**
 * The process of an endpoint, one address for a whole cluster: `main.js HOME/clusters/CLUSTER/.endpoint/endpoint.json`. It
 * prints `LISTENING`, or the code of the error that prevents that, and logs to standard error.
 */

import { createServer, type Server, type Socket } from 'node:net';
import { basename, dirname, resolve } from 'node:path';
import { errorMessage, systemErrorCode, UserError } from '../../base/errors/user-error.js';
import { closeLeakedDescriptors } from '../../base/process/inherited-descriptors.js';
import { takeSocketLock } from '../../base/process/socket-lock.js';
import { isExposed } from '../../base/system/bind-address.js';
import { FileChanges } from '../../base/system/file-changes.js';
import { Deadline } from '../../base/system/poll.js';
import { processScheduler } from '../../base/system/process-timeouts.js';
import { DRAIN_TIMES } from '../../contracts/draining/draining.js';
import { awaitReaders } from '../../contracts/draining/unread-replies.js';
import { IncidentFile } from '../../contracts/journal/incident-file.js';
import { progressedAtMs, witnessCluster } from '../../contracts/liveness/cluster-witness.js';
import { beginGeneration } from '../../contracts/liveness/generations.js';
import { killScripts } from '../../contracts/liveness/script-files.js';
import {
  clientPassword,
  endpointFile,
  HEALTH_CHECK,
  healthReply,
  isRestartingNodes,
  LISTENING,
  listenAt,
  nodeLimits,
  readEndpoint,
  realHome,
  requireClusterRecord,
  settledMembersOf,
} from '../local/for-endpoint.js';
import { greetingOf } from './greeting.js';
import type { ServedCluster } from './node-check.js';
import { readerOf, relay } from './relay.js';
import { Router } from './router.js';

/** How often an endpoint without waiting requests looks at its files and nodes. */
const ROUTINE_MS = 1000;
/** The same under the adaptive heartbeat, which accepts that a node that hangs is noticed a second later. */
const IDLE_ROUTINE_MS = 2000;
/** A client that is silent for this long is no health check, and gets its node. */
const FIRST_BYTES_MS = 50;
/** How long a stopping endpoint waits for its clients after the nodes' drain has reached its bound. */
const CLOSE_MS = 500;
const SCRIPT_KILL = /^(\*2\r\n\$6\r\nSCRIPT\r\n\$4\r\nKILL\r\n|SCRIPT KILL\r?\n)$/i;
const SCRIPT_KILL_BYTES_MAX = 32;

closeLeakedDescriptors();
const clusterFolder = resolve(process.argv[2] ?? '', '../..');
const name = basename(clusterFolder);
const home = realHome(resolve(clusterFolder, '../..'));
const settings = readEndpoint(home, name) ?? process.exit(1);
const { bind, port } = settings;
const cluster = readCluster();
const incidents = new IncidentFile(clusterFolder, Date.now);
const router = new Router(cluster, (message) => {
  log(message);
  incidents.report('outage', `The endpoint found that ${message}`);
});
const files = new FileChanges([endpointFile(home, name), home.recordFile(name)]);
const listeners: Server[] = [];
const clients = new Set<Socket>();

witnessCluster(clusterFolder);

// Neither a full disk nor the end of the command that started it may stop the endpoint.
for (const stream of [process.stdout, process.stderr]) stream.on('error', () => undefined);

lockFolder()
  .then(() => listenAt(settings, newServer))
  .then(
    (servers) => {
      listeners.push(...servers);
      for (const server of servers) server.on('error', (error) => log(error.message));
      log(`listening on port ${port} of localhost${bind === undefined ? '' : ` and ${bind}`}`);
      process.stdout.write(LISTENING);
      planRoutine();
    },
    (error: Error) => {
      log(error.message);
      process.stdout.write(`${systemErrorCode(error)}`);
    },
  );

function planRoutine(): void {
  const routine = (): void => {
    refresh();
    router.checkRoutinely();
    planRoutine();
  };
  setTimeout(routine, router.cluster.adaptiveHeartbeat ? IDLE_ROUTINE_MS : ROUTINE_MS);
}

/** The lock shows other containers that the endpoint runs. */
async function lockFolder(): Promise<void> {
  const lock = await takeSocketLock(dirname(endpointFile(home, name)));
  if (lock === null) throw new Error('another process is the endpoint of this cluster');
  process.on('exit', () => lock.close());
  process.on('SIGTERM', () => void drain().then(() => process.exit(0)));
}

/** The endpoint does not know where a command ends, so the nodes drain its clients. Those without a node have sent it nothing. */
async function drain(): Promise<void> {
  for (const server of listeners.splice(0)) server.close();
  for (const client of clients) if (!client.writableEnded && !router.hasAdmitted(client)) client.destroy();
  router.drain();
  const readers = [...clients].flatMap((client) => readerOf(client) ?? []);
  await awaitReaders(
    readers,
    DRAIN_TIMES.readMs,
    new Deadline(DRAIN_TIMES.totalMs + CLOSE_MS),
    processScheduler,
  );
}

function newServer(): Server {
  return createServer({ allowHalfOpen: true, noDelay: true }, (client) => void serve(client));
}

/** A health check does not count as a client, so that watching a cluster causes no reads in it. */
async function serve(client: Socket): Promise<void> {
  // The socket closes after an error, and that is handled.
  client.on('error', () => undefined);
  clients.add(client.once('close', () => clients.delete(client)));
  const first = await peek(client);
  if (client.destroyed) return;
  if (first?.toString('latin1') === HEALTH_CHECK)
    return void client.end(healthReply(process.pid), () => client.destroy());
  refresh();
  if (await hasKilledScripts(first)) {
    client.read(first?.length);
    client.write('+OK\r\n');
  }
  await relay(
    client,
    router,
    greetingOf(settings, cluster.sharding !== undefined, client.localAddress),
    incidents,
  );
}

/**
 * The node of the clients may be the one that is busy, so the endpoint ends its script itself. Only as the first request can SCRIPT KILL
 * be answered without knowing the state of the connection, and only without a password is the client known to have the right.
 */
async function hasKilledScripts(first: Buffer | undefined): Promise<boolean> {
  const isKill = first !== undefined && SCRIPT_KILL.test(first.toString('latin1', 0, SCRIPT_KILL_BYTES_MAX));
  return isKill && router.cluster.password === null && killScripts(clusterFolder);
}

/** Resolves with the first bytes, if they come soon. They stay in the socket, which is paused. */
function peek(client: Socket): Promise<Buffer | undefined> {
  return new Promise((resolve) => {
    const finish = (bytes?: Buffer): void => {
      clearTimeout(timer);
      client.pause().off('data', finish);
      if (bytes !== undefined) client.unshift(bytes);
      resolve(bytes);
    };
    const timer = setTimeout(finish, FIRST_BYTES_MS);
    client.on('data', finish);
  });
}

/** Follows the files of the cluster, and ends the process once they are deleted. */
function refresh(): void {
  if (!files.mayHaveChanged()) return;
  try {
    if (readEndpoint(home, name)?.port !== port) process.exit(0);
    router.update(readCluster());
  } catch (error) {
    // The nodes keep serving while a file is damaged or cannot be opened, so the endpoint does too.
    if (!(error instanceof UserError) && systemErrorCode(error) === null) throw error;
    files.forget();
  }
}

function readCluster(): ServedCluster {
  const record = requireClusterRecord(home, name);
  if (isExposed(bind, Boolean(record.password))) {
    log(`the cluster has no password, so it is not served on ${bind}`);
    process.exit(1);
  }
  const { requestTimeoutMs } = nodeLimits(record.electionTimeoutMs);
  return {
    ...record,
    nodes: settledMembersOf(record),
    password: clientPassword(record),
    requestTimeoutMs,
    isRestarting: () => isRestartingNodes(home, name),
    progressedAtMs: (id) => progressedAtMs(home.nodeFolder(name, id)),
    beginGeneration: tryGeneration,
  };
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
