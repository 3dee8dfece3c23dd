/** Adds, starts, stops and removes the endpoint of a cluster. The caller holds the operation lock. */
import { spawn } from 'node:child_process';
import { closeSync, openSync } from 'node:fs';
import { UserError, withFileErrors } from '../../../base/errors/user-error.js';
import { identityOf, signalProcess } from '../../../base/process/process-identity.js';
import { builtFile } from '../../../base/system/built-file.js';
import { makeFolder } from '../../../base/system/make-folder.js';
import { FORMATS } from '../../../contracts/versions/formats.js';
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
  readEndpointPort,
} from '../registry/endpoint-file.js';
import type { Home } from '../registry/home.js';
import { nextFreePorts, portsOf } from '../registry/ports.js';
import { remove } from '../registry/remove.js';
import { writeJson } from '../registry/write-whole.js';

const START_MS_MAX = 30_000;
const GRACE_MS = 1000;
const PORT_ATTEMPTS_MAX = 5;

/** `isWanted`: undefined keeps the endpoint if there is one. */
export async function arrangeEndpoint(home: Home, record: ClusterRecord, isWanted?: boolean): Promise<void> {
  if (isWanted === false) await removeEndpoint(home, record.name);
  else if (isWanted && readEndpointPort(home, record.name) === null) await addEndpoint(home, record);
  else await startEndpoint(home, record.name);
}

/** Resolves once the endpoint accepts connections, or at once if the cluster has none. */
export async function startEndpoint(home: Home, cluster: string): Promise<void> {
  const port = readEndpointPort(home, cluster);
  if (port === null) return;
  const alive = (await settledProcessesOf(home, cluster, [ENDPOINT])).get(ENDPOINT)?.[0];
  if (alive !== undefined && signalProcess(alive, 'SIGCONT')) return;
  const answer = await launch(home, cluster);
  if (answer === LISTENING) return;
  await stopEndpoint(home, cluster);
  const problem = `The endpoint of "${cluster}" did not start`;
  if (answer !== 'EADDRINUSE') {
    throw new UserError('ENDPOINT_FAILED', `${problem}.`, `See ${home.nodeLogFile(cluster, ENDPOINT)}`);
  }
  throw new UserError('PORT_TAKEN', `${problem}: another program uses port ${port}.`, newPortHint(cluster));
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
async function addEndpoint(home: Home, { members, name }: ClusterRecord): Promise<void> {
  // That of a folder which was just deleted may still run.
  await stopEndpoint(home, name);
  const taken = new Set([...portsOfOthers(home, name), ...members.flatMap(portsOf)]);
  for (let attempt = 1; ; attempt += 1) {
    const [port] = await nextFreePorts(Math.min(...members.map(({ clientPort }) => clientPort)), 1, taken);
    withFileErrors(home.folder, () => {
      makeFolder(home.nodeFolder(name, ENDPOINT));
      writeJson(endpointFile(home, name), { version: FORMATS.endpoint.version, port });
    });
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
