/** Adds, starts, stops and removes the endpoint of a cluster. The caller holds the operation lock. */
import { spawn } from 'node:child_process';
import { closeSync, openSync } from 'node:fs';
import { UserError, withFileErrors } from '../../../base/errors/user-error.js';
import { identityOf, signalProcess } from '../../../base/process/process-identity.js';
import { builtFile } from '../../../base/system/built-file.js';
import type { EndpointChoice } from '../../api/endpoint.js';
import { portsOfOthers } from '../new-cluster.js';
import { recordProcess } from '../processes/launch.js';
import { ownEnvironment } from '../processes/own-environment.js';
import { settledProcessesOf, stopNodes } from '../processes/stop-nodes.js';
import type { ClusterRecord } from '../registry/cluster-record.js';
import {
  ENDPOINT,
  endpointFile,
  LISTENING,
  newPortHint,
  readEndpoint,
  writeEndpoint,
} from '../registry/endpoint-file.js';
import type { Home } from '../registry/home.js';
import { nextFreePorts, portsOf } from '../registry/ports.js';
import { remove } from '../registry/remove.js';

const START_MS_MAX = 30_000;
const GRACE_MS = 1000;
const PORT_ATTEMPTS_MAX = 5;

/** What is not chosen stays as it is. */
export async function arrangeEndpoint(
  home: Home,
  record: ClusterRecord,
  { endpoint, standalone }: EndpointChoice,
): Promise<void> {
  const { name } = record;
  if (endpoint === false) return removeEndpoint(home, name);
  const present = readEndpoint(home, name);
  if (present === null)
    return endpoint || standalone ? addEndpoint(home, record, standalone === true) : undefined;
  if (standalone !== undefined && standalone !== present.standalone) {
    // Clients ask what the server is when they connect, so they must connect again.
    await stopEndpoint(home, name);
    writeEndpoint(home, name, { ...present, standalone });
  }
  await startEndpoint(home, name);
}

/** Resolves once the endpoint accepts connections, or at once if the cluster has none. */
export async function startEndpoint(home: Home, cluster: string): Promise<void> {
  const settings = readEndpoint(home, cluster);
  if (settings === null) return;
  const { port, standalone } = settings;
  const alive = (await settledProcessesOf(home, cluster, [ENDPOINT])).get(ENDPOINT)?.[0];
  if (alive !== undefined && signalProcess(alive, 'SIGCONT')) return;
  const answer = await launch(home, cluster);
  if (answer === LISTENING) return;
  await stopEndpoint(home, cluster);
  const problem = `The endpoint of "${cluster}" did not start`;
  if (answer !== 'EADDRINUSE') {
    throw new UserError('ENDPOINT_FAILED', `${problem}.`, `See ${home.nodeLogFile(cluster, ENDPOINT)}`);
  }
  throw new UserError(
    'PORT_TAKEN',
    `${problem}: another program uses port ${port}.`,
    newPortHint(cluster, standalone),
  );
}

/** For work on nodes, which must not fail because of the endpoint. `status` and `doctor` report one that did not start. */
export async function tryStartEndpoint(home: Home, cluster: string): Promise<void> {
  await startEndpoint(home, cluster).catch((error: unknown) => {
    if (!(error instanceof UserError)) throw error;
  });
}

export async function stopEndpoint(home: Home, cluster: string): Promise<void> {
  await stopNodes(home, cluster, [ENDPOINT], GRACE_MS);
}

/** It gets the first free port after that of the first node. */
async function addEndpoint(home: Home, { members, name }: ClusterRecord, standalone: boolean): Promise<void> {
  // That of a folder which was just deleted may still run.
  await stopEndpoint(home, name);
  const taken = new Set([...portsOfOthers(home, name), ...members.flatMap(portsOf)]);
  for (let attempt = 1; ; attempt += 1) {
    const [port = 0] = await nextFreePorts(
      Math.min(...members.map(({ clientPort }) => clientPort)),
      1,
      taken,
    );
    writeEndpoint(home, name, { port, standalone });
    try {
      return await startEndpoint(home, name);
    } catch (error) {
      if (!(error instanceof UserError) || error.code !== 'PORT_TAKEN' || attempt === PORT_ATTEMPTS_MAX)
        throw error;
    }
  }
}

async function removeEndpoint(home: Home, cluster: string): Promise<void> {
  await stopEndpoint(home, cluster);
  withFileErrors(home.folder, () => remove(home.nodeFolder(cluster, ENDPOINT)));
}

/** Resolves with what the new process prints; empty if it ends or hangs instead. */
async function launch(home: Home, cluster: string): Promise<string> {
  const logFile = home.nodeLogFile(cluster, ENDPOINT);
  const log = withFileErrors(logFile, () => openSync(logFile, 'a', 0o600));
  const child = spawn(
    process.execPath,
    [builtFile('node', 'endpoint-main.js'), endpointFile(home, cluster)],
    {
      detached: true,
      stdio: ['ignore', 'pipe', log],
      cwd: '/',
      env: { ...ownEnvironment(), NODE_EXTRA_CA_CERTS: undefined },
    },
  );
  closeSync(log);
  const answer = await new Promise<string>((resolve) => {
    const fail = (): void => resolve('');
    setTimeout(fail, START_MS_MAX).unref();
    child.on('error', fail).on('close', fail);
    child.stdout?.once('data', (text) => resolve(String(text)));
  });
  child.stdout?.destroy();
  child.unref();
  const identity = child.pid === undefined ? null : identityOf(child.pid);
  if (identity !== null) recordProcess(home, cluster, ENDPOINT, identity);
  return answer;
}
